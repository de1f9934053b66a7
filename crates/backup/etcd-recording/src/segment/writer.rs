//! Writes a segment.

use super::record::{HEADER, Header, LARGEST, MAGIC, Position, SegmentRecord, VERSION};
use std::io::{self, BufWriter, Write};

/// Writes records in the order in which it gets them.
#[derive(Debug)]
pub struct SegmentWriter<W: Write> {
    output: BufWriter<W>,
    reached: Position,
    complete: Position,
    buffer: Vec<u8>,
}

impl<W: Write> SegmentWriter<W> {
    /// Begins a segment.
    pub fn new(output: W, header: &Header) -> io::Result<Self> {
        let mut output = BufWriter::with_capacity(64 << 10, output);
        output.write_all(&[MAGIC, &[VERSION]].concat())?;
        let length = MAGIC.len() as u64 + 1;
        let mut reached = Position { revision: header.after, link: header.previous, length, ..Position::default() };
        frame(&mut output, &mut reached, (HEADER, &header.encode()))?;
        Ok(Self { output, reached, complete: reached, buffer: Vec::new() })
    }

    /// Appends a record.
    pub fn write(&mut self, record: SegmentRecord<'_>) -> io::Result<()> {
        frame(&mut self.output, &mut self.reached, record.encode(&mut self.buffer))?;
        self.reached.note(record);
        if !record.is_within_revision() {
            self.complete = self.reached;
        }
        Ok(())
    }

    /// The end of what it has got, without an incomplete revision.
    pub fn position(&self) -> Position {
        self.complete
    }

    /// Passes all on to the output.
    pub fn flush(&mut self) -> io::Result<()> {
        self.output.flush()
    }

    /// Ends the segment, and returns the output.
    pub fn finish(mut self) -> io::Result<W> {
        self.output.write_all(&self.reached.ending())?;
        self.output.into_inner().map_err(io::IntoInnerError::into_error)
    }
}

fn frame(output: &mut impl Write, reached: &mut Position, (kind, payload): (u8, &[u8])) -> io::Result<()> {
    let length = u32::try_from(payload.len()).ok().filter(|length| *length <= LARGEST);
    let [a, b, c, d] = length.ok_or_else(|| io::Error::other("a value is too large for a segment"))?.to_le_bytes();
    let head = [kind, a, b, c, d];
    output.write_all(&head)?;
    output.write_all(payload)?;
    output.write_all(&reached.pass(head, payload))
}
