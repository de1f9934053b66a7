//! Chooses the operation for a `state`, and shapes its result.

use ansible_protocol::ResultValues;
use etcd_backup_program::BackupRequest;
use etcd_errors::Failure;
use etcd_facts::{Context, Outcome};
use serde::Deserialize;

/// The parameters, with a variant for each `state`.
#[derive(Debug, Deserialize)]
#[serde(tag = "state", rename_all = "snake_case")]
pub enum BackupOptions {
    Taken(BackupRequest),
    Drilled(BackupRequest),
    Listed(BackupRequest),
}

pub(crate) fn run(params: BackupOptions, context: &Context) -> Result<Outcome, Failure> {
    let mut outcome = Outcome::new(false);
    let message = match params {
        BackupOptions::Taken(request) => outcome.add(request.take(context.check_mode)?),
        BackupOptions::Drilled(request) => request.drill(context.check_mode)?,
        BackupOptions::Listed(request) => return Ok(outcome.with("snapshots", request.list()?)),
    };
    Ok(outcome.with("message", message))
}
