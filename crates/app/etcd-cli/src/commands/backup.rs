//! `backup`: the job that saves, verifies and copies a snapshot, once.

use crate::flags::TargetFlags;
use crate::run::Run;
use clap::{Args, value_parser};
use etcd_backup_program::DirectSettings;
use etcd_errors::Failure;
use etcd_facts::size;
use serde_json::json;

const EXAMPLES: &str = "\
Examples:
  quorum-etcd backup --to /var/backups/etcd --keep 14
  quorum-etcd backup --to s3://backups/etcd --recipient age1... --keep-days 30
  quorum-etcd backup      on a member of quorum.etcd: to the places of its scheduled backups

Copies in a bucket, and encrypted ones, are packed with zstd. Only older backups of the same cluster are deleted, and only \
after the new one is verified. No key is written.";

/// Saves a snapshot, verifies it, copies it, and deletes old ones
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Backup {
    /// How many snapshots to keep in each place [default: all]
    #[arg(long, value_name = "COUNT", value_parser = value_parser!(u32).range(1..))]
    keep: Option<u32>,
    /// For how many days to keep them
    #[arg(long, value_name = "DAYS", value_parser = value_parser!(u32).range(1..))]
    keep_days: Option<u32>,
    #[command(flatten)]
    target: TargetFlags,
}

impl Backup {
    pub(super) fn run(&self, run: &Run) -> Result<(), Failure> {
        let mut is_temporary = false;
        let given = match run.own_backups().filter(|_| !self.target.is_given()) {
            Some(config) => DirectSettings::like(config, run.connection()?.clone())?,
            None if !self.target.is_given() => {
                return Err(Failure::invalid_option("name a directory or a bucket with --to"));
            }
            None => self.target.given(run, |_| {
                is_temporary = true;
                // A backup locks its directory, and would wait for the lock that marks the temporary one as in use.
                Ok(run.scratch.path()?.join("backup"))
            })?,
        };

        run.output.working("saving, verifying and copying a snapshot");
        let (keep, keep_days) = (self.keep.or(given.keep), self.keep_days.or(given.keep_days));
        let mut backup = match (DirectSettings { keep, keep_days, ..given }).back_up() {
            Err(failure) if is_temporary => return Err(failure.context("nothing is kept on this machine")),
            taken => taken?,
        };
        run.output.warn_all(&backup.warnings);
        if is_temporary {
            backup.path = backup.copies.first().cloned().unwrap_or_default();
        }

        let size = size(backup.size.cast_signed());
        let mut lines = vec![format!("saved and verified revision {} of {}, {size}:", backup.revision, backup.member)];
        let kept = (!is_temporary).then_some(&backup.path);
        lines.extend(kept.into_iter().chain(&backup.copies).map(|place| format!("  {place}")));
        lines.extend(backup.deleted.iter().map(|place| format!("deleted {place}")));

        let mut json = json!(backup);
        json["deleted"] = backup.deleted.into();
        run.output.result(json, lines)
    }
}
