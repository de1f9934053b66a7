//! Reads the entries of a zip as a stream. Go writes the sizes after the content, which libraries accept only in a file.

use etcd_stores::damaged;
use std::io::{self, BufReader, Read};

const ENTRY: [u8; 4] = *b"PK\x03\x04";
/// The directory follows the last entry.
const DIRECTORY: [u8; 4] = *b"PK\x01\x02";
/// The most bytes between the content of an entry and what follows: its checksum and its sizes, with their signature.
const DESCRIPTOR: usize = 24;

/// The path and the content of a file.
type Entry<'e> = (Vec<u8>, Box<dyn Read + 'e>);

pub(crate) struct Zip<R>(BufReader<R>);

impl<R: Read> Zip<R> {
    pub(crate) fn new(input: R) -> Self {
        Self(BufReader::with_capacity(etcd_stores::BUFFER, input))
    }

    /// The content of the previous entry must have been read to its end. The error is a cause with its next step.
    pub(crate) fn next_entry(&mut self) -> Result<Option<Entry<'_>>, String> {
        if self.signature().map_err(|error| damaged(&error))? == DIRECTORY {
            return Ok(None);
        }
        let header = self.bytes(26).map_err(|error| damaged(&error))?;
        let number = |at: usize| u16::from_le_bytes([header[at], header[at + 1]]);
        let (is_encrypted, is_size_later, method) = (number(2) & 1 != 0, number(2) & 8 != 0, number(4));
        let size = u32::from(number(14)) | u32::from(number(16)) << 16;

        let path = self.bytes(number(22).into()).map_err(|error| damaged(&error))?;
        self.bytes(number(24).into()).map_err(|error| damaged(&error))?;
        let has_size = size != u32::MAX && (size > 0 || !is_size_later || path.ends_with(b"/"));
        match method {
            // A deflated stream ends by itself.
            8 if !is_encrypted => Ok(Some((path, Box::new(flate2::bufread::DeflateDecoder::new(&mut self.0))))),
            0 if !is_encrypted && has_size => Ok(Some((path, Box::new(self.0.by_ref().take(size.into()))))),
            _ => Err("this zip has an entry that is encrypted, or neither plain nor deflated: unpack it with unzip or 7z x, and name \
                      the snapshot"
                .into()),
        }
    }

    /// Reads the next signature, after the descriptor of the previous entry.
    fn signature(&mut self) -> io::Result<[u8; 4]> {
        let mut word = [0; 4];
        for _ in 0..=DESCRIPTOR / word.len() {
            self.0.read_exact(&mut word)?;
            if [ENTRY, DIRECTORY].contains(&word) {
                return Ok(word);
            }
        }
        Err(io::Error::other("an entry has no header"))
    }

    fn bytes(&mut self, count: usize) -> io::Result<Vec<u8>> {
        let mut bytes = vec![0; count];
        self.0.read_exact(&mut bytes).map(|()| bytes)
    }
}
