//! Compares the recordings with what the client has read.

use super::Plan;
use super::observer::{self, Entry, State, digest};
use super::system::{Era, MEMBERS, PLACES, Place, System, restore};
use super::workload::{Operation, WEIGHTS};
use etcd_catalog::recording::{RestorePoint, Span, Timeline, gaps};
use etcd_testbed::{Cluster, Options, PATIENCE, Version, wait_for};
use fastrand::Rng;
use std::collections::BTreeSet;
use std::fs::File;
use std::path::Path;
use std::time::{Duration, Instant};

/// What one place has of an era.
struct Recorded<'a> {
    system: &'a System,
    era: &'a Era,
    place: Place,
    timelines: Vec<Timeline>,
    spans: Vec<Span>,
}

impl<'a> Recorded<'a> {
    /// The bucket, and then the members.
    fn all(system: &'a System, era: &'a Era) -> [Self; 4] {
        PLACES.map(|place| {
            let timelines = system.timelines(place, &era.times);
            Self { system, era, place, spans: timelines.iter().flat_map(Timeline::spans).collect(), timelines }
        })
    }

    fn has(&self, revision: i64) -> bool {
        self.spans.iter().any(|span| span.has(RestorePoint::Revision(revision)))
    }

    /// Each timeline that lists the revision rebuilds it. If none does, each one refuses. Returns how many files were
    /// compared with a hash of etcd.
    fn check(&self, revision: i64) -> usize {
        let mut proved = 0;
        for timeline in &self.timelines {
            let what = format!("revision {revision} of timeline {} in {:?}", timeline.id, self.place);
            if timeline.spans().iter().any(|span| span.has(RestorePoint::Revision(revision))) {
                let rebuilt = self.system.rebuild(self.place, timeline, revision).expect(&what);
                assert_eq!(rebuilt.revision, revision, "{what}");
                assert_same(&read_file(&self.system.rebuilt(), revision), &self.era.log.states[&revision], &what);
                proved += usize::from(rebuilt.proof.is_some());
            } else if !self.has(revision) {
                let failure = self.system.rebuild(self.place, timeline, revision).expect_err(&what);
                assert!(failure.code.is_some(), "{what} is not refused: {}", failure.msg);
            }
        }
        proved
    }

    /// What it lacks of a member's span. At the start and after a gap of all members, each takes a base of its own, and
    /// only one is uploaded: the moments before that one do not count.
    fn lacks(&self, span: Span) -> Vec<i64> {
        let mut all = span.from.revision..=span.to.revision;
        let first = all.clone().find(|revision| self.has(*revision));
        let base = self.spans.iter().map(|own| own.from).find(|base| Some(base.revision) == first);
        if let Some(base) = base.filter(|base| base.time.duration_since(span.from.time).as_secs() < 60) {
            all = base.revision..=span.to.revision;
        }
        all.filter(|revision| !self.has(*revision)).collect()
    }

    /// The nearest revisions on both sides of each gap, found by trying all.
    fn holes(&self) -> Vec<(i64, i64)> {
        let all: BTreeSet<i64> = self.spans.iter().flat_map(|span| span.from.revision..=span.to.revision).collect();
        all.iter().copied().zip(all.iter().copied().skip(1)).filter(|(one, next)| one + 1 < *next).collect()
    }

    /// The holes that no compaction explains.
    fn needless_holes(&self) -> Vec<(i64, i64)> {
        let mut holes = self.holes();
        holes.retain(|(after, before)| self.era.log.compactions.range(after + 1..=*before).next().is_none());
        holes
    }
}

/// Waits until each place has the last revision, and the bucket all that any member has, in segments or in a base.
pub(super) fn wait_for_the_bucket(system: &System) {
    let start = Instant::now();
    let last_era = system.eras.last().unwrap();
    let last = *last_era.log.states.keys().next_back().unwrap();
    wait_for("the last revision on all members", || {
        MEMBERS.into_iter().all(|member| {
            system.timelines(Place::Member(member), &last_era.times).iter().any(|one| one.end.revision >= last)
        })
    });
    for era in &system.eras {
        loop {
            let [bucket, members @ ..] = Recorded::all(system, era);
            let spans = members.iter().flat_map(|member| &member.spans);
            let lacking: BTreeSet<i64> = spans.flat_map(|span| bucket.lacks(*span)).collect();
            let holes = bucket.needless_holes();
            if lacking.is_empty() && holes.is_empty() {
                break;
            }
            assert!(start.elapsed() < PATIENCE, "the bucket lacks {lacking:?} and {holes:?} of {:?}", era.times);
            std::thread::sleep(Duration::from_millis(500));
        }
    }
}

/// The names show exactly the gaps, and the status of a recorder has those since the last restore.
pub(super) fn gaps_are_reported(system: &System) {
    for recorded in system.eras.iter().flat_map(|era| Recorded::all(system, era)) {
        let listed = gaps(recorded.spans.clone()).into_iter().map(|gap| (gap.from.revision, gap.to.revision));
        assert_eq!(listed.collect::<Vec<_>>(), recorded.holes());
    }
    let [_, members @ ..] = Recorded::all(system, system.eras.last().unwrap());
    for (member, recorded) in members.iter().enumerate() {
        for hole in recorded.holes() {
            wait_for(&format!("the gap {hole:?} in the status of member {member}"), || {
                system.status(member).gaps.iter().any(|gap| (gap.after_revision, gap.before_revision) == hole)
            });
        }
    }
}

