//! Old units with another name than the new one. Whatever depends on that name would start a second etcd with the member's data.

use super::saved::INTERIM;
use etcd_errors::Failure;
use etcd_host::unit_file;
use etcd_os::files;
use etcd_os::systemd::{self, UNITS, systemctl};
use std::path::PathBuf;

/// Takes the place of such a unit. Unlike an alias, it can have the name of a template's instance, and stays when etcd is disabled.
const STAND_IN: &str = "\
# quorum.etcd has taken over the member that this unit ran. Delete it when nothing depends on this name.
[Unit]
Description=The former name of etcd.service
Requires=etcd.service
After=etcd.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/true
";

/// The files of those that do not run.
pub(super) fn units() -> Vec<PathBuf> {
    let former = files::entries(UNITS).filter(|entry| {
        let name = entry.file_name().to_string_lossy().into_owned();
        name != unit_file::NAME
            && std::fs::read_to_string(entry.path()).is_ok_and(|text| text.starts_with(INTERIM))
            && systemd::show(&name).is_ok_and(|unit| !unit.is_running())
    });
    former.map(|entry| entry.path()).collect()
}

/// Replaces each with a unit that only requires the new one. Returns whether there was any.
pub(super) fn retire() -> Result<bool, Failure> {
    let units = units();
    for path in &units {
        files::write_public(path, STAND_IN)?;
    }
    if !units.is_empty() {
        systemctl(&["daemon-reload"])?;
    }
    Ok(!units.is_empty())
}
