//! The snapshots in the directory.

use crate::config::Config;
use crate::taken::Taken;
use crate::{FOUND, status, to_value};
use ansible_protocol::clock;
use ansible_protocol::{ErrorKind, Failure};
use etcd_facts::backup::{self, Listing, Other};
use etcd_host::files::existing;
use etcd_host::snapshot::{self, Snapshot};
use etcd_snapshots::disk;
use etcd_snapshots::series::{Entry, Series};
use jiff::Timestamp;
use nix::fcntl::{PosixFadviseAdvice, posix_fadvise};
use serde_json::Value;
use std::collections::BTreeSet;
use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};

/// Verifies the file on the disk, not in the page cache.
///
/// # Errors
///
/// Kind `conflict` if it is damaged, `io` if it cannot be read.
pub(crate) fn verify(path: &Path) -> Result<Snapshot, Failure> {
    evict(path);
    snapshot::verify(path, false)
}

/// Drops a synced file from the page cache.
pub(crate) fn evict(path: &Path) {
    if let Ok(file) = File::open(path) {
        let _ = posix_fadvise(&file, 0, 0, PosixFadviseAdvice::POSIX_FADV_DONTNEED);
    }
}

/// Deletes expired snapshots in a directory that contains this verified one. Errors become warnings.
pub(crate) fn rotate(dir: &Path, taken: &Taken<'_>, warnings: &mut Vec<String>) {
    let listed =
        std::fs::read_dir(dir).map_err(|error| warnings.push(format!("cannot list {}: {error}", dir.display())));
    let files =
        listed.into_iter().flatten().flatten().filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_file()));
    let names: Vec<String> = files.filter_map(|entry| entry.file_name().into_string().ok()).collect();
    for old in taken.expired(names.iter().map(String::as_str)) {
        let path = dir.join(old);
        if let Err(error) = existing(std::fs::remove_file(&path)) {
            warnings.push(format!("cannot delete the old snapshot {}: {error}", path.display()));
        }
    }
}

/// A snapshot, and the first digits of its cluster's ID.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Stored {
    cluster_id: String,
    entry: Entry,
}

/// The snapshots of all clusters with the name, newest first. Those with a time in the future come last.
fn entries(config: &Config) -> Result<Vec<Stored>, Failure> {
    let start = format!("{}-{}-", config.prefix, config.cluster);
    let names: Vec<String> = match std::fs::read_dir(&config.dir) {
        Ok(listing) => listing.flatten().filter_map(|entry| entry.file_name().into_string().ok()).collect(),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
        Err(error) => return Err(Failure::io(format_args!("list {}", config.dir.display()), error)),
    };
    let ids: BTreeSet<&str> = names.iter().filter_map(|name| cluster_id(name.strip_prefix(&start)?)).collect();
    let mut found = Vec::new();
    for id in ids {
        let series = Series::new(&config.prefix, &format!("{}-{id}", config.cluster));
        let entries = disk::entries(&config.dir, &series)?;
        found.extend(entries.into_iter().map(|entry| Stored { cluster_id: id.to_owned(), entry }));
    }
    let now = clock::now();
    found.sort_by(|a, b| (a.entry.is_ahead(now), &b.entry).cmp(&(b.entry.is_ahead(now), &a.entry)));
    Ok(found)
}

/// The ID in the rest of a name.
fn cluster_id(rest: &str) -> Option<&str> {
    let (id, _) = rest.split_once('-')?;
    let is_digit = |letter: u8| letter.is_ascii_digit() || (b'a'..=b'f').contains(&letter);
    (id.len() == 8 && id.bytes().all(is_digit)).then_some(id)
}

/// An undamaged snapshot.
pub(crate) struct Whole {
    pub(crate) path: PathBuf,
    pub(crate) taken_at: Timestamp,
    pub(crate) snapshot: Snapshot,
    /// The first digits of its cluster's ID.
    cluster_id: String,
}

