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
/// The scratch directory.
mod scratch;
/// The scratch server.
mod server;

use crate::config::Config;
use crate::status::{Failed, backup_status};
use crate::stored;
use ansible_protocol::{Context, ErrorKind, Failure, clock};
use compare::differences;
use etcd_advice::refused;
use etcd_database::Fingerprint;
use etcd_facts::backup::{Drill, Snapshot};
use etcd_host::files::resolve_user;
use etcd_lineage::Lineage;
use etcd_snapshots::{Params, Restore};
pub use known::drill_status;
pub(crate) use known::not_started;
use scratch::Scratch;
use server::Answer;
use std::path::Path;
use std::time::Instant;

/// The name of the scratch server's member, and its data directory.
const MEMBER: &str = "drill";
const DATA: &str = "data";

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
    let written = known::write(&config.reports, begun, &said, last.or(known));
    let said = said?;
    written?;
    Ok(said)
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
fn is_superseded(config: &Config, whole: &Snapshot) -> bool {
    let last = backup_status(config).and_then(|status| status.last);
    last.is_some_and(|last| {
        let is_same_id = Lineage::of_path(&last.path).id() == Some(&whole.cluster_id);
        last.member != config.member && (!is_same_id || last.revision > whole.revision)
    })
}

/// Restores, serves, compares and cleans up. Returns the record. `taken_at` is empty if it is unknown.
fn restore_and_compare(config: &Config, path: &Path, taken_at: &str) -> Result<Drill, Failure> {
    restore_in(Scratch::create(&config.dir, owner(config)?)?, config, path, taken_at, Instant::now())
}

/// The same in a scratch directory that exists, for a drill that has started at `begin`.
fn restore_in(
    scratch: Scratch,
    config: &Config,
    path: &Path,
    taken_at: &str,
    begin: Instant,
) -> Result<Drill, Failure> {
    let name = path.display();
    let owner = owner(config)?;
    let expected = etcd_database::read_file(path, Fingerprint::read)?;
    let compare = |found: &Fingerprint, what: &str| match &differences(&expected, found)[..] {
        [] => Ok(()),
        differences => Err(refused!(VerificationFailed;
            "{what} differs from {name}: {}; do not rely on that snapshot", differences.join("; "))),
    };
    restore(config, path, scratch.path(), owner)?;
    let restored_seconds = seconds(begin);
    // Without a valid login, this is the only comparison.
    let restored = etcd_database::read_file(&scratch.path().join(DATA).join("member/snap/db"), Fingerprint::read)?;
    compare(&restored, "the restored database")?;
    let answer = server::serve(config, scratch.path(), owner, expected.revision)?;
    let served_seconds = seconds(begin);
    if let Answer::All(answered) = &answer {
        compare(answered, "the data that etcd serves after the restore")?;
    }
    scratch.remove()?;
    Ok(Drill {
        member: config.member.clone(),
        path: path.to_string_lossy().into_owned(),
        taken_at: taken_at.to_owned(),
        finished_at: clock::now().to_string(),
        revision: expected.revision,
        total_keys: expected.total_keys,
        hash: expected.hash,
        users: expected.access.users.len() as u64,
        roles: expected.access.roles.len() as u64,
        root_password_fits: matches!(answer, Answer::All(_)),
        restored_seconds,
        served_seconds,
        seconds: seconds(begin),
        recorded_revision: None,
    })
}

fn seconds(since: Instant) -> f64 {
    (since.elapsed().as_secs_f64() * 1000.0).round() / 1000.0
}

/// The user and group that own the data, and that the server runs as.
fn owner(config: &Config) -> Result<Option<(u32, u32)>, Failure> {
    let Some(name) = &config.user else { return Ok(None) };
    resolve_user(name).map(Some).ok_or_else(|| {
        let msg = format!(
            "there is no user {name} on this host, and etcd must run as that user: install etcd, or set another user"
        );
        Failure::invalid_option(msg)
    })
}

fn restore(config: &Config, path: &Path, scratch: &Path, owner: Option<(u32, u32)>) -> Result<(), Failure> {
    // The real port is chosen later. A restored member does not read this one again.
    let url = "http://127.0.0.1:2380";
    // The scratch server must not use the ID of another cluster.
    let token = format!("drill-{}-{}", clock::compact(clock::now()), std::process::id());
    let params = Restore {
        path: path.to_owned(),
        data_dir: scratch.join(DATA),
        name: MEMBER.to_owned(),
        initial_cluster: format!("{MEMBER}={url}"),
        initial_cluster_token: token,
        // Unchanged, because revisions are compared.
        bump_revision: 0,
        owner: owner.map(|(user, _)| user.to_string()),
        group: owner.map(|(_, group)| group.to_string()),
        tool: config.tool.clone(),
        binary: config.etcd.clone(),
        ..Restore::default()
    };
    etcd_snapshots::run(Params::Restored(params), &Context::default()).map(drop)
}

/// `etcd-1 restored /x/a.db in 1.2 s, and the restored data matches the snapshot: 3 keys at revision 7, 1 user, 1 role`.
fn summary(drilled: &Drill) -> String {
    let many = |count: u64, noun: &str| format!("{count} {noun}{}", if count == 1 { "" } else { "s" });
    let Drill { member, path, revision, total_keys, users, roles, seconds, .. } = drilled;
    let mut said = format!(
        "{member} restored {path} in {seconds} s, and the restored data matches the snapshot: {} at revision {revision}, {}, {}",
        many(*total_keys, "key"),
        many(*users, "user"),
        many(*roles, "role")
    );
    if drilled.hash.is_none() {
        said.push_str("; their hash was not compared, because the snapshot was taken during a compaction");
    }
    if !drilled.root_password_fits {
        said.push_str(
            "; only the restored database was compared, not what etcd serves, because root had another password when the snapshot \
             was taken, or the password in password_file is wrong",
        );
    }
    said
}
