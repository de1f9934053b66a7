//! The log of the cluster, as far as the logs of its members show it.
//!
//! A write is acknowledged when a majority has it, and the commit index is saved later. So the entries above that index
//! are used if the newest of a majority's logs has them, as the next leader would commit them. With fewer logs, they
//! may have been replaced long ago.

/// The log of one member.
mod member;
/// The final entries of all members.
mod merged;
/// The files of a log.
mod segments;

pub(crate) use member::MemberLog;

use crate::report::counted;
use crate::request::Request;
use etcd_facts::hex;
use etcd_wal::{ConfChange, HardState, RaftEntry};
use itertools::Itertools;
use member::Run;
use merged::Merged;
use std::collections::BTreeSet;
use std::io;

/// What a member's database says about the log.
#[derive(Debug)]
pub(crate) struct Applied {
    /// The position of its directory in the request.
    pub(crate) number: usize,
    pub(crate) index: u64,
    /// The term of that entry. etcd 3.4 does not save it.
    pub(crate) term: Option<u64>,
    /// With learners: etcd 3.5 does not always save a promotion there.
    pub(crate) members: BTreeSet<u64>,
}

/// The entries that can be used.
#[derive(Debug, Default)]
pub(crate) struct Log {
    /// The newest one first.
    members: Vec<MemberLog>,
    merged: Merged,
    /// The highest index that is known to be committed, with or without its entry.
    committed: u64,
    /// Why there may be acknowledged writes after the last entry.
    open_ends: Vec<String>,
    /// Whether entries are left out because a database contradicts them.
    is_overruled: bool,
}

impl Log {
    pub(crate) fn new(mut members: Vec<MemberLog>, applied: &[Applied]) -> Self {
        let end = |log: &MemberLog| log.runs.iter().map(Run::end).max();
        members.sort_by_key(|log| std::cmp::Reverse(end(log)));
        let merged = Merged::new(&members, members.first().and_then(end));
        let mut log = Self { members, merged, ..Self::default() };

        let by_databases = applied.iter().filter(|applied| !log.has_forked(applied.number)).map(|found| found.index);
        log.committed = log.agreeing().map(MemberLog::committed).chain(by_databases).max().unwrap_or(0);
        log.open_ends = log.forks().chain(log.contradictions()).collect();

        let configurations = log.voters(applied);
        let whole: BTreeSet<u64> = log.agreeing().filter(|log| is_whole(log, applied)).filter_map(id_of).collect();
        let lacks_majority = |voters: &&BTreeSet<u64>| 2 * voters.intersection(&whole).count() <= voters.len();
        let open_end = match &configurations {
            None => Some("it is not known which members were voters, so others may have had later writes".to_owned()),
            Some(all) => all.iter().find(lacks_majority).map(|voters| no_majority(voters, &whole)),
        };
        let Some(open_end) = open_end else { return log };
        log.open_ends.push(open_end);

        // No other member can have replaced the entries of a sole voter.
        let newest = log.members.first().and_then(id_of);
        let is_sole = |voters: &BTreeSet<u64>| voters.iter().copied().eq(newest);
        if !configurations.is_some_and(|all| all.iter().all(is_sole)) {
            log.leave_out_uncommitted(applied);
        }
        log
    }

    /// All entries of one member, committed or not.
    pub(crate) fn of_one(member: MemberLog) -> Self {
        let (tail, members) = (member.runs.iter().map(Run::end).max(), vec![member]);
        Self { merged: Merged::new(&members, tail), members, ..Self::default() }
    }

    /// A log without entries, and the reason why the given ones are not used.
    pub(crate) fn absent(reason: &str) -> Self {
        Self::default().after(0, reason)
    }

    /// Only the entries after this one, and the reason why the earlier ones are not used.
    pub(crate) fn after(mut self, index: u64, reason: &str) -> Self {
        self.merged.drop_through(index);
        self.open_ends.insert(0, reason.to_owned());
        Self { is_overruled: true, ..self }
    }

    /// Whether a file beside the logs shows that they have lost entries, and gone on without them.
    pub(crate) fn is_contradicted(&self) -> bool {
        self.contradictions().next().is_some()
    }

    pub(crate) fn is_overruled(&self) -> bool {
        self.is_overruled
    }

    /// Whether the member in this directory has another history. Its databases must not be used either.
    pub(crate) fn has_forked(&self, number: usize) -> bool {
        self.merged.forks.keys().any(|member| self.members[*member].number == number)
    }

