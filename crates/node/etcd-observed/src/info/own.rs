//! Reads the record of the host's member and its configuration, which are stored outside of the data directory.

use crate::info::request::InfoRequest;
use etcd_config::file;
use etcd_facts::{Fact, Founding, MemberRecord, Mismatch, Note};
use etcd_host::own::{self, Contradiction};
use etcd_local::datadir::DataDir;
use etcd_os::files::read_parsed;
use serde_json::Value;
use std::path::PathBuf;

/// The record and the configuration. An unreadable file is an error, not a missing one.
pub(crate) struct Own {
    note: Result<Option<MemberRecord>, String>,
    pub(crate) founding: Option<Fact<Founding>>,
}

impl Own {
    pub(crate) fn observe(params: &InfoRequest) -> Self {
        let file = &params.files.config_file;
        let founding = read_parsed(file, founding).transpose().map(Fact::from);
        Self { note: own::read(&own::path(file)), founding }
    }

    fn contradiction(&self, params: &InfoRequest, data: &DataDir) -> Option<Contradiction> {
        let note = self.note.as_ref().ok()?.as_ref()?;
        own::contradiction(note, data, &params.data_dir, params.wal_dir.as_deref())
    }

    /// The recorded mount point of the data, if nothing is mounted there now.
    pub(crate) fn unmounted(&self, params: &InfoRequest, data: &DataDir) -> Option<PathBuf> {
        match self.contradiction(params, data)? {
            Contradiction::Unmounted(point) => Some(point),
            Contradiction::Absent(_) | Contradiction::Other(..) => None,
        }
    }

    /// The record, whether it matches the current data, and how the data contradicts it.
    pub(crate) fn note(&self, params: &InfoRequest, data: &DataDir) -> Option<Fact<Note>> {
        let note = match &self.note {
            Ok(None) => return None,
            Err(problem) => return Some(Fact::Unknown(problem.clone())),
            Ok(Some(note)) => note,
        };
        let contradiction = self.contradiction(params, data).map(|found| match found {
            Contradiction::Unmounted(_) => Mismatch::Unmounted,
            Contradiction::Absent(_) => Mismatch::Absent,
            Contradiction::Other(..) => Mismatch::Other,
        });
        Some(Fact::Known(Note {
            record: note.clone(),
            current: own::of(data, &params.data_dir, params.wal_dir.as_deref()).as_ref() == Some(note),
            contradiction,
        }))
    }
}

/// The bootstrap settings in the configuration file.
fn founding(content: &str) -> Result<Founding, file::ConfigError> {
    let config = file::parse(content)?;
    let text = |key: &str| config.get(key).and_then(Value::as_str).map(str::to_owned);
    Ok(Founding {
        initial_cluster_state: text("initial-cluster-state"),
        initial_cluster_token: text("initial-cluster-token"),
    })
}
