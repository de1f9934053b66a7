//! The files of a recording: their format, where they are, and what is rebuilt from them. Nothing here connects to etcd.

/// The files of a recording in one store.
mod files;
/// Rebuilds the snapshot of a revision.
pub mod rebuild;
/// Reads the revisions of a timeline.
mod recording;
/// The format of segments.
pub mod segment;
/// A segment that a recorder is writing.
mod unfinished;

pub use files::{DIRECTORY, Page, RecordingFiles};
pub use recording::{Recording, abridged};
pub use unfinished::{UNFINISHED, Unfinished};
