//! The options, and the keys that they name. No message has a value, because it may be a secret. Pure.

use base64::prelude::{BASE64_STANDARD, Engine};
use etcd_cluster::claim::PREFIX;
use etcd_cluster::connection::Connection;
use etcd_cluster::keyspace::kv::DesiredKeys;
use etcd_database::{Stored, StoredKeys};
use etcd_errors::Failure;
use serde::Deserialize;
use serde_json::Value;

#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub(crate) enum State {
    Present,
    Absent,
    Read,
}

#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub(super) enum Encoding {
    Text,
    Base64,
}

/// The options.
#[derive(Deserialize)]
pub struct Params {
    #[serde(flatten)]
    pub(super) connection: Connection,
    pub(super) state: State,
    key: Option<String>,
    value: Option<Value>,
    keys: Option<Value>,
    prefix: Option<String>,
    exclusive: bool,
    create_only: bool,
    pub(super) encoding: Encoding,
    pub(super) secret: bool,
    #[serde(default)]
    safeguard: Option<bool>,
}

pub(super) struct Request<'a> {
    pub(super) desired: DesiredKeys,
    /// The prefix whose other keys are deleted or read too.
    pub(super) whole: Option<&'a str>,
}

impl<'a> Request<'a> {
    pub(super) fn new(params: &'a Params) -> Result<Self, Failure> {
        if let Some(problem) = params.contradiction() {
            return Err(Failure::invalid_option(problem));
        }
        let (prefix, mut named) = (params.prefix.as_deref().unwrap_or_default(), StoredKeys::new());
        for (name, value) in params.entries()? {
            let key = format!("{prefix}{name}");
            refuse_empty(&key)?;
            if key.starts_with(PREFIX) && params.state != State::Read {
                let msg = format!("{key} is below {PREFIX}, where runs keep their locks and records: use another key");
                return Err(Failure::invalid_option(msg));
            }
            let value = if params.state == State::Present { params.bytes(&key, value)? } else { Vec::new() };
            named.insert(key.into_bytes(), Stored { value, ..Stored::default() });
        }
        let Params { create_only, safeguard, .. } = *params;
        let desired = DesiredKeys { named, present: params.state == State::Present, create_only, safeguard };
        Ok(Self { desired, whole: (params.exclusive || !params.names_keys()).then_some(prefix) })
    }
}

impl Params {
    fn names_keys(&self) -> bool {
        self.key.is_some() || self.keys.is_some()
    }

    fn contradiction(&self) -> Option<&'static str> {
        let has_prefix = self.prefix.as_ref().is_some_and(|prefix| !prefix.is_empty());
        Some(match self.state {
            State::Present if !self.names_keys() => "state=present needs key and value, or keys",
            State::Present if self.exclusive && !has_prefix => {
                "exclusive would delete all other keys of the cluster: set prefix, such as /app/"
            }
            State::Absent | State::Read if self.exclusive || self.create_only => {
                "exclusive and create_only need state=present: remove them"
            }
            // Otherwise, a variable without a value would turn the deletion of one key into that of all.
            State::Absent if self.prefix.is_some() && self.names_keys() => {
                "with state=absent, prefix deletes all keys that begin with it: use it alone, or name the keys in full"
            }
            State::Absent if !self.names_keys() && !has_prefix => {
                "prefix is empty, so all keys of the cluster would be deleted: name their start, such as /app/"
            }
            State::Present | State::Absent | State::Read => return None,
        })
    }

    /// The names with their values.
    fn entries(&self) -> Result<Vec<(String, &Value)>, Failure> {
        match &self.keys {
            None => Ok(Vec::from_iter(self.key.clone().map(|key| (key, self.value.as_ref().unwrap_or(&Value::Null))))),
            Some(Value::Object(keys)) if keys.keys().any(|name| name.contains("{{")) => Err(Failure::invalid_option(
                "a name in keys has a template, which Ansible renders only in values: put that part into prefix, or \
                 make the whole dict one expression; to keep the braces, use key",
            )),
            Some(Value::Object(keys)) => Ok(keys.iter().map(|(name, value)| (name.clone(), value)).collect()),
            Some(Value::Array(names))
                if self.state != State::Present
                    && names.iter().all(|name| name.is_string() || name.is_i64() || name.is_u64()) =>
            {
                Ok(names.iter().map(|name| (text(name), &Value::Null)).collect())
            }
            Some(_) => Err(Failure::invalid_option(
                "keys must be a dict of names and values; to delete or read them, it may be a list of strings",
            )),
        }
    }

    fn bytes(&self, key: &str, value: &Value) -> Result<Vec<u8>, Failure> {
        refuse_rounded(key, value)?;
        match (value, self.encoding) {
            (Value::Null, _) => Err(Failure::invalid_option(format!(
                "{key} has no value: use '' for an empty one, or state=absent to delete the key"
            ))),
            (_, Encoding::Text) => Ok(text(value).into_bytes()),
            (_, Encoding::Base64) => {
                BASE64_STANDARD.decode(String::from_iter(text(value).split_whitespace())).map_err(|_| {
                    Failure::invalid_option(format!(
                        "the value of {key} is not base64: encode it, or use encoding=text"
                    ))
                })
            }
        }
    }
}

/// An integer beyond 64 bits arrives as a float, without its last digits.
pub(crate) fn refuse_rounded(key: &str, value: &Value) -> Result<(), Failure> {
    match value {
        Value::Number(number)
            if number.is_f64() && number.as_f64().is_some_and(|float| float.abs() >= 2_f64.powi(63)) =>
        {
            Err(Failure::invalid_option(format!(
                "the value of {key} has a number beyond 64 bits, which would lose digits: quote it, or use the filter to_json"
            )))
        }
        Value::Array(items) => items.iter().try_for_each(|item| refuse_rounded(key, item)),
        Value::Object(items) => items.values().try_for_each(|item| refuse_rounded(key, item)),
        _ => Ok(()),
    }
}

pub(crate) fn refuse_empty(key: &str) -> Result<(), Failure> {
    if key.is_empty() {
        return Err(Failure::invalid_option("a key is empty, which etcd does not allow: give it a name"));
    }
    Ok(())
}

/// A string as it is, and anything else as JSON.
fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}
