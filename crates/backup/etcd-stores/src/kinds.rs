//! The kinds of stores. A further one is a module with a [`StoreKind`], an entry in [`KINDS`], and its login in [`LOGIN_FIELDS`].
//!
//! Other crates tell by an address who reaches it. `/DIR` is a directory of the member, which they read directly. `SCHEME://…` is a
//! bucket, which the controller reaches too: that is our word for every store with a URL. From any other store, a member fetches the
//! object, as it does over SSH. A kind that speaks HTTP builds on `http.rs`, and on `http/objects.rs` if `object_store` has a client
//! for it.

/// A directory of this host.
pub(crate) mod directory;
/// A prefix in a bucket.
mod s3;
/// A directory of another host.
mod ssh;

use crate::credentials::LoginField;
use crate::kind::StoreKind;
use crate::place::StorePlace;
use crate::store::{Store, StoreAccess};
use etcd_errors::Failure;

/// All kinds.
pub const KINDS: &[StoreKind] = &[directory::KIND, ssh::KIND, s3::KIND];

/// What an item of `etcd_backup_credentials` has for each kind of bucket.
#[rustfmt::skip]
pub const LOGIN_FIELDS: &[LoginField] = &[
    LoginField { kind: "s3://", name: "access_key_id", about: "For S3: the ID of the key.", variable: "AWS_ACCESS_KEY_ID", is_required: true, is_secret: false },
    LoginField { kind: "s3://", name: "secret_access_key", about: "For S3: the secret.", variable: "AWS_SECRET_ACCESS_KEY", is_required: true, is_secret: true },
    LoginField { kind: "s3://", name: "session_token", about: "For S3: the token of temporary keys.", variable: "AWS_SESSION_TOKEN", is_required: false, is_secret: true },
];

/// Schemes that people try, and that no kind has. They are refused, and not taken for the name of a host.
const OTHER_SCHEMES: &[&str] = &["http://", "https://", "gs://", "az://", "dav://", "davs://", "sftp://"];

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
    use itertools::Itertools;

    /// Otherwise a store could get the keys that are meant for another kind.
    #[test]
    fn each_field_of_a_login_belongs_to_one_kind() {
        assert!(LOGIN_FIELDS.iter().map(|field| field.name).all_unique());
        assert_eq!(KINDS.iter().flat_map(StoreKind::login_fields).count(), LOGIN_FIELDS.len());
    }

    #[test]
    fn each_main_option_is_an_option_of_its_kind() {
        assert!(KINDS.iter().all(|kind| kind.main_options.iter().all(|main| kind.options.contains(&main.name))));
    }
}
