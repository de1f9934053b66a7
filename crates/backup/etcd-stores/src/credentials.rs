//! The keys for object stores.

use crate::kinds::{self, KEY_FIELDS};
use crate::place::StorePlace;
use etcd_errors::Failure;
use secrecy::{ExposeSecret, SecretString};
use serde::Deserialize;
use std::collections::BTreeMap;
use std::path::Path;

/// A field of the keys for one kind of store.
#[derive(Debug)]
pub struct KeyField {
    /// What the addresses of that kind begin with.
    pub kind: &'static str,
    /// Its name in an item of `etcd_backup_credentials`. No other kind has it, so no store gets the keys of another kind.
    pub name: &'static str,
    /// The variable of the environment that gives it to the command line.
    pub variable: &'static str,
    /// Whether the keys are incomplete without it.
    pub is_required: bool,
    /// Whether Ansible must hide it. A name must not be hidden, because it may also be part of a path.
    pub is_secret: bool,
}

/// An item of `etcd_backup_credentials`.
#[derive(Clone, Debug, Deserialize)]
pub struct Credentials {
    /// The destination, or the start of those that it applies to.
    pub(crate) path: Option<String>,
    #[serde(flatten)]
    pub(crate) fields: BTreeMap<String, Option<SecretString>>,
}

impl Credentials {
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
        let all = serde_json::from_slice::<Vec<Self>>(text).ok();
        all.filter(|all| all.iter().all(Self::has_kind)).ok_or_else(|| Failure::invalid_option(invalid()))
    }

    fn has_kind(&self) -> bool {
        KEY_FIELDS.iter().any(|field| self.is_for(field.kind))
    }

    /// The value of a field, without the white space around it.
    pub(crate) fn field(&self, name: &str) -> Option<&str> {
        Some(self.fields.get(name)?.as_ref()?.expose_secret().trim())
    }

    /// Whether it has all fields that the kind with this address requires, and no others than those of that kind.
    fn is_for(&self, address: &str) -> bool {
        let own = || kinds::key_fields(address);
        self.fields.iter().all(|(name, value)| value.is_none() || own().any(|field| field.name == name))
            && own().all(|field| !field.is_required || self.field(field.name).is_some())
    }

    /// Whether the bucket gets the same keys from both lists.
    #[must_use]
    pub fn are_same(some: &[Self], others: &[Self], bucket: &StorePlace) -> bool {
        let field = |all, name| Self::of(all, bucket)?.field(name);
        kinds::key_fields(&bucket.address).all(|KeyField { name, .. }| field(some, name) == field(others, name))
    }

    /// The keys for a bucket, if there are any. Fails for keys that no request can carry.
    pub(crate) fn usable<'a>(all: &'a [Self], bucket: &StorePlace) -> Result<Option<&'a Self>, String> {
        all.iter().all(Self::has_kind).then_some(()).ok_or_else(invalid)?;
        let Some(keys) = Self::of(all, bucket) else { return Ok(None) };

        for KeyField { name, is_required, .. } in kinds::key_fields(&bucket.address) {
            let value = keys.field(name).unwrap_or_default();
            if *is_required && value.is_empty() {
                return Err(format!("its {name} in etcd_backup_credentials is empty"));
            } else if value.contains(char::is_control) {
                return Err(format!("its {name} in etcd_backup_credentials has several lines"));
            }
        }
        Ok(Some(keys))
    }

    /// The keys of its kind with the longest path that the bucket begins with. They take precedence over `instance_credentials`.
    pub(crate) fn of<'a>(all: &'a [Self], bucket: &StorePlace) -> Option<&'a Self> {
        let address = Path::new(&bucket.address);
        let applies = |one: &&Self| {
            // An empty variable, as on a machine with a role of its own.
            let first = kinds::key_fields(&bucket.address).next().and_then(|field| one.field(field.name));
            let is_unset = bucket.has_instance_credentials() && first == Some("");
            one.is_for(&bucket.address)
                && !is_unset
                && one.path.as_ref().map_or(!bucket.needs_own_keys, |path| address.starts_with(path))
        };
        all.iter().rev().filter(applies).max_by_key(|one| one.path.as_ref().map(String::len))
    }
}

fn invalid() -> String {
    let name = |field: &KeyField| Some(format!("{}{}", if field.is_required { "" } else { "perhaps " }, field.name));
    let fields = kinds::named_key_fields(name);
    format!(
        "etcd_backup_credentials is invalid: it is a list, and each item has only {fields}, and perhaps path, all in quotes"
    )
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
                .and_then(|one| one.field("access_key_id"))
        };
        assert_eq!([id("a"), id("ab")], [Some("own"), Some("any")]);
    }

    #[test]
    fn keys_with_the_fields_of_another_kind_do_not_apply() {
        let all: Vec<Credentials> = serde_json::from_str(r#"[{"user": "name", "password": "SECRET"}]"#).unwrap();
        assert!(Credentials::of(&all, &StorePlace { address: "s3://a".into(), ..StorePlace::default() }).is_none());
    }

    #[test_case::test_case(r#"{"access_key_id": "id", "secret_access_key": "SECRET", "session_token": null}"#, true; "no token")]
    #[test_case::test_case(r#"{"secret_access_key": "SECRET"}"#, false; "a missing field")]
    #[test_case::test_case(r#"{"access_key_id": "id", "secret_access_key": "s", "SECRET": "s"}"#, false; "an unknown field")]
    #[test_case::test_case(r#"{"access_key_id": 7, "secret_access_key": "SECRET"}"#, false; "a number")]
    #[test_case::test_case(r#"{"path": "s3://SECRET"}"#, false; "only a path")]
    fn an_item_has_the_fields_of_one_kind(item: &str, is_valid: bool) {
        let problem = Credentials::parse(format!("[{item}]").as_bytes()).err().map(|failure| failure.msg);
        let expected = "etcd_backup_credentials is invalid: it is a list, and each item has only access_key_id and secret_access_key \
                        and perhaps session_token, and perhaps path, all in quotes";
        assert_eq!(problem.as_deref(), (!is_valid).then_some(expected));
    }
}
