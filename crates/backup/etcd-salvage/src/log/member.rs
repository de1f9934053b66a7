//! The log of one member, as runs of entries between which nothing was lost.

use super::segments::{Repair, Segments};
use crate::MemberFiles;
use etcd_facts::hex;
use etcd_wal::{ConfChange, FrameContent, RaftEntry, SegmentTail, SnapshotPosition, WalMetadata, WalReader, WalRecord};
use prost::Message;
use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;
use std::path::Path;

/// Where the data of an entry is.
#[derive(Clone, Copy, Debug)]
pub(super) struct Place {
    offset: u64,
    pub(super) length: u32,
    file: u32,
}

/// Consecutive entries, as they were at the end of an undamaged part of the log. Only the committed ones are final:
/// the damaged part after it may have replaced the others.
#[derive(Debug, Default)]
pub(super) struct Run {
    pub(super) first: u64,
    places: Vec<Place>,
    /// The term from each index on at which it changes.
    terms: BTreeMap<u64, u64>,
    pub(super) changes: BTreeMap<u64, ConfChange>,
    /// Up to where the run itself shows that its entries are committed.
    pub(super) commit: u64,
}

impl Run {
    pub(super) fn last(&self) -> u64 {
        self.first + self.places.len() as u64 - 1
    }

    /// The term and the index of the last entry. Raft elects the member that has the greatest.
    pub(super) fn end(&self) -> (u64, u64) {
        (self.term(self.last()), self.last())
    }

    pub(super) fn term(&self, index: u64) -> u64 {
        self.terms.range(..=index).next_back().map_or(0, |(_, term)| *term)
    }

    pub(super) fn place(&self, index: u64) -> Place {
        self.places[(index - self.first) as usize]
    }

    /// Each term with its first and last index.
    pub(super) fn terms(&self) -> impl Iterator<Item = (u64, u64, u64)> {
        let lasts = self.terms.keys().skip(1).map(|next| next - 1).chain([self.last()]);
        self.terms.iter().zip(lasts).map(|((first, term), last)| (*term, *first, last))
    }

    fn append(&mut self, entry: &RaftEntry, place: Place) {
        if entry.index < self.first + self.places.len() as u64 {
            self.places.truncate((entry.index - self.first) as usize);
            self.terms.split_off(&entry.index);
            self.changes.split_off(&entry.index);
        }

        self.places.push(place);
        if self.terms.last_key_value().is_none_or(|(_, term)| *term != entry.term) {
            self.terms.insert(entry.index, entry.term);
        }
        self.changes.extend(entry.conf_change().map(|change| (entry.index, change)));
    }
}

/// What can be read of a member's log.
#[derive(Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent of each other")]
pub(crate) struct MemberLog {
    /// The position of its directory in the request.
    pub(crate) number: usize,
    /// For messages.
    pub(crate) name: String,
    pub(crate) owner: Option<WalMetadata>,
    pub(super) runs: Vec<Run>,
    /// The snapshots in the log, and those in `.snap` files.
    pub(super) snapshots: Vec<SnapshotPosition>,
    pub(super) commit: u64,
    /// How many entries the damage after the last readable one can hide. `None` for any number.
    pub(super) hidden: Option<u64>,
    /// A sentence for each damaged segment.
    pub(crate) damage: Vec<String>,
    /// A sentence for each file in the directory that belongs to another history, which may be the member's.
    pub(crate) contradictions: Vec<String>,
    pub(super) repairs: Vec<Repair>,
    /// Whether a `.snap` file shows that the member was restored before it started this log.
    was_restored_earlier: bool,
    /// Whether an entry would replace a committed one. It belongs to another log, as does all that follows it.
    is_mixed: bool,
    has_lost: bool,
    /// Whether there are entries after a damage.
    is_broken: bool,
    files: Vec<File>,
    /// Whether the next entry follows the last run without damage between them.
    continues: bool,
}

