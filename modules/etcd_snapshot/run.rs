//! Chooses the operation for a `state`.

use super::keys;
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
pub enum Params {
    Saved(Save),
    Replayed(Replay),
    Listed(keys::Params),
    Compared(keys::Params),
    Verified { path: PathBuf, without_hash: bool },
    Restored(Restore),
}

pub(crate) fn run(params: Params, context: &Context) -> Result<Outcome, Failure> {
    Ok(match params {
        Params::Saved(params) => block_on(save(&params, context))?.untyped(),
        Params::Replayed(params) => match replay(&params, context)? {
            Some(snapshot) => Outcome::new(true).with("snapshot", snapshot),
            None => Outcome::new(true),
        },
        Params::Listed(params) => keys::list(&params)?,
        Params::Compared(params) => keys::compare(&params)?,
        Params::Verified { path, without_hash } => verify(&path, without_hash)?.untyped(),
        Params::Restored(params) => restore(&params, context)?.untyped(),
    })
}
