//! Groups deleted keys into deletions as a person would name them: a range, the run of a script, a namespace.

use super::collector::{ChangeCollector, TimedRevision};
use super::keyspace::{Former, Keyspace};
use super::tally::Tally;
use super::text::{Excerpt, escaped};
use etcd_database::StoredKeyValue;
use etcd_database::kubernetes::{check_namespace, is_encrypted};
use etcd_facts::changes::{Basis, Changes, Deletion, Interval, Namespace, PAUSE, Query, Scope};
use std::collections::BTreeMap;
use std::mem::take;

/// From this many keys in a revision, it is not grouped with the deletions of single keys around it.
const RANGE: u64 = 10;
/// How many deletions can be under way in one group.
const CONCURRENT: usize = 4;
/// How many groups, and how many namespaces, can have deletions under way.
const GROUPS: usize = 1024;
/// The milliseconds within which Kubernetes begins to empty a namespace that it has marked.
const EMPTYING_BEGINS: i64 = 60_000;
/// The milliseconds that a deletion is assumed to take at most, where its start or its end is not known.
pub(super) const LONGEST: i64 = 3_600_000;

/// Finds the largest deletions.
pub struct DeletionCollector<'a> {
    query: &'a Query,
    /// The revisions up to this one only show what the keys were.
    after: i64,
    pub(super) keyspace: Keyspace,
    /// What the current revision has deleted, and the last of these keys.
    deleted: Option<Tally>,
    former: Option<Former>,
    open: BTreeMap<Group, Vec<Tally>>,
    terminating: BTreeMap<Namespace, Terminating>,
    /// The time of the last search for deletions that have ended.
    swept: i64,
    found: Changes,
}

/// What relates deleted keys.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Group {
    Keys(Vec<u8>),
    Ranges(Vec<u8>),
    Objects(Namespace),
    Namespace(Namespace),
}

struct Terminating {
    tally: Tally,
    /// Any change of an encrypted Namespace may be the mark.
    is_assumed: bool,
}

impl<'a> DeletionCollector<'a> {
    /// Collects those that begin after this revision.
    #[must_use]
    pub fn new(query: &'a Query, after: i64) -> Self {
        Self {
            query,
            after,
            keyspace: Keyspace::default(),
            deleted: None,
            former: None,
            open: BTreeMap::new(),
            terminating: BTreeMap::new(),
            swept: 0,
            found: Changes::default(),
        }
    }

    /// The namespace of a key, and whether it is the key of the Namespace itself.
    fn namespace(&self, key: &[u8]) -> Option<(Namespace, bool)> {
        let (root, key) = self.keyspace.object(key)?;
        let name = key.namespace.or((key.directory == "namespaces").then_some(key.name))?;
        check_namespace(name)
            .is_ok()
            .then(|| (Namespace { root: root.main().as_str().into(), name: name.into() }, key.namespace.is_none()))
    }

    fn count_routine(&mut self, revision: TimedRevision) {
        self.found.routine += u64::from(revision.number > self.after && self.query.overlaps(revision.time));
    }

    /// Adds a key to the deletion of its namespace. Returns whether there is one.
    fn add_to_namespace(&mut self, revision: TimedRevision, key: &[u8]) -> bool {
        let Some((namespace, is_itself)) = self.namespace(key) else { return false };
        let Some(Terminating { tally, .. }) = self.terminating.get_mut(&namespace) else { return false };
        tally.count += u64::from(revision.number > self.after);
        tally.last = revision;
        if is_itself && let Some(ended) = self.terminating.remove(&namespace) {
            self.close(&Group::Namespace(namespace), &ended.tally);
        }
        true
    }

    /// The group of an object that an API server has deleted.
    fn group_of_object(&self, key: &[u8]) -> Option<Group> {
        let (root, object) = self.keyspace.object(key)?;
        let definition =
            object.definition().map(|name| root.join("apiextensions.k8s.io/customresourcedefinitions", &name));
        // With its definition, a resource goes in all namespaces.
        let is_everywhere = definition.is_some_and(|key| self.keyspace.is_terminating(key.as_bytes()));
        Some(match self.namespace(key).filter(|_| !is_everywhere) {
            Some((namespace, _)) => Group::Objects(namespace),
            None => Group::Keys(root.join(object.directory, "").into_bytes()),
        })
    }

    fn add(&mut self, group: Group, mut tally: Tally) {
        let open = self.open.entry(group.clone()).or_default();
        let candidates = open.iter().enumerate().filter(|(_, earlier)| earlier.can_join(&tally));
        let index = candidates.max_by_key(|(_, earlier)| earlier.count).map(|(index, _)| index);
        let earlier = index.map(|index| open.remove(index));
        // The objects of a namespace are selected by that, not by their prefix.
        let others = self.open.iter_mut().filter(|(other, _)| !matches!(other, Group::Objects(_)));
        others.flat_map(|(_, tallies)| tallies).for_each(|other| other.exclude(&tally));
        if let Some(earlier) = earlier {
            let later = std::mem::replace(&mut tally, earlier);
            tally.join(&later);
        }

        let open = self.open.entry(group.clone()).or_default();
        open.push(tally);
        if open.len() > CONCURRENT {
            let idlest = open.remove(0);
            self.close(&group, &idlest);
        }
        if self.open.len() > GROUPS {
            let mut revisions: Vec<i64> = self.open.values().flatten().map(|tally| tally.last.number).collect();
            revisions.sort_unstable();
            self.close_if(|tally| tally.last.number <= revisions[revisions.len() / 2]);
        }
    }

