//! The file of the member's unit, and the executable that it starts.

use etcd_os::systemd::Unit;
use std::path::{Path, PathBuf};

/// The name of the unit.
pub const NAME: &str = "etcd.service";
/// The path of the file that the collection writes.
pub const PATH: &str = etcd_facts::UNIT_FILE;
/// The user of the unit, and its group.
pub const USER: &str = "etcd";
/// The start of its first line.
pub const HEADER: &str = "# Managed by quorum.etcd";
/// Where a takeover keeps its record, the new unit, and below `before` the old files with their paths.
pub const TAKEOVER: &str = "/var/lib/etcd-takeover";

/// Whether the collection has written the unit.
#[must_use]
pub fn is_ours() -> bool {
    std::fs::read_to_string(PATH).is_ok_and(|text| text.starts_with(HEADER))
}

/// Whether the collection's unit has replaced that of another installer.
#[must_use]
pub fn is_taken_over() -> bool {
    is_ours() && Path::new(TAKEOVER).join("before").is_dir()
}

/// The drop-ins that apply only to this unit.
#[must_use]
pub fn own_drop_ins(unit: &Unit) -> Vec<PathBuf> {
    unit.drop_in_paths.iter().filter(|path| etcd_os::systemd::is_own_drop_in(unit, path)).cloned().collect()
}

/// One word of a command in a unit. systemd makes one dollar or percent sign of two.
#[must_use]
pub fn word(text: &str) -> String {
    serde_json::Value::from(text).to_string().replace('$', "$$").replace('%', "%%")
}

/// The executable of the unit's command, if that is an absolute path.
#[must_use]
pub fn executable(text: &str) -> Option<PathBuf> {
    let command = text.lines().filter_map(|line| line.trim().strip_prefix("ExecStart=")).next_back()?;
    let path = PathBuf::from(command.split_whitespace().next()?.trim_matches('"'));
    path.is_absolute().then_some(path)
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("ExecStartPre=/bin/cp a b\nExecStart=/opt/etcd --config-file x\n", Some("/opt/etcd"); "after other commands")]
    #[test_case("ExecStart=/a\nExecStart=\nExecStart=/b\n", Some("/b"); "the last one")]
    #[test_case("# ExecStart=/a\nExecStart=etcd\n", None; "no path")]
    fn the_executable_is_found(text: &str, wanted: Option<&str>) {
        assert_eq!(executable(text), wanted.map(PathBuf::from));
    }
}
