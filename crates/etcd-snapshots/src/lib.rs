//! Saves, verifies, restores and expires snapshots of a cluster.
//!
//! A snapshot gets its final name only after it is complete, synced and verified ([`part`], [`save()`]). The choice of
//! the member ([`choose`]) and of expired snapshots ([`etcd_history`]) is pure. A restored data directory gets its final name
//! only after it is complete ([`restore`]).

/// The users and roles of a running cluster.
mod access;
/// Chooses the member to save from.
mod choose;
/// Reads and verifies the database in a snapshot or a data directory.
pub mod database;
pub mod digest;
/// Paths, directories and free space on the host.
pub mod disk;
/// The keys of files.
mod keys;
/// How Kubernetes stores objects.
pub mod kubernetes;
/// The facts in the database of a member.
pub mod member;
/// Where the data of a cluster or a snapshot came from.
pub mod origin;
/// Syncs a large file while it is written.
mod paced;
/// The options of the state `saved`.
mod params;
/// A snapshot file under a temporary name.
pub mod part;
/// Puts keys back into a running cluster.
pub mod put_back;
/// The state `restored`.
mod restore;
/// The state `saved`.
mod save;
/// The snapshot of a member in a file without a name.
mod scratch;
/// The keys of a selection.
pub mod selector;
/// The keys that Kubernetes needs for a snapshot.
pub mod server_keys;
/// The member to save from, with a connection.
mod source;
/// Copies in object stores and on other hosts.
pub mod stores;
/// What fills a database.
pub mod usage;

pub use params::Save;
pub use restore::Restore;
pub use save::{Saved, Written, save};

use crate::database::Snapshot;
use ansible_protocol::{Context, Failure, Outcome};
use etcd_cluster::block_on;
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
    let found = database::verify(path, without_hash)?;
    let mut outcome = Outcome::new(false);
    describe(path, &found, &server_keys::read(path)?, &mut outcome);
    Ok(outcome)
}

/// A file that was found whole, in the result.
fn describe(path: &Path, found: &Snapshot, keys: &database::Keys, outcome: &mut Outcome) {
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
