//! Finds the executable of etcd that the member of this host runs.

use crate::release::Releases;
use crate::unit_file;
use etcd_os::programs::{directories, find};
use std::path::{Path, PathBuf};

/// The full path of the member's etcd. A name without a path stands for the first of these that has that name: the
/// release that this collection has installed, the executable in the member's unit, and one in [`directories`].
#[must_use]
pub fn etcd(binary: &str) -> Option<PathBuf> {
    select(binary, &Releases::of_members(), Path::new(unit_file::PATH))
}

fn select(binary: &str, releases: &Releases, unit: &Path) -> Option<PathBuf> {
    let in_unit = std::fs::read_to_string(unit).ok().and_then(|text| unit_file::executable(&text));
    let mut known = releases.linked_etcd().into_iter().chain(in_unit);
    known.find(|path| path.file_name() == Some(binary.as_ref()) && path.is_file()).or_else(|| find(binary))
}

/// The etcd that members use, if `bin_dir` has one. A name without a path is looked up in the usual directories.
#[must_use]
pub fn used(binary: &str, bin_dir: &Path) -> PathBuf {
    if binary.contains('/') {
        return PathBuf::from(binary);
    }
    let own = bin_dir.join("etcd");
    let mut paths = directories().into_iter().map(|directory| directory.join(binary));
    paths.find(|path| *path == own || path.is_file()).unwrap_or_else(|| PathBuf::from(binary))
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_config::version::Version;

    #[test]
    fn the_first_directory_of_the_search_path_counts() {
        let directory = tempfile::tempdir().unwrap();
        assert_eq!(used("/srv/etcd", directory.path()), Path::new("/srv/etcd"));
        // Every host has a shell before a directory that is not searched.
        assert_eq!(used("sh", directory.path()), find("sh").unwrap());
        assert_eq!(used("no-such-etcd", directory.path()), Path::new("no-such-etcd"));
    }

    #[test]
    fn a_member_keeps_the_etcd_of_its_unit_until_a_release_is_installed() {
        let scratch = tempfile::tempdir().unwrap();
        let place = |path: &str| scratch.path().join(path);
        let releases = Releases { directory: place("opt"), bin_dir: place("bin") };
        for file in ["elsewhere/etcd", "elsewhere/sh", "bin/etcd", "opt/3.6.1/etcd"] {
            std::fs::create_dir_all(place(file).parent().unwrap()).unwrap();
            std::fs::write(place(file), "").unwrap();
        }
        let selected = |binary: &str, in_unit: &str| {
            let text = format!("[Service]\nExecStart={} --config-file x\n", place(in_unit).display());
            std::fs::write(place("unit"), text).unwrap();
            select(binary, &releases, &place("unit"))
        };
        // Neither a second executable nor the search path counts.
        assert_eq!(selected("etcd", "elsewhere/etcd"), Some(place("elsewhere/etcd")));
        assert_eq!(selected("sh", "elsewhere/sh"), Some(place("elsewhere/sh")));
        assert_eq!(selected("/bin/sh", "elsewhere/sh"), Some("/bin/sh".into()));
        assert_eq!(selected("sh", "elsewhere/etcd"), find("sh"));
        assert_eq!(selected("sh", "deleted/sh"), find("sh"));
        let release = Version::new(3, 6, 1);
        releases.switch(release).unwrap();
        releases.link_programs(release).unwrap();
        assert_eq!(selected("etcd", "elsewhere/etcd"), Some(place("bin/etcd")));
    }
}
