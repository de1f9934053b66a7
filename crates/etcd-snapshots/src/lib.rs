//! Saves snapshots of a cluster, and restores them to data directories.
//!
//! A snapshot gets its final name only after it is complete, synced and verified ([`save()`]). The choice of
//! the member ([`choose`]) and of expired snapshots ([`etcd_lineage`]) is pure. A restored data directory gets its final name
//! only after it is complete ([`restore`]).

/// Chooses the member to save from.
mod choose;
/// The member to save from, with a connection.
mod chosen;
pub mod digest;
/// The keys of files.
pub mod keys;
/// Where the data of a cluster or a snapshot came from.
pub mod origin;
/// The options of the state `saved`.
mod params;
/// The state `restored`.
mod restore;
/// The state `saved`.
mod save;
/// The snapshot of a member in a file without a name.
pub mod scratch;
/// The keys that Kubernetes needs for a snapshot.
pub mod server_keys;
/// The path that a snapshot is written to.
pub mod target;
/// Makes a snapshot of a packed copy.
pub mod unpack;

pub use params::Save;
pub use restore::Restore;
pub use save::{Saved, Written, save};

use ansible_protocol::{Context, Failure, Outcome};
use etcd_cluster::block_on;
use etcd_database::Snapshot;
use serde::Deserialize;
use serde_json::json;
use std::path::{Path, PathBuf};

/// The parameters, with a variant for each `state`.
#[derive(Debug, Deserialize)]
#[serde(tag = "state", rename_all = "snake_case")]
#[expect(missing_docs, reason = "the table of the module describes them")]
pub enum Params {
    Saved(Save),
    Listed(keys::Params),
    Compared(keys::Params),
    Verified { path: PathBuf, without_hash: bool },
    Restored(Restore),
}

/// Does what the parameters ask for or, in check mode, predicts it.
///
/// # Errors
///
/// The failure to report.
pub fn run(params: Params, context: &Context) -> Result<Outcome, Failure> {
    match params {
        Params::Saved(params) => block_on(save(&params, context)).map(|(saved, rest)| rest.with("snapshot", saved)),
        Params::Listed(params) => keys::list(&params),
        Params::Compared(params) => keys::compare(&params),
        Params::Verified { path, without_hash } => verify(&path, without_hash),
        Params::Restored(params) => restore::restore(&params, context),
    }
}

fn verify(path: &Path, without_hash: bool) -> Result<Outcome, Failure> {
    let found = etcd_database::verify(path, without_hash)?;
    let mut outcome = Outcome::new(false);
    describe(path, &found, &server_keys::read(path)?, &mut outcome);
    Ok(outcome)
}

/// A file that was found whole, in the result.
fn describe(path: &Path, found: &Snapshot, keys: &etcd_database::Keys, outcome: &mut Outcome) {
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