impl MemberLog {
    /// Reads all segments. What cannot be read is damage. `members` are the members that its database knows.
    pub(crate) fn read(number: usize, directory: &MemberFiles, members: &BTreeSet<u64>) -> io::Result<Self> {
        let path = directory.wal();
        let Segments { own: segments, foreign, is_owner_known } = Segments::list(&path, members)?;
        let mut log =
            Self { number, name: directory.name_of(&path), is_broken: !foreign.is_empty(), ..Self::default() };
        for (segment, WalMetadata { node_id, cluster_id }) in foreign {
            let (name, member, cluster) = (directory.name_of(&segment), hex(node_id), hex(cluster_id));
            let sentence = format!("{name} belongs to another member, {member} of cluster {cluster}, and is not used");
            log.contradictions.extend((!is_owner_known).then(|| sentence.clone()));
            log.damage.push(sentence);
        }
        if segments.is_empty() {
            log.damage.push(format!("{} has no log", log.name));
        }

        let mut crc = None;
        for (position, segment) in segments.iter().enumerate() {
            let mut first_damage = None;
            let repair = Repair::of(segment, directory.name_of(&Repair::path(segment)));
            let repaired_at = repair.as_ref().and_then(|repair| repair.truncated_at);
            log.repairs.extend(repair);

            // The last segment ends with zeros, unless etcd has truncated it.
            let may_end_at = if position + 1 == segments.len() { repaired_at.unwrap_or(u64::MAX) } else { 0 };
            match log.read_segment(segment, crc, may_end_at, &mut first_damage) {
                Ok(last) => crc = last,
                Err(error) if error.kind() == io::ErrorKind::PermissionDenied => return Err(error),
                Err(error) => {
                    log.lose(None);
                    log.damage.push(format!("{} cannot be read: {error}", directory.name_of(segment)));
                    crc = None;
                }
            }
            log.damage.extend(first_damage.map(|what| format!("{} {what}", directory.name_of(segment))));
        }

        if log.is_mixed {
            log.contradictions
                .push(format!("{} has segments of two histories, and the later ones are not used", log.name));
        }
        log.add_snap_files(directory);
        Ok(log)
    }

    /// The IDs of the members that it names.
    pub(crate) fn member_ids(&self) -> BTreeSet<u64> {
        let states = self.snapshots.iter().filter_map(|snapshot| snapshot.conf_state.as_ref());
        let voters = states.flat_map(|state| state.voters.iter().copied());
        let changed = self.runs.iter().flat_map(|run| run.changes.values()).map(|change| change.node_id);
        self.owner.map(|owner| owner.node_id).into_iter().chain(voters).chain(changed).collect()
    }

    /// The peer URLs with which a member was added, if the log goes back that far.
    pub(crate) fn peer_urls(&self, id: u64) -> Option<Vec<String>> {
        let added = self.runs.iter().flat_map(|run| run.changes.values()).find(|change| change.node_id == id)?;
        let mut member: serde_json::Value = serde_json::from_slice(&added.context).ok()?;
        serde_json::from_value(member.get_mut("peerURLs")?.take()).ok()
    }

    /// The index of the snapshot that a restore writes before the first election.
    pub(crate) fn restored_at(&self) -> Option<u64> {
        self.snapshots.iter().find(|snapshot| snapshot.index > 0 && snapshot.term == 1).map(|snapshot| snapshot.index)
    }

    /// The log records each `.snap` file, except one that was being written. So a whole log shows which ones are not its own.
    fn add_snap_files(&mut self, directory: &MemberFiles) {
        let (snap, members) = (directory.snap(), self.member_ids());
        for found in etcd_wal::snap::read_all(&snap) {
            let SnapshotPosition { index, term, .. } = found;
            let is_recorded = self
                .snapshots
                .iter()
                .any(|known| *known == found || (known.index, known.term, &known.conf_state) == (index, term, &None));
            let run = self.runs.iter().rev().find(|run| (run.first..=run.last()).contains(&index));
            let contradicts_entry =
                run.is_some_and(|run| term == 1 || (index <= run.commit && run.term(index) != term));
            let has_other_voters =
                found.conf_state.iter().flat_map(|state| &state.voters).all(|id| !members.contains(id));
            // A restore writes its record before the first election.
            let may_be_lost = self.has_lost && !(term == 1 && self.has_first_election());

            if may_be_lost || self.owner.is_none() || is_recorded || !(has_other_voters || contradicts_entry) {
                // The member has got further than its log shows.
                self.hidden = self.hidden.filter(|_| index <= self.last());
                self.snapshots.push(found);
            } else {
                self.was_restored_earlier |= term == 1 && !has_other_voters;
                self.contradictions.push(format!(
                    "the raft snapshot at entry {index} in {} belongs to another log, whose writes may be missing",
                    directory.name_of(&snap)
                ));
            }
        }
    }

    /// The highest index that the log has reached, by an entry or by a snapshot.
    pub(super) fn last(&self) -> u64 {
        self.runs.last().map_or(0, Run::last).max(self.last_snapshot())
    }

    /// The highest index of which it knows that it is committed.
    pub(super) fn committed(&self) -> u64 {
        self.commit.max(self.last_snapshot())
    }

    fn last_snapshot(&self) -> u64 {
        self.snapshots.iter().map(|snapshot| snapshot.index).max().unwrap_or(0)
    }

