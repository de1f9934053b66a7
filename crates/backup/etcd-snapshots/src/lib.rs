//! Saves, verifies and unpacks snapshots, and reads where their data came from.
//!
//! A snapshot gets its final name only after it is complete, synced and verified ([`save()`]). Which snapshots have expired is
//! decided by [`etcd_catalog`]. Nothing here knows the member of this host, or changes a data directory.

/// Snapshots in the archives of other tools.
mod archive;
/// Chooses the member to save from.
mod choose;
/// The member to save from, with a connection.
mod chosen;
pub mod continuity;
pub mod digest;
/// Names that promise another content.
pub mod file_name;
/// Where the data of a cluster or a snapshot came from.
pub mod origin;
/// The options of the state `saved`.
mod params;
/// Saves the database of a member.
mod save;
/// The snapshot of a member in a file without a name.
pub mod scratch;
/// The keys that Kubernetes needs for a snapshot.
pub mod server_keys;
/// The results of the last backup and the last drill.
pub mod status;
/// Reads a tar in bounded memory.
pub mod tar_entries;
/// The path that a snapshot is written to.
pub mod target;
/// Makes a snapshot of a packed copy.
mod unpack;
/// The limits and the key with which a copy is unpacked.
mod unpacking;
/// Verifies and describes a file.
pub mod verified;

pub use params::Save;
pub use save::{SaveReport, SavedSnapshot, WrittenSnapshot, delete, save};
pub use unpacking::Unpacking;
