//! Plans how to remove or rename data. The functions are pure.

use super::observe::{ObservedData, ObservedDirectory};
use crate::datadir::{DataDir, Identity};
use etcd_errors::{Failure, Playbook, refused};
use etcd_facts::hex;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// The entries that etcd creates in its data directory: its data, and self-signed certificates.
pub(super) const MEMBER: &str = "member";
const FIXTURES: &str = "fixtures";
/// The directory that mkfs creates in the root of a file system.
const LOST_AND_FOUND: &str = "lost+found";
/// The maximum number of names in a warning.
const NAMED: usize = 5;

/// The requested state of the data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Disposal {
    /// The data is deleted.
    Absent,
    /// The data is kept under another name.
    Renamed,
}

/// What should become of whose data.
#[derive(Clone, Debug)]
pub struct DisposalRequest {
    /// The requested state.
    pub state: Disposal,
    /// The expected member ID.
    pub member_id: Option<u64>,
    /// The expected cluster ID.
    pub cluster_id: Option<u64>,
    /// Whether to continue if the owner of the data is unknown.
    pub force: bool,
}

/// A step of a plan.
#[derive(Clone, Debug, PartialEq, Eq, derive_more::Display)]
pub enum StorageStep {
    /// Renames a directory.
    #[display("rename {} to {}", from.display(), to.display())]
    Move {
        /// The current path.
        from: PathBuf,
        /// The new path, which must not exist.
        to: PathBuf,
    },
    /// Moves entries of a directory into a new subdirectory.
    #[display("move the log in {} to {}", directory.display(), into.display())]
    Gather {
        /// The directory.
        directory: PathBuf,
        /// The names of the entries.
        names: Vec<String>,
        /// The new subdirectory.
        into: PathBuf,
    },
    /// Moves all entries of a directory into an existing one, and removes the empty directory.
    #[display("move the log in {} to {}", from.display(), into.display())]
    Spread {
        /// The source directory.
        from: PathBuf,
        /// The target directory.
        into: PathBuf,
    },
    /// Deletes a directory with its contents.
    #[display("remove {}", _0.display())]
    Delete(PathBuf),
    /// Removes an empty directory.
    #[display("remove {}", _0.display())]
    RemoveEmpty(PathBuf),
}

/// The changes to a data directory, and where its data will be.
#[derive(Debug, Default)]
pub struct StoragePlan {
    /// The steps, in this order.
    pub steps: Vec<StorageStep>,
    /// Whether there is any data, not only an empty directory.
    pub has_data: bool,
    /// The new path of renamed data.
    pub moved_to: Option<PathBuf>,
    /// The new path of a separate WAL, unless it moves with the data.
    pub wal_moved_to: Option<PathBuf>,
    /// Warnings for the user.
    pub warnings: Vec<String>,
}

/// Plans the request. The data directory is renamed first, so that it no longer looks like that of a member. Data is
/// deleted only after that.
///
/// # Errors
///
/// Fails with kind `conflict` if the data belongs to another member or cluster, or its owner is unknown.
pub fn plan(asked: &DisposalRequest, seen: &ObservedData, now: &str) -> Result<StoragePlan, Failure> {
    let identity = proved(asked, seen)?;
    let name = match (asked.state, identity) {
        (Disposal::Absent, _) => "removed".to_owned(),
        (Disposal::Renamed, Some(identity)) => hex(identity.member_id),
        (Disposal::Renamed, None) => "unknown".to_owned(),
    };
    let mut plan = StoragePlan::default();
    let suffix = format!("{name}.{now}");
    let with_data = plan.data(asked.state, seen, &suffix);
    if let Some(wal) = seen.wal.as_ref().filter(|wal| wal.exists && !with_data) {
        plan.log(asked.state, wal, &suffix);
    }
    plan.tidy(asked.state, seen, with_data);
    Ok(plan)
}

