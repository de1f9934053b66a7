//! Deletes the expired snapshots in a directory. Errors become warnings.

use crate::stored;
use crate::taken::Taken;
use ansible_protocol::clock;
use etcd_host::disk::file_names;
use etcd_lineage::Retention;
use etcd_lineage::series::Entry;
use etcd_snapshots::delete;
use std::path::Path;

/// Does so in a directory that contains this verified one.
pub(crate) fn rotate(dir: &Path, taken: &Taken<'_>, warnings: &mut Vec<String>) {
    let names = names(dir, warnings);
    delete(dir, taken.expired(names.iter().map(String::as_str), warnings), warnings);
}

/// Does so in a directory that has no room for a new one. Otherwise a shorter retention would never free any. It keeps as many as after
/// a backup, and all if the last one is damaged. `entry` selects the names that count. Returns whether any have expired.
pub(crate) fn make_room(
    dir: &Path,
    retention: Retention,
    entry: impl Fn(&str) -> Option<Entry>,
    warnings: &mut Vec<String>,
) -> bool {
    let now = clock::now();
    let entries: Vec<Entry> = names(dir, warnings).iter().filter_map(|name| entry(name)).collect();
    let Some(last) = entries.iter().filter(|entry| !entry.is_ahead(now)).max() else { return false };
    let (expired, path) = (retention.expired(&entries, &last.name, now), dir.join(&last.name));
    // A packed copy was compared when it was written, and may be encrypted.
    if expired.is_empty() || path.extension().is_some_and(|suffix| suffix == "db") && stored::verify(&path).is_err() {
        return false;
    }
    delete(dir, expired, warnings);
    true
}

fn names(dir: &Path, warnings: &mut Vec<String>) -> Vec<String> {
    file_names(dir)
        .map_err(|error| warnings.push(format!("cannot list {}: {error}", dir.display())))
        .unwrap_or_default()
}
