//! What is wrong with the paths that runs write to, and that etcd and root use.

use serde::{Deserialize, Serialize};
use std::fmt::{self, Display, Formatter};
use std::path::PathBuf;

/// The findings on a host. A run is only concerned with those of the parts that it writes or starts.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Paths {
    /// What others have put where the collection writes.
    pub foreign: Vec<(Part, ForeignFile)>,
    /// Directories that etcd's user has to pass, and cannot enter.
    pub closed: Vec<(Part, Obstruction)>,
    /// Programs that root runs, and directories above them, that another user can change.
    pub exposed: Vec<(Part, Obstruction)>,
    /// The directories of the member's data and WAL that a reboot empties, each with the type of its file system.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub in_memory: Vec<(PathBuf, String)>,
}

/// Files that are written together.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum Part {
    /// The member's unit, and what it needs to start.
    Unit,
    /// etcd's configuration file.
    Config,
    /// The file with the root password.
    Password,
    /// The environment of `etcdctl`.
    Environment,
    /// The drop-ins that keep package upgrades away from the member.
    Holds,
    /// The collection's executable.
    Program,
    /// Unpacked releases, and the links to their executables.
    Release,
    /// The drop-in that keeps etcd from starting during a restore.
    Restore,
    /// The timer of a job, its settings, and the services that read those.
    #[serde(untagged)]
    Job(crate::Job),
}

/// Something without the collection's mark.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct ForeignFile {
    /// The path that the collection would write or delete.
    pub path: PathBuf,
    /// What is there.
    pub found: Found,
}

/// The kinds of [`ForeignFile`].
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum Found {
    /// A regular file.
    File,
    /// A compiled program, or a link to one.
    Program,
    /// A symbolic link with this target.
    Link(PathBuf),
    /// The mask of a unit.
    Mask,
    /// Nothing, but a file at the path would hide this unit of the same name.
    Hidden(PathBuf),
}

impl Display for ForeignFile {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        let path = self.path.display();
        match &self.found {
            Found::File | Found::Program => write!(formatter, "{path}"),
            Found::Link(target) => write!(formatter, "{path} (a link to {})", target.display()),
            Found::Mask => write!(formatter, "{path} (a mask, which systemctl unmask removes)"),
            Found::Hidden(unit) => write!(formatter, "{} (which {path} would hide)", unit.display()),
        }
    }
}

/// A file or directory with the wrong owner or mode for a path that leads through it.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Obstruction {
    /// Its path, without symbolic links.
    pub path: PathBuf,
    /// The ID of its owner.
    pub uid: u32,
    /// Its permissions.
    pub mode: u32,
    /// The path that leads through it.
    pub to: PathBuf,
}

/// A file that a configuration names, and that etcd's user cannot use.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq, derive_more::Display)]
#[display(
    "user etcd cannot {} {}, so etcd would not start: allow it on the host: {remedy}",
    if *writes { "write" } else { "read" },
    path.display()
)]
pub struct Denied {
    /// Its path.
    pub path: PathBuf,
    /// Whether etcd writes it.
    pub writes: bool,
    /// The command that allows it.
    pub remedy: String,
}
