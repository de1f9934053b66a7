//! Restores one snapshot on a scratch server, and compares the result.

use super::compare::differences;
use super::server::{self, Answer, DATA, MEMBER};
use crate::config::Config;
use etcd_database::Fingerprint;
use etcd_errors::{Failure, refused};
use etcd_facts::backup::Drill;
use etcd_facts::{Context, clock};
use etcd_local::scratch::Scratch;
use etcd_operations::restore::Restore;
use etcd_os::files::resolve_user;
use std::path::Path;
use std::time::Instant;

/// Restores, serves, compares and cleans up. Returns the record. `taken_at` is empty if it is unknown.
pub(super) fn restore_and_compare(config: &Config, path: &Path, taken_at: &str) -> Result<Drill, Failure> {
    restore_in(Scratch::create(&config.dir, "drill", owner(config)?)?, config, path, taken_at, Instant::now())
}

/// Restores and compares in a scratch directory that exists, for a drill that has started at `begin`.
pub(super) fn restore_in(
    scratch: Scratch,
    config: &Config,
    path: &Path,
    taken_at: &str,
    begin: Instant,
) -> Result<Drill, Failure> {
    let name = path.display();
    let expected = etcd_database::read_file(path, Fingerprint::read)?;
    let compare = |found: &Fingerprint, what: &str| match &differences(&expected, found)[..] {
        [] => Ok(()),
        differences => Err(refused!(VerificationFailed;
            "{what} differs from {name}: {}; do not rely on that snapshot", differences.join("; "))),
    };
    restore(config, path, &scratch)?;
    let restored_seconds = seconds(begin);
    // Without a valid login, this is the only comparison.
    let restored = etcd_database::read_file(&scratch.path().join(DATA).join("member/snap/db"), Fingerprint::read)?;
    compare(&restored, "the restored database")?;
    let answer = server::serve(config, &scratch, expected.revision)?;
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

pub(super) fn seconds(since: Instant) -> f64 {
    (since.elapsed().as_secs_f64() * 1000.0).round() / 1000.0
}

/// The user and group that own the data, and that the server runs as.
pub(super) fn owner(config: &Config) -> Result<Option<(u32, u32)>, Failure> {
    let Some(name) = &config.user else { return Ok(None) };
    resolve_user(name).map(Some).ok_or_else(|| {
        let msg = format!(
            "there is no user {name} on this host, and etcd must run as that user: install etcd, or set another user"
        );
        Failure::invalid_option(msg)
    })
}

pub(super) fn restore(config: &Config, path: &Path, scratch: &Scratch) -> Result<(), Failure> {
    // The real port is chosen later. A restored member does not read this one again.
    let url = "http://127.0.0.1:2380";
    // The scratch server must not use the ID of another cluster.
    let token = format!("drill-{}-{}", clock::compact(clock::now()), std::process::id());
    let params = Restore {
        path: path.to_owned(),
        data_dir: scratch.path().join(DATA),
        name: MEMBER.to_owned(),
        initial_cluster: format!("{MEMBER}={url}"),
        initial_cluster_token: token,
        // Unchanged, because revisions are compared.
        bump_revision: 0,
        owner: scratch.owner.map(|(user, _)| user.to_string()),
        group: scratch.owner.map(|(_, group)| group.to_string()),
        tool: config.tool.clone(),
        binary: config.etcd.clone(),
        ..Restore::default()
    };
    etcd_operations::restore::restore(&params, &Context::default()).map(drop)
}

/// `etcd-1 restored /x/a.db in 1.2 s, and the restored data matches the snapshot: 3 keys at revision 7, 1 user, 1 role`.
pub(super) fn summary(drilled: &Drill) -> String {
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
