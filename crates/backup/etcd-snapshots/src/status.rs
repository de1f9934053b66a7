//! The one reader of the files in which a host's backups and drills report, for the formats of all releases.

use etcd_facts::backup::{Backup, JobStatus};
use serde::de::DeserializeOwned;
use std::path::Path;

/// The status of the last run. `None` if there was no run, or the file is not valid.
#[must_use]
pub fn read<T: DeserializeOwned>(file: &Path) -> Option<JobStatus<T>> {
    etcd_os::files::recorded(file)
}

/// The cluster's last backup, as far as the host with this status file knows.
#[must_use]
pub fn last_backup(file: &Path) -> Option<Backup> {
    read(file)?.last
}
