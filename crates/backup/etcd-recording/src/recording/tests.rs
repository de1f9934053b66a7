//! Tests of reading a timeline from a directory.

use super::*;
use crate::segment::SegmentWriter;
use etcd_catalog::Lineage;
use etcd_catalog::recording::TimelineFileKind;
use etcd_stores::CopyPacking;
use jiff::Timestamp;
use test_case::test_case;

const TIMELINE: &str = "00000001";

fn link(revision: i64) -> Link {
    Link { tag: 1, digest: revision as u32 }
}

fn header(after: i64) -> Header {
    Header { cluster_id: 0xAAAA_AAAA_0000_0001, timeline: TIMELINE.into(), after, previous: link(after) }
}

fn bytes(header: &Header, last: i64) -> Vec<u8> {
    let (mut writer, time) = (SegmentWriter::new(Vec::new(), header).unwrap(), Timestamp::UNIX_EPOCH);
    for revision in header.after + 1..=last {
        let begin = SegmentRecord::Begin { revision, earliest: time, latest: time };
        [begin, SegmentRecord::Delete(b"/a"), SegmentRecord::Commit(link(revision))]
            .into_iter()
            .for_each(|record| writer.write(record).unwrap());
    }
    writer.finish().unwrap()
}

fn put(dir: &Path, after: i64, last: i64, bytes: &[u8]) -> TimelineFile {
    let (lineage, timeline, time) = (Lineage::of(["aaaaaaaa"]), TIMELINE.into(), Timestamp::UNIX_EPOCH);
    let piece = TimelineFile {
        lineage,
        timeline,
        kind: TimelineFileKind::Segment,
        time,
        after,
        last,
        tag: 1,
        unwatched: None,
        name: String::new(),
        size: 0,
    };
    RecordingFiles::local("main", dir).put(piece, &CopyPacking::default(), || Ok(bytes)).unwrap()
}

fn put_good(dir: &Path, after: i64, last: i64) -> TimelineFile {
    put(dir, after, last, &bytes(&header(after), last))
}

fn open(dir: &Path) -> Recording {
    Recording::open(RecordingFiles::local("main", dir), TIMELINE, None).unwrap()
}

fn revisions(mut recording: Recording) -> Result<Vec<i64>, Failure> {
    let mut revisions = Vec::new();
    recording.read(2, |record| {
        if let SegmentRecord::Begin { revision, .. } = record {
            revisions.push(revision);
        }
        Ok(ControlFlow::Continue(()))
    })?;
    Ok(revisions)
}

#[test]
fn overlaps_are_dropped_and_a_merge_is_followed() {
    let dir = tempfile::tempdir().unwrap();
    let [_, small] = [(1, 4), (3, 6)].map(|(after, last)| put_good(dir.path(), after, last));
    let recording = open(dir.path());
    put_good(dir.path(), 3, 7);
    RecordingFiles::local("main", dir.path()).delete(&[&small]).unwrap();
    assert_eq!(revisions(recording).unwrap(), [3, 4, 5, 6, 7]);
}

#[test]
fn an_unfinished_segment_is_read_up_to_its_last_complete_revision() {
    let (dir, whole) = (tempfile::tempdir().unwrap(), bytes(&header(2), 5));
    let path = dir.path().join(crate::DIRECTORY).join(put(dir.path(), 2, 2, &whole[..whole.len() - 12]).name);
    std::fs::rename(&path, path.with_extension("seg.open")).unwrap();
    assert_eq!(revisions(open(dir.path())).unwrap(), [3, 4]);
}

#[test_case(None, "revisions 5 to 6 of timeline 00000001 is missing"; "missing")]
#[test_case(Some(bytes(&header(4), 6)[..100].to_vec()), "-4-6-00000001.seg: it is truncated"; "truncated")]
#[test_case(Some(Vec::new()), "revisions 5 to 6 of timeline 00000001 is missing"; "empty")]
#[test_case(Some(bytes(&header(4), 5)), "-4-6-00000001.seg: it ends with revision 5"; "misnamed")]
#[test_case(Some(bytes(&Header { cluster_id: 7, ..header(4) }, 6)), "-4-6-00000001.seg: it is foreign"; "other cluster")]
#[test_case(Some(bytes(&Header { previous: link(9), ..header(4) }, 6)), "follows another revision 4"; "other data")]
fn a_bad_segment_is_named(content: Option<Vec<u8>>, said: &str) {
    let dir = tempfile::tempdir().unwrap();
    put_good(dir.path(), 1, 4);
    put_good(dir.path(), 6, 8);
    if let Some(content) = content {
        put(dir.path(), 4, 6, &content);
    }
    let failure = revisions(open(dir.path())).unwrap_err();
    assert!(failure.msg.contains(said), "{failure}");
}

#[test]
fn all_damaged_segments_are_found_and_an_empty_last_one_is_among_them() {
    let (dir, whole) = (tempfile::tempdir().unwrap(), bytes(&header(2), 4));
    let truncated = put(dir.path(), 2, 4, &whole[..whole.len() - 1]);
    put_good(dir.path(), 4, 5);
    let foreign = put(dir.path(), 5, 6, &bytes(&Header { previous: link(9), ..header(5) }, 6));
    put_good(dir.path(), 6, 7);
    let empty = put(dir.path(), 7, 8, b"");
    let found = open(dir.path()).damaged_segments().unwrap().into_iter().map(|(name, _)| name);
    assert_eq!(Vec::from_iter(found), [truncated.name, foreign.name, empty.name]);
}
