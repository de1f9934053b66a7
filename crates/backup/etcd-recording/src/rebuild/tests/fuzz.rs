//! Damaged and hostile segments are refused, or give exactly what they say. `PROPTEST_CASES` lengthens the run.

use super::*;
use crate::segment::SegmentReader;
use etcd_database::draft::ReportedHash;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};
use std::collections::BTreeMap;
use std::io;

/// The length of the line and the version before the first frame.
const START: usize = 21;
const LAST: i64 = BASE + 3;

/// A type and a payload.
type Frame = (u8, Vec<u8>);

/// Has all kinds of records. Its hash is older than the base, so it does not find what the other checks miss.
fn sample() -> Vec<u8> {
    let put = key_value(b"/b", LAST, 7);
    let further = [
        SegmentRecord::Quiet(time_of(LAST - 1)),
        SegmentRecord::Hash(ReportedHash { revision: BASE - 1, compacted: -1, hash: 1 }),
        begin(LAST),
        SegmentRecord::Delete(b"/a"),
        SegmentRecord::Put(&put),
        SegmentRecord::Commit(Link::default()),
        SegmentRecord::Lease { id: 7, ttl: 30 },
    ];
    segment(BASE, LAST - 1, 0, &further)
}

/// The frames as they are stored.
fn split(segment: &[u8]) -> Vec<&[u8]> {
    let mut rest = &segment[START..];
    std::iter::from_fn(|| {
        let length = u32::from_le_bytes(*rest.get(1..)?.first_chunk()?);
        rest.split_off(..length as usize + 9)
    })
    .collect()
}

/// A segment with valid checksums, whatever the frames are.
fn seal(frames: &[Frame]) -> Vec<u8> {
    let (mut segment, mut checksum) = (sample()[..START].to_vec(), crc32fast::Hasher::new());
    for (kind, payload) in frames {
        let frame = [&[*kind][..], &(payload.len() as u32).to_le_bytes(), payload].concat();
        checksum.update(&frame);
        segment.extend(frame.into_iter().chain(checksum.clone().finalize().to_le_bytes()));
    }
    segment
}

/// Reads all records, and writes them again.
fn copy(segment: &[u8]) -> io::Result<Vec<u8>> {
    let mut reader = SegmentReader::new(segment)?;
    let mut writer = SegmentWriter::new(Vec::new(), reader.header())?;
    while let Some(record) = reader.record()? {
        writer.write(record)?;
    }
    writer.finish()
}

#[derive(Clone, Debug)]
enum Edit {
    Remove,
    Swap(Index),
    Repeat(Index),
    Kind(u8),
    Payload(Vec<u8>),
    Byte(Index, u8),
    Number(Index, i64),
}

fn edited(edits: Vec<(Index, Edit)>) -> Vec<Frame> {
    let mut frames = split(&sample()).iter().map(|frame| (frame[0], frame[5..frame.len() - 4].to_vec())).collect_vec();
    for (index, edit) in edits {
        let (count, at) = (frames.len(), index.index(frames.len()));
        let payload = &mut frames[at].1;
        match edit {
            Edit::Remove => drop(frames.remove(at)),
            Edit::Swap(other) => frames.swap(at, other.index(count)),
            Edit::Repeat(other) => frames.insert(at, other.get(&frames).clone()),
            Edit::Kind(kind) => frames[at].0 = kind,
            Edit::Payload(other) => *payload = other,
            Edit::Byte(at, byte) if !payload.is_empty() => *at.get_mut(payload) = byte,
            Edit::Number(at, number) if payload.len() >= 8 => {
                *at.get_mut(payload.as_chunks_mut().0) = number.to_le_bytes();
            }
            Edit::Byte(..) | Edit::Number(..) => {}
        }
    }
    frames
}

fn hostile_frames() -> impl Strategy<Value = Vec<Frame>> {
    let number = prop_oneof![select(&[i64::MIN, -1, 0, 1, i64::MAX - 1, i64::MAX]), BASE..LAST + 2, any::<i64>()];
    let edit = prop_oneof![
        Just(Edit::Remove),
        any::<Index>().prop_map(Edit::Swap),
        any::<Index>().prop_map(Edit::Repeat),
        select(b"SBPDCLHQE?").prop_map(Edit::Kind),
        vec(any::<u8>(), 0..33).prop_map(Edit::Payload),
        any::<(Index, u8)>().prop_map(|(at, byte)| Edit::Byte(at, byte)),
        (any::<Index>(), number).prop_map(|(at, number)| Edit::Number(at, number)),
    ];
    vec((any::<Index>(), edit), 1..4).prop_map(edited)
}

