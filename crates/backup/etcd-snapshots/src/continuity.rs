//! Whether a snapshot continues the history of the previous one.
//!
//! A cluster that has lost its data keeps its ID, and may pass its old revision before the next backup. Then only the contents show it.

use etcd_catalog::ended;
use etcd_catalog::series::{Series, SeriesEntry};
use etcd_database::{read_file, walk_changes};
use etcd_errors::Failure;
use etcd_local::disk;
use etcd_os::files;
use std::collections::{HashSet, VecDeque};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::Path;

/// The content of a marker, for the person who finds it.
pub const MARKER_TEXT: &str =
    "The snapshot with this name does not continue the earlier ones. While this file exists, they do not expire.\n";
/// How many changes are compared.
const SAMPLE: usize = 1000;

/// Writes a marker beside the new snapshot `name`, if its revision hides that it begins another history.
///
/// # Errors
///
/// If the marker cannot be written. A previous snapshot that cannot be read proves nothing.
pub fn mark_new_history(dir: &Path, series: &Series, name: &str) -> Result<(), Failure> {
    let Some(new) = series.entry(name) else { return Ok(()) };
    let names = disk::file_names(dir).unwrap_or_default();
    let previous = names.iter().filter_map(|name| series.entry(name)).filter(|entry| *entry < new).max();
    let Some(previous) = previous.filter(|previous| previous.revision <= new.revision) else { return Ok(()) };

    if continues(&dir.join(&previous.name), previous.revision, &dir.join(name)).unwrap_or(true) {
        return Ok(());
    }
    files::write_public(&dir.join(Series::marker_of(name)), MARKER_TEXT)
}

/// Whether `earlier` has the last changes that `later` has up to its revision. A compaction only takes changes away.
///
/// # Errors
///
/// If a database cannot be read.
pub fn continues(earlier: &Path, revision: i64, later: &Path) -> Result<bool, Failure> {
    let mut sample = VecDeque::new();
    walk(later, |changed, digest| {
        if changed <= revision {
            sample.push_front(digest());
            sample.truncate(SAMPLE);
        }
    })?;

    let mut missing = HashSet::<u64>::from_iter(sample);
    walk(earlier, |_, digest| _ = missing.remove(&digest()))?;
    Ok(missing.is_empty())
}

/// Passes the revision of each change, and a function that computes its digest.
fn walk(path: &Path, mut visit: impl FnMut(i64, &dyn Fn() -> u64)) -> Result<(), Failure> {
    read_file(path, |file| {
        walk_changes(file, |revision, key, put| {
            visit(revision, &|| {
                let mut hasher = DefaultHasher::new();
                (revision, key, put.map(|put| put.value)).hash(&mut hasher);
                hasher.finish()
            });
        })
    })
}

/// The warning about a history that has ended, among the entries of a series whose newest snapshot is `good`.
#[must_use]
pub fn warning(entries: &[SeriesEntry], good: &str) -> Option<String> {
    ended::last_snapshot(entries, good).map(|last| {
        format!(
            "the cluster's data does not continue that of {}, although no restore explains that: it was lost or rolled back, a clock was \
             wrong, or another cluster has the same ID. That snapshot and the earlier ones do not expire: restore it, or move them away",
            last.name
        )
    })
}
