//! Chooses the operation for a `state`.

use super::keys;
use ansible_protocol::ResultValues;
use etcd_cluster::block_on;
use etcd_errors::Failure;
use etcd_facts::{Context, Outcome};
use etcd_operations::replay::{Replay, replay};
use etcd_operations::restore::{Restore, restore};
use etcd_snapshots::verified::verify;
use etcd_snapshots::{Save, save};
use serde::Deserialize;
use std::path::PathBuf;

/// The parameters, with a variant for each `state`.
#[derive(Debug, Deserialize)]
#[serde(tag = "state", rename_all = "snake_case")]
pub enum SnapshotOptions {
    Saved(Save),
    Replayed(Replay),
    Listed(keys::SnapshotKeysOptions),
    Compared(keys::SnapshotKeysOptions),
    Verified { path: PathBuf, without_hash: bool },
    Restored(Restore),
}

pub(crate) fn run(params: SnapshotOptions, context: &Context) -> Result<Outcome, Failure> {
    Ok(match params {
        SnapshotOptions::Saved(params) => block_on(save(&params, context))?.untyped(),
        SnapshotOptions::Replayed(params) => match replay(&params, context)? {
            Some(snapshot) => Outcome::new(true).with("snapshot", snapshot),
            None => Outcome::new(true),
        },
        SnapshotOptions::Listed(params) => keys::list(&params)?,
        SnapshotOptions::Compared(params) => keys::compare(&params)?,
        SnapshotOptions::Verified { path, without_hash } => verify(&path, without_hash)?.untyped(),
        SnapshotOptions::Restored(params) => restore(&params, context)?.untyped(),
    })
}