/// The keys that the frames leave at this revision. Panics if they do not lead there.
fn model(frames: &[Frame], target: i64) -> Vec<(Vec<u8>, i64)> {
    let (mut keys, mut revision, mut frames) = (BTreeMap::new(), BASE, frames.iter());
    while revision < target {
        match frames.next().unwrap() {
            (b'B', payload) => assert_eq!(payload[..8], (revision + 1).to_le_bytes()),
            (b'P', payload) => {
                let put = etcd_database::key_value(payload).unwrap();
                keys.insert(put.key.to_vec(), put.mod_revision);
            }
            (b'D', key) => drop(keys.remove(key)),
            (b'C', _) => revision += 1,
            _ => {}
        }
    }
    keys.into_iter().collect()
}

#[test]
fn every_truncation_flipped_bit_and_moved_frame_is_found() {
    let whole = sample();
    assert_eq!(copy(&seal(&edited(Vec::new()))).unwrap(), whole);
    for length in 0..whole.len() {
        assert_eq!(copy(&whole[..length]).unwrap_err().kind(), io::ErrorKind::UnexpectedEof, "{length}");
    }
    for bit in 0..whole.len() * 8 {
        let mut flipped = whole.clone();
        flipped[bit / 8] ^= 1 << (bit % 8);
        assert!(copy(&flipped).is_err(), "{bit}");
    }
    for [one, other] in (0..split(&whole).len()).array_combinations() {
        let (mut swapped, mut cut) = (split(&whole), split(&whole));
        swapped.swap(one, other);
        cut.drain(one..other);
        for frames in [swapped, cut] {
            assert!(copy(&[&whole[..START], &frames.concat()].concat()).is_err(), "{one} {other}");
        }
    }
}

proptest! {
    #[test]
    fn reading_arbitrary_bytes_fails(kept: Index, noise in vec(any::<u8>(), 10..200)) {
        let whole = sample();
        prop_assert!(copy(&[&whole[..kept.index(whole.len() + 1)], &noise].concat()).is_err());
    }

    #[test]
    fn reading_hostile_records_loses_nothing(frames in hostile_frames()) {
        let segment = seal(&frames);
        prop_assert!(copy(&segment).ok().is_none_or(|copy| copy == segment));
        if let Ok(end) = SegmentReader::new(&segment[..]).and_then(SegmentReader::salvage) {
            let salvaged = [&segment[..end.length as usize], &end.ending()].concat();
            prop_assert_eq!(copy(&salvaged).unwrap(), salvaged);
        }
    }

    #[test]
    fn rebuilding_names_damage_or_is_not_affected(bit: Index, truncates: bool, is_packed: bool, target in BASE..=LAST) {
        let mut content = if is_packed { zstd::encode_all(&sample()[..], 0).unwrap() } else { sample() };
        let (place, bit) = (Place::new(), bit.index(content.len() * 8));
        content[bit / 8] ^= 1 << (bit % 8);
        content.truncate(if truncates { bit / 8 } else { usize::MAX });
        let name = place.add(TimelineFileKind::Segment, BASE, LAST, &content);
        match place.rebuild(RestorePoint::Revision(target)) {
            Ok(rebuilt) => {
                prop_assert_eq!(place.new_keys(), model(&edited(Vec::new()), target));
                let is_intact = zstd::decode_all(&content[..]).is_ok_and(|unpacked| unpacked == sample());
                prop_assert!(is_intact || rebuilt.warnings.concat().contains(&name), "{:?}", rebuilt);
            }
            Err(failure) => prop_assert!(failure.msg.contains(&name), "{}", failure),
        }
    }

    #[test]
    fn rebuilding_hostile_records_gives_their_keys(frames in hostile_frames(), revision in BASE..=LAST, by_time: bool) {
        let place = Place::new();
        let name = place.add(TimelineFileKind::Segment, BASE, LAST, &seal(&frames));
        match place.rebuild(if by_time { RestorePoint::Time(time_of(revision)) } else { RestorePoint::Revision(revision) }) {
            Ok(rebuilt) => {
                let fits = if by_time { rebuilt.time <= time_of(revision) } else { rebuilt.revision == revision };
prop_assert!(fits, "{:?}", rebuilt);
                prop_assert_eq!(place.new_keys(), model(&frames, rebuilt.revision));
                prop_assert!(copy(&seal(&frames)).is_ok() || !rebuilt.warnings.is_empty());
            }
            Err(failure) => {
                let differs = failure.code == Some(etcd_errors::Code::RecordingDiffers);
                prop_assert!(differs || failure.msg.contains(&name), "{}", failure);
            }
        }
    }
}
