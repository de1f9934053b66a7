//! The record on the host of the restore that this run belongs to.

use super::wanted::Wanted;
use etcd_errors::{Failure, Playbook, refused};
use etcd_facts::Phase;
use serde::Deserialize;
use serde_json::json;
use std::path::Path;

#[derive(Deserialize)]
struct Record {
    phase: Phase,
    token: String,
}

/// Refuses if the record has another restore or phase. A module may still run after its playbook was interrupted and
/// another run has undone the restore.
pub(crate) fn check(record: Option<&Path>, wanted: &Wanted) -> Result<(), Failure> {
    let Some(path) = record else { return Ok(()) };
    let name = path.display();
    let what = match std::fs::read(path).and_then(|bytes| Ok(serde_json::from_slice(&bytes)?)) {
        Ok(Record { phase: Phase::Restoring, token }) if token == wanted.token => return Ok(()),
        Ok(Record { phase, token }) => format!("has phase {} of restore {token:?}", json!(phase)),
        Err(cause) => format!("cannot be read ({cause})"),
    };
    Err(refused!(OtherRestore, restore = Playbook::Restore;
        "cannot restore to {}: {name} {what}, not phase restoring of restore {}, so another run has undone or \
         finished it; nothing was changed; to restore anyway, run {restore} again",
        wanted.data_dir.display(), wanted.token))
}
