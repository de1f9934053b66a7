//! Which snapshot `latest` or a time stands for, among those of all clusters with one name.

use crate::Lineage;
use crate::series::SeriesEntry;
use jiff::Timestamp;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// A snapshot, as its name describes it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NamedSnapshot<T> {
    /// The cluster that it was taken from.
    pub lineage: Lineage,
    /// Its time and revision.
    pub entry: SeriesEntry,
    /// What the caller knows besides, such as where it is.
    pub item: T,
}

impl NamedSnapshot<()> {
    /// What the name of a snapshot says, with any directory before it.
    #[must_use]
    pub fn of_path(path: &str) -> Option<Self> {
        let (_, lineage, entry) = Lineage::split(path.rsplit('/').next()?)?;
        Some(Self { lineage, entry, item: () })
    }
}

impl<T> NamedSnapshot<T> {
    /// Its cluster ID.
    pub fn id(&self) -> &str {
        self.lineage.id().unwrap_or_default()
    }
}

/// What is asked for.
#[derive(Clone, Copy, Debug, Default)]
pub struct SnapshotQuery<'a> {
    /// The cluster ID that the hosts have, if they have any.
    pub own: Option<&'a str>,
    /// The cluster ID that the user has chosen.
    pub named: Option<&'a str>,
    /// The latest time; none for the newest snapshot.
    pub until: Option<Timestamp>,
    /// Whether the snapshot replaces the cluster. That may be an empty stand-in for the lost one, whose snapshots are the others.
    pub replaces: bool,
}

/// The answer.
#[derive(Debug)]
pub struct Choice<'a, T> {
    /// The snapshot. Of its copies, the one that was given first.
    pub snapshot: &'a NamedSnapshot<T>,
    /// The cluster ID that it was chosen for, and the earlier ones.
    pub lineage: Lineage,
}

