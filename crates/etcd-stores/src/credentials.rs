//! The keys for object stores.

use ansible_protocol::Failure;
use etcd_variables::Bucket;
use secrecy::SecretString;
use serde::Deserialize;
use std::path::Path;

/// An item of `etcd_backup_credentials`.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Credentials {
    /// The destination, or the start of those that it applies to.
    path: Option<String>,
    pub(crate) access_key_id: String,
    pub(crate) secret_access_key: SecretString,
    pub(crate) session_token: Option<SecretString>,
}

impl Credentials {
    /// Reads the list in a file; empty without one.
    ///
    /// # Errors
    ///
    /// Fails if it cannot be read or parsed. The message has nothing of its content.
    pub fn read(path: &Path) -> Result<Vec<Self>, Failure> {
        let text = etcd_host::files::existing(std::fs::read(path))
            .map_err(|error| Failure::io(format_args!("read {}", path.display()), error))?;
        serde_json::from_slice(text.as_deref().unwrap_or(b"[]")).map_err(|_| {
            Failure::invalid_option(format!("{} is invalid: each item of etcd_backup_credentials has access_key_id and secret_access_key in quotes, and may have only session_token and path besides", path.display()))
        })
    }

    /// Those with the longest path that the bucket begins with.
    pub(crate) fn of<'a>(all: &'a [Self], bucket: &Bucket) -> Option<&'a Self> {
        let address = bucket.to_string();
        let applies = |one: &&Self| one.path.as_ref().is_none_or(|path| Path::new(&address).starts_with(path));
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
            Credentials::of(&all, &Bucket { name: name.into(), prefix: "etcd".into(), ..Bucket::default() })
                .map(|one| one.access_key_id.as_str())
        };
        assert_eq!([id("a"), id("ab")], [Some("own"), Some("any")]);
    }
}
