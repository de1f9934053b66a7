//! Writes a log of one segment, which may have any size.

use crate::reader::WORD;
use crate::record::{CRC, SnapshotPosition, WalMetadata, WalRecord};
use prost::Message;
use std::fs::File;
use std::io::{self, BufWriter, Write};
use std::path::Path;

/// A `walpb.Record`.
#[derive(Message)]
struct Framed {
    #[prost(uint64, required, tag = "1")]
    kind: u64,
    #[prost(uint32, required, tag = "2")]
    crc: u32,
    #[prost(bytes = "vec", tag = "3")]
    data: Vec<u8>,
}

/// A log that is being written.
#[derive(Debug)]
pub struct WalWriter {
    output: BufWriter<File>,
    crc: u32,
}

impl WalWriter {
    /// Starts the log of a member in an empty directory, as etcd does.
    ///
    /// # Errors
    ///
    /// Fails if the segment exists, or cannot be written.
    pub fn create(wal: &Path, metadata: WalMetadata) -> io::Result<Self> {
        let file = File::create_new(wal.join(crate::FIRST_SEGMENT))?;
        let mut writer = Self { output: BufWriter::with_capacity(256 << 10, file), crc: 0 };
        writer.frame(CRC, Vec::new())?;
        writer.append(&WalRecord::Metadata(metadata))?;
        writer.append(&WalRecord::Snapshot(SnapshotPosition::default()))?;
        Ok(writer)
    }

    /// Appends a record.
    ///
    /// # Errors
    ///
    /// Fails if it cannot be written.
    pub fn append(&mut self, record: &WalRecord) -> io::Result<()> {
        let (kind, data) = record.encode();
        self.frame(kind, data)
    }

    /// Ends the segment with a word of zeros, as a log that was not truncated ends. It is not synced.
    ///
    /// # Errors
    ///
    /// Fails if it cannot be written.
    pub fn finish(mut self) -> io::Result<()> {
        self.output.write_all(&[0; WORD])?;
        self.output.flush()
    }

    fn frame(&mut self, kind: u64, data: Vec<u8>) -> io::Result<()> {
        self.crc = crate::crc(self.crc, &data);
        let record = Framed { kind, crc: self.crc, data }.encode_to_vec();
        let padding = record.len().next_multiple_of(WORD) - record.len();
        let upper_byte = if padding == 0 { 0 } else { 0x80 | padding as u64 };

        self.output.write_all(&(record.len() as u64 | upper_byte << 56).to_le_bytes())?;
        self.output.write_all(&record)?;
        self.output.write_all(&[0; WORD][..padding])
    }
}
