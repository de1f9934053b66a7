//! Reads the files of the host's scheduled jobs, for hosts that join its cluster.

use etcd_host::mark;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The settings and units of all our jobs, by path. They have no secrets, unlike those of others with the same names.
pub(crate) fn observe(config_file: &Path) -> BTreeMap<PathBuf, String> {
    let settings = ["backup.json", "defrag.json", "metrics.json"].map(|name| config_file.with_file_name(name));
    let units = ["backup", "drill", "defrag", "metrics"].into_iter().flat_map(|job| {
        ["service", "timer"].map(|kind| PathBuf::from(format!("/etc/systemd/system/etcd-{job}.{kind}")))
    });
    settings
        .into_iter()
        .chain(units)
        .filter(|path| mark::is_ours(path))
        .filter_map(|path| Some((path.clone(), std::fs::read_to_string(path).ok()?)))
        .collect()
}
