//! Reads and writes etcd's bbolt database. A snapshot file is such a database, followed by its SHA-256.
//!
//! `kubernetes` and `objects` read the keys and values of an API server. It starts no server, and opens no connection:
//! the client depends on this crate, and not the other way.

pub mod bolt;
mod bump;
mod census;
pub mod changes;
#[doc(hidden)] // Public for tests/live.
pub mod contents;
mod crc;
mod damage;
pub mod draft;
mod fingerprint;
mod keys;
/// How Kubernetes stores objects.
pub mod kubernetes;
mod load;
/// The facts in the database of a member.
pub mod member;
/// Values as text.
pub mod objects;
pub mod packing;
mod reclaimable;
pub mod remains;
mod seal;
#[cfg(test)]
mod tests;
#[doc(hidden)] // Public for tests/live.
pub mod tree;
/// Verification of snapshot files.
mod verify;

pub use bump::write_bumped;
pub use census::{Census, Records};
pub use contents::{DatabaseContents, SavedMember, StoredKeyValue, key_value};
pub use damage::{Damage, read_file};
pub use fingerprint::{Access, Fingerprint, Permission, PermissionType};
pub use keys::{Stored, StoredKeys, read_compacted, read_keys, read_parts, walk_changes};
pub use load::Loader;
pub use reclaimable::Reclaimable;
pub use seal::{SEAL_LENGTH, Seal};
pub use verify::{
    SnapshotDefect, VerifiedFile, count_members_ever, is_other_file, read_applied, read_authentication,
    read_cluster_version, read_contents, read_members, read_revision, verify, verify_as, verify_changes, verify_with,
};
