//! The runs in the life of the member, and what each has to leave on the disks.

/// What a run does to the keys.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Keys {
    Kept,
    /// It takes the snapshot.
    Saved,
    /// They become those of the snapshot.
    Restored,
    Deleted,
}

/// A run of a playbook.
pub(super) struct Step {
    pub(super) name: &'static str,
    pub(super) playbook: &'static str,
    pub(super) words: &'static [&'static str],
    /// Variables that the inventory has from now on, with their values as YAML.
    pub(super) sets: &'static [(&'static str, &'static str)],
    /// Paths that it has to create, change or remove, among others.
    pub(super) changes: &'static [&'static str],
    pub(super) keys: Keys,
}

const BACKUP_LINK: &str = "/etc/systemd/system/timers.target.wants/etcd-backup.timer";
const DRILL_LINK: &str = "/etc/systemd/system/timers.target.wants/etcd-drill.timer";
const MEMBER_LINK: &str = "/etc/systemd/system/multi-user.target.wants/etcd.service";

/// No timer fires during the campaign: its job would sync the disk.
const SCHEDULE: &str = "2199-01-01 00:00 UTC";

/// The timers that are active after [`BACKUP`].
pub(super) const TIMERS: [&str; 2] = ["etcd-backup.timer", "etcd-drill.timer"];

const PLAIN: Step = Step { name: "", playbook: "etcd.yml", words: &[], sets: &[], changes: &[], keys: Keys::Kept };

pub(super) const CREATE: Step = Step {
    name: "create",
    // It runs each minute, and may sync the disk.
    sets: &[("etcd_autopilot", "false")],
    changes: &[
        "/data/etcd/member",
        "/etc/etcd/etcd.conf",
        "/etc/etcd/etcd.pass",
        "/etc/etcd/server.key",
        "/etc/passwd",
        "/etc/systemd/system/etcd.service",
        "/opt/etcd/current",
        "/usr/local/bin/quorum-etcd",
        MEMBER_LINK,
    ],
    ..PLAIN
};

pub(super) const BACKUP: Step = Step {
    name: "back up",
    playbook: "etcd-backup.yml",
    sets: &[("etcd_backup_schedule", SCHEDULE), ("etcd_drill_schedule", SCHEDULE)],
    changes: &[
        "/etc/etcd/backup.json",
        "/var/backups/etcd",
        "/var/lib/etcd-backup/status.json",
        BACKUP_LINK,
        DRILL_LINK,
    ],
    keys: Keys::Saved,
    ..PLAIN
};

pub(super) const CONFIGURE: Step = Step {
    name: "change a setting",
    sets: &[("etcd_heartbeat_interval", "99")],
    changes: &["/etc/etcd/etcd.conf"],
    ..PLAIN
};

pub(super) const RESTORE: Step = Step {
    name: "restore",
    playbook: "etcd-restore.yml",
    words: &["-e", "etcd_snapshot=latest"],
    changes: &["/var/lib/etcd-restore/restore.json"],
    keys: Keys::Restored,
    ..PLAIN
};

pub(super) const UNSCHEDULE: Step = Step {
    name: "end the drills",
    playbook: "etcd-backup.yml",
    words: &["-t", "etcd_backup_conf"],
    sets: &[("etcd_drill_schedule", "false")],
    changes: &[DRILL_LINK],
    ..PLAIN
};

pub(super) const REMOVE: Step = Step {
    name: "remove",
    playbook: "etcd-rm.yml",
    changes: &["/data/etcd", "/etc/etcd/server.key", "/usr/local/bin/quorum-etcd", BACKUP_LINK, MEMBER_LINK],
    keys: Keys::Deleted,
    ..PLAIN
};
