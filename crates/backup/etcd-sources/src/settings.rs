//! What it takes to read the sources of a cluster.

use etcd_snapshots::Unpacking;
use etcd_stores::{Credentials, StoreAccess};
use secrecy::SecretString;
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::time::Duration;

/// The settings.
#[derive(Clone, Debug, Default, Deserialize)]
pub struct SourceSettings {
    /// The name of the cluster.
    pub cluster: String,
    /// Its destinations, as in `etcd_backup_copy_to`.
    pub copy_to: Vec<Value>,
    /// The keys for buckets.
    pub credentials: Vec<Credentials>,
    /// The private keys of age.
    pub identity: Option<SecretString>,
    /// The files of recordings that count as missing.
    pub damaged: BTreeSet<String>,
    /// At how many bytes the unpacking stops.
    pub max_size: u64,
    /// Whether to accept a copy of a member's database, which has no SHA-256.
    pub without_hash: bool,
    /// Seconds for the calls of a store, and for a pause in a download.
    pub timeout: u64,
    /// The executable of this host's member. It applies the log of a data directory if `PATH` has no etcd.
    #[serde(skip)]
    pub member_etcd: Option<PathBuf>,
}

impl SourceSettings {
    /// How to use stores.
    #[must_use]
    pub fn access(&self) -> StoreAccess<'_> {
        StoreAccess::new(&self.credentials, Duration::from_secs(self.timeout))
    }

    pub(crate) fn unpacking<'a>(&'a self, origin: &'a str) -> Unpacking<'a> {
        Unpacking { origin, identity: self.identity.as_ref(), max_size: self.max_size, without_hash: self.without_hash }
    }

    /// The name of the cluster in the place with this address.
    pub(crate) fn cluster_in(&self, place: &str) -> String {
        etcd_stores::cluster_in(place, &self.copy_to, &self.cluster)
    }
}