    /// Why a start with this log and a database at that index would fail, or lose entries. etcd repairs a torn last write.
    pub(crate) fn obstacle(&self, applied: u64) -> Option<String> {
        let (name, last) = (&self.name, self.last());
        if self.is_broken || (self.runs.is_empty() && !self.damage.is_empty()) {
            self.damage.first().cloned()
        } else if applied.max(self.commit) > last {
            Some(format!("{name} ends with entry {last}, although entry {} was committed", applied.max(self.commit)))
        } else {
            // A snapshot counts only when the commit index has reached it.
            let snapshot =
                self.snapshots.iter().map(|found| found.index).filter(|index| *index <= self.commit).max()?;
            (1..snapshot).contains(&applied).then(|| {
                format!("its database has applied entry {applied}, and is older than its raft snapshot at {snapshot}")
            })
        }
    }

    /// Whether it shows that the cluster started without data.
    pub(super) fn starts_empty(&self) -> bool {
        let is_restored = self.was_restored_earlier || self.restored_at().is_some();
        !is_restored && self.has_first_election()
    }

    /// Whether it is whole from its first entry up to an election.
    fn has_first_election(&self) -> bool {
        self.runs.first().is_some_and(|run| run.first == 1 && run.end().0 > 1)
    }

    pub(super) fn entry(&self, place: Place) -> io::Result<RaftEntry> {
        let mut data = vec![0; place.length as usize];
        self.files[place.file as usize].read_exact_at(&mut data, place.offset)?;
        RaftEntry::decode(data.as_slice()).map_err(io::Error::other)
    }

    /// Returns the CRC at the end of the segment. From `may_end_at` on, the file may end without zeros.
    fn read_segment(
        &mut self,
        segment: &Path,
        crc: Option<u32>,
        may_end_at: u64,
        first_damage: &mut Option<String>,
    ) -> io::Result<Option<u32>> {
        let file = crate::open(segment)?;
        self.files.push(file.try_clone()?);
        let mut reader = WalReader::new(&file, crc)?;
        loop {
            let at = reader.offset();
            let entries = match reader.read()? {
                Some(FrameContent::Record { record, offset, length }) => {
                    self.add(record, Place { offset, length, file: self.files.len() as u32 - 1 });
                    continue;
                }
                Some(FrameContent::Damaged { entries }) => entries,
                None => match reader.skip()? {
                    SegmentTail::Damage { entries } => entries,
                    rest => {
                        // The CRC of the next segment shows whether an earlier one has lost its end.
                        let is_cut = at == 0 || (at < may_end_at && rest == SegmentTail::Nothing);
                        if is_cut {
                            self.lose(None);
                            first_damage.get_or_insert_with(|| format!("ends at byte {at}, and may have been longer"));
                        }
                        return Ok(reader.crc());
                    }
                },
            };
            self.lose(entries);
            first_damage.get_or_insert_with(|| match at {
                0 => "is damaged at its start, or does not continue the previous file".to_owned(),
                _ => format!("is damaged at byte {at}"),
            });
        }
    }

    fn lose(&mut self, entries: Option<u64>) {
        self.hidden = self.hidden.zip(entries).map(|(hidden, more)| hidden + more);
        (self.continues, self.has_lost) = (false, true);
    }

    fn add(&mut self, record: WalRecord, place: Place) {
        let replaces_committed = matches!(&record, WalRecord::Entry(entry) if entry.index <= self.commit);
        self.is_mixed |= replaces_committed && self.has_lost && !self.continues;
        if self.is_mixed {
            (self.hidden, self.is_broken) = (None, true);
            return;
        }

        let run = self.runs.last_mut().filter(|_| self.continues);
        match record {
            WalRecord::Metadata(owner) => self.owner = Some(owner),
            WalRecord::Entry(entry) => {
                match run.filter(|run| (run.first..=run.last() + 1).contains(&entry.index)) {
                    Some(run) => run.append(&entry, place),
                    None => {
                        let mut run = Run { first: entry.index, ..Run::default() };
                        run.append(&entry, place);
                        self.runs.push(run);
                    }
                }
                self.is_broken |= !self.continues && self.has_lost;
                (self.hidden, self.continues) = (Some(0), true);
            }
            WalRecord::State(state) => {
                if let Some(run) = run {
                    run.commit = run.commit.max(state.commit.min(run.last()));
                }
                self.commit = self.commit.max(state.commit);
            }
            WalRecord::Snapshot(snapshot) => {
                // The leader sends a snapshot to replace entries that are missing, or that differ from its own.
                let SnapshotPosition { index, term, .. } = snapshot;
                self.continues =
                    run.is_some_and(|run| index < run.first || (index <= run.last() && run.term(index) == term));
                if self.runs.is_empty() && index == 0 {
                    self.hidden = Some(0);
                }
                self.snapshots.push(snapshot);
            }
        }
    }
}
