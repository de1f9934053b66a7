//! One run.

use crate::cluster::{self, Mine, Turn};
use crate::config::Config;
use crate::keys::{self, Recorded};
use crate::status::{self, Failed};
use crate::{arrivals, ended, take};
use etcd_cluster::block_on;
use etcd_errors::{ErrorKind, Failure, Fault, Setting, refused};
use etcd_facts::backup::{Backup, Copied};
use etcd_facts::{clock, parse_id};
use jiff::Timestamp;
use serde_json::{Value, json};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::Instant;

/// Takes a snapshot if it is this member's turn, and writes the status. Returns the message.
///
/// # Errors
///
/// When there is no backup of this run, or it could not be recorded everywhere.
pub(crate) fn take(config: &Config) -> Result<String, Failed> {
    let (known, copied) =
        status::backup_status(config).map(|status| (status.last, status.destinations)).unwrap_or_default();
    let begun = clock::now();
    let (said, last) = match attempt(config, known.as_ref(), &copied, begun) {
        Ok((said, last)) => (Ok(said), Some(last)),
        Err(failure) => (Err(failure), known),
    };
    let destinations = arrivals::after_run(config, &copied, last.as_ref(), &said);
    status::write(config, begun, said, last.as_ref(), &destinations)
}

/// The message, and the record of the cluster's last backup.
fn attempt(
    config: &Config,
    known: Option<&Backup>,
    copied: &[Copied],
    begun: Timestamp,
) -> Result<(String, Backup), Failed> {
    let mine = match block_on(cluster::turn(config, known, copied, begun))? {
        Turn::Done(last) => {
            let last = read_record(last)?;
            if let Some(cluster_id) = parse_id(&last.cluster_id).filter(|_| ended::needs_witness(config, &last)) {
                let own = take_in_time(config, Mine { cluster_id, claim: None, warnings: Vec::new() }, begun)?;
                return Ok((summary(&own), own));
            }
            let window = format!("it counts for {} s (etcd_backup_window)", config.window.as_secs());
            return Ok((format!("not this member's turn: {}; {window}", summary(&last)), last));
        }
        Turn::Mine(mine) => mine,
    };
    let claim = mine.claim;
    let taken = take_in_time(config, mine, begun);
    let Some(claim) = claim else { return taken.map(|last| (summary(&last), last)) };
    let (name, record) = match &taken {
        Ok(last) => ("last", serde_json::json!(last)),
        Err(Failed { failure, .. }) => {
            let failed_at = clock::now().to_string();
            ("failed", json!({ "member": config.member, "failed_at": failed_at, "error": failure.msg }))
        }
    };
    let recorded = keys::record(config, claim, name, &record);
    let last = taken?;
    let said = summary(&last);
    Ok(match recorded {
        Ok(Recorded::Yes) => (said, last),
        Ok(Recorded::Superseded(other)) => match read_record(other) {
            Ok(other) if status::seconds(&other.finished_at) >= begun.as_second() => {
                (format!("{said}; its claim had expired, and this backup counts instead: {}", summary(&other)), other)
            }
            _ => (format!("{said}; its claim had expired, and another member takes a backup too"), last),
        },
        Err(failure) => {
            (format!("{said}; this could not be recorded, so another member takes a backup too: {failure}"), last)
        }
    })
}

/// Takes the snapshot, and renews the claim meanwhile. A process that waits for a hanging disk cannot even be killed, so another thread
/// does the work, and this one reports the timeout.
fn take_in_time(config: &Config, mine: Mine, begun: Timestamp) -> Result<Backup, Failed> {
    let until = Instant::now() + config.timeout;
    let mut claim = mine.claim;
    let (sender, receiver) = mpsc::channel();
    let job = config.clone();
    thread::spawn(move || {
        // After the timeout there is no receiver.
        let _ = sender.send(take::take(&job, &mine, begun, until));
    });
    // Steps with their own time limit report a better cause.
    let end = until + config.grace / 3;
    loop {
        let left = end.saturating_duration_since(Instant::now());
        match receiver.recv_timeout(left.min(config.grace / 3)) {
            Ok(taken) => return taken,
            Err(RecvTimeoutError::Timeout) if !left.is_zero() => {}
            Err(_) => {
                let msg = format!(
                    "saving, verifying and copying the snapshot takes longer than {} s: check whether {} or a destination of \
                     copies hangs, or increase {}",
                    config.timeout.as_secs(),
                    config.dir.display(),
                    Setting::BackupTimeout
                );
                return Err(Failure::new(Fault::Timeout, msg).into());
            }
        }
        // A later renewal makes up for a failed one. After the claim has expired, another member takes a backup too, and the record
        // shows the result.
        let renewed = claim.map(|claim| keys::keep_alive(config, claim));
        if renewed.and_then(Result::err).is_some_and(|failure| failure.kind == ErrorKind::Conflict) {
            claim = None;
        }
    }
}

/// Reads a record that a member has written to the cluster.
fn read_record(record: Value) -> Result<Backup, Failure> {
    serde_json::from_value(record).map_err(|error| {
        refused!(BackupNotTaken;
            "cannot read the record of the cluster's last backup ({error}): another version of this program may have \
             written it; install the same one on all members")
    })
}

/// `etcd-1 took /var/backups/etcd/etcd-main-20260102T030405Z-7.db (4096 bytes, revision 7) at 2026-01-02T03:04:05Z`.
fn summary(last: &Backup) -> String {
    let Backup { member, path, size, revision, taken_at, .. } = last;
    let copies: String = last.copies.iter().map(|copy| format!("; copied to {copy}")).collect();
    let warnings: String = last.warnings.iter().map(|warning| format!("; {warning}")).collect();
    format!("{member} took {path} ({size} bytes, revision {revision}) at {taken_at}{copies}{warnings}")
}
