//! Finds the etcdutl that checks a member's data before an upgrade. Some installers copy only etcd and etcdctl.

use crate::release::Releases;
use etcd_config::version::Version;
use etcd_os::files::entries;
use std::path::{Path, PathBuf};

const NAME: &str = "etcdutl";

/// The program for this etcd: that of its release, the one beside it, or else that of a newer release of its series.
#[must_use]
pub fn of(etcd: &Path, version: Version, releases: &Releases) -> Option<PathBuf> {
    let beside = etcd.canonicalize().ok().map(|etcd| etcd.with_file_name(NAME));
    let unpacked = entries(&releases.directory).filter_map(|entry| entry.file_name().to_str()?.parse::<Version>().ok());
    let newer = unpacked.filter(|other| other.series() == version.series() && *other > version);
    let candidates = std::iter::once(releases.program(version, NAME)).chain(beside);
    candidates.chain(newer.map(|other| releases.program(other, NAME))).find(|path| path.is_file())
}
