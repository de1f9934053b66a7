//! The steps of a plan.

use crate::release::observe::Entry;
use etcd_config::version::Version;
use std::fmt;
use std::path::PathBuf;

/// One change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    /// Creates the system user.
    CreateUser(String),
    /// Moves the unpacked release to its directory. In check mode, its version may be unknown.
    Unpack(Option<Version>),
    /// Makes a release the current one.
    Switch { from: Option<Version>, to: Option<Version> },
    /// Links an executable to that of the current release, in place of the former entry.
    Link { path: PathBuf, to: PathBuf, former: Entry },
    /// Removes a release.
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

impl fmt::Display for Step {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::CreateUser(user) => write!(formatter, "create the user {user}"),
            Self::Unpack(version) => write!(formatter, "unpack {}", etcd(*version)),
            Self::Switch { to, .. } => write!(formatter, "make {} the current release", etcd(*to)),
            Self::Link { path, former: Entry::Missing, .. } => {
                write!(formatter, "link {} to the current release", path.display())
            }
            Self::Link { path, former: Entry::Link(_), .. } => {
                write!(formatter, "change the link {} to the current release", path.display())
            }
            Self::Link { path, .. } => {
                write!(formatter, "replace the file {} with a link to the current release", path.display())
            }
            Self::Remove(version) => write!(formatter, "remove etcd {version}"),
        }
    }
}

fn etcd(version: Option<Version>) -> String {
    version.map_or_else(|| "the archive's etcd".to_owned(), |version| format!("etcd {version}"))
}
