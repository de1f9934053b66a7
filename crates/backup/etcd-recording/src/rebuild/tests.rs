//! Tests of choosing, refusing and reporting. `testbed/live` compares rebuilt snapshots with real etcd.

/// Damaged and hostile segments.
mod fuzz;

use super::*;
use crate::segment::{Header, Link, SegmentRecord, SegmentWriter};
use crate::{DIRECTORY, RecordingFiles};
use etcd_catalog::Lineage;
use etcd_catalog::recording::{TimelineFile, TimelineFileKind};
use etcd_database::draft::ReportedHash;
use etcd_database::{Fingerprint, read_keys};
use jiff::Timestamp;
use prost::encoding::{bytes, int64};
use std::fs;
use std::path::PathBuf;
use test_case::test_case;

const TIMELINE: &str = "00000001";
/// A snapshot of real etcd with 401 keys, and its revision.
const SAMPLE: &[u8] = include_bytes!("../../../../etcd/etcd-database/testdata/etcd-3.6.snapshot");
const BASE: i64 = 402;

/// Revisions are ten seconds apart.
fn time_of(revision: i64) -> Timestamp {
    Timestamp::from_second(revision.clamp(0, 1000) * 10).unwrap()
}

fn begin(revision: i64) -> SegmentRecord<'static> {
    SegmentRecord::Begin { revision, earliest: time_of(revision), latest: time_of(revision) }
}

fn key_value(key: &[u8], revision: i64, lease: i64) -> Vec<u8> {
    let mut message = Vec::new();
    bytes::encode(1, &key.to_vec(), &mut message);
    for (tag, number) in [(2, revision), (3, revision), (4, 1), (6, lease)] {
        if number != 0 {
            int64::encode(tag, &number, &mut message);
        }
    }
    message
}

fn writer(after: i64) -> SegmentWriter<Vec<u8>> {
    let header = Header { cluster_id: 0xAAAA_AAAA << 32, timeline: TIMELINE.into(), after, previous: Link::default() };
    SegmentWriter::new(Vec::new(), &header).unwrap()
}

