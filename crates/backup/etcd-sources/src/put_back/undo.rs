//! Tells the keys whose last change an undo is about from the others, which it leaves alone.
//!
//! A key that exists shows its last change in its revisions. A missing one does not, so the cluster's history has to prove that no client
//! has created and deleted it since.

use super::Until;
use super::report::Fate;
use crate::selector::digest;
use etcd_cluster::keyspace::{KeyDifference, LiveKeyspace};
use etcd_database::{Damage, StoredKeys, read_compacted, walk_changes};
use etcd_errors::{ErrorKind, Failure};
use etcd_facts::changes::Changes;
use etcd_snapshots::scratch;
use std::collections::BTreeMap;
use std::fs::File;

/// How many keys, summed over all revisions, are read for a user who gets no snapshot.
const MOST_READS: usize = 200_000;
/// How many revisions are read for such a user.
const MOST_REVISIONS: usize = 5000;
const WENT_BACK: &str = "the cluster has other data in those revisions, as after a restore";

/// The changes to undo.
pub(super) struct Undo<'a> {
    /// The revision before them.
    pub(super) before: i64,
    pub(super) until: &'a Until,
    /// What a recording or a snapshot knows of the deletions after them.
    pub(super) recorded: &'a [Changes],
}

/// The keys that an undo leaves as they are.
#[derive(Default)]
pub(super) struct Spared<'a> {
    pub(super) fates: BTreeMap<&'a [u8], Fate>,
    /// Why nothing shows the last change of those that are [`Fate::Unproven`].
    pub(super) doubt: String,
}

/// What the cluster's database has of a missing key.
#[derive(Default)]
struct Trace {
    /// The revision of its last deletion.
    deleted: Option<i64>,
    /// Whether its last version up to the revision before the undo is the one that would be put back.
    was_as_then: bool,
}

impl Undo<'_> {
    /// Finds those of the differences whose last change is not, or may not be, one to undo. `now` has the cluster's keys.
    pub(super) async fn spare<'a>(
        &self,
        live: &LiveKeyspace,
        differences: &[KeyDifference<'a>],
        now: &StoredKeys,
    ) -> Spared<'a> {
        let (mut spared, mut missing) = (Spared::default(), Vec::new());
        for one in differences {
            if one.now != self.until.keys.get(one.key) || one.now.is_none() && self.is_recorded_again(one.key) {
                spared.fates.insert(one.key, Fate::ChangedLater);
            } else if one.now.is_none() && one.then.is_some_and(|then| !then.has_lease) {
                missing.push(one);
            }
        }

        if let Err(doubt) = self.trace(live, &missing, now, &mut spared).await {
            missing.iter().for_each(|one| _ = spared.fates.entry(one.key).or_insert(Fate::Unproven));
            spared.doubt = doubt;
        }
        spared
    }

    fn is_recorded_again(&self, key: &[u8]) -> bool {
        self.recorded
            .iter()
            .filter_map(|changes| changes.later.as_ref())
            .any(|part| part.digests.contains(&digest(key)))
    }

    /// The revision up to which all later deletions are recorded.
    fn recorded_until(&self) -> i64 {
        let parts = self.recorded.iter().filter_map(|changes| changes.later.as_ref());
        parts.fold(self.until.revision, |known, part| if part.after <= known { known.max(part.last) } else { known })
    }

    /// Spares the missing keys that were deleted at another time. The error says why that is unknown for the rest.
    ///
    /// It reads a snapshot, because a watch of old revisions holds up writes, and has no reliable end.
    async fn trace<'a>(
        &self,
        live: &LiveKeyspace,
        missing: &[&KeyDifference<'a>],
        now: &StoredKeys,
        spared: &mut Spared<'a>,
    ) -> Result<(), String> {
        let Some(first) = missing.first() else { return Ok(()) };
        let (current, until) = (live.revision(first.key).await.map_err(|failure| failure.msg)?, self.until.revision);
        let is_foreign = |(key, stored): (_, &etcd_database::Stored)| {
            stored.mod_revision <= until && self.until.keys.get(key) != Some(stored)
        };
        if current < until || now.iter().any(is_foreign) {
            return Err(WENT_BACK.into());
        }
        if current == until && self.until.is_own {
            return Ok(());
        }

        let directories = ["/var/tmp".into(), std::env::temp_dir()];
        match scratch::save(&live.client(), &directories, live.deadline()).await {
            Ok(file) => self.trace_in(&file, missing, current, spared),
            Err(failure) if failure.kind == ErrorKind::Auth => {
                self.read_revisions(live, missing, current, spared).await
            }
            Err(failure) => Err(failure.msg),
        }
    }

    fn trace_in<'a>(
        &self,
        snapshot: &File,
        missing: &[&KeyDifference<'a>],
        current: i64,
        spared: &mut Spared<'a>,
    ) -> Result<(), String> {
        let unreadable = |damage: Damage| Failure::io("read the snapshot of a member", damage).msg;
        let (compacted, until) = (read_compacted(snapshot).map_err(unreadable)?, self.until.revision);
        let mut traces = BTreeMap::from_iter(missing.iter().map(|one| (one.key, (one.then, Trace::default()))));
        walk_changes(snapshot, |revision, key, put| {
            let Some((then, trace)) = traces.get_mut(key) else { return };
            if revision <= self.before {
                trace.was_as_then = put.zip(*then).is_some_and(|(put, then)| put.value == then.value);
            }
            trace.deleted = put.is_none().then_some(revision).or(trace.deleted);
        })
        .map_err(unreadable)?;

        let mut went_back = false;
        for (key, (_, Trace { deleted, was_as_then })) in traces {
            let is_same_deletion = deleted.map_or(compacted > self.before, |revision| revision > self.before)
                && (was_as_then || compacted > self.before);
            if deleted > Some(until) {
                spared.fates.insert(key, Fate::ChangedLater);
            } else {
                went_back |= !self.until.is_own && !is_same_deletion;
            }
        }

        // Creating a key and deleting it takes two revisions.
        let known = Some(self.recorded_until()).filter(|known| *known <= current).unwrap_or(until).max(until + 1);
        match (went_back, compacted > known) {
            (true, _) => Err(WENT_BACK.into()),
            (_, true) => Err(format!(
                "the cluster is compacted up to revision {compacted}, and no recording or backup has all revisions until then"
            )),
            _ => Ok(()),
        }
    }

    /// Looks for the keys in each later revision. Only root gets a snapshot.
    async fn read_revisions<'a>(
        &self,
        live: &LiveKeyspace,
        missing: &[&KeyDifference<'a>],
        current: i64,
        spared: &mut Spared<'a>,
    ) -> Result<(), String> {
        let (keys, revisions) = (Vec::from_iter(missing.iter().map(|one| one.key)), self.until.revision + 1..current);
        let count = usize::try_from(current - self.until.revision).unwrap_or(usize::MAX);
        if count > MOST_REVISIONS || count * keys.len() > MOST_READS {
            return Err(format!("only a user with the role root can search the {count} revisions since"));
        }

        for revision in revisions {
            let found = live.read_each(&keys, revision).await.map_err(|failure| failure.msg)?;
            spared
                .fates
                .extend(keys.iter().filter(|key| found.contains_key(**key)).map(|key| (*key, Fate::ChangedLater)));
        }
        Ok(())
    }
}
