//! Tests of names, spans and expiry.

use super::*;
use crate::Lineage;
use jiff::Timestamp;
use proptest::prelude::*;
use std::time::Duration;
use test_case::test_case;

fn at(second: i64) -> Timestamp {
    Timestamp::from_second(1_800_000_000 + second).unwrap()
}

fn own() -> Lineage {
    Lineage::of(["aaaaaaaa", "bbbbbbbb"])
}

/// Of a cluster that writes one revision a second.
fn segment(after: i64, last: i64) -> TimelineFile {
    let (timeline, name) = ("00000001".to_owned(), String::new());
    TimelineFile {
        lineage: own(),
        timeline,
        kind: TimelineFileKind::Segment,
        time: at(last),
        after,
        last,
        tag: 7,
        unwatched: None,
        name,
        size: 0,
    }
    .named("pg-1", "")
}

fn base(revision: i64) -> TimelineFile {
    TimelineFile { kind: TimelineFileKind::Base, ..segment(revision, revision) }.named("pg-1", ".zst.age")
}

fn revisions(spans: &[Span]) -> Vec<(i64, i64)> {
    spans.iter().map(|span| (span.from.revision, span.to.revision)).collect()
}

#[test]
fn the_last_state_of_a_cluster_that_lost_its_data_stays() {
    let lost = [base(10), segment(10, 50), base(50), segment(50, 90)];
    let again = |piece: TimelineFile| {
        TimelineFile { timeline: "00000002".into(), time: at(1000 + piece.last), ..piece }.named("pg-1", "")
    };
    let emptied =
        [base(1), segment(1, 20), segment(20, 500), base(500), segment(500, 900), base(900), base(950)].map(again);
    let timelines = Timeline::group(lost.iter().chain(&emptied).cloned());

    let old = expired(&timelines, &own(), Duration::from_secs(60), at(9000));
    assert_eq!(old, [&lost[0], &emptied[0]]);

    let mut left = Vec::from_iter(lost.iter().chain(&emptied).cloned());
    loop {
        let timelines = Timeline::group(left.clone());
        assert_eq!(ended(&timelines)[0].spans().last().unwrap().to.revision, 90);
        let old = oldest(&timelines, "00000002");
        if old.is_empty() {
            break;
        }
        left.retain(|piece| !old.contains(&piece));
    }
    assert!(!left.contains(&emptied[3]));
}

#[test]
fn a_name_has_all_fields() {
    let name = "pg-1-aaaaaaaa-from-bbbbbbbb-00000001-20270115T080009Z-9-9-00000007.db.zst.age";
    assert_eq!(TimelineFile::read("pg-1", name, 0), Some(base(9)));
    assert_eq!(TimelineFile::read("pg", name, 0), None);
    let late = TimelineFile { unwatched: Some([at(1), at(8)]), ..segment(3, 9) }.named("pg-1", "");
    assert!(late.name.ends_with("-00000007_20270115T080001Z_20270115T080008Z.seg"));
    assert_eq!(TimelineFile::read("pg-1", &late.name, 0), Some(late));
}

#[test_case("-3-9-", "-03-9-")]
#[test_case("-3-9-", "-9-3-")]
#[test_case(".seg", ".seg.bak")]
#[test_case(".seg", ".db")]
#[test_case("00000001", "mine")]
fn other_names_are_not_ours(from: &str, to: &str) {
    assert_eq!(TimelineFile::read("pg-1", &segment(3, 9).name.replace(from, to), 0), None);
}

#[test]
fn a_lost_segment_leaves_a_gap_up_to_the_next_base() {
    let timeline = &Timeline::group([segment(3, 9), base(5), segment(7, 12), segment(20, 40), base(30)])[0];
    assert_eq!(revisions(&timeline.spans()), [(5, 12), (30, 40)]);
    assert_eq!(revisions(&gaps(timeline.spans())), [(12, 30)]);
    assert_eq!(timeline.missing(), [13..=20]);
    assert_eq!(timeline.base_for(RestorePoint::Revision(25)), None);
    assert_eq!(timeline.needed(RestorePoint::Time(at(10))), [&base(5), &segment(3, 9), &segment(7, 12)]);
}

#[test]
fn a_merged_segment_is_read_in_place_of_its_parts() {
    let timeline = &Timeline::group([segment(1, 2), segment(2, 4), segment(1, 4), segment(4, 4), segment(4, 6)])[0];
    assert_eq!(timeline.chain(1), [&segment(1, 4), &segment(4, 4), &segment(4, 6)]);
}

#[test]
fn a_clock_that_jumps_ahead_expires_nothing() {
    let ahead = TimelineFile { time: at(1_000_000), ..base(30) };
    let timelines = Timeline::group([base(1), segment(1, 10), base(20), segment(10, 30), ahead]);
    assert!(expired(&timelines, &own(), Duration::from_secs(100), at(1_000_000)).is_empty());
}

#[test_case("bbbbbbbb", 30, 2; "an earlier ID keeps its last state")]
#[test_case("bbbbbbbb", 990, 0; "one that still runs keeps all")]
#[test_case("cccccccc", 30, 0; "so does another history")]
fn other_cluster_ids(id: &str, end: i64, count: usize) {
    let other = [base(1), segment(1, 10), base(20), segment(10, end)]
        .map(|piece| TimelineFile { lineage: Lineage::of([id]), ..piece });
    let timelines = Timeline::group(other.into_iter().chain([base(900), segment(900, 1000), base(1000)]));
    assert_eq!(expired(&timelines, &own(), Duration::from_secs(100), at(1000)).len(), count);
}

proptest! {
    #[test]
    fn expiry_keeps_the_window_wherever_it_is_interrupted(
        bases in prop::collection::btree_set(1..200_i64, 0..8), keep in 1..200_u64, done in 0..30_usize,
    ) {
        let mut pieces: Vec<TimelineFile> = bases.into_iter().chain([0]).map(base).collect();
        pieces.extend((0..20).map(|tenth| segment(tenth * 10, tenth * 10 + 10)));
        let timelines = Timeline::group(pieces.clone());
        let mut gone = expired(&timelines, &own(), Duration::from_secs(keep), at(200));
        gone.truncate(done);
        let left = &Timeline::group(pieces.into_iter().filter(|piece| !gone.contains(&piece)))[0];
        prop_assert!(left.missing().is_empty());
        prop_assert!((200 - keep.cast_signed()..=200).all(|second| left.base_for(RestorePoint::Time(at(second))).is_some()));
    }
}

#[test]
fn a_name_tells_its_cluster() {
    assert_eq!(TimelineFile::read_any(&base(9).name), Some(("pg-1", base(9))));
    assert_eq!(TimelineFile::read_any("etcd-pg-aaaaaaaa-20270115T080009Z-9.db"), None);
}

#[test]
fn only_the_first_base_after_an_interruption_resumes() {
    let late = TimelineFile { unwatched: Some([at(5), at(6)]), ..segment(5, 12) };
    let timelines = Timeline::group([base(1), segment(1, 5), base(3), late, base(7), base(11)]);
    assert_eq!(revisions(&timelines[0].resumptions()), [(5, 7)]);
}
