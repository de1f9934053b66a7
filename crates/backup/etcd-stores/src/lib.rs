//! Where copies are kept. Snapshots and segments are both objects in a [`Store`], and only `kinds.rs` knows the kinds.
//!
//! Nothing here knows what an object contains.

/// What is written to a store.
mod content;
/// The option `copy_to`.
mod copy_to;
/// The keys for object stores.
mod credentials;
/// An item of `copy_to`.
mod destination;
/// What the kinds that speak HTTP share.
mod http;
/// What a kind declares.
mod kind;
/// The kinds, and which one a place has.
mod kinds;
/// The ways to log in to buckets.
mod logins;
/// The keys of a destination.
mod options;
/// Compresses and encrypts.
mod pack;
/// Where a store is.
mod place;
/// The interface.
mod store;
/// The reverse of packing.
mod unpack;

pub use content::ObjectContent;
pub use copy_to::{check_destinations, cluster_in, destinations, place_of, read_destinations};
pub use credentials::Credentials;
pub use destination::Destination;
pub use kind::{MainOption, StoreKind};
pub use kinds::directory::DirectoryStore;
pub use kinds::{KINDS, kind_of, open, open_below};
pub use logins::{LOGIN_FIELDS, LoginField, StoreLogin};
pub use pack::{BUFFER, CopyPacking, Digest, digest};
pub use place::StorePlace;
pub use store::{ObjectVersion, Objects, Store, StoreAccess, StorePage, WriteTimes};
pub use unpack::{damaged, layers, peek};
