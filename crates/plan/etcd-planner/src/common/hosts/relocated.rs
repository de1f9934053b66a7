//! Recognizes the inventory's own member if the inventory has another directory for its data or its log.

use super::check::HostCheck;
use super::foreign::is_in_unit;
use etcd_errors::{Playbook, Refusal, quoted, refusal};
use etcd_facts::{Holds, ProcessPlace, Settings};
use etcd_local::datadir::wal;
use std::path::Path;

impl HostCheck<'_> {
    /// Refuses that, because no run moves data, and says how to move it.
    pub(super) fn relocated(&self) -> Option<Refusal> {
        let (host, member) = (&self.member.host, self.member);
        let settings = self.own_settings()?;
        let (old, new) = (settings.data_dir.as_path(), Path::new(&member.data_dir));
        let old_log = wal(old, settings.wal_dir.as_deref());
        let new_log = wal(new, member.wal_dir.as_deref().map(Path::new));
        // The member's data is at the new place too: under another path, or as a copy made while it was stopped.
        let has_arrived = self.seen.has_member_data()
            && self.seen.processes().all(|process| !is_in_unit(process) || process.place != ProcessPlace::Elsewhere);
        if has_arrived || (old == new && old_log == new_log) {
            return None;
        }
        let mut moves = Vec::new();
        let mut log_now = old_log.clone();
        if old != new {
            moves.push(format!("install -d {0} && mv -T {1} {0}/member", word(new), word(&old.join("member"))));
            log_now = wal(new, settings.wal_dir.as_deref());
        }
        if log_now != new_log {
            moves.push(format!("install -d {0} && mv {1}/*.wal {0}", word(&new_log), word(&log_now)));
        }
        let occupied = old != new && self.seen.has_member_data();
        let (setting, old, new) = if old == new { ("wal-dir", &*old_log, &*new_log) } else { ("etcd_data", old, new) };
        let first = if occupied { format!("move the data in {} away, and ", new.display()) } else { String::new() };
        let (old, new, moves) = (old.display(), new.display(), moves.join(" && "));
        Some(refusal!(DirectoryChanged, host, converge = Playbook::Etcd.run().limit(host);
            "{setting} of {host} has changed from {old} to {new}, and no run moves the data of member {}: set it back; or, for one \
             member at a time and while the others serve, {first}run on its host: systemctl stop etcd && {moves}; then {converge}",
            member.name))
    }

    /// The settings with which the member runs, or else is configured, if they lead to data.
    fn own_settings(&self) -> Option<&Settings> {
        let found = match self.seen.processes().find(|process| is_in_unit(process)) {
            Some(process) => {
                let is_ours = process.config_file.as_deref() == Some(Path::new("/etc/etcd/etcd.conf"));
                (is_ours && is_member(&process.holds)).then_some(process.settings.known()?)
            }
            None => {
                let configured = self.seen.host.configured.known()?.as_ref()?;
                is_member(&configured.holds).then_some(&configured.settings)
            }
        };
        found.filter(|settings| settings.name == self.member.name && settings.data_dir.is_absolute())
    }
}

fn is_member(holds: &Holds) -> bool {
    matches!(holds, Holds::Member { .. })
}

fn word(path: &Path) -> String {
    quoted(&path.to_string_lossy())
}
