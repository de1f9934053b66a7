//! The keys for object stores.

use crate::kind::StoreKind;
use crate::kinds::kind_of;
use crate::logins::{LoginField, StoreLogin, all_logins};
use crate::place::StorePlace;
use etcd_errors::{Advice, Failure};
use etcd_os::files::unread;
use itertools::Itertools;
use secrecy::{ExposeSecret, SecretString};
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::Path;

/// An item of `etcd_backup_credentials`, with the fields of one login.
#[derive(Clone, Debug, Deserialize)]
#[serde(try_from = "Fields")]
pub struct Credentials {
    kind: &'static StoreKind,
    login: StoreLogin,
    /// The destination, or the start of those that it applies to.
    path: Option<String>,
    fields: BTreeMap<String, SecretString>,
}

/// An item as it is written. Ansible fills in null for each field that it lacks.
type Fields = BTreeMap<String, Value>;

impl TryFrom<Fields> for Credentials {
    type Error = String;

    fn try_from(written: Fields) -> Result<Self, String> {
        let is_json = |name: &str| all_logins().flatten().any(|field| field.name == name && field.is_json);
        let mut fields = BTreeMap::<String, SecretString>::new();
        for (name, value) in written {
            let text = match value {
                Value::Null => continue,
                Value::String(text) => text,
                // Up to ansible-core 2.18, a template makes a mapping of JSON.
                Value::Object(_) if is_json(&name) => value.to_string(),
                _ => return Err(expected_fields()),
            };
            fields.insert(name, text.into());
        }
        let path = fields.remove("path").map(|path| path.expose_secret().to_owned());

        let fits = |login: &StoreLogin| {
            fields.keys().all(|name| login.iter().any(|field| field.name == name))
                && login.iter().all(|field| !field.is_required || fields.contains_key(field.name))
        };
        let login = all_logins().find(fits).ok_or_else(expected_fields)?;
        Ok(Self { kind: kind_of(login[0].kind), login, path, fields })
    }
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
        serde_json::from_slice(text).map_err(|_| {
            Failure::invalid_option(format!(
                "etcd_backup_credentials is invalid: it is a list, and {}",
                expected_fields()
            ))
        })
    }

    /// The keys for the store with this address, if the environment has the variable of a login's first field.
    ///
    /// # Errors
    ///
    /// If a variable names a file that cannot be read.
    pub fn from_environment(address: &str) -> Result<Option<Self>, Failure> {
        let variable = |field: &LoginField| std::env::var(field.variable).ok().filter(|value| !value.is_empty());
        let kind = kind_of(address);
        let Some(login) = kind.logins().find(|login| variable(&login[0]).is_some()) else { return Ok(None) };

        let mut fields = BTreeMap::new();
        for (field, mut value) in login.iter().filter_map(|field| Some((field, variable(field)?))) {
            if field.is_json {
                let read = std::fs::read_to_string(&value);
                value = read.map_err(|error| unread(Path::new(&value), error).context(field.variable))?;
            }
            fields.insert(field.name.to_owned(), value.into());
        }
        let server = kind.sends_secret.then(|| address.split('/').take(3).join("/"));
        Ok(Some(Self { kind, login, path: server, fields }))
    }

    /// The login that the store's own programs would take from the user's home directory.
    #[must_use]
    pub fn of_user(address: &str) -> Option<Self> {
        let (name, value) = (kind_of(address).user_login)()?;
        Self::try_from(Fields::from([(name.to_owned(), value.into())])).ok()
    }

    /// The value of a field, without the white space around it.
    pub(crate) fn field(&self, name: &str) -> Option<&str> {
        Some(self.fields.get(name)?.expose_secret().trim())
    }

    /// Whether the bucket gets the same keys from both lists.
    #[must_use]
    pub fn are_same(some: &[Self], others: &[Self], bucket: &StorePlace) -> bool {
        let field = |all, name| Self::of(all, bucket)?.field(name);
        bucket.kind().logins().flatten().all(|LoginField { name, .. }| field(some, name) == field(others, name))
    }

    /// The keys for a bucket. Fails if it needs some and has none, and for keys that no request can carry.
    pub(crate) fn usable<'a>(all: &'a [Self], bucket: &StorePlace) -> Result<Option<&'a Self>, Failure> {
        let Some(keys) = Self::of(all, bucket) else {
            return if bucket.needs_login() { Err(missing(all, bucket)) } else { Ok(None) };
        };

        let source = Advice::SetStoreLogin(&bucket.address);
        for LoginField { name, is_required, is_json, .. } in keys.login {
            let value = keys.field(name).unwrap_or_default();
            if *is_required && value.is_empty() {
                return Err(bucket.unusable(format_args!("its {name} in {source} is empty")));
            } else if !is_json && value.contains(char::is_control) {
                return Err(bucket.unusable(format_args!("its {name} in {source} has several lines")));
            }
        }
        Ok(Some(keys))
    }

    /// The keys of its kind with the longest path that the bucket begins with. They take precedence over `instance_credentials`.
    pub(crate) fn of<'a>(all: &'a [Self], bucket: &StorePlace) -> Option<&'a Self> {
        all.iter().rev().filter(|one| one.applies_to(bucket)).max_by_key(|one| one.path.as_ref().map(String::len))
    }

    fn applies_to(&self, bucket: &StorePlace) -> bool {
        // An empty variable, as on a machine with a role of its own.
        let first = self.field(self.login[0].name);
        let is_unset = bucket.has_instance_credentials() && first == Some("");

        let (path, address) = (Path::new(self.path.as_deref().unwrap_or_default()), Path::new(&bucket.address));
        let names_server = path.iter().count() > 1;
        let is_meant = address.starts_with(path)
            && (names_server || !self.kind.sends_secret)
            && (self.path.is_some() || !bucket.needs_own_login);
        self.kind.start == bucket.kind().start && is_meant && !is_unset
    }
}

