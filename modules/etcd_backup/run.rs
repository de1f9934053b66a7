//! Chooses the operation for a `state`, and shapes its result.

use etcd_backup_program::{BackupRequest, RunReport};
use etcd_errors::Failure;
use etcd_facts::{Context, Outcome};
use serde::{Deserialize, Serialize};

/// The parameters, with a variant for each `state`.
#[derive(Debug, Deserialize)]
#[serde(tag = "state", rename_all = "snake_case")]
pub enum BackupOptions {
    Taken(BackupRequest),
    Drilled(BackupRequest),
    Listed(BackupRequest),
    Checked(BackupRequest),
}

pub(crate) fn run(params: BackupOptions, context: &Context) -> Result<Outcome, Failure> {
    Ok(match params {
        BackupOptions::Taken(request) => reported("backup", request.take(context.check_mode)?, context),
        BackupOptions::Drilled(request) => {
            reported("drill", Outcome::of(false, request.drill(context.check_mode)?), context)
        }
        BackupOptions::Listed(request) => Outcome::new(false).with("snapshots", request.list()?),
        BackupOptions::Checked(request) => Outcome { warnings: request.check()?, ..Outcome::new(false) },
    })
}

/// The result with the last run under `name`. Check mode has only the message.
fn reported(name: &str, run: Outcome<RunReport<impl Serialize>>, context: &Context) -> Outcome {
    let mut outcome = Outcome::new(false);
    let RunReport { message, last } = outcome.add(run);
    let outcome = outcome.with("message", message);
    if context.check_mode { outcome } else { outcome.with(name, last) }
}
