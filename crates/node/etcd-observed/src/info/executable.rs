//! The etcd that the member's unit starts.

use crate::info::request::InfoRequest;
use etcd_config::version::{KNOWN, Version};
use etcd_facts::{Facts, UnitEtcd};
use etcd_host::unit_file;
use std::fs::File;
use std::os::fd::AsRawFd;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// The etcd of the unit, unless that is the installed one. `running` is the version that the member reports.
pub(crate) fn of_unit(params: &InfoRequest, facts: &Facts, running: Option<&str>) -> Option<UnitEtcd> {
    let Facts { unit, binary, .. } = facts;
    let text = std::fs::read_to_string(&unit.fragment_path).ok()?;
    let started = unit_file::executable(&text).filter(|started| Some(started) != binary.as_ref())?;
    // The unit of a package may never have run the member. Another one may start a script, which would start a server
    // when it is asked for its version.
    let is_used = running.is_some() || unit.fragment_path == unit_file::PATH;
    let counts = text.starts_with(unit_file::HEADER) || (is_used && started.ends_with("etcd"));
    if !counts {
        return None;
    }
    Some(UnitEtcd {
        version: etcd_local::executable::etcd_version(&started).map(|version| version.to_string()),
        running: running.map(ToOwned::to_owned),
        cluster: cluster_version(params),
        binary: started,
    })
}

/// The release of a process over whose executable a package has installed `binary`. A member that does not serve reports none.
pub(crate) fn of_deleted(pid: u32, binary: &Path) -> Option<String> {
    // By its descriptor, so that the file that is checked is the one that is run.
    let file = File::open(format!("/proc/{pid}/exe")).ok()?;
    let link = PathBuf::from(format!("/proc/{}/fd/{}", std::process::id(), file.as_raw_fd()));

    let (was, is) = (link.read_link().ok()?, binary.canonicalize().ok()?);
    let was_there = was.to_str()?.strip_prefix(is.to_str()?)?.ends_with(" (deleted)");
    if !was_there || file.metadata().ok()?.uid() != is.metadata().ok()?.uid() {
        return None;
    }
    etcd_local::executable::etcd_version(&link).map(|version| version.to_string())
}

/// The release of the member, if `installed` is of another series. During an upgrade, data is one series behind the release.
pub(crate) fn replaced(params: &InfoRequest, installed: Version, running: Option<&str>) -> Option<String> {
    if let Some(running) = running {
        return (running.parse::<Version>().ok()?.series() != installed.series()).then(|| running.to_owned());
    }

    let (major, minor) = cluster_version(params)?.parse::<Version>().ok()?.series();
    ((major, minor) >= KNOWN.oldest && (major, minor + 1) < installed.series()).then(|| format!("{major}.{minor}"))
}

fn cluster_version(params: &InfoRequest) -> Option<String> {
    etcd_database::read_cluster_version(&File::open(params.data_dir.join("member/snap/db")).ok()?).ok()?
}