/// Checks the owner of the data.
fn proved(asked: &DisposalRequest, seen: &ObservedData) -> Result<Option<Identity>, Failure> {
    let data_dir = seen.data.path.display();
    let identity = match &seen.identity {
        DataDir::Member(identity) => *identity,
        DataDir::Absent => return Ok(None),
        DataDir::Unreadable { .. } if asked.force => return Ok(None),
        DataDir::Unreadable { reason } => {
            return Err(refused!(UnreadableData, remove = Playbook::Remove.run().set("etcd_rm_data", false);
                "{data_dir} was not changed, because the owner of its data is unknown: {reason}; if its log is in \
                 another directory, set wal-dir in etcd_config_extra; to remove everything else: {remove}"));
        }
    };
    for (what, wanted, found) in
        [("member", asked.member_id, identity.member_id), ("cluster", asked.cluster_id, identity.cluster_id)]
    {
        if let Some(wanted) = wanted.filter(|wanted| *wanted != found) {
            return Err(refused!(ForeignData;
                "{data_dir} was not changed: it holds data of {what} {}, not of {what} {}; to delete it anyway, pass \
                 the ID of its owner", hex(found), hex(wanted)));
        }
    }
    Ok(Some(identity))
}

impl StoragePlan {
    /// Plans to rename the data. Returns whether a separate WAL moves with it.
    fn data(&mut self, state: Disposal, seen: &ObservedData, suffix: &str) -> bool {
        let data = &seen.data;
        if !data.names.contains(MEMBER) {
            return false;
        }
        self.has_data = true;
        // The entry that contains a WAL directory in the data directory.
        let log = seen.wal.as_ref().and_then(|wal| wal.path.strip_prefix(&data.path).ok()?.iter().next()?.to_str());
        let fixed_log = log.is_some() && seen.wal.as_ref().is_some_and(|wal| wal.fixed);
        let foreign = data.names.iter().any(|name| !is_etcds(name, MEMBER) && Some(name.as_str()) != log);
        if state == Disposal::Renamed && !data.fixed && !foreign && !fixed_log {
            self.moved_to = Some(self.rename_whole(data, MEMBER, suffix));
            return log.is_some();
        }
        let to = free(Some(&data.path), &data.names, &format!("{MEMBER}.{suffix}"));
        self.steps.push(StorageStep::Move { from: data.path.join(MEMBER), to: to.clone() });
        if state == Disposal::Renamed {
            self.moved_to = Some(to);
        }
        false
    }

    /// Plans to rename a separate WAL.
    fn log(&mut self, state: Disposal, wal: &ObservedDirectory, suffix: &str) {
        let names: Vec<String> = wal.names.iter().filter(|name| is_log(name)).cloned().collect();
        if names.is_empty() {
            return;
        }
        self.has_data = true;
        let foreign = wal.names.iter().any(|name| !is_log(name) && !is_etcds(name, "wal"));
        let to = if state == Disposal::Renamed && !wal.fixed && !foreign {
            self.rename_whole(wal, "wal", suffix)
        } else {
            let into = free(Some(&wal.path), &wal.names, &format!("wal.{suffix}"));
            self.steps.push(StorageStep::Gather { directory: wal.path.clone(), names, into: into.clone() });
            into
        };
        if state == Disposal::Renamed {
            self.wal_moved_to = Some(to);
        }
    }

    /// Plans to delete data and leftovers, and to remove directories that are empty after that.
    fn tidy(&mut self, state: Disposal, seen: &ObservedData, log_is_gone: bool) {
        let log = seen.wal.as_ref().filter(|wal| wal.exists && !log_is_gone);
        let places = log.into_iter().map(|wal| (wal, "wal")).chain([(&seen.data, MEMBER)]);
        for (place, kind) in places.filter(|(place, _)| place.exists) {
            // A renamed directory takes its contents along.
            if self.steps.iter().any(|step| matches!(step, StorageStep::Move { from, .. } if *from == place.path)) {
                continue;
            }
            self.steps.extend(leftovers(place, kind).map(StorageStep::Delete));
            let renamed = self.steps.iter().find_map(|step| match step {
                StorageStep::Move { to, .. } | StorageStep::Gather { into: to, .. }
                    if to.parent() == Some(&place.path) =>
                {
                    Some(to.clone())
                }
                _ => None,
            });
            if state == Disposal::Absent {
                self.steps.extend(renamed.clone().map(StorageStep::Delete));
                let fixtures = place.names.contains(FIXTURES) && kind == MEMBER;
                self.steps.extend(fixtures.then(|| StorageStep::Delete(place.path.join(FIXTURES))));
            }
            let staying = self.staying(place);
            let keeps_renamed = state == Disposal::Renamed && renamed.is_some();
            if staying.is_empty() && !place.fixed && !keeps_renamed {
                self.steps.push(StorageStep::RemoveEmpty(place.path.clone()));
            }
            let known = |name: &str| {
                let is_kept = state == Disposal::Renamed && (name == FIXTURES || is_renamed(name, kind));
                is_kept || (place.fixed && name == LOST_AND_FOUND)
            };
            let foreign: Vec<&str> = staying.into_iter().filter(|name| !known(name)).collect();
            if !foreign.is_empty() {
                self.warn(place, &foreign);
            }
        }
    }

