//! Copies a snapshot to each destination, in its form, and deletes what has expired there.

use crate::config::{Config, retention_of};
use crate::expiry::{self, Notes};
use crate::status::Failed;
use crate::taken::Taken;
use etcd_errors::{Failure, Fault, Setting};
use etcd_facts::backup::Copied;
use etcd_local::disk;
use etcd_os::part::sweep;
use etcd_os::process::file_id;
use etcd_snapshots::continuity;
use etcd_stores::{CopyPacking, Destination, Digest, ObjectContent, Store, StorePlace};
use std::panic::resume_unwind;
use std::path::Path;
use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

/// Returns the places of the copies.
pub(crate) fn copy_to_all(
    config: &Config,
    taken: &Taken<'_>,
    taken_at: &str,
    notes: &mut Notes,
) -> Result<Vec<String>, Failed> {
    let (mut copies, mut results) = (Vec::new(), Vec::new());
    let mut first = config.unusable.first().map(Failure::invalid_option);
    for (destination, (copied, mut more)) in config.copy_to.iter().zip(in_turn(config, taken)) {
        notes.warnings.append(&mut more.warnings);
        notes.deleted.append(&mut more.deleted);
        notes.ended_copies.append(&mut more.ended_copies);
        first = first.or_else(|| copied.as_ref().err().cloned());
        results.push(Copied {
            destination: destination.place.to_string(),
            taken_at: copied.is_ok().then(|| taken_at.to_owned()),
            fingerprint: copied.is_ok().then(|| destination.fingerprint()),
            error: copied.map(|copy| copies.push(copy)).err().map(|failure| failure.msg),
        });
    }
    let Some(first) = first else { return Ok(copies) };
    let errors = results.iter().filter_map(|result| result.error.as_ref()).chain(&config.unusable);
    let errors: Vec<&str> = errors.map(String::as_str).collect();
    let others: String = copies.iter().map(|copy| format!("; it was copied to {copy}")).collect();
    let msg = format!("{} was saved, but not copied: {}{others}", taken.path.display(), errors.join("; "));
    Err(Failed { copied: results, ..Failure { msg, ..first }.into() })
}

/// Copies to one destination after the other. Returns the result and the notes of each.
///
/// One that hangs leaves time for those that follow. Each has a thread, because no time limit ends a call to a mount that hangs.
fn in_turn(config: &Config, taken: &Taken<'_>) -> Vec<(Result<String, Failure>, Notes)> {
    thread::scope(|scope| {
        let mut threads = Vec::new();
        for (destination, following) in config.copy_to.iter().zip((0..config.copy_to.len()).rev()) {
            let left = taken.until.saturating_duration_since(Instant::now());
            let until = taken.until - if following > 0 { left / 3 } else { Duration::ZERO };
            let (running, ended) = mpsc::channel::<()>();
            threads.push(scope.spawn(move || {
                let mut notes = Notes::default();
                let copied = copy_to(config, destination, &Taken { until, ..*taken }, &mut notes);
                drop(running);
                (copied, notes)
            }));
            let _ = ended.recv_timeout(until.saturating_duration_since(Instant::now()));
        }
        threads.into_iter().map(|thread| thread.join().unwrap_or_else(|panic| resume_unwind(panic))).collect()
    })
}

fn copy_to(
    config: &Config,
    destination: &Destination,
    taken: &Taken<'_>,
    notes: &mut Notes,
) -> Result<String, Failure> {
    let Destination { place, packing, .. } = destination;
    if let Some(problem) = is_no_copy(place, &config.dir) {
        return Err(Failure::invalid_option(problem));
    }
    destination.check_recipients().map_err(Failure::invalid_option)?;

    let name = taken.name.to_owned() + &packing.suffix();
    let taken = Taken { name: &name, retention: retention_of(destination).unwrap_or(config.retention()), ..*taken };

    let store = config.store(destination, taken.until.saturating_duration_since(Instant::now()))?;
    copy_markers(&config.dir, store.as_ref(), &taken)?;
    let mut content =
        ObjectContent::of_file(taken.path, Digest { size: taken.size, sha256: taken.sha256.to_owned() }, packing)?;
    if let Some(dir) = store.directory() {
        store.check_writable()?;
        let (file, digest) = content.spool(&config.dir)?;
        make_room(dir, digest.size, &taken, notes)?;
        content = ObjectContent::File(file, digest);
    }

    let sent = store.write(&name, content)?;
    rotate(store.as_ref(), &Taken { size: sent.size, ..taken }, place, notes)
}

