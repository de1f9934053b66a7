//! Asks the kernel what a user may do with a file, because an ACL may allow more than the mode shows.

use crate::unit_file;
use etcd_os::log::Logged;
use etcd_os::{files, programs, systemd};
use std::fs::File;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Command, ExitStatus};

/// Stands for a user or a group that is yet to be created.
pub const NOBODY: u32 = 65_534;

/// A user with its groups.
#[derive(Clone, Debug)]
pub struct SystemUser {
    uid: u32,
    groups: Vec<u32>,
}

impl SystemUser {
    /// The user with this group, and those that it has on the host.
    #[must_use]
    pub fn of((uid, gid): (u32, u32)) -> Self {
        let listed =
            programs::command("id").args(["-G", &uid.to_string()]).logged().output().map(|output| output.stdout);
        let listed = String::from_utf8_lossy(&listed.unwrap_or_default()).into_owned();
        let further = listed.split_whitespace().filter_map(|id| id.parse().ok()).filter(|id| *id != gid);
        Self { uid, groups: std::iter::once(gid).chain(further).collect() }
    }

    /// The user of the member's unit, as it is or would be created.
    #[must_use]
    pub fn etcd() -> Self {
        let uid = files::resolve_owner(unit_file::USER, "0").map_or(NOBODY, |(uid, _)| uid);
        Self::of((uid, group_id(unit_file::USER).unwrap_or(NOBODY)))
    }

    /// Adds the groups that a drop-in of the member's unit adds.
    #[must_use]
    pub fn in_unit(mut self) -> Self {
        let names = systemd::property(unit_file::NAME, "SupplementaryGroups");
        self.groups.extend(names.unwrap_or_default().split_whitespace().filter_map(group_id));
        self
    }

    /// Whether it can read the file. All directories on the way count. `None` if that cannot be tried, as without root.
    #[must_use]
    pub fn can_read(&self, path: &Path) -> Option<bool> {
        self.passes(|test| test.arg("-r").arg(path).logged().status())
    }

    /// Whether it can write the file. `None` if that cannot be tried.
    pub(super) fn can_write(&self, path: &Path) -> Option<bool> {
        self.passes(|test| test.arg("-w").arg(path).logged().status())
    }

    /// Whether it can enter a directory. That is passed as an open file, so that the directories above it do not count.
    pub(super) fn can_enter(&self, directory: &Path) -> Option<bool> {
        self.passes(|test| test.args(["-x", "/proc/self/fd/0"]).stdin(File::open(directory)?).logged().status())
    }

    /// Runs the shell's `test` with one group after the other. That of uutils would look only at the mode.
    fn passes(&self, run: impl Fn(&mut Command) -> std::io::Result<ExitStatus>) -> Option<bool> {
        for gid in &self.groups {
            match run(programs::command("sh").args(["-c", r#"test "$@""#, "sh"]).uid(self.uid).gid(*gid))
                .ok()?
                .code()?
            {
                0 => return Some(true),
                1 => {}
                _ => return None,
            }
        }
        Some(false)
    }
}

pub(super) fn group_id(name: &str) -> Option<u32> {
    files::resolve_owner("0", name).ok().map(|(_, gid)| gid)
}
