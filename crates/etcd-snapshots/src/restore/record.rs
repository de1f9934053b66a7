//! The record on the host of the restore that this run belongs to.

use super::wanted::Wanted;
use ansible_protocol::Failure;
use etcd_advice::{Playbook, refused};
use serde_json::Value;
use std::path::Path;

/// Refuses if the record has another restore or phase. A module may still run after its playbook was interrupted and
/// another run has undone the restore.
pub(crate) fn check(record: Option<&Path>, wanted: &Wanted) -> Result<(), Failure> {
    let Some(path) = record else { return Ok(()) };
    let name = path.display();
    let read = std::fs::read_to_string(path).map_err(|error| error.to_string());
    let found: Result<Value, String> =
        read.and_then(|text| serde_json::from_str(&text).map_err(|error| error.to_string()));
    let what = match found {
        Ok(record) if record["phase"] == "restoring" && record["token"] == wanted.token => return Ok(()),
        Ok(record) => format!("has phase {} of restore {}", record["phase"], record["token"]),
        Err(cause) => format!("cannot be read ({cause})"),
    };
    Err(refused!(OtherRestore, restore = Playbook::Restore;
        "cannot restore to {}: {name} {what}, not phase restoring of restore {}, so another run has undone or \
         finished it; nothing was changed; to restore anyway, run {restore} again",
        wanted.data_dir.display(), wanted.token))
}