/// Why there is no answer.
#[derive(Debug)]
pub enum Undecided<'a, T> {
    /// There is no snapshot at all.
    Nothing,
    /// The history has none up to that time; its earliest one.
    TooEarly(&'a NamedSnapshot<T>),
    /// The history that was asked for has no snapshots; the newest one of each that has.
    Foreign(Vec<&'a NamedSnapshot<T>>),
    /// Several fit; the newest snapshot of each.
    Several(Vec<&'a NamedSnapshot<T>>),
}

/// All snapshots, by cluster ID.
#[derive(Debug)]
pub struct Histories<T> {
    /// Newest first.
    snapshots: BTreeMap<String, Vec<NamedSnapshot<T>>>,
    lineages: Vec<Lineage>,
    /// When each recording has begun, with its ID.
    recorded: Vec<(String, Timestamp)>,
    now: Timestamp,
}

impl<T> Histories<T> {
    /// Orders the snapshots; copies of one keep their order. `known` are restores of which no name tells yet.
    pub fn new(all: impl IntoIterator<Item = NamedSnapshot<T>>, known: Vec<Lineage>, now: Timestamp) -> Self {
        let (mut snapshots, mut lineages) = (BTreeMap::<String, Vec<NamedSnapshot<T>>>::new(), known);
        for saved in all {
            if !lineages.contains(&saved.lineage) {
                lineages.push(saved.lineage.clone());
            }
            snapshots.entry(saved.id().to_owned()).or_default().push(saved);
        }
        snapshots.values_mut().for_each(|all| all.sort_by_key(|saved| Reverse(saved.entry.position(now))));
        // The longest has the right order.
        lineages.sort_by_key(|lineage| Reverse(lineage.ids().len()));
        Self { snapshots, lineages, recorded: Vec::new(), now }
    }

    /// Adds the times at which recordings have begun, each with its ID.
    #[must_use]
    pub fn with_recordings(self, recorded: Vec<(String, Timestamp)>) -> Self {
        Self { recorded, ..self }
    }

    /// Whether what an ID has saved at that time belongs to a history.
    #[must_use]
    pub fn is_past(&self, lineage: &Lineage, id: &str, time: Timestamp) -> bool {
        lineage.has(id) && self.parted(lineage, id).is_none_or(|parted| time <= parted)
    }

    /// The time by which a history had left one of its earlier IDs. What that ID saved later is from another cluster, such as the empty
    /// one that kubeadm has made with it.
    fn parted(&self, lineage: &Lineage, id: &str) -> Option<Timestamp> {
        let later = Vec::from_iter(lineage.ids().iter().take_while(|later| *later != id));
        let saved = later.iter().flat_map(|id| self.of(id)).map(|one| one.entry.taken);
        let recorded = self.recorded.iter().filter(|(id, _)| later.contains(&id)).map(|(_, began)| *began);
        saved.chain(recorded).min()
    }

    /// The ID, and all that it is known to be restored from.
    #[must_use]
    pub fn lineage(&self, id: &str) -> Lineage {
        let (mut ids, mut next) = (vec![id.to_owned()], 0);
        while let Some(id) = ids.get(next).cloned() {
            next += 1;
            let earlier = self.lineages.iter().filter(|known| known.id() == Some(&id)).flat_map(Lineage::earlier);
            let mut at = next;
            for id in earlier {
                if !ids.contains(id) {
                    ids.insert(at, id.clone());
                }
                at = at.max(ids.iter().position(|known| known == id).unwrap_or_default() + 1);
            }
        }
        Lineage::of(ids)
    }

    /// The snapshots of one ID, newest first.
    #[must_use]
    pub fn of(&self, id: &str) -> &[NamedSnapshot<T>] {
        self.snapshots.get(id).map(Vec::as_slice).unwrap_or_default()
    }

    /// The snapshots of an ID, and then those of the earlier ones until the history left them, newest first.
    pub fn line(&self, id: &str) -> impl Iterator<Item = &NamedSnapshot<T>> + Clone + use<'_, T> {
        let lineage = self.lineage(id);
        lineage.ids().to_vec().into_iter().flat_map(move |id| {
            let until = self.parted(&lineage, &id);
            self.of(&id).iter().filter(move |saved| until.is_none_or(|until| saved.entry.taken <= until))
        })
    }

    /// The newest snapshot of each ID. Those of one history are together, and earlier IDs come first.
    #[must_use]
    pub fn newest(&self) -> Vec<&NamedSnapshot<T>> {
        let mut newest: Vec<&NamedSnapshot<T>> = self.snapshots.values().filter_map(|all| all.first()).collect();
        newest.sort_by_cached_key(|saved| Vec::from_iter(self.lineage(saved.id()).ids().iter().rev().cloned()));
        newest
    }

    /// The newest snapshot of each ID that no restore has ended.
    #[must_use]
    pub fn tips(&self) -> Vec<&NamedSnapshot<T>> {
        let mut tips = self.newest();
        tips.retain(|tip| !self.snapshots.keys().any(|other| self.succeeds(other, tip.id())));
        tips
    }

    /// The ID with the latest snapshot, of those that no restore has ended. A guess, for callers that change no cluster and name the others.
    fn likeliest(&self) -> Option<&str> {
        self.tips()
            .into_iter()
            .max_by_key(|tip| (!tip.entry.is_ahead(self.now), tip.entry.taken))
            .map(NamedSnapshot::id)
    }

    /// The snapshots that a drill or a fetch may take, newest first: those in the history of the ID that the members hold, or else of their
    /// last backup. Without those that this backup has abandoned.
    #[must_use]
    pub fn usable(&self, held: Option<&str>, last: Option<&NamedSnapshot<()>>) -> Vec<&NamedSnapshot<T>> {
        let held = held.filter(|id| self.line(id).next().is_some());
        let Some(id) = held.or(last.map(NamedSnapshot::id)).or_else(|| self.likeliest()) else { return Vec::new() };
        let is_abandoned = |saved: &NamedSnapshot<T>| {
            last.is_some_and(|last| {
                last.id() == saved.id() && !last.entry.is_ahead(self.now) && saved.entry.is_abandoned_by(&last.entry)
            })
        };
        self.line(id).filter(|saved| !is_abandoned(saved)).collect()
    }

    /// Whether one ID has taken over from another one. Revisions cannot tell that alone: a cluster goes on after a rollback, and after
    /// a restore that has made a clone of it.
    fn succeeds(&self, later: &str, earlier: &str) -> bool {
        let (Some(first), Some(last)) = (self.of(later).last(), self.of(earlier).first()) else { return false };
        let (lineage, other) = (self.lineage(later), self.lineage(earlier));
        let follows = lineage.has(earlier) || (lineage.meets(&other) && first.entry.revision > last.entry.revision);
        follows && !other.has(later) && first.entry.taken >= last.entry.taken
    }

    /// Chooses a history, whatever the time. Returns it with its earliest snapshot.
    ///
    /// # Errors
    ///
    /// If it has no snapshot, or the user has to choose.
    pub fn history(&self, query: SnapshotQuery<'_>) -> Result<Choice<'_, T>, Undecided<'_, T>> {
        let tips = self.tips();
        let id = match (query.named.or(query.own), &tips[..]) {
            (_, []) => return Err(Undecided::Nothing),
            (Some(id), _) => id,
            (None, [tip]) => tip.id(),
            (None, _) => return Err(Undecided::Several(tips)),
        };
        let lineage = self.lineage(id);
        let earliest = self.line(id).min_by_key(|saved| saved.entry.taken);
        let earliest = earliest.ok_or_else(|| Undecided::Foreign(tips.clone()))?;
        // A cluster that was restored has its history by the user's choice.
        let is_open = query.named.is_none() && query.replaces && lineage.earlier().is_empty();
        if is_open && tips.iter().any(|tip| !self.lineage(tip.id()).meets(&lineage)) {
            return Err(Undecided::Several(self.including(tips, id)));
        }
        Ok(Choice { snapshot: earliest, lineage })
    }

    /// Chooses a snapshot.
    ///
    /// # Errors
    ///
    /// If there is none, or the user has to choose.
    pub fn choose(&self, query: SnapshotQuery<'_>) -> Result<Choice<'_, T>, Undecided<'_, T>> {
        let Choice { snapshot: earliest, lineage } = self.history(query)?;
        let id = lineage.id().unwrap_or_default();
        let snapshot = self.line(id).find(|saved| query.admits(saved)).ok_or(Undecided::TooEarly(earliest))?;
        if query.named.is_none() && snapshot.id() != id {
            let rivals = self.rivals(snapshot, &lineage, query);
            if !rivals.is_empty() {
                return Err(Undecided::Several(self.including(rivals, snapshot.id())));
            }
        }
        tracing::debug!("choose the snapshot of {} from {}", snapshot.id(), snapshot.entry.taken);
        Ok(Choice { snapshot, lineage })
    }

    /// The newest snapshot of each other branch of the history that is closer to the time than the chosen one.
    fn rivals(&self, chosen: &NamedSnapshot<T>, lineage: &Lineage, query: SnapshotQuery<'_>) -> Vec<&NamedSnapshot<T>> {
        let mut rivals = self.newest();
        rivals.retain(|newest| !lineage.has(newest.id()) && self.lineage(newest.id()).meets(lineage));
        rivals.retain(|newest| {
            self.of(newest.id()).iter().any(|saved| query.admits(saved) && saved.entry.taken > chosen.entry.taken)
        });
        rivals
    }

    fn including<'a>(&'a self, mut newest: Vec<&'a NamedSnapshot<T>>, id: &str) -> Vec<&'a NamedSnapshot<T>> {
        if newest.iter().all(|saved| saved.id() != id) {
            newest.splice(..0, self.of(id).first());
        }
        newest
    }

    /// A snapshot with the same ID whose time contradicts the order of revisions; or this one, if its time is in the future.
    #[must_use]
    pub fn contradiction<'a>(&'a self, saved: &'a NamedSnapshot<T>) -> Option<&'a NamedSnapshot<T>> {
        let SeriesEntry { taken, revision, .. } = saved.entry;
        let other = self.of(saved.id()).iter().find(|NamedSnapshot { entry, .. }| {
            (entry.revision < revision && entry.taken > taken) || (entry.revision > revision && entry.taken < taken)
        });
        other.or_else(|| saved.entry.is_ahead(self.now).then_some(saved))
    }
}

impl SnapshotQuery<'_> {
    /// Whether the snapshot was taken in time.
    pub fn admits<T>(&self, saved: &NamedSnapshot<T>) -> bool {
        self.until.is_none_or(|until| saved.entry.taken <= until)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    fn hour(hour: i64) -> Timestamp {
        Timestamp::from_second(hour * 3600).unwrap()
    }

    fn id(letter: char) -> String {
        format!("{letter:0>8}")
    }

    /// `ba:3:20` is a snapshot of cluster b, which was restored from a, at hour 3 and revision 20. `ba` is only the record of that restore.
    fn histories(words: &str) -> Histories<String> {
        let (mut snapshots, mut known) = (Vec::new(), Vec::new());
        for word in words.split_whitespace() {
            let parts: Vec<&str> = word.split(':').collect();
            let lineage = Lineage::of(parts[0].chars().map(id));
            let [_, time, revision] = parts[..] else {
                known.push(lineage);
                continue;
            };
            let entry = SeriesEntry {
                taken: hour(time.parse().unwrap()),
                revision: revision.parse().unwrap(),
                name: word.into(),
            };
            snapshots.push(NamedSnapshot { lineage, entry, item: word.to_owned() });
        }
        Histories::new(snapshots, known, hour(20))
    }

    fn chosen(words: &str, query: SnapshotQuery<'_>) -> String {
        let histories = histories(words);
        let (kind, snapshots) = match histories.choose(query) {
            Ok(choice) => return choice.snapshot.item.clone(),
            Err(Undecided::Nothing) => ("nothing", Vec::new()),
            Err(Undecided::TooEarly(earliest)) => ("before", vec![earliest]),
            Err(Undecided::Foreign(all)) => ("foreign", all),
            Err(Undecided::Several(all)) => ("several", all),
        };
        snapshots.iter().fold(kind.to_owned(), |text, saved| text + " " + &saved.item)
    }

    #[test_case("", None, None, "nothing"; "no snapshot")]
    #[test_case("a:1:5 a:2:11 a:27:3 a:28:3", Some('a'), None, "a:2:11"; "a clock was ahead")]
    #[test_case("a:5:5 a:0:11", Some('a'), None, "a:0:11"; "a clock was behind")]
    #[test_case("a:1:5 a:30:11", Some('a'), None, "a:30:11"; "a clock is ahead")]
    #[test_case("a:1:5 a:2:6 a:3:7", Some('a'), Some(2), "a:2:6"; "a time")]
    #[test_case("a:1:5", Some('a'), Some(0), "before a:1:5"; "too early")]
    #[test_case("a:1:5 f:2:9", None, None, "several a:1:5 f:2:9"; "two sites, one of them lost")]
    #[test_case("a:1:500 e:2:3", Some('e'), None, "several a:1:500 e:2:3"; "recreated, with a backup")]
    #[test_case("a:1:500", Some('e'), None, "foreign a:1:500"; "recreated, without one")]
    #[test_case("a:1:500 e:2:3 ba", Some('b'), None, "a:1:500"; "restored after that")]
    #[test_case("a:1:500 ba:2:7 cb:3:4", None, None, "cb:3:4"; "restores in a row that raised no revisions")]
    #[test_case("a:1:500 ba:2:7 cb:3:4", Some('c'), Some(1), "a:1:500"; "a time before two restores")]
    #[test_case("a:1:500 b:2:7 ba cb", Some('c'), None, "b:2:7"; "records link the names of earlier releases")]
    #[test_case("a:1:5 a:2:6 ba:3:1005 ca:4:2005", None, None, "ca:4:2005"; "the same snapshot restored twice")]
    #[test_case("a:1:5 ba:3:1005 ca", Some('c'), None, "several a:1:5 ba:3:1005"; "a newer one of an abandoned restore")]
    #[test_case("a:1:5 ba:3:1005 ca", Some('c'), Some(2), "a:1:5"; "a time before that restore")]
    #[test_case("a:1:5 ba:2:1005", Some('a'), None, "a:1:5"; "a rollback")]
    #[test_case("a:1:5 ba:2:1005 a:3:6", None, None, "several a:3:6 ba:2:1005"; "a rollback or a clone, and a lost site")]
    #[test_case("ab:1:5 ba:2:6", None, None, "several ba:2:6 ab:1:5"; "names that form a circle")]
    fn a_restore_takes(words: &str, own: Option<char>, until: Option<i64>, expected: &str) {
        let own = own.map(id);
        let query = SnapshotQuery { own: own.as_deref(), named: None, until: until.map(hour), replaces: true };
        assert_eq!(chosen(words, query), expected);
    }

    #[test]
    fn keys_come_from_the_own_history_unless_another_one_is_named() {
        let (words, [a, c, f]) = ("a:1:5 f:2:9", ['a', 'c', 'f'].map(id));
        let own = SnapshotQuery { own: Some(&a), ..SnapshotQuery::default() };
        assert_eq!(chosen(words, own), "a:1:5");
        assert_eq!(chosen(words, SnapshotQuery { named: Some(&f), replaces: true, ..own }), "f:2:9");
        assert_eq!(chosen(words, SnapshotQuery { named: Some(&c), ..own }), "foreign a:1:5 f:2:9");
    }

    #[test]
    fn a_shortened_lineage_is_completed_in_order() {
        assert_eq!(histories("eda dcba").lineage(&id('e')), Lineage::of("edcba".chars().map(id)));
    }

    #[test_case("a:1:5 a:2:6", None)]
    #[test_case("a:9:5 a:2:6", Some("a:9:5"))]
    #[test_case("a:1:5 a:30:6", Some("a:30:6"))]
    fn a_clock_that_disagrees_is_found(words: &str, expected: Option<&str>) {
        let histories = histories(words);
        assert_eq!(histories.contradiction(histories.newest()[0]).map(|saved| saved.item.as_str()), expected);
    }
}
