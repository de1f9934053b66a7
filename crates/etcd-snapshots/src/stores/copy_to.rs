//! The option `copy_to`.

use ansible_protocol::Failure;
use etcd_variables::Destination;
use itertools::Itertools;
use serde_json::Value;

/// The valid destinations, and the problems of the other items. Those begin with the name of the `option`.
#[must_use]
pub fn read_destinations(option: &str, items: &[Value]) -> (Vec<Destination>, Vec<String>) {
    let read = |item| Destination::read(item).map_err(|problem| format!("{option} {problem}"));
    let (destinations, problems) = items.iter().map(read).partition_result();
    (Destination::together(destinations), problems)
}

/// The destinations of `etcd_backup_copy_to`.
///
/// # Errors
///
/// Kind `invalid_option`, with the first problem.
pub fn destinations(copy_to: &[Value]) -> Result<Vec<Destination>, Failure> {
    let (destinations, problems) = read_destinations("etcd_backup_copy_to", copy_to);
    problems.first().map_or(Ok(destinations), |problem| Err(Failure::invalid_option(problem)))
}
