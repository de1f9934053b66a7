//! The kinds of stores. A further one is a module with a [`Kind`], an entry in [`ALL`], and its login in [`KEY_FIELDS`].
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

use crate::credentials::KeyField;
use crate::place::StorePlace;
use crate::store::{Kind, Store, StoreAccess};
use etcd_errors::Failure;
use etcd_facts::backup::is_in_bucket;
use itertools::Itertools;

pub(crate) const ALL: &[Kind] = &[directory::KIND, ssh::KIND, s3::KIND];

/// What an item of `etcd_backup_credentials` has for each kind of bucket. A kind without a row finds its credentials itself.
#[rustfmt::skip]
pub const KEY_FIELDS: &[KeyField] = &[
    KeyField { kind: "s3://", name: "access_key_id", variable: "AWS_ACCESS_KEY_ID", is_required: true, is_secret: false },
    KeyField { kind: "s3://", name: "secret_access_key", variable: "AWS_SECRET_ACCESS_KEY", is_required: true, is_secret: true },
    KeyField { kind: "s3://", name: "session_token", variable: "AWS_SESSION_TOKEN", is_required: false, is_secret: true },
];

/// The kind with the longest start that the address has. An unknown word before `://` is the name of a host.
pub(crate) fn of(address: &str) -> &'static Kind {
    ALL.iter().filter(|kind| address.starts_with(kind.start)).max_by_key(|kind| kind.start.len()).unwrap_or(&ssh::KIND)
}

/// Whether destinations with this address have an option that only some kinds have.
#[must_use]
pub fn has_option(address: &str, option: &str) -> bool {
    of(address).options.contains(&option)
}

/// The fields of the keys for the store with this address.
pub(crate) fn key_fields(address: &str) -> impl Iterator<Item = &'static KeyField> {
    KEY_FIELDS.iter().filter(move |field| address.starts_with(field.kind))
}

/// The fields of the keys of all kinds as alternatives, for messages. `name` words a field, or leaves it out.
pub fn named_key_fields(name: impl Fn(&KeyField) -> Option<String>) -> String {
    let kinds = KEY_FIELDS.chunk_by(|one, other| one.kind == other.kind);
    kinds.map(|fields| fields.iter().filter_map(&name).join(" and ")).join(", or ")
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
