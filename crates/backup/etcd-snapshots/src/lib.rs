//! Saves snapshots of a cluster, and restores them to data directories.
//!
//! A snapshot gets its final name only after it is complete, synced and verified ([`save()`]). The choice of
//! the member ([`choose`]) and of expired snapshots ([`etcd_catalog`]) is pure. A restored data directory gets its final name
//! only after it is complete ([`restore`]).

/// Snapshots in the archives of other tools.
mod archive;
/// Chooses the member to save from.
mod choose;
/// The member to save from, with a connection.
mod chosen;
pub mod continuity;
pub mod digest;
/// Names that promise another content.
pub mod file_name;
/// The keys of files.
pub mod keys;
/// Where the data of a cluster or a snapshot came from.
pub mod origin;
/// The options of the state `saved`.
mod params;
/// The state `replayed`.
mod replayed;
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
/// The state `verified`.
mod verified;

pub use params::Save;
pub use replayed::Replay;
pub use restore::Restore;
pub use save::{Saved, Written, delete, save};

use etcd_cluster::block_on;
use etcd_errors::Failure;
use etcd_facts::{Context, Outcome};
use serde::Deserialize;
use std::path::PathBuf;
use verified::verify;

/// The parameters, with a variant for each `state`.
#[derive(Debug, Deserialize)]
#[serde(tag = "state", rename_all = "snake_case")]
#[expect(missing_docs, reason = "the table of the module describes them")]
pub enum Params {
    Saved(Save),
    Replayed(Replay),
    Listed(keys::Params),
    Compared(keys::Params),
    Verified { path: PathBuf, without_hash: bool },
    Restored(Restore),
}

/// Does what the parameters ask for or, in check mode, predicts it.
pub fn run(params: Params, context: &Context) -> Result<Outcome, Failure> {
    match params {
        Params::Saved(params) => block_on(save(&params, context)).map(|(saved, rest)| rest.with("snapshot", saved)),
        Params::Replayed(params) => replayed::replay(&params, context),
        Params::Listed(params) => keys::list(&params),
        Params::Compared(params) => keys::compare(&params),
        Params::Verified { path, without_hash } => verify(&path, without_hash),
        Params::Restored(params) => restore::restore(&params, context),
    }
}