    /// Whether the cluster started without data, so that its entries from the first one on give all of it.
    pub(crate) fn starts_empty(&self) -> bool {
        self.merged.reach(0) > 1 && self.agreeing().any(MemberLog::starts_empty)
    }

    /// The index that a restore has given to the database, if the log starts with one.
    pub(crate) fn restored_at(&self) -> Option<u64> {
        self.agreeing().find_map(MemberLog::restored_at)
    }

    /// The IDs of the members that it knows.
    pub(crate) fn member_ids(&self) -> BTreeSet<u64> {
        self.agreeing().flat_map(MemberLog::member_ids).collect()
    }

    /// The last index up to which all entries after `index` are there. Without any, it is `index`.
    pub(crate) fn reach(&self, index: u64) -> u64 {
        self.merged.reach(index)
    }

    /// The last index up to `index` whose entry is not there, or 0.
    pub(crate) fn gap_before(&self, index: u64) -> u64 {
        self.merged.gap_before(index)
    }

    /// The highest index that is known.
    pub(crate) fn end(&self) -> u64 {
        self.merged.end().max(self.committed)
    }

    /// The index of the last entry that is there.
    pub(crate) fn last_entry(&self) -> u64 {
        self.indexes_through(self.end()).next_back().unwrap_or(0)
    }

    /// Whether no acknowledged write can be after [`Self::end`].
    pub(crate) fn is_closed(&self) -> bool {
        self.open_ends.is_empty()
    }

    pub(crate) fn term(&self, index: u64) -> Option<u64> {
        self.merged.find(&self.members, index).map(|(_, run)| run.term(index))
    }

    pub(crate) fn entry(&self, index: u64) -> io::Result<RaftEntry> {
        let found = self.merged.find(&self.members, index);
        let (log, run) = found.ok_or_else(|| io::Error::other(format!("the log has no entry {index}")))?;
        log.entry(run.place(index))
    }

    pub(crate) fn request(&self, index: u64) -> io::Result<Request> {
        self.entry(index).map(|entry| Request::of(&entry))
    }

    /// The indexes of all entries that are there up to this one, on both sides of each gap.
    pub(crate) fn indexes_through(&self, last: u64) -> impl DoubleEndedIterator<Item = u64> {
        self.merged.through(last)
    }

    /// The indexes of its entries after this one.
    pub(crate) fn indexes_after(&self, index: u64) -> impl Iterator<Item = u64> {
        self.merged.after(index)
    }

    /// Whether it lacks the entry that a database has applied last, or has a gap before it.
    pub(crate) fn lacks_entries_of(&self, applied: u64) -> bool {
        self.term(applied).is_none()
            || self.merged.after(0).next().is_some_and(|first| first < self.gap_before(applied))
    }

    /// Whether it has lost its end with this entry. A damaged last entry that a database has applied is no such loss.
    pub(crate) fn has_lost_end(&self, index: u64) -> bool {
        !self.is_closed() && self.term(index).is_none()
    }

    /// The size of the entries from after the first index to the second one.
    pub(crate) fn bytes(&self, after: u64, last: u64) -> u64 {
        let length = |index| self.merged.find(&self.members, index).map(|(_, run)| run.place(index).length);
        self.merged.after(after).take_while(|index| *index <= last).filter_map(length).map(u64::from).sum()
    }

    /// How many entries after this one are there, and how many of them ask for a write.
    pub(crate) fn count_after(&self, index: u64) -> io::Result<(u64, u64)> {
        self.merged.after(index).try_fold((0, 0), |(entries, writes), index| {
            Ok((entries + 1, writes + u64::from(self.request(index)?.writes())))
        })
    }

    /// What a state at this index lacks, or may lack.
    pub(crate) fn missing_after(&self, index: u64) -> io::Result<Vec<String>> {
        let (entries, writes) = self.count_after(index)?;
        let lost = self.end().saturating_sub(index).saturating_sub(entries);
        let mut missing = Vec::new();
        if lost > 0 {
            let lost = counted(lost, "later entry of the log is", "later entries of the log are");
            missing.push(format!("{lost} lost, from entry {} on", index + 1));
        }
        if writes > 0 {
            let writes = counted(writes, "write", "writes");
            missing.push(format!("the log has {writes} after that gap, whose results depend on the lost entries"));
        }
        missing.extend(self.open_ends.iter().cloned());
        Ok(missing)
    }

