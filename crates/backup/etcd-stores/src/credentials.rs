//! The keys for object stores.

use crate::place::StorePlace;
use etcd_errors::Failure;
use secrecy::{ExposeSecret, SecretString};
use serde::Deserialize;
use std::path::Path;

/// An item of `etcd_backup_credentials`.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Credentials {
    /// The destination, or the start of those that it applies to.
    path: Option<String>,
    pub(crate) access_key_id: String,
    pub(crate) secret_access_key: SecretString,
    pub(crate) session_token: Option<SecretString>,
}

impl Credentials {
    /// Keys for all buckets.
    #[must_use]
    pub fn new(access_key_id: String, secret_access_key: SecretString, session_token: Option<SecretString>) -> Self {
        Self { path: None, access_key_id, secret_access_key, session_token }
    }

    /// Reads the list in a file; empty without one.
    ///
    /// # Errors
    ///
    /// Fails if it cannot be read or parsed. The message has nothing of its content.
    pub fn read(path: &Path) -> Result<Vec<Self>, Failure> {
        let text = etcd_os::files::existing(std::fs::read(path))
            .map_err(|error| Failure::io(format_args!("read {}", path.display()), error))?;
        Self::parse(text.as_deref().unwrap_or(b"[]")).map_err(|failure| failure.context(path.display()))
    }

    /// Parses the list in JSON.
    ///
    /// # Errors
    ///
    /// Kind `invalid_option`. The message has nothing of the content.
    pub fn parse(text: &[u8]) -> Result<Vec<Self>, Failure> {
        serde_json::from_slice(text).map_err(|_| {
            Failure::invalid_option(concat!(
                "etcd_backup_credentials is invalid: it is a list, and each item has access_key_id and secret_access_key in quotes, ",
                "and may have only session_token and path besides"
            ))
        })
    }

    /// Fails for keys that no request can carry.
    pub(crate) fn check(&self) -> Result<(), &'static str> {
        let token = self.session_token.as_ref().map_or("", ExposeSecret::expose_secret);
        if self.access_key_id.trim().is_empty() || self.secret_access_key.expose_secret().trim().is_empty() {
            Err("its access_key_id or secret_access_key in etcd_backup_credentials is empty")
        } else if [self.access_key_id.as_str(), token].iter().any(|text| text.trim().contains(char::is_control)) {
            Err("its access_key_id or session_token in etcd_backup_credentials has several lines")
        } else {
            Ok(())
        }
    }

    /// Whether the bucket gets the same keys from both lists.
    #[must_use]
    pub fn are_same(some: &[Self], others: &[Self], bucket: &StorePlace) -> bool {
        Self::of(some, bucket).map(Self::exposed) == Self::of(others, bucket).map(Self::exposed)
    }

    fn exposed(&self) -> (&str, &str, Option<&str>) {
        let token = self.session_token.as_ref().map(ExposeSecret::expose_secret);
        (&self.access_key_id, self.secret_access_key.expose_secret(), token)
    }

    /// The keys with the longest path that the bucket begins with. They take precedence over `instance_credentials`.
    pub(crate) fn of<'a>(all: &'a [Self], bucket: &StorePlace) -> Option<&'a Self> {
        let address = Path::new(&bucket.address);
        let applies = |one: &&Self| {
            // An empty variable, as on a machine with a role of its own.
            let is_unset = bucket.has_instance_credentials() && one.access_key_id.trim().is_empty();
            !is_unset && one.path.as_ref().map_or(!bucket.needs_own_keys, |path| address.starts_with(path))
        };
        all.iter().rev().filter(applies).max_by_key(|one| one.path.as_ref().map(String::len))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bucket_gets_its_own_keys_and_not_those_of_a_similar_one() {
        let item = |path: Option<&str>, id: &str| serde_json::json!({ "path": path, "access_key_id": id, "secret_access_key": "s" });
        let all: Vec<Credentials> =
            serde_json::from_value(serde_json::json!([item(Some("s3://a/"), "own"), item(None, "any")])).unwrap();
        let id = |name: &str| {
            Credentials::of(&all, &StorePlace { address: format!("s3://{name}/etcd"), ..StorePlace::default() })
                .map(|one| one.access_key_id.as_str())
        };
        assert_eq!([id("a"), id("ab")], [Some("own"), Some("any")]);
    }
}
