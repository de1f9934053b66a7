//! The restore drill: restores the newest snapshot on this host to a scratch directory, serves it with a separate etcd on
//! loopback, and compares what that returns with the snapshot. It does the same with the last revision of a recording.
//!
//! It does not contact the cluster, or change it.

/// Compares the expected data with the restored data.
mod compare;
/// The status after a drill.
mod known;
/// The drill of a recording.
mod recorded;
/// Restores one snapshot on a scratch server, and compares the result.
mod restoring;
/// The scratch server.
mod server;

use crate::config::Config;
use crate::status::{self, Failed};
use crate::stored;
use etcd_catalog::Lineage;
use etcd_errors::{ErrorKind, Failure, refused};
use etcd_facts::backup::{Drill, StoredSnapshot};
use etcd_facts::clock;
pub use known::drill_status;
use restoring::{restore_and_compare, summary};
use std::path::Path;

/// Runs a drill, and writes its status. Returns the message.
///
/// # Errors
///
/// When the newest snapshot is damaged, cannot be restored, or differs from what the scratch server returns. A directory without
/// snapshots is not an error, because other members may have taken them all.
pub(crate) fn drill(config: &Config) -> Result<String, Failed> {
    let known = drill_status(config).and_then(|status| status.last);
    let begun = clock::now();
    let (said, last) = match attempt(config) {
        Ok((said, last)) => (Ok(said), last),
        Err(failure) => (Err(failure), None),
    };
    status::write(config, begun, said, last.or(known).as_ref(), &[])
}

/// Runs a drill with any snapshot on this host, which messages call `origin`. It is recorded apart from the scheduled drills,
/// whose alerts it must not silence.
///
/// # Errors
///
/// When the snapshot is damaged, cannot be restored, or differs from what the scratch server returns.
pub fn drill_file(config: &Config, path: &Path, origin: &str) -> Result<(String, Drill), Failure> {
    stored::verify(path)?;
    let drilled = Drill { path: origin.to_owned(), ..restore_and_compare(config, path, "")? };
    known::write_chosen(config, &drilled)?;
    Ok((summary(&drilled), drilled))
}

/// The message, and the record of the drill if there was one. A failure of the snapshot does not hide one of the recording.
fn attempt(config: &Config) -> Result<(String, Option<Drill>), Failed> {
    let snapshot = newest_snapshot(config);
    let recorded = recorded::drill(config).map_err(|failure| failure.context("the recording on this host"));
    match (snapshot, recorded) {
        (Ok((_, None)), Ok(Some((said, drilled)))) => Ok((said, Some(drilled))),
        (Ok((first, Some(drilled))), Ok(Some((second, Drill { recorded_revision, .. })))) => {
            Ok((format!("{first}. {second}"), Some(Drill { recorded_revision, ..drilled })))
        }
        (snapshot, Ok(_)) => snapshot,
        (Ok(_), Err(failure)) => Err(failure.into()),
        (Err(failed), Err(failure)) => {
            Err(Failed { failure: Failure::joined(vec![*failed.failure, failure], |_| true).into(), ..failed })
        }
    }
}

fn newest_snapshot(config: &Config) -> Result<(String, Option<Drill>), Failed> {
    let found = stored::list(config)?;
    let damaged = found.damaged.join("; ");
    let failed = |msg: String| Failed { damaged: true, ..refused!(InvalidSnapshot; "{msg}").into() };
    let Some(whole) = found.newest else {
        if !damaged.is_empty() {
            return Err(failed(format!("no snapshot on this host can be restored: {damaged}")));
        }
        let said =
            format!("{} contains no snapshot of cluster {}: nothing to restore", config.dir.display(), config.cluster);
        return Ok((said, None));
    };
    let drilled = match restore_and_compare(config, Path::new(&whole.path), &whole.taken_at) {
        // After a downgrade, it may be long before this member takes another one.
        Err(failure)
            if failure.kind == ErrorKind::VersionGate && damaged.is_empty() && is_superseded(config, &whole) =>
        {
            let path = whole.path;
            return Ok((
                format!("{path} is from a newer etcd, and another member has a later backup: nothing to restore"),
                None,
            ));
        }
        drilled => drilled?,
    };
    let said = summary(&drilled);
    if damaged.is_empty() {
        return Ok((said, Some(drilled)));
    }
    Err(failed(format!("{damaged}. The newest undamaged one passed: {said}")))
}

/// Whether the cluster's last backup is a later one on another member.
fn is_superseded(config: &Config, whole: &StoredSnapshot) -> bool {
    config.last_backup().is_some_and(|last| {
        let is_same_id = Lineage::of_path(&last.path).id() == Some(&whole.cluster_id);
        last.member != config.member && (!is_same_id || last.revision > whole.revision)
    })
}