/// A segment whose revisions put `/a` with this lease, followed by further records.
fn segment(after: i64, last: i64, lease: i64, further: &[SegmentRecord<'_>]) -> Vec<u8> {
    let mut writer = writer(after);
    for revision in after + 1..=last {
        for record in [
            begin(revision),
            SegmentRecord::Put(&key_value(b"/a", revision, lease)),
            SegmentRecord::Commit(Link::default()),
        ] {
            writer.write(record).unwrap();
        }
    }
    further.iter().for_each(|record| writer.write(*record).unwrap());
    writer.finish().unwrap()
}

/// A place that has the sample as its base.
struct Place(tempfile::TempDir);

impl Place {
    fn new() -> Self {
        let place = Self(tempfile::tempdir().unwrap());
        fs::create_dir(place.0.path().join(DIRECTORY)).unwrap();
        place.add(TimelineFileKind::Base, BASE, BASE, SAMPLE);
        place
    }

    /// Returns the name.
    fn add(&self, kind: TimelineFileKind, after: i64, last: i64, content: &[u8]) -> String {
        let (lineage, timeline, time) = (Lineage::of(["aaaaaaaa"]), TIMELINE.into(), time_of(last));
        let piece = TimelineFile {
            lineage,
            timeline,
            kind,
            time,
            after,
            last,
            tag: 0,
            unwatched: None,
            name: String::new(),
            size: 0,
        };
        let name = piece.named("main", "").name;
        fs::write(self.0.path().join(DIRECTORY).join(&name), content).unwrap();
        name
    }

    fn add_puts(&self, after: i64, last: i64, further: &[SegmentRecord<'_>]) {
        self.add(TimelineFileKind::Segment, after, last, &segment(after, last, 0, further));
    }

    fn dest(&self) -> PathBuf {
        self.0.path().join("rebuilt.db")
    }

    fn recording(&self) -> Recording {
        Recording::open(RecordingFiles::local("main", self.0.path()), TIMELINE, None).unwrap()
    }

    /// Also checks that nothing is left but the result.
    fn rebuild(&self, target: RestorePoint) -> Result<Rebuilt, Failure> {
        let _ = fs::remove_file(self.dest());
        let result = rebuild(&mut self.recording(), target, &self.dest(), 1 << 20);
        assert_eq!(disk::file_names(self.0.path()).unwrap(), Vec::from_iter(result.is_ok().then_some("rebuilt.db")));
        result
    }

    /// The keys that the sample lacks, with their revisions.
    fn new_keys(&self) -> Vec<(Vec<u8>, i64)> {
        let keys = etcd_database::read_file(&self.dest(), |file| read_keys(file, b"")).unwrap().into_iter();
        keys.map(|(key, stored)| (key, stored.mod_revision)).filter(|(_, revision)| *revision > BASE).collect()
    }
}

/// The hash after a compaction at this revision, as drills compute it.
fn hash_of(revision: i64) -> SegmentRecord<'static> {
    let place = Place::new();
    place.add_puts(BASE, revision, &[]);
    place.rebuild(RestorePoint::Latest).unwrap();
    let hash = etcd_database::read_file(&place.dest(), Fingerprint::read).unwrap().hash.unwrap();
    SegmentRecord::Hash(ReportedHash { revision, compacted: revision, hash })
}

#[test_case(
    403,
    "hash of revision 404 matches, and hashes cover 401 of the keys; the others were changed and compacted before one"
)]
#[test_case(404, "hash of revision 404 matches")]
#[test_case(406, "hash of revision 404 matches; only checksums protect revisions 405 to 406")]
fn the_summary_says_how_far_the_proof_reaches(revision: i64, end: &str) {
    let place = Place::new();
    place.add_puts(BASE, 404, &[hash_of(404)]);
    place.add_puts(404, 406, &[]);
    let rebuilt = place.rebuild(RestorePoint::Revision(revision)).unwrap();
    assert!(rebuilt.summary.ends_with(end) && rebuilt.warnings.is_empty(), "{rebuilt:?}");
    assert_eq!((rebuilt.time, place.new_keys()), (time_of(revision), vec![(b"/a".to_vec(), revision)]));
    assert_eq!(place.rebuild(RestorePoint::Time(rebuilt.time)).unwrap().sha256, rebuilt.sha256);
}

#[test]
fn another_hash_is_refused_with_a_revision_that_works() {
    for (proved, hashes) in [(BASE, vec![]), (404, vec![hash_of(404)])] {
        let place = Place::new();
        place.add_puts(BASE, 404, &hashes);
        place.add_puts(404, 406, &[SegmentRecord::Hash(ReportedHash { revision: 406, compacted: -1, hash: 7 })]);
        let failure = place.rebuild(RestorePoint::Revision(405)).unwrap_err();
        assert_eq!(failure.code, Some(etcd_errors::Code::RecordingDiffers));
        assert!(failure.msg.ends_with(&format!("the last proved revision before it is {proved}")), "{failure}");
        assert_eq!(place.rebuild(RestorePoint::Revision(proved)).unwrap().revision, proved);
    }
}

#[test_case(false, "revisions 405 to 406 of timeline 00000001 is missing")]
#[test_case(true, "-404-406-00000000.seg: it is truncated")]
fn damage_is_refused_before_the_target_and_named_after_it(exists: bool, said: &str) {
    let place = Place::new();
    place.add_puts(BASE, 404, &[]);
    place.add_puts(406, 408, &[]);
    if exists {
        place.add(TimelineFileKind::Segment, 404, 406, &segment(404, 406, 0, &[])[..70]);
    }
    let just_after = Timestamp::from_second(4041).unwrap();
    for target in
        [RestorePoint::Latest, RestorePoint::Revision(405), RestorePoint::Revision(407), RestorePoint::Time(just_after)]
    {
        let failure = place.rebuild(target).unwrap_err();
        assert!(failure.msg.contains(said), "{target:?}: {failure}");
    }
    for target in [RestorePoint::Revision(404), RestorePoint::Time(time_of(404))] {
        let rebuilt = place.rebuild(target).unwrap();
        assert!(rebuilt.revision == 404 && rebuilt.warnings[0].contains(said), "{rebuilt:?}");
    }
}

