//! The option `copy_to`.

use ansible_protocol::Failure;
use etcd_variables::Destination;
use serde_json::Value;

pub(super) fn destinations(copy_to: &[Value]) -> Result<Vec<Destination>, Failure> {
    let read = |item| {
        Destination::read(item).map_err(|problem| Failure::invalid_option(format!("etcd_backup_copy_to {problem}")))
    };
    copy_to.iter().map(read).collect::<Result<_, _>>().map(Destination::together)
}
