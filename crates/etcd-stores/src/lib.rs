//! Where copies are kept. Snapshots and segments are both objects in a [`Store`], and this file selects its kind.

/// What is written to a store.
mod content;
/// The option `copy_to`.
mod copy_to;
/// The keys for object stores.
mod credentials;
/// A directory of this host.
mod directory;
/// Compresses and encrypts.
mod pack;
/// A prefix in a bucket.
mod s3;
/// A directory of another host.
mod ssh;
/// The interface.
mod store;
/// The reverse of packing.
mod unpack;

pub use content::Content;
pub use copy_to::{cluster_in, destinations, place_of, read_destinations};
pub use credentials::Credentials;
pub use directory::Directory;
pub use pack::{BUFFER, Digest, check_recipients, digest, fingerprint};
pub use store::{Access, Objects, Page, Store, Version};
pub use unpack::{damaged, layers};

use ansible_protocol::Failure;
use etcd_variables::Place;

/// The store in a place. Connects to nothing yet.
///
/// # Errors
///
/// Kind `invalid_option` without the keys that it needs, or with settings that cannot be used.
pub fn open(place: &Place, access: Access<'_>) -> Result<Box<dyn Store>, Failure> {
    open_below(place, None, access)
}

/// The same for a subdirectory of the place.
///
/// # Errors
///
/// Like [`open`].
pub fn open_below(place: &Place, below: Option<&str>, access: Access<'_>) -> Result<Box<dyn Store>, Failure> {
    Ok(match place {
        Place::Directory { path, anywhere } => Box::new(Directory::new(path, below, !anywhere)),
        Place::Host { host, path } => Box::new(ssh::Ssh::new(host, path, below, access)),
        Place::Bucket(bucket) => Box::new(s3::open(bucket, below, access)?),
    })
}
