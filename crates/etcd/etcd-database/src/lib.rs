//! Reads and writes etcd's bbolt database. A snapshot file is such a database, followed by its SHA-256.

/// The users and roles of a running cluster.
mod access;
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
pub mod packing;
pub mod remains;
#[cfg(test)]
mod tests;
#[doc(hidden)] // Public for tests/live.
pub mod tree;
/// Verification of snapshot files.
mod verify;

pub use bump::write_bumped;
pub use census::{Census, Records};
pub use contents::{Contents, KeyValue, SavedMember, key_value};
pub use damage::{Damage, read_file};
pub use fingerprint::{Access, Fingerprint, Permission};
pub use keys::{read_compacted, read_keys, read_parts, walk_changes};
pub use load::Loader;
pub use verify::{
    Snapshot, Trouble, count_members_ever, is_other_file, read_applied, read_authentication, read_cluster_version,
    read_contents, read_members, read_revision, verify, verify_as, verify_changes, verify_with,
};