    /// The entries that remain in the directory after the planned steps.
    fn staying<'a>(&self, place: &'a ObservedDirectory) -> Vec<&'a str> {
        let goes = |name: &str| {
            let path = place.path.join(name);
            self.steps.iter().any(|step| match step {
                StorageStep::Move { from, .. } => *from == path,
                StorageStep::Delete(deleted) | StorageStep::RemoveEmpty(deleted) => *deleted == path,
                StorageStep::Gather { directory, names, .. } => {
                    *directory == place.path && names.iter().any(|it| it == name)
                }
                StorageStep::Spread { .. } => false,
            })
        };
        place.names.iter().map(String::as_str).filter(|name| !goes(name)).collect()
    }

    fn warn(&mut self, place: &ObservedDirectory, kept: &[&str]) {
        let mut names = kept[..kept.len().min(NAMED)].join(", ");
        if kept.len() > NAMED {
            names += &format!(", {} more", kept.len() - NAMED);
        }
        let path = place.path.display();
        self.warnings.push(format!("{path} is kept, because it holds other files than this member's data: {names}"));
    }

    /// Plans to rename a directory as a whole, without its leftovers. Returns its new path.
    fn rename_whole(&mut self, place: &ObservedDirectory, kind: &str, suffix: &str) -> PathBuf {
        let to = free(place.path.parent(), &place.beside, &with_suffix(&place.path, suffix));
        self.steps.extend(leftovers(place, kind).map(StorageStep::Delete));
        self.steps.push(StorageStep::Move { from: place.path.clone(), to: to.clone() });
        to
    }
}

/// Whether the entry was created by etcd, or left by an interrupted removal.
fn is_etcds(name: &str, kind: &str) -> bool {
    (kind == MEMBER && matches!(name, MEMBER | FIXTURES)) || is_leftover(name, kind)
}

/// Whether the file belongs to a WAL: segments, preallocated ones, and damaged ones that etcd has renamed.
fn is_log(name: &str) -> bool {
    name.ends_with(".wal") || name.ends_with(".wal.broken") || matches!(name, "0.tmp" | "1.tmp")
}

/// Whether the entry was left by an interrupted removal: `member.removed.20261121T082735Z`.
fn is_leftover(name: &str, kind: &str) -> bool {
    is_renamed(name, kind) && name[kind.len()..].starts_with(".removed.")
}

/// Whether this module has renamed the entry: `member.8e9e05c52164694d.20261121T082735Z`.
fn is_renamed(name: &str, kind: &str) -> bool {
    let rest = name.strip_prefix(kind).and_then(|rest| rest.strip_prefix('.'));
    let time = rest.and_then(|rest| rest.split_once('.')).map_or("", |(_, time)| time);
    !time.is_empty() && time.chars().all(|sign| sign.is_ascii_digit() || "TZ.".contains(sign))
}

fn leftovers<'a>(place: &'a ObservedDirectory, kind: &'a str) -> impl Iterator<Item = PathBuf> + 'a {
    place.names.iter().filter(move |name| is_leftover(name, kind)).map(|name| place.path.join(name))
}

pub(super) fn with_suffix(path: &Path, suffix: &str) -> String {
    format!("{}.{suffix}", path.file_name().unwrap_or_default().to_string_lossy())
}

/// The path with this name, or with a number appended if it exists.
fn free(parent: Option<&Path>, taken: &BTreeSet<String>, name: &str) -> PathBuf {
    let numbered = (1..).map(|number| format!("{name}.{number}"));
    let mut names = std::iter::once(name.to_owned()).chain(numbered);
    let free = names.find(|name| !taken.contains(name)).unwrap_or_default();
    parent.unwrap_or(Path::new("/")).join(free)
}