#[test]
fn a_damaged_base_gives_way_to_an_earlier_one() {
    let place = Place::new();
    place.add_puts(BASE, 406, &[]);
    let name = place.add(TimelineFileKind::Base, 404, 404, &SAMPLE[..9000]);
    let rebuilt = place.rebuild(RestorePoint::Latest).unwrap();
    assert_eq!((rebuilt.revision, rebuilt.base_revision, rebuilt.proof), (406, BASE, None));
    assert!(rebuilt.warnings[0].contains(&format!("{name} is truncated")), "{rebuilt:?}");
    place.add(TimelineFileKind::Base, BASE, BASE, b"");
    assert!(place.rebuild(RestorePoint::Latest).unwrap_err().msg.contains(&name));
}

#[test_case(RestorePoint::Revision(401))]
#[test_case(RestorePoint::Revision(405))]
#[test_case(RestorePoint::Time(time_of(405)))]
fn a_target_outside_is_refused_with_both_ends(target: RestorePoint) {
    let place = Place::new();
    place.add_puts(BASE, 404, &[]);
    let failure = place.rebuild(target).unwrap_err();
    assert!(failure.msg.contains("revisions 402 (1970-01-01T01:07:00Z) to 404 (1970-01-01T01:07:20Z)"), "{failure}");
}

#[test_case(30, 0; "recorded after the target")]
#[test_case(-1, 1; "ended before it was recorded")]
fn only_a_lease_without_a_ttl_is_reported(ttl: i64, count: usize) {
    let place = Place::new();
    place.add(
        TimelineFileKind::Segment,
        BASE,
        405,
        &segment(BASE, 405, 0xAB, &[SegmentRecord::Lease { id: 0xAB, ttl }]),
    );
    let warning = "the TTL of these leases was not recorded, so they come back with 60 s: 00000000000000ab";
    assert_eq!(place.rebuild(RestorePoint::Revision(403)).unwrap().warnings, vec![warning; count]);
}

#[test]
fn a_lease_that_is_granted_again_has_the_ttl_of_the_target() {
    let (place, lease) = (Place::new(), |ttl| SegmentRecord::Lease { id: 7, ttl });
    let revoked = [lease(10), begin(404), SegmentRecord::Delete(b"/a"), SegmentRecord::Commit(Link::default())];
    place.add(TimelineFileKind::Segment, BASE, 404, &segment(BASE, 403, 7, &revoked));
    place.add(TimelineFileKind::Segment, 404, 406, &segment(404, 406, 7, &[lease(9000)]));
    for (revision, expected) in [(403, 10), (405, 9000)] {
        place.rebuild(RestorePoint::Revision(revision)).unwrap();
        let mut found = None;
        let read = etcd_database::changes::leases(&fs::File::open(place.dest()).unwrap(), |id, ttl| {
            found = found.or((id == 7).then_some(ttl));
            Ok(())
        });
        read.unwrap();
        assert_eq!(found, Some(expected));
    }
}

#[test]
fn a_result_above_the_limit_is_refused() {
    let (place, large) = (Place::new(), key_value(&vec![b'k'; 1 << 20], 403, 0));
    let records = [begin(403), SegmentRecord::Put(&large), SegmentRecord::Commit(Link::default())];
    place.add(TimelineFileKind::Segment, BASE, 403, &segment(BASE, BASE, 0, &records));
    assert!(place.rebuild(RestorePoint::Latest).unwrap_err().msg.contains("raise etcd_backup_max_size"));
}
