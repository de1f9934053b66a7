//! Where runs report their results. This is read from the configuration without checking the rest of it, so that a run can also report
//! that its configuration is wrong.

use etcd_facts::recorder::RECORDER_STATUS;
use etcd_facts::{Job, Object};
use serde_json::Value;
use std::path::{Path, PathBuf};

/// The configuration that the role writes, and the directory for the status that it sets there.
const INSTALLED: (&str, &str) = ("/etc/etcd/backup.json", "/var/lib/etcd-backup");

/// The names in reports, and their files.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Reports {
    pub(crate) cluster: String,
    pub(crate) member: String,
    pub(crate) backup: Files,
    pub(crate) drill: Files,
    pub(crate) recorder: Files,
}

/// The files for one kind of run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Files {
    pub(crate) status: Option<PathBuf>,
    pub(crate) metrics: Option<PathBuf>,
}

impl Reports {
    /// Reads them from options. The path of a single file takes precedence over the directory.
    pub(crate) fn of(options: &Object) -> Self {
        let text = |key: &str| options.get(key).and_then(Value::as_str).filter(|text| !text.is_empty());
        let path = |file: &str, directory: &str, name: &str| {
            text(file).map(PathBuf::from).or_else(|| Some(Path::new(text(directory)?).join(name)))
        };
        Self {
            cluster: text("cluster").unwrap_or_default().to_owned(),
            member: text("member").unwrap_or_default().to_owned(),
            backup: Files {
                status: path("status_file", "status_dir", "status.json"),
                metrics: path("metrics_file", "metrics_dir", Job::Backup.spec().metrics),
            },
            recorder: Files {
                status: text("status_dir").map(|dir| Path::new(dir).join(RECORDER_STATUS)),
                metrics: text("metrics_dir").map(|directory| Path::new(directory).join(Job::Recorder.spec().metrics)),
            },
            drill: Files {
                status: path("drill_status_file", "status_dir", "drill.json"),
                metrics: path("drill_metrics_file", "metrics_dir", Job::Drill.spec().metrics),
            },
        }
    }

    /// What can still be read from a configuration file that is invalid, damaged or missing.
    pub(crate) fn salvage(path: &Path) -> Self {
        let text = etcd_host::access::read_settings(path).unwrap_or_default();
        let mut options: Object = serde_json::from_str(&text).unwrap_or_default();
        if path == Path::new(INSTALLED.0) && !options.get("status_dir").is_some_and(Value::is_string) {
            options.insert("status_dir".into(), INSTALLED.1.into());
        }
        Self::of(&options)
    }
}
