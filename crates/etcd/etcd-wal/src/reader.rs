//! Reads a segment, and checks the CRC of each record. Time and memory are bounded by the size of the file, whatever it
//! contains.

use crate::record::{CRC, ENTRY, SNAPSHOT, WalRecord};
use prost::encoding::decode_varint;
use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;

/// The size of the length of a frame. Frames start at multiples of it.
pub(crate) const WORD: usize = 8;
/// The most that a record needs for its type, its CRC and the length of its data.
const HEADER: usize = 24;
/// etcd accepts no requests of this size.
const MAX_RECORD: u64 = 256 << 20;
const BUFFER: usize = 256 << 10;
/// What a disk writes, or loses, as a whole.
const SECTOR: u64 = 512;
static ZEROS: [u8; 4096] = [0; 4096];

/// What a frame contains.
#[derive(Clone, Debug, PartialEq)]
pub enum FrameContent {
    /// A record, with the position of its data in the file.
    Record {
        /// The record.
        record: WalRecord,
        /// The offset of its data.
        offset: u64,
        /// The length of its data.
        length: u32,
    },
    /// A record whose CRC is wrong, or cannot be checked because the record before it is lost.
    Damaged {
        /// How many entries it can be: 0 or 1. `None` if it ends in zeroed sectors, which may have had further records.
        entries: Option<u64>,
    },
}

/// What follows where no frame starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SegmentTail {
    /// The end of the file, as in each segment but the last one.
    Nothing,
    /// Only zeros, as in the last segment.
    Zeros,
    /// Other bytes. The reader is at the next frame, or after the last of them.
    Damage {
        /// How many entries they can be, if that is known.
        entries: Option<u64>,
    },
}

/// A frame whose lengths agree with each other.
#[derive(Clone, Copy)]
struct Frame {
    kind: u64,
    crc: u32,
    data: u64,
    length: u32,
    end: u64,
}

/// A position in a segment.
#[derive(Debug)]
pub struct WalReader<'a> {
    file: &'a File,
    size: u64,
    at: u64,
    /// The CRC up to `at`, if it is known.
    crc: Option<u32>,
    /// The bytes of the file from `buffered` on.
    buffer: Vec<u8>,
    buffered: u64,
}

impl<'a> WalReader<'a> {
    /// Starts to read a segment. With the final [`Self::crc`] of the one before it, lost records between them are found.
    ///
    /// # Errors
    ///
    /// Fails if the file has no size.
    pub fn new(file: &'a File, crc: Option<u32>) -> io::Result<Self> {
        Ok(Self { file, size: file.metadata()?.len(), at: 0, crc, buffer: Vec::new(), buffered: 0 })
    }

    /// The offset of the next frame.
    #[must_use]
    pub fn offset(&self) -> u64 {
        self.at
    }

    /// The CRC of the records so far, if it is known.
    #[must_use]
    pub fn crc(&self) -> Option<u32> {
        self.crc
    }

    /// Reads the next frame. `None` if none starts here: [`Self::skip`] tells why. etcd may be writing to the file.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be read.
    pub fn read(&mut self) -> io::Result<Option<FrameContent>> {
        let Some(frame) = self.frame(self.at)? else { return Ok(None) };
        let start = std::mem::replace(&mut self.at, frame.end);
        let previous = self.crc.replace(frame.crc);

        if frame.kind == CRC {
            let continues = start == 0 && previous.is_none_or(|crc| crc == frame.crc);
            return if continues { self.read() } else { Ok(Some(FrameContent::Damaged { entries: None })) };
        }

        let data = self.bytes(frame.data, frame.length as usize)?;
        let is_valid = previous.is_some_and(|previous| crate::crc(previous, data) == frame.crc);
        if let Some(record) = is_valid.then(|| WalRecord::decode(frame.kind, data)).flatten() {
            return Ok(Some(FrameContent::Record { record, offset: frame.data, length: frame.length }));
        }
        let is_whole = !self.ends_in_zeroed_sector(start, frame.end)?;
        Ok(Some(FrameContent::Damaged { entries: is_whole.then_some((frame.kind == ENTRY).into()) }))
    }

