//! The records of a segment, and their bytes. Numbers are little-endian, and times are milliseconds since 1970.

use super::Link;
use etcd_catalog::recording::TimelineFile;
use etcd_database::draft::ReportedHash;
use jiff::{SignedDuration, Timestamp};

/// The start of a segment. The version follows in one byte.
pub(super) const MAGIC: &[u8] = b"quorum.etcd segment\n";
pub(super) const VERSION: u8 = 1;
/// The types of the first and the last frame.
pub(super) const HEADER: u8 = b'S';
pub(super) const END: u8 = b'E';
/// The largest payload. No page of a database that we read is larger.
pub(super) const LARGEST: u32 = 256 << 20;

/// A revision that was received within this time counts as written when it was received.
pub const PROMPT: SignedDuration = SignedDuration::from_secs(3);

/// What a segment belongs to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Header {
    /// The whole cluster ID.
    pub cluster_id: u64,
    /// The ID of the timeline.
    pub timeline: String,
    /// The revision before its first one.
    pub after: i64,
    /// The link of that revision.
    pub previous: Link,
}

/// A part of a segment. A revision is `Begin`, at least one change, and `Commit`; the other records stand between revisions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SegmentRecord<'a> {
    /// The start of a revision.
    Begin {
        /// One more than the previous one.
        revision: i64,
        /// A time at which the cluster did not have it yet.
        earliest: Timestamp,
        /// A time at which it did.
        latest: Timestamp,
    },
    /// An `mvccpb.KeyValue`, as etcd stores it.
    Put(&'a [u8]),
    /// A key.
    Delete(&'a [u8]),
    /// The end of a revision.
    Commit(Link),
    /// A lease of an earlier put.
    Lease {
        /// Its ID.
        id: i64,
        /// The seconds that it was granted for.
        ttl: i64,
    },
    /// What `HashKV` has reported for an earlier revision.
    Hash(ReportedHash),
    /// A time at which the cluster had no later revision.
    Quiet(Timestamp),
}

/// A place between two revisions of a segment.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Position {
    /// The revision before it.
    pub revision: i64,
    /// The link of that revision.
    pub link: Link,
    /// The last time before it.
    pub time: Option<Timestamp>,
    /// From the first to the last period before it that was longer than [`PROMPT`], and had no news of the cluster.
    pub unwatched: Option<[Timestamp; 2]>,
    /// The bytes before it.
    pub length: u64,
    pub(super) checksum: u32,
}

impl Position {
    pub(super) fn note(&mut self, record: SegmentRecord<'_>) {
        match record {
            SegmentRecord::Begin { revision, earliest, latest } => {
                self.revision = revision;
                self.advance(earliest, latest);
            }
            SegmentRecord::Commit(link) => self.link = link,
            SegmentRecord::Quiet(time) => self.advance(self.time.unwrap_or(time), time),
            SegmentRecord::Put(_) | SegmentRecord::Delete(_) | SegmentRecord::Lease { .. } | SegmentRecord::Hash(_) => {
            }
        }
    }

    fn advance(&mut self, from: Timestamp, to: Timestamp) {
        if to.duration_since(from) > PROMPT {
            self.unwatched = Some([self.unwatched.map_or(from, |[first, _]| first), to]);
        }
        self.time = Some(to);
    }

    /// Adds a frame. Its checksum continues that of the previous one, so frames cannot be lost or swapped.
    pub(super) fn pass(&mut self, head: [u8; 5], payload: &[u8]) -> [u8; 4] {
        let mut checksum = crc32fast::Hasher::new_with_initial(self.checksum);
        checksum.update(&head);
        checksum.update(payload);
        self.checksum = checksum.finalize();
        self.length += payload.len() as u64 + 9;
        self.checksum.to_le_bytes()
    }

    /// The frame that ends a segment here.
    #[must_use]
    pub fn ending(mut self) -> Vec<u8> {
        let head = [END, 0, 0, 0, 0];
        [&head[..], &self.pass(head, &[])].concat()
    }

