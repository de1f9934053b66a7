//! Copies a snapshot to each destination, in its form, and deletes what has expired there.

use crate::config::Config;
use crate::status::Failed;
use crate::taken::Taken;
use crate::{copy, remote};
use ansible_protocol::{Failure, Fault};
use etcd_facts::backup::Copied;
use etcd_history::Retention;
use etcd_snapshots::disk;
use etcd_snapshots::part::Part;
use etcd_snapshots::stores::{Client, check_recipients, fingerprint, pack};
use etcd_variables::{Bucket, Destination, Packing, Place};
use std::panic::resume_unwind;
use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

/// Returns the places of the copies.
///
/// # Errors
///
/// Those of all destinations. One that fails does not keep the snapshot from the others.
pub(crate) fn copy_to_all(
    config: &Config,
    taken: &Taken<'_>,
    taken_at: &str,
    warnings: &mut Vec<String>,
) -> Result<Vec<String>, Failed> {
    let (mut copies, mut results) = (Vec::new(), Vec::new());
    let mut first = config.unusable.first().map(Failure::invalid_option);
    for (destination, (copied, mut more)) in config.copy_to.iter().zip(in_turn(config, taken)) {
        warnings.append(&mut more);
        first = first.or_else(|| copied.as_ref().err().cloned());
        results.push(Copied {
            destination: destination.place.to_string(),
            taken_at: copied.is_ok().then(|| taken_at.to_owned()),
            fingerprint: copied.is_ok().then(|| fingerprint(destination)),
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

/// Copies to one destination after the other. Returns the result and the warnings of each.
///
/// One that hangs leaves time for those that follow. Each has a thread, because no time limit ends a call to a mount that hangs.
fn in_turn(config: &Config, taken: &Taken<'_>) -> Vec<(Result<String, Failure>, Vec<String>)> {
    thread::scope(|scope| {
        let mut threads = Vec::new();
        for (destination, following) in config.copy_to.iter().zip((0..config.copy_to.len()).rev()) {
            let left = taken.until.saturating_duration_since(Instant::now());
            let until = taken.until - if following > 0 { left / 3 } else { Duration::ZERO };
            let (running, ended) = mpsc::channel::<()>();
            threads.push(scope.spawn(move || {
                let mut warnings = Vec::new();
                let copied = copy_to(config, destination, &Taken { until, ..*taken }, &mut warnings);
                drop(running);
                (copied, warnings)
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
    warnings: &mut Vec<String>,
) -> Result<String, Failure> {
    let Destination { place, packing, keep, keep_days, tiers, .. } = destination;
    if let Some(problem) = copy::is_no_copy(place, &config.dir) {
        return Err(Failure::invalid_option(problem));
    }
    check_recipients(packing)
        .map_err(|problem| Failure::invalid_option(format!("cannot encrypt for {place}: {problem}")))?;
    let own = Retention { keep: *keep, days: *keep_days, tiers: *tiers };
    let name = taken.name.to_owned() + &packing.suffix();
    let taken =
        Taken { name: &name, retention: if own == Retention::default() { config.retention } else { own }, ..*taken };
    match place {
        Place::Bucket(bucket) => upload(config, bucket, packing, &taken, warnings),
        Place::Directory { path, anywhere } => {
            with_file(config, packing, &taken, |file| copy::copy(file, path, *anywhere, warnings))
        }
        Place::Host { host, path } => {
            with_file(config, packing, &taken, |file| remote::copy(config, file, host, path, warnings))
        }
    }
}

/// Calls `copy` with the snapshot, or with a temporary packed file beside it, whose digest the destination can compare.
fn with_file(
    config: &Config,
    packing: &Packing,
    taken: &Taken<'_>,
    copy: impl FnOnce(&Taken<'_>) -> Result<String, Failure>,
) -> Result<String, Failure> {
    if !taken.is_packed() {
        return copy(taken);
    }
    disk::check_room(&config.dir, taken.size, "packing the snapshot", "; the snapshot itself is kept")?;
    let failed = |error| Failure::io(format_args!("pack the snapshot in {}", config.dir.display()), error);
    let part = Part::create(&config.dir, taken.name).map_err(failed)?;
    let packed = pack(taken.path, taken.sha256, packing, &mut part.file()).map_err(failed)?;
    copy(&Taken { path: part.path(), size: packed.size, sha256: &packed.sha256, ..*taken })
}

fn upload(
    config: &Config,
    bucket: &Bucket,
    packing: &Packing,
    taken: &Taken<'_>,
    warnings: &mut Vec<String>,
) -> Result<String, Failure> {
    let client = Client::new(bucket, &config.credentials()?, taken.until)?;
    let sent = client.upload(taken.name, |output| pack(taken.path, taken.sha256, packing, output))?;
    let (objects, address) = (client.current()?, client.address(taken.name));
    if objects.get(taken.name) != Some(&sent.size) {
        let msg = format!(
            "the store has accepted {address}, but does not list it with its {} bytes; check the store",
            sent.size
        );
        return Err(Failure::new(Fault::Io, msg));
    }
    let deleted = client.delete(&taken.expired(objects.keys().map(String::as_str), warnings));
    warnings.extend(
        deleted.err().map(|failure| format!("{failure}; if the bucket forbids that, let its own rules delete them")),
    );
    warnings.extend(client.versioning_warning());
    Ok(address)
}
