//! Where copies are kept. Snapshots and segments are both objects in a [`Store`], and only `kinds.rs` knows the kinds.

/// What is written to a store.
mod content;
/// The option `copy_to`.
mod copy_to;
/// The keys for object stores.
mod credentials;
/// An item of `copy_to`.
mod destination;
/// The kinds, and which one a place has.
mod kinds;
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

pub use content::Content;
pub use copy_to::{check_destinations, cluster_in, destinations, place_of, read_destinations};
pub use credentials::Credentials;
pub use destination::Destination;
pub use kinds::{directory::Directory, has_scheme, open, open_below};
pub use pack::{BUFFER, Digest, Packing, check_recipients, digest};
pub use place::Place;
pub use store::{Access, Objects, Page, Store, Version};
pub use unpack::{damaged, layers};