fn missing(all: &[Credentials], bucket: &StorePlace) -> Failure {
    let (kind, address) = (bucket.kind(), bucket.address.as_str());
    let mut msg = format!("there are no keys for {bucket}: set {}", Advice::SetStoreLogin(address));
    if all.iter().any(|other| other.kind.start == kind.start) {
        msg = format!("{msg} for it (no item has a path that covers it, such as {address})");
    }
    if kind.options.contains(&"instance_credentials") {
        let option = Advice::SetStoreOption { address, name: "instance_credentials", value: "true" };
        msg = format!("{msg}, or give the destination {option}");
    }
    Failure::invalid_option(msg)
}

/// What an item must have. It shows nothing of the wrong one, where even a name may be a secret.
fn expected_fields() -> String {
    let name = |field: &LoginField| format!("{}{}", field.name, if field.is_required { "" } else { " (optional)" });
    let logins = all_logins().map(|login| login.iter().map(name).join(", "));
    format!("each item has only these fields, in quotes: path (optional), and {}", logins.format("; or "))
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

    fn in_s3() -> StorePlace {
        StorePlace { address: "s3://a/etcd".into(), ..StorePlace::default() }
    }

    fn keys(kind: &'static StoreKind, path: Option<&str>) -> [Credentials; 1] {
        [Credentials {
            kind,
            login: all_logins().next().unwrap(),
            path: path.map(String::from),
            fields: BTreeMap::new(),
        }]
    }

    #[test]
    fn the_keys_of_another_kind_do_not_apply() {
        assert!(Credentials::of(&keys(kind_of("host:/"), None), &in_s3()).is_none());
    }

    #[test]
    fn keys_for_another_path_are_named_as_the_cause() {
        let failure = Credentials::usable(&keys(kind_of("s3://"), Some("s3://b")), &in_s3()).unwrap_err();
        assert!(failure.msg.contains("no item has a path that covers it"), "{failure}");
    }

    #[test]
    fn a_secret_that_is_sent_goes_only_to_its_path() {
        let kind = Box::leak(Box::new(StoreKind { sends_secret: true, ..*kind_of("s3://") }));
        let applies = [None, Some(""), Some("s3://"), Some("s3://b"), Some("s3://a")]
            .map(|path| Credentials::of(&keys(kind, path), &in_s3()).is_some());
        assert_eq!(applies, [false, false, false, false, true]);
    }

    #[test_case::test_case("SECRET\n", None; "the last line break of a file")]
    #[test_case::test_case("SECRET\nSECRET", Some("has several lines"); "two lines")]
    #[test_case::test_case(" ", Some("is empty"); "a blank")]
    fn a_secret_has_one_line(secret: &str, problem: Option<&str>) {
        let item = serde_json::json!([{ "access_key_id": "id", "secret_access_key": secret }]);
        let all: Vec<Credentials> = serde_json::from_value(item).unwrap();
        let expected = problem.map(|problem| {
            format!("cannot use s3://a/etcd: its secret_access_key in etcd_backup_credentials {problem}")
        });
        assert_eq!(Credentials::usable(&all, &in_s3()).err().map(|failure| failure.msg), expected);
    }

    #[test_case::test_case(r#"{"access_key_id": "id", "secret_access_key": "SECRET", "other": null}"#, true; "an unknown field without a value")]
    #[test_case::test_case(r#"{"access_key_id": "id", "secret_access_key": "SECRET", "session_token": null}"#, true; "no token")]
    #[test_case::test_case(r#"{"service_account_key": {"private_key": "SECRET"}}"#, true; "a key that has become a mapping")]
    #[test_case::test_case(r#"{"account_key": "SECRET", "sas_token": "SECRET"}"#, false; "two logins")]
    #[test_case::test_case(r#"{"secret_access_key": "SECRET"}"#, false; "a missing field")]
    #[test_case::test_case(r#"{"access_key_id": "id", "secret_access_key": "s", "SECRET": "s"}"#, false; "an unknown field")]
    #[test_case::test_case(r#"{"access_key_id": 7, "secret_access_key": "SECRET"}"#, false; "a number")]
    #[test_case::test_case(r#"{"path": "s3://SECRET"}"#, false; "only a path")]
    fn an_item_has_the_fields_of_one_kind(item: &str, is_valid: bool) {
        let problem = Credentials::parse(format!("[{item}]").as_bytes()).err().map(|failure| failure.msg);
        assert_eq!(problem.is_none(), is_valid);
        if let Some(problem) = problem {
            assert!(
                problem.contains("access_key_id, secret_access_key, session_token (optional)")
                    && !problem.contains("SECRET"),
                "{problem}"
            );
        }
    }
}