    /// Moves on to the next frame, after [`Self::read`] has returned `None`.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be read.
    pub fn skip(&mut self) -> io::Result<SegmentTail> {
        let start = self.at;
        if start >= self.size {
            return Ok(SegmentTail::Nothing);
        }
        let Some(mut at) = self.next_word(start)? else { return Ok(SegmentTail::Zeros) };

        // The end of the damaged bytes, without the zeros after them.
        let mut damaged = at;
        self.at = loop {
            if self.frame(at)?.is_some() {
                damaged = at;
                break at;
            }
            damaged = damaged.max(at + WORD as u64);
            match self.next_word(at + WORD as u64)? {
                Some(next) => at = next,
                None => break damaged,
            }
        };
        self.crc = None;

        let end = self.lengths(start)?.map(|(_, end)| end);
        let is_one_frame = end == Some(damaged) && !self.ends_in_zeroed_sector(start, damaged)?;
        Ok(SegmentTail::Damage { entries: is_one_frame.then_some(1) })
    }

    /// The length of the record in a frame, and the end of the frame, if the file has room for it.
    fn lengths(&mut self, at: u64) -> io::Result<Option<(u64, u64)>> {
        let Some(word) = self.bytes(at, WORD)?.first_chunk().copied() else { return Ok(None) };
        let word = u64::from_le_bytes(word);
        let (length, padding) = (word & (u64::MAX >> 8), if word >> 63 == 1 { (word >> 56) & 7 } else { 0 });
        let end = at + WORD as u64 + length + padding;
        let is_possible = (1..=MAX_RECORD).contains(&length) && end.is_multiple_of(WORD as u64) && end <= self.size;
        Ok(is_possible.then_some((length, end)))
    }

    fn frame(&mut self, at: u64) -> io::Result<Option<Frame>> {
        let Some((length, end)) = self.lengths(at)? else { return Ok(None) };
        let start = at + WORD as u64;
        let header = self.bytes(start, HEADER.min(length as usize))?;

        let mut rest = header;
        let (Some(kind), Some(crc)) = (field(&mut rest, 0x08), field(&mut rest, 0x10)) else { return Ok(None) };
        let data_length = field(&mut rest, 0x1A).unwrap_or(0);
        let header_length = (header.len() - rest.len()) as u64;

        let fits = (1..=SNAPSHOT).contains(&kind) && length.checked_sub(header_length) == Some(data_length);
        let crc = u32::try_from(crc).ok().filter(|_| fits);
        Ok(crc.map(|crc| Frame { kind, crc, data: start + header_length, length: data_length as u32, end }))
    }

    /// Whether a sector starts within a frame, and the frame has only zeros from there on.
    fn ends_in_zeroed_sector(&mut self, start: u64, end: u64) -> io::Result<bool> {
        let sector = (end - 1) / SECTOR * SECTOR;
        Ok(sector > start && is_zero(self.bytes(sector, (end - sector) as usize)?))
    }

    /// The offset of the first word from `at` on that is not zero.
    fn next_word(&mut self, mut at: u64) -> io::Result<Option<u64>> {
        loop {
            let bytes = self.bytes(at, ZEROS.len())?;
            if bytes.is_empty() {
                return Ok(None);
            }
            if !is_zero(bytes) {
                let words = bytes.chunks(WORD).take_while(|word| is_zero(word)).count();
                return Ok(Some(at + (words * WORD) as u64));
            }
            at += bytes.len() as u64;
        }
    }

    /// So many bytes from this offset, or fewer at the end of the file.
    fn bytes(&mut self, at: u64, length: usize) -> io::Result<&[u8]> {
        let left = usize::try_from(self.size.saturating_sub(at)).unwrap_or(usize::MAX);
        let length = length.min(left);
        if at < self.buffered || at + length as u64 > self.buffered + self.buffer.len() as u64 {
            self.buffer.resize(length.max(BUFFER).min(left), 0);
            self.buffered = at;
            self.file.read_exact_at(&mut self.buffer, at).inspect_err(|_| self.buffer.clear())?;
        }
        Ok(&self.buffer[(at - self.buffered) as usize..][..length])
    }
}

/// Takes the number of a protobuf field from the start of `bytes`, if it has this tag.
fn field(bytes: &mut &[u8], tag: u8) -> Option<u64> {
    let mut rest = bytes.strip_prefix(&[tag])?;
    let number = decode_varint(&mut rest).ok()?;
    *bytes = rest;
    Some(number)
}

fn is_zero(bytes: &[u8]) -> bool {
    ZEROS.get(..bytes.len()) == Some(bytes)
}
