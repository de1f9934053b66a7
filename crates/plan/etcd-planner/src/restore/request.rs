//! The request: the options of the run, and the result of verifying the snapshot.

use crate::common::answers::HostResults;
use etcd_errors::{ErrorKind, Force, Refusal, refusal};
use etcd_facts::kubernetes::ControlPlane;
use etcd_facts::timelines::Recipe;
use etcd_facts::{Cluster, KeySelection, NamedLocation, Snapshot};
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::PathBuf;

/// A request with the facts.
#[derive(Debug, Deserialize)]
pub struct RestoreRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    pub(super) observed: HostResults,
    /// The results of `etcd_kubernetes`.
    pub(super) control_planes: HostResults<ControlPlane>,
    /// The hosts of the run.
    pub(super) hosts: Vec<String>,
    /// Whether the previous data is put back.
    pub(super) rollback: bool,
    /// Whether a recovery has found that the cluster has no quorum. Then members without a leader count as unused.
    pub(super) recovers: bool,
    bump: Value,
    snapshot: String,
    verified: Verified,
    /// The lineage of the snapshot, if it was chosen by its history.
    pub(super) history: Vec<String>,
    pub(super) file: Option<NamedLocation>,
    /// The directory on the controller for fetched snapshots.
    pub(super) fetch_dir: PathBuf,
    #[serde(flatten)]
    selection: KeySelection,
    revision: Option<i64>,
    /// What the snapshot was rebuilt from, and for which time or revision.
    pub(super) rebuilt: Option<Recipe>,
    pub(super) target: String,
    /// The highest revision in the recordings of the snapshot's history.
    pub(super) recorded_revision: i64,
    /// The time of the run, in the format that is used in file names. Defaults to the current time.
    pub(super) time: Option<String>,
}

/// The result of `etcd_snapshot` for verifying the snapshot.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Verified {
    snapshot: Option<Snapshot>,
    /// Whether the task was skipped, because there is no snapshot.
    skipped: bool,
    msg: String,
    error: Option<Kind>,
    /// The problem with a readable file.
    trouble: Option<Flaw>,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Flaw {
    WithoutHash,
    #[serde(other)]
    Other,
}

#[derive(Debug, Deserialize)]
struct Kind {
    kind: Option<ErrorKind>,
}

impl RestoreRequest {
    /// `etcd_restore_bump`: how far to raise revisions above the highest known one. With 0, they are not raised.
    pub(super) fn bump(&self) -> String {
        self.bump.as_str().map_or_else(|| self.bump.to_string(), |bump| bump.trim().to_owned())
    }

    /// A variable of `-t etcd_keys` that is set.
    pub(super) fn variable_of_keys(&self) -> Option<&'static str> {
        let revision = (self.revision.is_some() && self.rebuilt.is_none()).then_some("etcd_restore_revision");
        self.selection.variables().first().map(|(name, _)| *name).or(revision)
    }

    /// The verified snapshot. Messages use the path that the user has given.
    pub(super) fn snapshot(&self) -> Option<Snapshot> {
        Some(Snapshot { path: self.snapshot.clone(), ..self.verified.snapshot.clone()? })
    }

    /// The message about an invalid snapshot, with the host and the next step.
    pub(super) fn unverified(&self) -> Option<Refusal> {
        let Verified { snapshot, skipped, msg, error, trouble } = &self.verified;
        if snapshot.is_some() || *skipped || msg.is_empty() {
            return None;
        }
        let host = self.file.as_ref().map_or("", |file| &file.host);
        let place = if host.is_empty() { "this machine" } else { host };
        Some(match (error.as_ref().and_then(|error| error.kind), trouble) {
            (_, Some(Flaw::WithoutHash)) => refusal!(InvalidSnapshot, host, force = Force::Unhashed;
                "on {place}: {msg}: {force}"),
            (Some(ErrorKind::Io), _) => refusal!(InvalidSnapshot, host;
                "on {place}: {msg}; use etcd_snapshot=FILE for a file on this machine, or etcd_snapshot=HOST:/FILE for one on a host of the inventory"),
            _ => refusal!(InvalidSnapshot, host; "on {place}: {msg}"),
        })
    }
}
