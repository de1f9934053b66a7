//! The steps of a plan.

use crate::release::observe::Entry;
use etcd_config::version::Version;
use std::path::{Path, PathBuf};

/// One change.
#[derive(Clone, Debug, PartialEq, Eq, derive_more::Display)]
pub(crate) enum Step {
    /// Creates the system user.
    #[display("create the user {_0}")]
    CreateUser(String),
    /// Moves the unpacked release to its directory. In check mode, its version may be unknown.
    #[display("unpack {}", etcd(*_0))]
    Unpack(Option<Version>),
    /// Makes a release the current one.
    #[display("make {} the current release", etcd(*to))]
    Switch { from: Option<Version>, to: Option<Version> },
    /// Links an executable to that of the current release, in place of the former entry.
    #[display("{} to the current release", linking(path, former))]
    Link { path: PathBuf, to: PathBuf, former: Entry },
    /// Removes a release.
    #[display("remove etcd {_0}")]
    Remove(Version),
}

impl Step {
    /// What the diff shows before and after the step.
    pub(crate) fn change(&self) -> (String, String) {
        let none = String::new;
        match self {
            Self::CreateUser(user) => (none(), format!("user {user}\n")),
            Self::Unpack(version) => (none(), format!("{}, unpacked\n", etcd(*version))),
            Self::Switch { from, to } => {
                let before = from.map_or_else(none, |from| format!("etcd {from}, current\n"));
                (before, format!("{}, current\n", etcd(*to)))
            }
            Self::Link { path, to, former } => {
                let path = path.display();
                let before = match former {
                    Entry::Missing => none(),
                    Entry::Link(target) => format!("{path} -> {}\n", target.display()),
                    Entry::File | Entry::Other => format!("{path}, a file\n"),
                };
                (before, format!("{path} -> {}\n", to.display()))
            }
            Self::Remove(version) => (format!("etcd {version}, unpacked\n"), none()),
        }
    }
}

fn linking(path: &Path, former: &Entry) -> String {
    match former {
        Entry::Missing => format!("link {}", path.display()),
        Entry::Link(_) => format!("change the link {}", path.display()),
        Entry::File | Entry::Other => format!("replace the file {} with a link", path.display()),
    }
}

fn etcd(version: Option<Version>) -> String {
    version.map_or_else(|| "the archive's etcd".to_owned(), |version| format!("etcd {version}"))
}
