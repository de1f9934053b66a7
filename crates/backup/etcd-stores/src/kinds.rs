//! The kinds of stores. A further one is a module with a [`Kind`], and an entry in [`ALL`].
//!
//! Other crates tell by an address who reaches it. `/DIR` is a directory of the member, which they read directly. The controller reaches
//! a bucket: a new kind of those also adds its scheme to `BUCKET_SCHEMES` in `etcd-facts`. From any other store, a member fetches
//! the object, as it does over SSH. All else that differs between kinds is a field of [`Kind`].

/// A directory of this host.
pub(crate) mod directory;
/// A prefix in a bucket.
mod s3;
/// A directory of another host.
mod ssh;

use crate::place::StorePlace;
use crate::store::{Kind, Store, StoreAccess};
use etcd_errors::Failure;
use etcd_facts::backup::is_in_bucket;
use itertools::Itertools;

pub(crate) const ALL: &[Kind] = &[directory::KIND, ssh::KIND, s3::KIND];

/// The kind with the longest start that the address has. An unknown word before `://` is the name of a host.
pub(crate) fn of(address: &str) -> &'static Kind {
    ALL.iter().filter(|kind| address.starts_with(kind.start)).max_by_key(|kind| kind.start.len()).unwrap_or(&ssh::KIND)
}

/// How the addresses of all kinds of buckets are written, for help texts.
#[must_use]
pub fn bucket_notations() -> String {
    ALL.iter().filter(|kind| is_in_bucket(kind.start)).map(|kind| kind.notation).join(", ")
}

/// The store in a place. Connects to nothing yet.
///
/// # Errors
///
/// Kind `invalid_option` without the keys that it needs, or with settings that cannot be used.
pub fn open(place: &StorePlace, access: StoreAccess<'_>) -> Result<Box<dyn Store>, Failure> {
    open_below(place, None, access)
}

/// The store in a subdirectory of a place.
pub fn open_below(place: &StorePlace, below: Option<&str>, access: StoreAccess<'_>) -> Result<Box<dyn Store>, Failure> {
    (of(&place.address).open)(place, below, access)
}