    /// The segment that begins like `start` and ends here. It has yet to be named.
    #[must_use]
    pub fn piece(self, start: TimelineFile) -> TimelineFile {
        TimelineFile {
            time: self.time.unwrap_or(start.time),
            last: self.revision,
            tag: self.link.tag,
            unwatched: self.unwatched,
            size: self.length,
            ..start
        }
    }
}

impl Header {
    pub(super) fn encode(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        put_numbers(&[self.cluster_id.cast_signed(), self.after, joined(self.previous)], &mut bytes);
        bytes.extend(self.timeline.bytes());
        bytes
    }

    pub(super) fn decode(payload: &[u8]) -> Option<Self> {
        let (start, timeline) = payload.split_last_chunk::<8>()?;
        let [cluster_id, after, previous] = numbers(start)?;
        let timeline = String::from_utf8(timeline.to_vec()).ok()?;
        (after >= 0).then_some(Self {
            cluster_id: cluster_id.cast_unsigned(),
            timeline,
            after,
            previous: split(previous),
        })
    }
}

impl<'a> SegmentRecord<'a> {
    /// Whether it leaves a revision incomplete.
    #[must_use]
    pub fn is_within_revision(self) -> bool {
        matches!(self, Self::Begin { .. } | Self::Put(_) | Self::Delete(_))
    }

    /// Its type and its payload.
    pub(super) fn encode(self, buffer: &'a mut Vec<u8>) -> (u8, &'a [u8]) {
        match self {
            Self::Begin { revision, earliest, latest } => {
                (b'B', put_numbers(&[revision, earliest.as_millisecond(), latest.as_millisecond()], buffer))
            }
            Self::Put(message) => (b'P', message),
            Self::Delete(key) => (b'D', key),
            Self::Commit(link) => (b'C', put_numbers(&[joined(link)], buffer)),
            Self::Lease { id, ttl } => (b'L', put_numbers(&[id, ttl], buffer)),
            Self::Hash(ReportedHash { revision, compacted, hash }) => {
                (b'H', put_numbers(&[revision, compacted, hash.into()], buffer))
            }
            Self::Quiet(time) => (b'Q', put_numbers(&[time.as_millisecond()], buffer)),
        }
    }

    pub(super) fn decode(kind: u8, payload: &'a [u8]) -> Option<Self> {
        match kind {
            b'B' => {
                let [revision, earliest, latest] = numbers(payload)?;
                Some(Self::Begin { revision, earliest: time(earliest)?, latest: time(latest)? })
            }
            b'P' => Some(Self::Put(payload)),
            b'D' => Some(Self::Delete(payload)),
            b'C' => numbers(payload).map(|[link]| Self::Commit(split(link))),
            b'L' => numbers(payload).map(|[id, ttl]| Self::Lease { id, ttl }),
            b'H' => {
                let [revision, compacted, hash] = numbers(payload)?;
                Some(Self::Hash(ReportedHash { revision, compacted, hash: hash.try_into().ok()? }))
            }
            b'Q' => numbers(payload).and_then(|[at]| time(at)).map(Self::Quiet),
            _ => None,
        }
    }
}

fn put_numbers<'a>(numbers: &[i64], buffer: &'a mut Vec<u8>) -> &'a [u8] {
    buffer.clear();
    numbers.iter().for_each(|number| buffer.extend_from_slice(&number.to_le_bytes()));
    buffer
}

fn numbers<const N: usize>(payload: &[u8]) -> Option<[i64; N]> {
    let (chunks, []) = payload.as_chunks::<8>() else { return None };
    Some(<[[u8; 8]; N]>::try_from(chunks).ok()?.map(i64::from_le_bytes))
}

fn time(milliseconds: i64) -> Option<Timestamp> {
    Timestamp::from_millisecond(milliseconds).ok()
}

fn joined(link: Link) -> i64 {
    (u64::from(link.digest) << 32 | u64::from(link.tag)).cast_signed()
}

fn split(number: i64) -> Link {
    Link { tag: number as u32, digest: (number >> 32) as u32 }
}
