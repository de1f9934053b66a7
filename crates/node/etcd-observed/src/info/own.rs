//! Reads the record of the host's member and its configuration, which are stored outside of the data directory. An unreadable file
//! is an error, not a missing one.

use crate::info::request::InfoRequest;
use etcd_config::file;
use etcd_facts::{Founding, MemberRecord, Mismatch, Note};
use etcd_host::own::{self, Contradiction};
use etcd_local::datadir::DataDir;
use serde_json::Value;
use std::path::PathBuf;

/// The recorded mount point of the data, if nothing is mounted there now.
pub(super) fn unmounted(record: &MemberRecord, params: &InfoRequest, data: &DataDir) -> Option<PathBuf> {
    match own::contradiction(record, data, &params.data_dir, params.wal_dir.as_deref())? {
        Contradiction::Unmounted(point) => Some(point),
        Contradiction::Absent(_) | Contradiction::Other(..) => None,
    }
}

/// The record, whether it matches the current data, and how the data contradicts it.
pub(super) fn note(record: MemberRecord, params: &InfoRequest, data: &DataDir) -> Note {
    let (data_dir, wal_dir) = (&params.data_dir, params.wal_dir.as_deref());
    let contradiction = own::contradiction(&record, data, data_dir, wal_dir).map(|found| match found {
        Contradiction::Unmounted(_) => Mismatch::Unmounted,
        Contradiction::Absent(_) => Mismatch::Absent,
        Contradiction::Other(..) => Mismatch::Other,
    });
    Note { current: own::of(data, data_dir, wal_dir).as_ref() == Some(&record), record, contradiction }
}

/// The bootstrap settings in the configuration file.
pub(super) fn founding(content: &str) -> Result<Founding, file::ConfigError> {
    let config = file::parse(content)?;
    let text = |key: &str| config.get(key).and_then(Value::as_str).map(str::to_owned);
    Ok(Founding {
        initial_cluster_state: text("initial-cluster-state"),
        initial_cluster_token: text("initial-cluster-token"),
    })
}
