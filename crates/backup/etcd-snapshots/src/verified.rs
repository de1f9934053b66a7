//! The state `verified`.

use crate::origin;
use crate::server_keys;
use etcd_database::Snapshot;
use etcd_errors::Failure;
use etcd_facts::Outcome;
use serde_json::json;
use std::path::Path;

pub(crate) fn verify(path: &Path, without_hash: bool) -> Result<Outcome, Failure> {
    let found = etcd_database::verify(path, without_hash)?;
    let mut outcome = Outcome::new(false);
    describe(path, &found, &server_keys::read(path)?, &mut outcome);
    Ok(outcome.with("applied_index", etcd_database::member::applied(path)))
}

/// A file that was found whole, in the result.
pub(crate) fn describe(path: &Path, found: &Snapshot, keys: &etcd_database::Keys, outcome: &mut Outcome) {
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
    outcome.values.insert("snapshot".into(), json!(snapshot));
    if !found.sealed {
        let name = path.display();
        outcome.warn(format!("{name} has no SHA-256: its structure is valid, but changed values cannot be detected"));
    }
}
