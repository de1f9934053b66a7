//! Problems of hosts.

use crate::sequence::step::Hosts;
use std::fmt;

/// A problem of these hosts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trouble {
    /// Its kind.
    pub kind: Kind,
    /// The hosts.
    pub hosts: Hosts,
}

/// The kinds of problems. The data is on a separate disk, mounted by `/etc/fstab`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// The host boots without the disk, which is mounted later.
    Away(Beneath),
    /// Two hosts boot with each other's disk.
    Swapped,
    /// The disk is full when etcd starts again.
    Filled,
    /// The disk is mounted read-only when etcd starts again.
    ReadOnly,
    /// The data belongs to root. Only a run corrects that.
    Owner,
    /// The host boots without its address, which comes later.
    AddressLate,
    /// The host has another address.
    AddressChanged,
    /// The network cable is unplugged.
    Cut,
    /// etcd is killed.
    Killed,
    /// etcd is stopped by a signal.
    Stopped,
    /// etcd hangs: its cgroup is frozen.
    Hung,
    /// The unit is stopped by hand. Only a run corrects that.
    Ended,
    /// The unit is stopped and disabled by hand. Only a run corrects that.
    Disabled,
    /// The executable is missing, and etcd is killed.
    NoBinary,
    /// The unit gets a drop-in, and etcd is killed, so that it takes effect.
    DropIn(DropIn),
    /// The host loses power for a moment.
    Reboot,
}

/// The content of the mount point without the disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Beneath {
    /// A directory that belongs to root.
    Nothing,
    /// An empty data directory that belongs to etcd.
    Empty,
    /// The data from the time when the host went down.
    Old,
}

/// A drop-in of the unit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DropIn {
    /// Its name.
    pub name: &'static str,
    /// The lines after `[Service]`.
    pub text: &'static str,
}

/// All drop-ins. The rogue server uses the member's unit, but none of its ports.
pub const DROP_INS: [DropIn; 6] = [
    DropIn { name: "root", text: "User=root\n" },
    DropIn { name: "name", text: "Environment=ETCD_NAME=other ETCD_DATA_DIR=/data/other\n" },
    DropIn { name: "server", text: "ExecStart=\nExecStart=/usr/bin/etcd --data-dir /data/rogue\n" },
    DropIn { name: "memory", text: "MemoryMax=2G\n" },
    DropIn { name: "slow", text: "ExecStartPre=/bin/sleep 8\n" },
    DropIn { name: "fails", text: "ExecStartPre=/bin/false\n" },
];

impl Kind {
    /// Its name.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Away(_) => "disk away",
            Self::Swapped => "disks swapped",
            Self::Filled => "disk full",
            Self::ReadOnly => "disk read-only",
            Self::Owner => "data of root",
            Self::AddressLate => "address late",
            Self::AddressChanged => "address changed",
            Self::Cut => "cable unplugged",
            Self::Killed => "etcd killed",
            Self::Stopped => "etcd stopped by a signal",
            Self::Hung => "etcd hung",
            Self::Ended => "unit stopped",
            Self::Disabled => "unit disabled",
            Self::NoBinary => "executable gone",
            Self::DropIn(_) => "drop-in",
            Self::Reboot => "reboot",
        }
    }

    /// Whether the host must boot for it.
    #[must_use]
    pub fn boots(self) -> bool {
        matches!(self, Self::Away(_) | Self::Swapped | Self::AddressLate | Self::Reboot)
    }

    /// Whether it ends without a correction, when the host or etcd is back.
    #[must_use]
    pub fn is_moment(self) -> bool {
        matches!(self, Self::Killed | Self::Reboot)
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Away(Beneath::Nothing) => write!(out, "disk away (nothing beneath)"),
            Self::Away(Beneath::Empty) => write!(out, "disk away (an empty directory beneath)"),
            Self::Away(Beneath::Old) => write!(out, "disk away (old data beneath)"),
            Self::DropIn(DropIn { name, .. }) => write!(out, "drop-in ({name})"),
            kind => write!(out, "{}", kind.name()),
        }
    }
}
