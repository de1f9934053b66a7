//! Reads a segment, and checks its checksums and the order of its records.

use super::record::{END, HEADER, Header, LARGEST, MAGIC, Position, SegmentRecord, VERSION};
use std::io::{self, BufReader, ErrorKind, Read};

/// Reads one record at a time. The errors of a bad segment have the kinds `InvalidData` and `UnexpectedEof`.
#[derive(Debug)]
pub struct SegmentReader<R> {
    input: BufReader<R>,
    header: Header,
    reached: Position,
    complete: Position,
    state: State,
    payload: Vec<u8>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    Between,
    Begun,
    Changing,
    Ended,
}

impl<R: Read> SegmentReader<R> {
    /// Reads the header.
    pub fn new(input: R) -> io::Result<Self> {
        let mut input = BufReader::with_capacity(64 << 10, input);
        let [magic @ .., version] = exactly::<{ MAGIC.len() + 1 }>(&mut input)?;
        if magic != MAGIC {
            return Err(invalid("it is no segment"));
        } else if version != VERSION {
            let msg = format!("it has format {version}, which needs a later release of the collection");
            return Err(io::Error::new(ErrorKind::Unsupported, msg));
        }
        let (mut reached, mut payload) =
            (Position { length: MAGIC.len() as u64 + 1, ..Position::default() }, Vec::new());
        let kind = frame(&mut input, &mut reached, &mut payload)?;
        let header = Header::decode(&payload).filter(|_| kind == HEADER).ok_or_else(|| invalid("it has no header"))?;
        (reached.revision, reached.link) = (header.after, header.previous);
        Ok(Self { input, header, reached, complete: reached, state: State::Between, payload })
    }

    /// What the segment belongs to.
    pub fn header(&self) -> &Header {
        &self.header
    }

    /// The end of what was read, without an incomplete revision.
    pub fn position(&self) -> Position {
        self.complete
    }

    /// The next record; none after the last one.
    pub fn record(&mut self) -> io::Result<Option<SegmentRecord<'_>>> {
        if self.state == State::Ended {
            return Ok(None);
        }
        let kind = frame(&mut self.input, &mut self.reached, &mut self.payload)?;
        if kind == END && self.state == State::Between && self.payload.is_empty() {
            self.state = State::Ended;
            // Reading on also lets zstd and age check their own ends.
            return if self.input.read(&mut [0])? == 0 { Ok(None) } else { Err(invalid("bytes follow its end")) };
        }
        let record = SegmentRecord::decode(kind, &self.payload).ok_or_else(|| invalid("it has an invalid record"))?;
        let last = self.complete.revision;
        self.state = match (self.state, record) {
            (State::Between, SegmentRecord::Begin { revision, .. }) if last.checked_add(1) == Some(revision) => {
                State::Begun
            }
            (State::Begun | State::Changing, SegmentRecord::Put([_, ..]) | SegmentRecord::Delete([_, ..])) => {
                State::Changing
            }
            (State::Between, SegmentRecord::Hash(hash)) if hash.revision <= last => State::Between,
            (State::Changing, SegmentRecord::Commit(_))
            | (State::Between, SegmentRecord::Lease { .. } | SegmentRecord::Quiet(_)) => State::Between,
            _ => return Err(invalid(&format!("its records are out of order after revision {last}"))),
        };
        self.reached.note(record);
        if self.state == State::Between {
            self.complete = self.reached;
        }
        Ok(Some(record))
    }

    /// The end of the complete revisions in a segment that is being written, or whose writer was killed.
    pub fn salvage(mut self) -> io::Result<Position> {
        loop {
            match self.record() {
                Ok(Some(_)) => {}
                Err(error) if !matches!(error.kind(), ErrorKind::InvalidData | ErrorKind::UnexpectedEof) => {
                    return Err(error);
                }
                Ok(None) | Err(_) => return Ok(self.complete),
            }
        }
    }
}

/// Reads a frame, and returns its type. The payload grows with what arrives, not with the length that it claims.
fn frame(input: &mut impl Read, reached: &mut Position, payload: &mut Vec<u8>) -> io::Result<u8> {
    let head @ [kind, length @ ..] = exactly::<5>(input)?;
    let length = u32::from_le_bytes(length);
    if length > LARGEST {
        return Err(invalid("it has a record of an impossible size"));
    }
    payload.clear();
    input.take(length.into()).read_to_end(payload)?;
    if payload.len() < length as usize {
        return Err(truncated());
    } else if exactly::<4>(input)? != reached.pass(head, payload) {
        return Err(invalid("a record does not match its checksum"));
    }
    Ok(kind)
}

fn exactly<const N: usize>(input: &mut impl Read) -> io::Result<[u8; N]> {
    let mut bytes = [0; N];
    input
        .read_exact(&mut bytes)
        .map_err(|error| if error.kind() == ErrorKind::UnexpectedEof { truncated() } else { error })?;
    Ok(bytes)
}

fn truncated() -> io::Error {
    io::Error::new(ErrorKind::UnexpectedEof, "it is truncated")
}

fn invalid(what: &str) -> io::Error {
    io::Error::new(ErrorKind::InvalidData, what)
}
