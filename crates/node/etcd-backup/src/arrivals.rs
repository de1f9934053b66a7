//! What a member knows about the copies in each destination.
//!
//! It learns that from its own runs and from the cluster's record. Where these say nothing, it looks into the destination, because the
//! member that copied there may be gone.

use crate::config::Config;
use crate::status::{Failed, seconds};
use etcd_facts::backup::{Backup, Copied};
use etcd_facts::clock;
use etcd_stores::Destination;
use std::sync::mpsc;
use std::thread;
use std::time::Duration;

/// The time limit of a look into a destination.
const LOOK: Duration = Duration::from_secs(20);

/// Whether the backup with these fingerprints leaves nothing to do for this member.
///
/// The leader wants a copy in each of its destinations from after `since`, in seconds since 1970. A follower passes none, and only
/// makes up for a destination that has never got a copy. Otherwise members with different ones would each take every backup.
pub(crate) fn are_served(config: &Config, known: &[Copied], recorded: &[String], since: Option<i64>) -> bool {
    let mut missing = config.copy_to.iter().map(Destination::fingerprint).filter(|desired| !recorded.contains(desired));
    missing.all(|desired| {
        let arrived = known.iter().filter(|copied| copied.fingerprint.as_ref() == Some(&desired));
        arrived.filter_map(|copied| copied.taken_at.as_ref()).any(|at| since.is_none_or(|since| seconds(at) > since))
    })
}

/// What is known about each destination after a run: from the previous status, the cluster's last backup, the run's own failure, and
/// the destination itself.
pub(crate) fn after_run(
    config: &Config,
    known: &[Copied],
    last: Option<&Backup>,
    said: &Result<String, Failed>,
) -> Vec<Copied> {
    let tried = said.as_ref().err().map_or(&[][..], |failed| &failed.copied);
    let mut all: Vec<Copied> = Vec::new();
    for desired in &config.copy_to {
        let destination = desired.place.to_string();
        if all.iter().any(|other| other.destination == destination) {
            continue;
        }
        let fingerprint = desired.fingerprint();
        let same = tried.iter().chain(known).filter(|copied| copied.fingerprint.as_ref() == Some(&fingerprint));
        let recorded = last.filter(|last| last.fingerprints.contains(&fingerprint)).map(|last| &last.taken_at);
        let proven = same.filter_map(|copied| copied.taken_at.as_ref()).chain(recorded).max().cloned();
        // A run that ends before it copies has not seen the cluster's record either.
        let is_current = proven.is_some() && (said.is_ok() || !tried.is_empty());
        let listed = last.filter(|_| !is_current).and_then(|last| newest(config, desired, last));
        let unproven = known.iter().find(|copied| copied.destination == destination && copied.fingerprint.is_none());
        let listed = listed.unwrap_or_else(|| unproven.and_then(|copied| copied.taken_at.clone()));
        all.push(Copied {
            error: tried.iter().filter(|own| own.destination == destination).find_map(|own| own.error.clone()),
            fingerprint: proven.is_some().then_some(fingerprint),
            taken_at: proven.max(listed),
            destination,
        });
    }
    all
}

/// When the newest copy there was taken, of the cluster of `last`. The outer none if the destination cannot be listed.
fn newest(config: &Config, destination: &Destination, last: &Backup) -> Option<Option<String>> {
    let series = config.series(u64::from_str_radix(&last.cluster_id, 16).ok()?);
    let (sender, receiver) = mpsc::channel();
    let store = config.store(destination, LOOK).ok()?;
    // A mount may hang.
    thread::spawn(move || sender.send(store.list().ok()));
    let names = receiver.recv_timeout(LOOK).ok()??;
    let (suffix, now) = (destination.packing.suffix(), clock::now());
    let entries = names.keys().filter_map(|name| series.entry(name.strip_suffix(&suffix)?));
    Some(entries.map(|entry| entry.taken).filter(|taken| *taken <= now).max().map(|taken| taken.to_string()))
}