    fn close_if(&mut self, has_ended: impl Fn(&Tally) -> bool) {
        for (group, mut tallies) in take(&mut self.open) {
            tallies.extract_if(.., |tally| has_ended(tally)).for_each(|tally| self.close(&group, &tally));
            if !tallies.is_empty() {
                self.open.insert(group, tallies);
            }
        }
    }

    /// Ends the deletions of encrypted namespaces that were not deleted after all.
    pub(super) fn drop_assumptions(&mut self, now: i64) {
        for (namespace, one) in take(&mut self.terminating) {
            let has_begun = one.tally.last.number > one.tally.first.number;
            let patience = if has_begun { LONGEST } else { EMPTYING_BEGINS };
            if !one.is_assumed || now.saturating_sub(one.tally.first.time.latest) <= patience {
                self.terminating.insert(namespace, one);
            } else if one.tally.count > 0 {
                self.close(&Group::Objects(namespace), &one.tally);
            }
        }
    }

    fn close(&mut self, group: &Group, tally: &Tally) {
        self.found.deletions.extend(self.row(group, tally, false));
        if self.found.deletions.len() / 2 > self.query.limit {
            self.found.truncate(self.query.limit);
        }
    }

    fn row(&self, group: &Group, tally: &Tally, is_open: bool) -> Option<Deletion> {
        let Tally { first, last, count, created, .. } = *tally;
        if last.number <= self.after || !self.query.overlaps(Interval { latest: last.time.latest, ..first.time }) {
            return None;
        }
        let scope = match group {
            Group::Namespace(namespace) => Scope::Namespace(namespace.clone()),
            Group::Objects(namespace) if !self.is_within_namespace(&tally.prefix) => Scope::Objects(namespace.clone()),
            _ if count == 1 => Excerpt::of(&tally.prefix).scope(),
            _ => Scope::of_prefix(&tally.prefix),
        };
        let group = match group {
            Group::Keys(directory) | Group::Ranges(directory) => escaped(directory),
            Group::Objects(Namespace { root, name }) | Group::Namespace(Namespace { root, name }) => {
                format!("namespace {name} in {root}")
            }
        };
        let (time, ended) = (first.time, last.time.latest);
        Some(Deletion {
            time,
            ended,
            before: first.number - 1,
            last: last.number,
            created,
            basis: Basis::default(),
            count,
            scope,
            group,
            is_open,
        })
    }

    /// Whether all keys with this prefix are objects in the same namespace.
    fn is_within_namespace(&self, prefix: &[u8]) -> bool {
        matches!(self.namespace(&[prefix, b"name"].concat()), Some((_, false)))
    }
}

impl ChangeCollector for DeletionCollector<'_> {
    fn begin(&mut self, revision: TimedRevision) {
        let now = revision.time.latest;
        if now.abs_diff(self.swept) >= 1000 {
            self.swept = now;
            self.close_if(|tally| now - tally.last.time.latest > PAUSE);
            self.drop_assumptions(now);
        }
    }

    fn put(&mut self, revision: TimedRevision, put: &StoredKeyValue<'_>) {
        self.keyspace.put(revision, put);
        let Some((namespace, true)) = self.namespace(put.key) else { return };
        let is_assumed = put.version > 1 && is_encrypted(put.value);
        if !is_assumed && !self.keyspace.is_terminating(put.key) {
            if let Some(revived) = self.terminating.remove(&namespace) {
                self.close(&Group::Objects(namespace), &revived.tally);
            }
        } else if let Some(known) = self.terminating.get_mut(&namespace) {
            known.tally.last = revision;
        } else if self.terminating.len() < GROUPS {
            let mut tally = Tally::of(put.key, put.create_revision, revision);
            tally.count = 0;
            self.terminating.insert(namespace, Terminating { tally, is_assumed });
        }
    }

    fn delete(&mut self, revision: TimedRevision, key: &[u8]) {
        let former = self.keyspace.delete(key);
        if former.is_ephemeral {
            self.count_routine(revision);
        } else if !self.add_to_namespace(revision, key) && revision.number > self.after {
            let tally = Tally::of(key, former.created, revision);
            match &mut self.deleted {
                Some(earlier) => earlier.join(&tally),
                None => self.deleted = Some(tally),
            }
            self.former = Some(former);
        }
    }

    fn commit(&mut self, revision: TimedRevision) {
        let Some((former, mut tally)) = self.former.take().zip(self.deleted.take()) else { return };
        // An API server deletes one key in a revision.
        if tally.count == 1
            && let Some(group) = self.group_of_object(&tally.prefix)
        {
            tally.first = former.marked.unwrap_or(revision);
            return if former.is_owned { self.count_routine(revision) } else { self.add(group, tally) };
        }

        let directory = self.keyspace.group(&tally.prefix).to_vec();
        self.add(if tally.count < RANGE { Group::Keys(directory) } else { Group::Ranges(directory) }, tally);
    }

    fn finish(mut self) -> Changes {
        for (namespace, Terminating { tally, is_assumed }) in take(&mut self.terminating) {
            let group = if is_assumed { Group::Objects(namespace) } else { Group::Namespace(namespace) };
            self.open.entry(group).or_default().extend((!is_assumed || tally.count > 0).then_some(tally));
        }
        for (group, tallies) in take(&mut self.open) {
            for tally in tallies {
                self.found.deletions.extend(self.row(&group, &tally, true));
            }
        }
        self.found.truncate(self.query.limit);
        self.found
    }
}
