//! The files of a recording: their format, where they are, and what is rebuilt from them. Nothing here connects to etcd.

/// What has happened to keys.
pub mod changes;
/// Rebuilds the snapshot of a revision.
pub mod rebuild;
/// Reads the revisions of a timeline.
mod recording;
/// The format of segments.
pub mod segment;
/// The work of the module `etcd_storage`.
pub mod storage;
/// The files of a recording in one place.
mod store;
/// A segment that a recorder is writing.
mod unfinished;

pub use recording::{Recording, abridged};
pub use store::{DIRECTORY, Page, Store};
pub use unfinished::{UNFINISHED, Unfinished};
