//! Deletes the expired snapshots in a directory. Errors become warnings.

use crate::stored;
use crate::taken::Taken;
use etcd_catalog::Retention;
use etcd_catalog::series::{Series, SeriesEntry};
use etcd_facts::clock;
use etcd_local::disk::file_names;
use std::path::Path;

/// What a backup has to tell besides its copies.
#[derive(Debug, Default)]
pub(crate) struct Notes {
    pub(crate) warnings: Vec<String>,
    /// The addresses of the snapshots that have expired.
    pub(crate) deleted: Vec<String>,
    /// For each destination with snapshots of a history that has ended unexplained, the last of them.
    pub(crate) ended_copies: Vec<String>,
}

/// Does so in a directory that contains this verified one.
pub(crate) fn rotate(dir: &Path, taken: &Taken<'_>, notes: &mut Notes) {
    let names = names(dir, &mut notes.warnings);
    delete(dir, taken.expired(names.iter().map(String::as_str), &mut notes.warnings), notes);
}

/// Does so in a directory that has no room for a new one. Otherwise a shorter retention would never free any. It keeps as many as after
/// a backup, and all if the last one is damaged. `entry` selects the names that count. Returns whether any have expired.
pub(crate) fn make_room(
    dir: &Path,
    retention: Retention,
    series: &Series,
    entry: impl Fn(&Series, &str) -> Option<SeriesEntry>,
    notes: &mut Notes,
) -> bool {
    let now = clock::now();
    let entries = series.with_markers(names(dir, &mut notes.warnings).iter().map(String::as_str), entry);
    let Some(last) = Series::last_taken(&entries, now) else {
        return false;
    };
    let (expired, path) = (retention.expired(&entries, &last.name, now), dir.join(&last.name));
    // A packed copy was compared when it was written, and may be encrypted.
    if expired.is_empty() || path.extension().is_some_and(|suffix| suffix == "db") && stored::verify(&path).is_err() {
        return false;
    }
    delete(dir, expired, notes);
    true
}

fn delete(dir: &Path, expired: Vec<String>, notes: &mut Notes) {
    let deleted = etcd_snapshots::delete(dir, expired, &mut notes.warnings);
    notes.deleted.extend(deleted.iter().map(|name| dir.join(name).display().to_string()));
}

fn names(dir: &Path, warnings: &mut Vec<String>) -> Vec<String> {
    file_names(dir)
        .map_err(|error| warnings.push(format!("cannot list {}: {error}", dir.display())))
        .unwrap_or_default()
}
