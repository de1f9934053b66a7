//! Copies of snapshots away from their members: compressed and encrypted, in object stores and on other hosts.

/// A client of an object store.
mod bucket;
/// The option `copy_to`.
mod copy_to;
/// The keys for object stores.
mod credentials;
/// Directories on this host and on others.
mod directory;
/// Finds snapshots by their names.
mod index;
/// Lists buckets.
mod listing;
/// Compresses and encrypts.
mod pack;
/// Gets copies back from other hosts.
mod retrieve;
/// Scripts on other hosts.
pub mod ssh;
/// Connections to object stores, and retries.
mod transport;
/// The reverse of packing.
mod unpack;
/// Streams a snapshot into a bucket.
mod upload;
/// Buckets that keep what is deleted.
mod versioning;

pub use bucket::Client;
pub use copy_to::{cluster_in, destinations, read_destinations};
pub use credentials::Credentials;
pub use directory::{check_mounted, in_directory, over_ssh};
pub use index::Search;
pub use pack::{Digest, check_recipients, digest, fingerprint, pack, pack_stream};
pub use retrieve::Request as Retrieve;
pub use unpack::{Request as Unpack, Unpacking, layers};
