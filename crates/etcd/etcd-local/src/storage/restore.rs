//! Plans how to put renamed data back.

use super::observe::{ObservedData, ObservedDirectory};
use super::plan::{Disposal, DisposalRequest, MEMBER, StoragePlan, StorageStep, plan, with_suffix};
use crate::datadir::DataDir;
use etcd_errors::{Failure, refused};
use etcd_facts::hex;
use std::path::PathBuf;

/// The data to put back.
#[derive(Clone, Debug)]
pub struct RenamedData {
    /// The member ID. `None` if it is unknown.
    pub member_id: Option<u64>,
    /// The time in its current name.
    pub time: String,
}

impl RenamedData {
    fn suffix(&self) -> String {
        let name = self.member_id.map_or_else(|| "unknown".to_owned(), hex);
        format!("{name}.{}", self.time)
    }

    /// Whether the directory contains this data already.
    fn is_there(&self, seen: &ObservedData) -> bool {
        match (&seen.identity, self.member_id) {
            (DataDir::Member(identity), Some(id)) => identity.member_id == id,
            (DataDir::Unreadable { .. }, None) => true,
            _ => false,
        }
    }
}

/// Plans to put back data that [`plan`] has renamed, and to rename the current data. The plan is empty if the data was
/// never renamed, or is back already.
///
/// # Errors
///
/// Fails with kind `conflict` if the data does not exist, or something in its place cannot be moved.
pub fn restore(former: &RenamedData, seen: &ObservedData, now: &str) -> Result<StoragePlan, Failure> {
    let data = &seen.data;
    let suffix = former.suffix();
    let whole = sibling(data, &suffix);
    let inside = format!("{MEMBER}.{suffix}");
    let data_dir = data.path.display();
    let conflict = |what: String| Err(refused!(RollbackImpossible; "{data_dir} was not changed: {what}"));
    let kept = whole.is_some() || data.names.contains(&inside);
    match (kept, former.is_there(seen) && data.names.contains(MEMBER)) {
        (false, true) => return Ok(StoragePlan::default()),
        (true, true) => {
            return conflict(format!("it holds the same data as the data that was renamed to {suffix}: check both"));
        }
        (false, false) => {
            return conflict(format!(
                "there is no {} to put back; nothing was changed",
                with_suffix(&data.path, &suffix)
            ));
        }
        (true, false) => {}
    }

    let asked = DisposalRequest { state: Disposal::Renamed, member_id: None, cluster_id: None, force: true };
    // An interrupted run may have moved the data, but not the WAL yet, which then is in the right place.
    let mut planned = if former.is_there(seen) { StoragePlan::default() } else { plan(&asked, seen, now)? };
    let log = seen.wal.as_ref().filter(|_| !former.is_there(seen));
    let whole_log = log.and_then(|log| sibling(log, &suffix));
    planned.steps.retain(|step| match step {
        StorageStep::RemoveEmpty(path) => {
            (whole.is_some() && *path == data.path) || (whole_log.is_some() && log.is_some_and(|log| *path == log.path))
        }
        _ => true,
    });
    planned.has_data = true;

    // The WAL is moved first: until the other data is back, it shows which member that belongs to.
    if let (Some(from), Some(log)) = (whole_log, log) {
        come_back(&mut planned, log, from)?;
    }
    planned.steps.extend(seen.wal.iter().flat_map(|log| spread_gathered(log, &suffix)));

    match whole {
        Some(from) => come_back(&mut planned, data, from)?,
        None => planned.steps.push(StorageStep::Move { from: data.path.join(inside), to: data.path.join(MEMBER) }),
    }
    Ok(planned)
}

/// The path of a directory that was renamed as a whole.
fn sibling(place: &ObservedDirectory, suffix: &str) -> Option<PathBuf> {
    let name = with_suffix(&place.path, suffix);
    place.beside.contains(&name).then(|| place.path.with_file_name(name))
}

/// Renames a directory to its old name, which must be free by then.
fn come_back(planned: &mut StoragePlan, place: &ObservedDirectory, from: PathBuf) -> Result<(), Failure> {
    let frees = planned.steps.iter().any(|step| match step {
        StorageStep::Move { from, .. } => *from == place.path,
        StorageStep::RemoveEmpty(path) => *path == place.path,
        _ => false,
    });
    if place.exists && !frees {
        return Err(refused!(UnusablePath;
            "{} is not empty and cannot be moved, so {} cannot replace it: move it away first; nothing was changed",
            place.path.display(), from.display()));
    }
    planned.steps.push(StorageStep::Move { from, to: place.path.clone() });
    Ok(())
}

/// The steps that put back the files of a WAL that were gathered inside its directory. There are several directories of them if
/// moving them was interrupted.
fn spread_gathered(log: &ObservedDirectory, suffix: &str) -> Vec<StorageStep> {
    let gathered = format!("wal.{suffix}");
    let is_gathered =
        |name: &&String| name.strip_prefix(&gathered).is_some_and(|end| end.is_empty() || end.starts_with('.'));
    let names = log.names.iter().filter(is_gathered);
    names.map(|name| StorageStep::Spread { from: log.path.join(name), into: log.path.clone() }).collect()
}
