//! The kinds of stores. A further one is a module with a [`StoreKind`], an entry in [`KINDS`], and its logins in `logins.rs`.
//!
//! Other crates tell by an address who reaches it. `/DIR` is a directory of the member, which they read directly. `SCHEME://…` is a
//! bucket, which the controller reaches too: that is our word for every store with a URL. From any other store, a member fetches the
//! object, as it does over SSH. A kind that speaks HTTP builds on `http.rs`, and on `http/objects.rs` if `object_store` has a client
//! for it.

/// A prefix in a container of Azure Blob Storage.
mod azure;
/// A directory of this host.
pub(crate) mod directory;
/// A prefix in a bucket of Google Cloud Storage.
mod gcs;
/// A prefix in a bucket of S3.
mod s3;
/// A directory of another host.
mod ssh;

use crate::kind::StoreKind;
use crate::place::StorePlace;
use crate::store::{Store, StoreAccess};
use etcd_errors::Failure;

/// All kinds.
pub const KINDS: &[StoreKind] = &[directory::KIND, ssh::KIND, s3::KIND, gcs::KIND, azure::KIND];

/// Schemes that people try, and that no kind has. They are refused, and not taken for the name of a host.
const OTHER_SCHEMES: &[&str] =
    &["http://", "https://", "gcs://", "azure://", "abfs://", "abfss://", "dav://", "davs://", "sftp://"];

/// The kind with the longest start that the address has. An unknown word before `://` is the name of a host.
#[must_use]
pub fn kind_of(address: &str) -> &'static StoreKind {
    KINDS
        .iter()
        .filter(|kind| address.starts_with(kind.start))
        .max_by_key(|kind| kind.start.len())
        .unwrap_or(&ssh::KIND)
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
    (place.kind().open)(place, below, access)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_main_option_is_an_option_of_its_kind() {
        assert!(KINDS.iter().all(|kind| kind.main_options.iter().all(|main| kind.options.contains(&main.name))));
    }
}
