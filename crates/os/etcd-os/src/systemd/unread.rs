//! Finds the new files of a unit that its property `NeedDaemonReload` does not report.

use super::drop_ins::{DIRECTORIES, drop_ins, is_own_drop_in};
use etcd_facts::Unit;
use itertools::Itertools;
use std::path::Path;

/// Whether `daemon-reload` would read a further file for the unit. Its directories are below `root`.
pub(super) fn has_files(root: &Path, unit: &Unit) -> bool {
    unit.load_state == "loaded" && (has_unit_file(root, unit) || has_drop_in(root, unit))
}

/// systemd does not notice a file that hides that of a package (systemd#4500).
fn has_unit_file(root: &Path, unit: &Unit) -> bool {
    let [own, _runtime, packaged @ ..] = DIRECTORIES.map(|directory| root.join(directory));
    packaged.iter().any(|directory| Path::new(&unit.fragment_path).starts_with(directory))
        && own.join(&unit.name).symlink_metadata().is_ok_and(|file| file.is_file())
}

/// Before version 257, systemd does not notice drop-ins in a new directory (systemd#31752).
fn has_drop_in(root: &Path, unit: &Unit) -> bool {
    // A path with spaces is there in pieces.
    let loaded = unit.drop_in_paths.iter().map(|path| path.display()).join(" ");
    let found = drop_ins(root, &unit.name).unwrap_or_default();
    found
        .iter()
        // Before version 244, those of all services are never loaded.
        .filter(|path| is_own_drop_in(unit, path))
        .filter(|path| path.metadata().is_ok_and(|file| file.is_file() && file.len() > 0))
        .filter_map(|path| path.file_name())
        .any(|name| !loaded.contains(&format!("/{}", name.display())))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::systemd::parse;
    use test_case::test_case;

    #[test_case("a.service.d/new.conf", "", true; "a first drop-in")]
    #[test_case("a.service.d/new.conf", "DropInPaths=/run/a.service.d/renew.conf", true; "beside another")]
    #[test_case("a.service.d/old.conf", "DropInPaths=/etc/a.service.d/old.conf", false; "loaded")]
    #[test_case("a.service.d/my own.conf", "DropInPaths=\"/etc/a.service.d/my own.conf\"", false; "loaded with a space")]
    #[test_case("service.d/new.conf", "", false; "of all services")]
    #[test_case("a.service.d/.new.conf", "", false; "hidden")]
    #[test_case("a.service.d/new.conf.bak", "", false; "a copy")]
    #[test_case("a.service.d/new.conf", "LoadState=masked", false; "of a masked unit")]
    #[test_case("a.service", "FragmentPath=ROOT/lib/systemd/system/a.service", true; "instead of a package's")]
    #[test_case("a.service", "FragmentPath=ROOT/etc/systemd/system/a.service", false; "the loaded unit file")]
    #[test_case("b.service", "FragmentPath=ROOT/lib/systemd/system/a.service", false; "of another unit")]
    fn a_file_needs_a_reload(file: &str, property: &str, expected: bool) {
        let root = tempfile::tempdir().unwrap();
        let units = root.path().join("etc/systemd/system");
        std::fs::create_dir_all(units.join(file).parent().unwrap()).unwrap();
        std::fs::write(units.join(file), "[Unit]\n").unwrap();
        let property = property.replace("ROOT", root.path().to_str().unwrap());
        let unit = parse(&format!("Id=a.service\nLoadState=loaded\n{property}"));
        assert_eq!(has_files(root.path(), &unit), expected);
    }
}
