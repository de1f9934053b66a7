//! Logs that were written here, with and without damage. The tests of salvage read those of etcd, and let it read ours.

use crate::*;
use proptest::prelude::*;
use std::fs::File;
use std::io::Write;
use test_case::test_case;

fn entry(index: u64) -> WalRecord {
    WalRecord::Entry(RaftEntry { kind: RaftEntry::NORMAL, term: 2, index, data: vec![index as u8; 700] })
}

/// A log with five entries, and the offset of the frame of each.
fn log() -> (Vec<u8>, Vec<usize>) {
    let dir = tempfile::tempdir().unwrap();
    let mut writer = WalWriter::create(dir.path(), WalMetadata { node_id: 1, cluster_id: 2 }).unwrap();
    (1..=5).for_each(|index| writer.append(&entry(index)).unwrap());
    writer.finish().unwrap();

    let path = dir.path().join(FIRST_SEGMENT);
    let file = File::open(&path).unwrap();
    let (mut reader, mut frames) = (WalReader::new(&file, None).unwrap(), Vec::new());
    while reader.read().unwrap().is_some() {
        frames.push(reader.offset() as usize);
    }
    ([std::fs::read(path).unwrap(), vec![0; 9000]].concat(), frames[1..6].to_vec())
}

/// All valid records, and a word for each entry and for each damage.
fn read(bytes: &[u8]) -> (Vec<WalRecord>, String) {
    let mut file = tempfile::tempfile().unwrap();
    file.write_all(bytes).unwrap();
    let (mut reader, mut records, mut words) = (WalReader::new(&file, None).unwrap(), Vec::new(), Vec::new());
    let lost = |entries: Option<u64>| entries.map_or("lost?".to_owned(), |entries| format!("lost{entries}"));
    loop {
        match reader.read().unwrap() {
            Some(FrameContent::Record { record, .. }) => {
                if let WalRecord::Entry(entry) = &record {
                    words.push(entry.index.to_string());
                }
                records.push(record);
            }
            Some(FrameContent::Damaged { entries }) => words.push(lost(entries)),
            None => match reader.skip().unwrap() {
                SegmentTail::Damage { entries } => words.push(lost(entries)),
                rest => return (records, format!("{} {rest:?}", words.join(" "))),
            },
        }
    }
}

#[test_case(0, 0, 0, "1 2 3 4 5 Zeros"; "no damage")]
#[test_case(4, 100, 32, "1 2 3 4 lost1 Zeros"; "within the last entry")]
#[test_case(4, 8, 32, "1 2 3 4 lost1 Zeros"; "the header of the last entry")]
#[test_case(4, 100, 2000, "1 2 3 4 lost? Zeros"; "from the last entry on")]
#[test_case(1, 100, 32, "1 lost1 3 4 5 Zeros"; "within an earlier entry")]
#[test_case(1, 0, 8, "1 lost? lost1 4 5 Zeros"; "a length")]
#[test_case(1, 100, 1024, "1 lost? lost? lost1 5 Zeros"; "two entries")]
fn zeros_are_found_and_skipped(frame: usize, from: usize, length: usize, wanted: &str) {
    let (mut bytes, frames) = log();
    bytes[frames[frame] + from..][..length].fill(0);
    assert_eq!(read(&bytes).1, wanted);
}

#[test]
fn a_truncated_log_does_not_end_with_zeros() {
    let (bytes, frames) = log();
    assert_eq!(read(&bytes[..frames[4]]).1, "1 2 3 4 Nothing");
    assert_eq!(read(&bytes[..frames[4] + 99]).1, "1 2 3 4 lost? Nothing");
}

#[test]
fn a_segment_has_to_continue_the_previous_one() {
    let mut file = tempfile::tempfile().unwrap();
    file.write_all(&log().0).unwrap();
    assert_eq!(WalReader::new(&file, Some(7)).unwrap().read().unwrap(), Some(FrameContent::Damaged { entries: None }));
    assert!(matches!(WalReader::new(&file, Some(0)).unwrap().read().unwrap(), Some(FrameContent::Record { .. })));
}

#[test]
fn a_snap_file_is_read_unless_it_is_damaged() {
    let dir = tempfile::tempdir().unwrap();
    let snapshot =
        SnapshotPosition { index: 70, term: 3, conf_state: Some(ConfState { voters: vec![4, 5], learners: vec![6] }) };
    snap::write(dir.path(), &snapshot).unwrap();
    assert_eq!(snap::read_all(dir.path()), [snapshot]);

    let path = dir.path().join("0000000000000003-0000000000000046.snap");
    let mut bytes = std::fs::read(&path).unwrap();
    *bytes.last_mut().unwrap() ^= 1;
    std::fs::write(path, bytes).unwrap();
    assert_eq!(snap::read_all(dir.path()), []);
}

proptest! {
    #[test]
    fn no_damage_makes_up_an_entry(
        edits in prop::collection::vec((0..3800_usize, prop::collection::vec(any::<u8>(), 1..24)), 1..6),
        length in 0..6000_usize,
    ) {
        let (mut bytes, _) = log();
        for (at, edit) in edits {
            bytes[at..][..edit.len()].copy_from_slice(&edit);
        }
        for record in read(&bytes[..length]).0 {
            if let WalRecord::Entry(found) = &record {
                prop_assert_eq!(&record, &entry(found.index));
            }
        }
    }
}
