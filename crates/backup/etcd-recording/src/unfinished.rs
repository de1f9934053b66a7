//! A segment that a recorder is writing, or was writing when it ended.

use crate::segment::{Position, SegmentReader};
use std::fs::File;
use std::io::{self, Cursor, ErrorKind, Read, Seek};

/// What follows the name of such a segment.
pub const UNFINISHED: &str = ".open";

/// Its complete revisions at one moment. They stay readable when the file is deleted.
#[derive(Debug)]
pub struct Unfinished {
    file: File,
    /// Their end.
    pub end: Position,
}

impl Unfinished {
    /// Finds the end. None if not even the header has reached the disk.
    pub fn read(file: File) -> io::Result<Option<Self>> {
        match SegmentReader::new(&file).and_then(SegmentReader::salvage) {
            Err(error) if matches!(error.kind(), ErrorKind::UnexpectedEof | ErrorKind::InvalidData) => Ok(None),
            end => Ok(Some(Self { end: end?, file })),
        }
    }

    /// The bytes of a finished segment with these revisions.
    pub fn finished(&self) -> io::Result<impl Read + '_> {
        (&self.file).rewind()?;
        Ok((&self.file).take(self.end.length).chain(Cursor::new(self.end.ending())))
    }
}
