//! The format of segments, which `docs/reference/segments.md` describes.

/// What identifies a revision.
mod link;
/// Reads and checks a segment.
mod reader;
/// The records, and their bytes.
mod record;
/// Writes a segment.
mod writer;

pub use link::{KeyValue, Link, Linker};
pub use reader::Reader;
pub use record::{Header, PROMPT, Position, Record};
pub use writer::Writer;