/// Gives a store the markers of new histories that it lacks, so that no member's retention deletes the copies before them.
fn copy_markers(dir: &Path, store: &dyn Store, taken: &Taken<'_>) -> Result<(), Failure> {
    let names = disk::file_names(dir).unwrap_or_default();
    let markers = taken.series.with_markers(names.iter().map(String::as_str), |_, _| None);
    if markers.is_empty() {
        return Ok(());
    }

    store.check_writable()?;
    let listed = store.list()?;
    for marker in markers.iter().filter(|marker| !listed.contains_key(&marker.name)) {
        let (text, plain) = (continuity::MARKER_TEXT.as_bytes(), CopyPacking::default());
        let (file, digest) = ObjectContent::of_stream(text.len() as u64, &plain, || Ok(text)).spool(dir)?;
        store.write(&marker.name, ObjectContent::File(file, digest))?;
    }
    Ok(())
}

/// If a directory has no room for the copy, what has expired there is deleted first.
fn make_room(dir: &Path, size: u64, taken: &Taken<'_>, notes: &mut Notes) -> Result<(), Failure> {
    sweep(dir);
    let check_room = || disk::check_room(dir, size, "the copy", ", or copy elsewhere; the snapshot itself is kept");
    check_room().or_else(|_| {
        expiry::make_room(dir, taken.retention, taken.series, |_, name| taken.entry(name), notes);
        check_room()
    })
}

/// Deletes the expired copies, if the store lists the new one. Returns the address of that.
fn rotate(store: &dyn Store, copy: &Taken<'_>, place: &StorePlace, notes: &mut Notes) -> Result<String, Failure> {
    let objects = store.list()?;
    if objects.get(copy.name) != Some(&copy.size) {
        // Its member checks that one, and deletes what has expired.
        if let Some(successor) = copy.successor(objects.keys().map(String::as_str)) {
            notes.warnings.push(format!(
                "{place} does not list {} as it was sent, probably because of another member's copy",
                copy.name
            ));
            return Ok(address(place, &successor.name));
        }
        let msg = format!(
            "the store has accepted {}, but does not list it with its {} bytes; check the store",
            address(place, copy.name),
            copy.size
        );
        return Err(Failure::new(Fault::Io, msg));
    }

    let expired = copy.expired(objects.keys().map(String::as_str), &mut notes.warnings);
    notes.ended_copies.extend(copy.last_of_ended(objects.keys().map(String::as_str)).map(|name| address(place, &name)));
    match store.delete(&expired) {
        Ok(()) => notes.deleted.extend(expired.iter().map(|name| address(place, name))),
        Err(failure) => {
            notes.warnings.push(format!("{failure}; if the store forbids that, let its own rules delete them"));
        }
    }
    notes.warnings.extend(store.retention_warning());
    Ok(address(place, copy.name))
}

fn address(place: &StorePlace, name: &str) -> String {
    format!("{}/{name}", place.to_string().trim_end_matches('/'))
}

/// What is wrong with a destination that is the directory of the member's own snapshots, under any name.
pub(crate) fn is_no_copy(place: &StorePlace, own: &Path) -> Option<String> {
    let path = place.directory()?;
    (path == own || file_id(path).is_some_and(|found| Some(found) == file_id(own))).then(|| {
        let (copy_to, dir) = (Setting::CopyTo, Setting::BackupDir);
        format!("{place} in {copy_to} is {dir}, which has the snapshots themselves: name another directory")
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_catalog::Retention;
    use etcd_catalog::series::Series;
    use etcd_stores::DirectoryStore;
    use test_case::test_case;

    const EARLIER: &str = "etcd-main-92a052c8-20260101T000000Z-11.db";
    const OWN: &str = "etcd-main-92a052c8-20260102T000000Z-11.db";
    const LATER: &str = "etcd-main-92a052c8-20260102T000001Z-11.db";

    #[test_case(OWN, false, true; "replaced by another member")]
    #[test_case(LATER, false, true; "expired by another member")]
    #[test_case(EARLIER, false, false; "lost by the store")]
    #[test_case(OWN, true, false; "another size under a claim")]
    #[test_case(LATER, true, false; "missing under a claim")]
    fn a_copy_that_is_not_listed_needs_a_successor(listed: &str, is_claimed: bool, succeeds: bool) {
        let dir = tempfile::tempdir().unwrap();
        for name in [EARLIER, listed] {
            std::fs::write(dir.path().join(name), "another size").unwrap();
        }
        let copy = Taken {
            series: &Series::new("etcd", "main-92a052c8"),
            retention: Retention { keep: Some(1), ..Retention::default() },
            path: Path::new(OWN),
            name: OWN,
            size: 1,
            sha256: "",
            until: Instant::now(),
            is_claimed,
        };

        let store = DirectoryStore::new(dir.path(), None, false);
        let mut notes = Notes::default();
        let address = rotate(&store, &copy, &StorePlace::local(dir.path()), &mut notes);

        assert_eq!(address.ok(), succeeds.then(|| dir.path().join(listed).display().to_string()));
        assert_eq!(notes.warnings.iter().any(|warning| warning.contains("another member's copy")), succeeds);
        assert!(dir.path().join(EARLIER).exists());
    }
}
