//! Recordings: the format of their segments, their files in a store, the snapshots that are rebuilt from them, and the recorder.
//!
//! Only [`recorder`] connects to etcd, and it never writes a key. Which timeline to read is decided by `etcd-catalog`.

/// The files of a recording in one store.
mod files;
/// Rebuilds the snapshot of a revision.
pub mod rebuild;
/// Records a member.
pub mod recorder;
/// Reads the revisions of a timeline.
mod recording;
/// The format of segments.
pub mod segment;
/// A segment that a recorder is writing.
mod unfinished;

pub use files::{DIRECTORY, RecordingFiles, RecordingPage};
pub use recording::{Recording, abridged};
pub use unfinished::{UNFINISHED, Unfinished};
