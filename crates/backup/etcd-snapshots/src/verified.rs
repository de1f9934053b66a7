//! Verifies and describes a file.

use crate::origin;
use crate::server_keys;
use etcd_database::VerifiedFile;
use etcd_errors::Failure;
use etcd_facts::Outcome;
use serde::Serialize;
use std::path::Path;

/// A file that is a whole snapshot.
#[derive(Debug, Serialize)]
pub struct VerifiedSnapshot {
    /// What it contains.
    pub snapshot: etcd_facts::Snapshot,
    /// The index of the last entry of the log that it has.
    pub applied_index: Option<u64>,
}

/// Reads and checks all of a file.
pub fn verify(path: &Path, without_hash: bool) -> Result<Outcome<VerifiedSnapshot>, Failure> {
    let found = etcd_database::verify(path, without_hash)?;
    let described = describe(path, &found, &server_keys::read(path)?);
    Ok(described.map(|snapshot| VerifiedSnapshot { snapshot, applied_index: etcd_database::member::applied(path) }))
}

/// The facts of a verified file, with a warning if it has no SHA-256. Its history is read from `keys`.
#[must_use]
pub fn describe(path: &Path, found: &VerifiedFile, keys: &etcd_database::StoredKeys) -> Outcome<etcd_facts::Snapshot> {
    let contents = &found.contents;
    let snapshot = etcd_facts::Snapshot {
        path: path.display().to_string(),
        sha256: found.sha256.clone(),
        size: found.size,
        revision: contents.revision,
        total_keys: contents.total_keys,
        auth: contents.auth,
        users: contents.users.clone(),
        roles: contents.roles.clone(),
        cluster_version: contents.cluster_version.clone(),
        members: contents.members.iter().map(etcd_facts::Listed::from).collect(),
        alarms: contents.alarms.iter().cloned().collect(),
        sealed: found.sealed,
        history: origin::in_keys(keys).ids().to_vec(),
        kubernetes: server_keys::needed(keys),
    };

    let mut outcome = Outcome::of(false, snapshot);
    if !found.sealed {
        let name = path.display();
        outcome.warn(format!("{name} has no SHA-256: its structure is valid, but changed values cannot be detected"));
    }
    outcome
}
