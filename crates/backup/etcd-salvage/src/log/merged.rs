//! The final entries of all members' logs, by their index.
//!
//! An entry is final if a log has it below its commit index. Only one leader appends entries with a given term, so an
//! entry is also final if a later one with its term is, and then so are all entries before it in its run.

use super::member::{MemberLog, Run};
use etcd_wal::ConfChange;
use std::collections::{BTreeMap, HashMap};

/// Entries of one run.
#[derive(Clone, Copy, Debug)]
struct Stretch {
    member: usize,
    run: usize,
    last: u64,
}

/// Where each final entry is.
#[derive(Debug, Default)]
pub(super) struct Merged {
    /// By their first index. They do not overlap.
    stretches: BTreeMap<u64, Stretch>,
    /// The members that have other entries than the first ones, with the index where that begins. They are not used.
    pub(super) forks: BTreeMap<usize, u64>,
}

impl Merged {
    /// Merges logs, of which the first has precedence. `tail` is the term and the index of an entry that counts as final.
    pub(super) fn new(members: &[MemberLog], tail: Option<(u64, u64)>) -> Self {
        let finals = Finals::new(members, tail);
        let mut merged = Self::default();
        for (member, log) in members.iter().enumerate() {
            let forks = log.runs.iter().filter_map(|run| merged.fork(members, run, finals.last_of(run)));
            if let Some(index) = forks.min() {
                merged.forks.insert(member, index);
                continue;
            }
            for (number, run) in log.runs.iter().enumerate().rev() {
                merged.fill(run.first, Stretch { member, run: number, last: finals.last_of(run) });
            }
        }
        merged
    }

    /// The log and the run that have this entry.
    pub(super) fn find<'a>(&self, members: &'a [MemberLog], index: u64) -> Option<(&'a MemberLog, &'a Run)> {
        let (_, stretch) = self.stretch(index)?;
        Some((&members[stretch.member], &members[stretch.member].runs[stretch.run]))
    }

    /// The last index up to which all entries after `index` are there. Without any, it is `index`.
    pub(super) fn reach(&self, mut index: u64) -> u64 {
        while let Some((_, stretch)) = index.checked_add(1).and_then(|next| self.stretch(next)) {
            index = stretch.last;
        }
        index
    }

    /// The last index up to `index` whose entry is not there, or 0.
    pub(super) fn gap_before(&self, mut index: u64) -> u64 {
        while let Some((first, _)) = self.stretch(index) {
            index = first - 1;
        }
        index
    }

    /// The indexes of all entries after this one.
    pub(super) fn after(&self, index: u64) -> impl Iterator<Item = u64> {
        self.stretches.iter().flat_map(move |(first, stretch)| index.saturating_add(1).max(*first)..=stretch.last)
    }

    /// The indexes of all entries up to this one.
    pub(super) fn through(&self, index: u64) -> impl DoubleEndedIterator<Item = u64> {
        self.stretches.iter().flat_map(move |(first, stretch)| *first..=stretch.last.min(index))
    }

    /// Drops the entries up to this one.
    pub(super) fn drop_through(&mut self, index: u64) {
        let first = self.stretch(index + 1);
        self.stretches = self.stretches.split_off(&(index + 1));
        self.stretches.extend(first.map(|(_, stretch)| (index + 1, stretch)));
    }

    pub(super) fn end(&self) -> u64 {
        self.stretches.last_key_value().map_or(0, |(_, stretch)| stretch.last)
    }

    /// The changes of the membership, in order.
    pub(super) fn changes<'a>(&self, members: &'a [MemberLog]) -> impl Iterator<Item = (u64, &'a ConfChange)> {
        self.stretches.iter().flat_map(|(first, stretch)| {
            let changes = members[stretch.member].runs[stretch.run].changes.range(*first..=stretch.last);
            changes.map(|(index, change)| (*index, change))
        })
    }

    fn stretch(&self, index: u64) -> Option<(u64, Stretch)> {
        let (first, stretch) = self.stretches.range(..=index).next_back()?;
        (index <= stretch.last).then_some((*first, *stretch))
    }

    /// Adds those entries that are not there yet.
    fn fill(&mut self, mut index: u64, stretch: Stretch) {
        while index <= stretch.last {
            if let Some((_, there)) = self.stretch(index) {
                index = there.last + 1;
                continue;
            }
            let next = self.stretches.range(index..).next();
            let last = next.map_or(stretch.last, |(first, _)| stretch.last.min(first - 1));
            self.stretches.insert(index, Stretch { last, ..stretch });
            index = last + 1;
        }
    }

    /// The first index at which a run contradicts the merged entries. `--force-new-cluster` appends its entries with
    /// the old term, and restores can give the same ID to different clusters, so the terms alone do not show it.
    fn fork(&self, members: &[MemberLog], run: &Run, last: u64) -> Option<u64> {
        (run.first..=last.min(self.end())).find(|&index| {
            self.find(members, index).is_some_and(|(_, other)| {
                other.term(index) != run.term(index)
                    || other.place(index).length != run.place(index).length
                    || other.changes.get(&index) != run.changes.get(&index)
            })
        })
    }
}

/// The highest final index of each term.
struct Finals(HashMap<u64, u64>);

impl Finals {
    fn new(members: &[MemberLog], tail: Option<(u64, u64)>) -> Self {
        let mut finals = Self(HashMap::new());
        let snapshots = members.iter().flat_map(|log| &log.snapshots).map(|snapshot| (snapshot.term, snapshot.index));
        for (term, index) in snapshots.chain(tail) {
            finals.learn(term, index);
        }

        let mut learns = true;
        while std::mem::take(&mut learns) {
            for run in members.iter().flat_map(|log| log.runs.iter().rev()) {
                let last_final = finals.last_of(run);
                for (term, _, last) in run.terms().filter(|(_, first, _)| *first <= last_final) {
                    learns |= finals.learn(term, last.min(last_final));
                }
            }
        }
        finals
    }

    /// Returns whether that is new.
    fn learn(&mut self, term: u64, index: u64) -> bool {
        let known = self.0.entry(term).or_default();
        index > std::mem::replace(known, index.max(*known))
    }

    /// The last final index of a run. It is before its first one if there is none.
    fn last_of(&self, run: &Run) -> u64 {
        let by_term = run.terms().filter_map(|(term, first, last)| {
            self.0.get(&term).filter(|known| **known >= first).map(|known| last.min(*known))
        });
        by_term.fold(run.commit.min(run.last()), u64::max)
    }
}