/// No file is lost, and only a compaction makes a gap.
pub(super) fn gaps_have_a_cause(system: &System) {
    let mut in_bucket = 0;
    for recorded in system.eras.iter().flat_map(|era| Recorded::all(system, era)) {
        let Recorded { era, place, .. } = recorded;
        for timeline in &recorded.timelines {
            assert_eq!(timeline.missing(), [], "timeline {} in {place:?}", timeline.id);
            assert!(timeline.pieces().iter().all(|piece| piece.name.ends_with(".age") == (place == Place::Bucket)));
        }
        assert_eq!(recorded.needless_holes(), [], "{place:?} has needless gaps in {:?}", era.times);
        in_bucket += usize::from(place == Place::Bucket && !recorded.holes().is_empty());
    }
    assert!(in_bucket > 0, "no gap was tested");
}

/// Rebuilds random revisions from the bucket and from a member, and those at the ends of each span.
pub(super) fn revisions(system: &System, plan: &Plan, rng: &mut Rng) {
    // Later releases reject a transaction that replaces a key.
    for (operation, _) in WEIGHTS.iter().filter(|(operation, _)| *operation != Operation::Replace) {
        assert!(system.eras.iter().any(|era| era.log.acknowledged.contains(operation)), "no {operation:?} has worked");
    }
    let eras: Vec<_> = system.eras.iter().map(|era| Recorded::all(system, era)).collect();
    let mut all = Vec::new();
    for places in &eras {
        all.extend(places[0].era.log.states.keys().map(|revision| (places, *revision)));
    }
    let restorable = all.iter().filter(|(places, revision)| places[0].has(*revision)).count();
    println!("the bucket has {restorable} of {} revisions in {} eras", all.len(), eras.len());
    assert!(restorable >= plan.samples && restorable * 2 > all.len());
    rng.shuffle(&mut all);
    let (mut equal, mut refused, mut proved) = (0, 0, 0);
    while equal < plan.samples {
        let ([bucket, members @ ..], revision) = all.pop().unwrap();
        rng.choice(members).unwrap().check(revision);
        proved += bucket.check(revision).min(1);
        if !bucket.has(revision) {
            refused += 1;
            continue;
        }
        if equal % plan.served == 0 {
            serve(&system.rebuilt(), bucket.era.version, revision, &bucket.era.log.states[&revision]);
        }
        equal += 1;
    }
    for recorded in eras.iter().flatten() {
        let ends = recorded.spans.iter().map(|span| (span.from.revision, span.to.revision));
        let ends: BTreeSet<i64> = ends.flat_map(|(from, to)| [from - 1, from, to, to + 1]).collect();
        for revision in ends.into_iter().filter(|revision| recorded.era.log.states.contains_key(revision)) {
            recorded.check(revision);
        }
    }
    println!("{equal} random revisions are equal, {proved} of them with a hash of etcd; {refused} in gaps are refused");
}

fn read_file(path: &Path, revision: i64) -> State {
    assert_eq!(etcd_database::verify(path, false).unwrap().contents.revision, revision);
    let mut state = State::new();
    etcd_database::walk_changes(&File::open(path).unwrap(), |mod_revision, key, put| {
        state.remove(key);
        if let Some(&etcd_database::StoredKeyValue { value, create_revision, version, lease, .. }) = put {
            let (value, version) = (digest(value), version.cast_signed());
            state.insert(key.to_vec(), Entry { value, create_revision, mod_revision, version, lease });
        }
    })
    .unwrap();
    state
}

/// A real etcd serves these keys from the file, and their leases are leases.
fn serve(path: &Path, version: Version, revision: i64, wanted: &State) {
    let cluster = Cluster::start(version, 1, Options { only: Some(0), ..Options::default() });
    restore(&cluster, path, "served", &[]);
    cluster.member(0).start();
    observer::block_on(async {
        let mut client = observer::connect(&cluster.member(0).client_url(), PATIENCE).await;
        let what = format!("revision {revision}, served by {version:?}");
        assert_same(&observer::read(&client, revision).await.unwrap().1, wanted, &what);
        for lease in client.leases().await.unwrap().leases() {
            // It may have expired meanwhile.
            let _ = client.lease_revoke(lease.id()).await;
        }
        let mut permanent = wanted.clone();
        permanent.retain(|_, entry| entry.lease == 0);
        assert_same(&observer::read(&client, 0).await.unwrap().1, &permanent, &format!("{what}, without leases"));
    });
}

fn assert_same(found: &State, wanted: &State, what: &str) {
    for key in found.keys().chain(wanted.keys()) {
        assert_eq!(found.get(key), wanted.get(key), "key {} at {what}", key.escape_ascii());
    }
}
