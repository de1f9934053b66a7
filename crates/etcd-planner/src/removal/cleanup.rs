//! The files and directories that a removal deletes, apart from the data and the jobs.

use crate::restoring;
use etcd_facts::{Directory, File, MEMBER_RECORD, PASSWORD_FILE, PROGRAM, State};
use etcd_host::unit_file;
use serde::Serialize;

const FILES: &[&str] = &[
    PASSWORD_FILE,
    MEMBER_RECORD,
    "/etc/etcd/users.json",
    PROGRAM,
    // The counters of etcd-status.yml.
    "/var/lib/etcd-status/perf.prom",
    // The data that a restore has moved is kept.
    restoring::FENCE,
    restoring::NOTE,
    "/etc/etcd/ca.crt",
    "/etc/etcd/server.crt",
    "/etc/etcd/server.key",
    "/etc/etcd/peer-ca.crt",
    "/etc/etcd/peer.crt",
    "/etc/etcd/peer.key",
    unit_file::PATH,
    "/etc/profile.d/etcdctl.sh",
];
const DIRECTORIES: [&str; 3] = ["/etc/etcd", "/var/lib/etcd-backup", "/var/lib/etcd-status"];

/// Options of `etcd_conf`.
#[derive(Serialize)]
pub(super) struct Cleanup {
    config_state: State,
    files: Vec<File>,
    directories: [Directory; 3],
}

pub(super) fn options() -> Cleanup {
    let directories =
        DIRECTORIES.map(|path| Directory { state: State::Absent, ..Directory::new(path, "root", "0755") });
    Cleanup { config_state: State::Absent, files: FILES.iter().map(File::absent).collect(), directories }
}
