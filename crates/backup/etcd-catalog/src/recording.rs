//! What a recording can restore, from the names of its files.
//!
//! A recording has bases, which are snapshots, and segments with the revisions that follow. A timeline is an unbroken sequence of
//! revisions of one cluster ID in one place. So a hole within a timeline is a lost file, and one between timelines was never recorded.

/// Which files have left the window.
mod expiry;
/// The names of bases and segments.
mod piece;
/// Revisions and times that can be restored.
mod span;
#[cfg(test)]
mod tests;
/// The files of one timeline.
mod timeline;

pub use expiry::{ended, expired, oldest};
pub use piece::{TimelineFile, TimelineFileKind};
pub use span::{Point, RestorePoint, Span, gaps};
pub use timeline::Timeline;

/// The subdirectory of a place that has its recording.
pub const DIRECTORY: &str = "recording";
/// By how many seconds a base may seem later than a segment of the same moment. Its time is rounded up, and that of a segment down.
pub const ROUNDED: i64 = 2;