    /// A sentence for each damaged file.
    pub(crate) fn damage(&self) -> impl Iterator<Item = String> {
        self.members.iter().flat_map(|log| log.damage.iter().cloned())
    }

    fn agreeing(&self) -> impl Iterator<Item = &MemberLog> {
        self.members
            .iter()
            .enumerate()
            .filter(|(member, _)| !self.merged.forks.contains_key(member))
            .map(|(_, log)| log)
    }

    /// A sentence for each member that has committed entries of another history.
    fn forks(&self) -> impl Iterator<Item = String> {
        let forks = self.merged.forks.iter().map(|(member, index)| (&self.members[*member], *index));
        forks.filter(|(log, index)| log.committed() >= *index).map(|(log, index)| {
            let (path, newest) = (&log.name, &self.members[0].name);
            format!("from entry {index} on, {path} has other writes than {newest}, which are not used")
        })
    }

    /// A sentence for each file beside the logs that shows entries which they lack.
    fn contradictions(&self) -> impl Iterator<Item = String> {
        let dropped = self.agreeing().flat_map(|log| &log.repairs).filter_map(|repair| {
            let HardState { term, commit } = repair.later_state?;
            let is_lost = commit > self.merged.end() || self.term(commit).is_some_and(|now| now > term);
            is_lost.then(|| {
                format!("etcd has cut committed entries from its log, up to {commit}, as {} shows", repair.name)
            })
        });
        self.agreeing().flat_map(|log| log.contradictions.iter().cloned()).chain(dropped)
    }

    /// The voters at the commit index, and after each later change.
    fn voters(&self, applied: &[Applied]) -> Option<Vec<BTreeSet<u64>>> {
        let snapshots = self.agreeing().flat_map(|log| &log.snapshots).filter(|snapshot| snapshot.index > 0);
        let by_raft = snapshots
            .filter_map(|found| Some((found.index, found.conf_state.as_ref()?.voters.iter().copied().collect())));
        let by_databases =
            applied.iter().filter(|applied| !self.has_forked(applied.number) && !applied.members.is_empty());
        let mut starts = by_raft
            .chain([(0, BTreeSet::new())])
            .chain(by_databases.map(|applied| (applied.index, applied.members.clone())));
        let (start, mut voters) = starts.find(|(index, _)| self.reach(*index) >= self.merged.end().max(1))?;

        let mut all = vec![voters.clone()];
        for (index, change) in self.merged.changes(&self.members).filter(|(index, _)| *index > start) {
            match change.kind {
                ConfChange::ADD_VOTER => voters.insert(change.node_id),
                ConfChange::REMOVE => voters.remove(&change.node_id),
                _ => continue,
            };
            if index <= self.committed {
                all.clear();
            }
            all.push(voters.clone());
        }
        Some(all)
    }

    /// A database may have applied an entry before the log has saved that it is committed.
    fn leave_out_uncommitted(&mut self, applied: &[Applied]) {
        let end = self.merged.end();
        let positions = applied.iter().filter_map(|applied| Some((applied.term?, applied.index)));
        let last_applied = positions.filter(|(term, index)| self.term(*index) == Some(*term)).max();
        self.merged = Merged::new(&self.members, last_applied);
        if end > self.end() {
            let entries = counted(end - self.end(), "entry", "entries");
            self.open_ends.push(format!(
                "{entries} at the end of the log may never have been committed, so the result leaves that out"
            ));
        }
    }
}

fn id_of(log: &MemberLog) -> Option<u64> {
    log.owner.map(|owner| owner.node_id)
}

/// Whether the member still has all that it has acknowledged. Damaged last entries do no harm if its database has applied them.
fn is_whole(log: &MemberLog, applied: &[Applied]) -> bool {
    let applied = applied.iter().find(|applied| applied.number == log.number).map_or(0, |applied| applied.index);
    match log.hidden {
        Some(0) => applied <= log.last(),
        Some(hidden) => applied == log.last().saturating_add(hidden),
        None => false,
    }
}

fn no_majority(voters: &BTreeSet<u64>, whole: &BTreeSet<u64>) -> String {
    let lacking = voters.difference(whole).map(|id| hex(*id)).join(", ");
    match voters.len() {
        ..=1 => "the end of the log is damaged or missing, and may have had acknowledged writes".to_owned(),
        count => format!(
            "of {count} voters, no majority has the end of its log, so there may be later writes: the logs of {lacking} \
             are damaged, or were not given"
        ),
    }
}
