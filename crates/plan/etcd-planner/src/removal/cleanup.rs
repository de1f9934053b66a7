//! The files and directories that a removal deletes, apart from the data and the jobs.

use crate::common::restore_record::FENCE;
use etcd_facts::{Directory, File, Job, MEMBER_RECORD, PASSWORD_FILE, PROGRAM, RESTORE_RECORD, ROLLBACK_RECORD, State};
use etcd_host::mark::PACKAGE_HOLDS;
use etcd_host::unit_file;
use itertools::Itertools;
use serde::Serialize;
use std::path::{Path, PathBuf};

const FILES: &[&str] = &[
    PASSWORD_FILE,
    MEMBER_RECORD,
    "/etc/etcd/users.json",
    PROGRAM,
    // The counters of etcd-status.yml.
    "/var/lib/etcd-status/perf.prom",
    // The data that a restore has moved is kept.
    FENCE,
    RESTORE_RECORD,
    ROLLBACK_RECORD,
    "/etc/etcd/ca.crt",
    "/etc/etcd/server.crt",
    "/etc/etcd/server.key",
    "/etc/etcd/peer-ca.crt",
    "/etc/etcd/peer.crt",
    "/etc/etcd/peer.key",
    unit_file::PATH,
    "/etc/profile.d/etcdctl.sh",
];

/// Options of `etcd_conf`.
#[derive(Debug, Serialize)]
pub(super) struct Cleanup {
    config_state: State,
    files: Vec<File>,
    directories: Vec<Directory>,
}

/// In check mode, the files of jobs are still there, and would seem to keep their directories.
pub(super) fn options(check_mode: bool) -> Cleanup {
    let records = Job::ALL.into_iter().flat_map(|job| job.spec().records);
    let of_jobs = records.clone().map(PathBuf::from).chain(Job::ALL.map(Job::settings_file)).unique().map(File::absent);
    let of_jobs = of_jobs.chain([File::no_backup_credentials(), File::no_receivers()]).filter(|_| check_mode);
    let paths = ["/etc/etcd", "/var/lib/etcd-status"]
        .map(Path::new)
        .into_iter()
        .chain(records.filter_map(|file| Path::new(file).parent()));
    let directories =
        paths.unique().map(|path| Directory { state: State::Absent, ..Directory::new(path, "root", "0755") }).collect();
    let files = FILES.iter().chain(&PACKAGE_HOLDS).map(File::absent).chain(of_jobs).collect();
    Cleanup { config_state: State::Absent, files, directories }
}