/// The result of looking for the newest undamaged snapshot.
#[derive(Default)]
pub(crate) struct Found {
    pub(crate) newest: Option<Whole>,
    /// What is wrong with newer ones.
    pub(crate) damaged: Vec<String>,
    /// Those with a time in the future.
    ahead: Vec<String>,
    /// The newest ones of other clusters with the name, unverified.
    others: Vec<Other>,
}

/// Looks for the newest undamaged snapshot.
///
/// # Errors
///
/// When the directory cannot be read.
pub(crate) fn find(config: &Config) -> Result<Found, Failure> {
    let (mut found, now) = (Found::default(), clock::now());
    let entries = entries(config)?;
    let path = |stored: &Stored| config.dir.join(&stored.entry.name);
    for stored in &entries {
        match verify(&path(stored)) {
            Ok(snapshot) => {
                let (taken_at, cluster_id) = (stored.entry.taken, stored.cluster_id.clone());
                found.newest = Some(Whole { path: path(stored), taken_at, snapshot, cluster_id });
                break;
            }
            Err(failure) => found.damaged.push(failure.msg),
        }
    }
    let ahead = entries.iter().filter(|stored| stored.entry.is_ahead(now));
    found.ahead = ahead.map(|stored| path(stored).to_string_lossy().into_owned()).collect();
    let mut seen = vec![found.newest.as_ref().map_or("", |newest| newest.cluster_id.as_str())];
    for stored in &entries {
        if !seen.contains(&stored.cluster_id.as_str()) {
            seen.push(&stored.cluster_id);
            found.others.push(Other {
                cluster_id: stored.cluster_id.clone(),
                path: path(stored).to_string_lossy().into_owned(),
                taken_at: stored.entry.taken.to_string(),
            });
        }
    }
    Ok(found)
}

/// The newest undamaged snapshot on this host, and what may make it the wrong one: damaged newer ones, those with a time in the future,
/// those of other clusters with the name, and the last backup that this host knows.
///
/// # Errors
///
/// When the directory cannot be read.
pub fn list(config: &Config) -> Result<Listing, Failure> {
    let Found { newest, damaged, ahead, others } = find(config)?;
    let newest = newest.map(|Whole { path, taken_at, snapshot, cluster_id }| backup::Snapshot {
        path: path.to_string_lossy().into_owned(),
        size: snapshot.size,
        sha256: snapshot.sha256,
        revision: snapshot.contents.revision,
        taken_at: taken_at.to_string(),
        cluster_id,
    });
    let last = status::backup_status(config).and_then(|status| status.last);
    Ok(Listing { newest, damaged, ahead, others, last })
}

/// The listing as JSON. The fields of the newest snapshot are at the top level too, where scripts for release 0.1 read them.
///
/// # Errors
///
/// Also if there is no snapshot, with the rest of the listing.
pub(crate) fn newest(config: &Config) -> Result<String, Failure> {
    let listing = list(config)?;
    let mut printed = to_value(&listing);
    if let Value::Object(fields) = to_value(&listing.newest) {
        fields.into_iter().for_each(|(name, value)| printed[name] = value);
        return Ok(printed.to_string());
    }
    printed["path"] = Value::Null;
    let mut msg = format!("{} contains no undamaged snapshot of cluster {}", config.dir.display(), config.cluster);
    if !listing.damaged.is_empty() {
        msg = format!("{msg}: {}", listing.damaged.join("; "));
    }
    Err(Failure::new(ErrorKind::Conflict, msg).with(FOUND, printed))
}

#[cfg(test)]
mod tests {
    use super::cluster_id;
    use test_case::test_case;

    #[test_case("0a1b2c3d-20260102T030405Z-7.db", Some("0a1b2c3d"))]
    #[test_case("2-0a1b2c3d-20260102T030405Z-7.db", None; "another cluster")]
    #[test_case("0A1B2C3D-20260102T030405Z-7.db", None; "upper case")]
    #[test_case("0a1b2c3d4-20260102T030405Z-7.db", None; "longer")]
    #[test_case("20260102T030405Z-7.db", None; "without")]
    fn reads_ids(rest: &str, wanted: Option<&str>) {
        assert_eq!(cluster_id(rest), wanted);
    }
}
