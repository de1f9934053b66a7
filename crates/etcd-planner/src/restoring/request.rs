//! The request: the options of the run, and the result of verifying the snapshot.

use super::Snapshot;
use crate::answers::Answers;
use ansible_protocol::{ErrorKind, clock};
use etcd_advice::{Refusal, refusal};
use etcd_facts::{Cluster, Force};
use etcd_history::Lineage;
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::PathBuf;

/// A request with the facts.
#[derive(Debug, Deserialize)]
#[serde(from = "Options")]
pub struct Input {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    pub(super) observed: Answers,
    pub(super) request: Request,
}

/// The request in the format of the role.
#[derive(Debug, Deserialize)]
struct Options {
    clusters: BTreeMap<String, Cluster>,
    observed: Answers,
    hosts: Vec<String>,
    rollback: bool,
    recovers: bool,
    bump: Value,
    snapshot: String,
    verified: Verified,
    history: Vec<String>,
    file: Option<Location>,
    fetch_dir: PathBuf,
    key_prefix: String,
    revision: Option<i64>,
    /// Defaults to the current time.
    time: Option<String>,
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

/// The location of the snapshot, as returned by `etcd_inventory`.
#[derive(Debug, Default, Deserialize)]
pub(super) struct Location {
    /// The host in the inventory. Empty for the controller.
    pub(super) host: String,
    pub(super) path: PathBuf,
}

/// The options of the run.
#[derive(Debug)]
pub(super) struct Request {
    /// The hosts of the run.
    pub(super) hosts: Vec<String>,
    /// Whether the previous data is put back.
    pub(super) rollback: bool,
    /// The time of the run, in the format that is used in file names.
    pub(super) time: String,
    /// `etcd_restore_bump`: how far to raise revisions above the highest known one. With 0, they are not raised.
    pub(super) bump: String,
    /// Whether a recovery has found that the cluster has no quorum. Then members without a leader count as unused.
    pub(super) recovers: bool,
    /// Whether variables of `-t etcd_keys` are set.
    pub(super) means_keys: bool,
    pub(super) snapshot: Option<Snapshot>,
    /// Its lineage, if it was chosen by its history.
    pub(super) history: Lineage,
    /// Why the snapshot could not be verified.
    pub(super) unverified: Option<Refusal>,
    pub(super) file: Location,
    /// The directory on the controller for fetched snapshots.
    pub(super) fetch_dir: PathBuf,
}

impl From<Options> for Input {
    fn from(options: Options) -> Self {
        let Options { clusters, observed, hosts, rollback, recovers, verified, fetch_dir, .. } = options;
        let file = options.file.unwrap_or_default();
        let unverified = verified.why_not(&file.host);
        let request = Request {
            means_keys: !options.key_prefix.is_empty() || options.revision.is_some(),
            history: Lineage::of(options.history),
            hosts,
            rollback,
            recovers,
            fetch_dir,
            unverified,
            file,
            // Messages use the path that the user has given.
            snapshot: verified.snapshot.map(|snapshot| Snapshot { path: options.snapshot, ..snapshot }),
            time: options.time.unwrap_or_else(|| clock::compact(clock::now())),
            bump: options.bump.as_str().map_or_else(|| options.bump.to_string(), |bump| bump.trim().to_owned()),
        };
        Self { clusters, observed, request }
    }
}

impl Verified {
    /// The message about an invalid snapshot, with the host and the next step.
    fn why_not(&self, host: &str) -> Option<Refusal> {
        if self.snapshot.is_some() || self.skipped || self.msg.is_empty() {
            return None;
        }
        let place = if host.is_empty() { "this machine" } else { host };
        let msg = &self.msg;
        Some(match (self.error.as_ref().and_then(|error| error.kind), &self.trouble) {
            (_, Some(Flaw::WithoutHash)) => refusal!(InvalidSnapshot, host, force = Force::Unhashed;
                "on {place}: {msg}: {force}"),
            (Some(ErrorKind::Io), _) => refusal!(InvalidSnapshot, host;
                "on {place}: {msg}; use etcd_snapshot=FILE for a file on this machine, or etcd_snapshot=HOST:/FILE for one on a host of the inventory"),
            _ => refusal!(InvalidSnapshot, host; "on {place}: {msg}"),
        })
    }
}
