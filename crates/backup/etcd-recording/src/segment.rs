//! The format of segments, which `docs/reference/segments.md` describes.

/// What identifies a revision.
mod link;
/// Reads and checks a segment.
mod reader;
/// The records, and their bytes.
mod record;
/// Writes a segment.
mod writer;

pub use link::{Link, Linker};
pub use reader::SegmentReader;
pub use record::{Header, PROMPT, Position, SegmentRecord};
pub use writer::SegmentWriter;
