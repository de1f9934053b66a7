//! Which keys the user means. The history, its undo and putting keys back share it.

use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;
use serde_with::{As, DefaultOnNull};
use std::fmt::{self, Display, Formatter};

/// The keys that meet all conditions that are set. Keys and the prefix are [names](crate::key_names).
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
#[serde(default)]
pub struct KeySelection {
    /// Exactly these keys.
    #[serde(rename = "key", deserialize_with = "one_or_more")]
    pub keys: Vec<String>,
    /// The start of the keys. With a namespace or an object, the `--etcd-prefix` of the API server.
    #[serde(alias = "key_prefix", deserialize_with = "As::<DefaultOnNull>::deserialize")]
    pub prefix: String,
    /// A namespace of Kubernetes.
    pub namespace: Option<String>,
    /// An object of Kubernetes, as `RESOURCE/NAME`.
    pub object: Option<String>,
    /// Only what has changed between the source and this revision, as in one row of the history.
    pub until_revision: Option<i64>,
}

/// A string is one key, because a key may have commas.
fn one_or_more<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<String>, D::Error> {
    let key = |value| match value {
        Value::String(text) if !text.is_empty() => Ok(text),
        Value::Number(number) => Ok(number.to_string()),
        other => Err(serde::de::Error::custom(format!("{other} is no key: name one, or a list of them"))),
    };
    match Value::deserialize(deserializer)? {
        Value::Array(items) => items.into_iter().map(key).collect(),
        one if one.is_null() || one == "" => Ok(Vec::new()),
        one => Ok(vec![key(one)?]),
    }
}

impl KeySelection {
    /// The same without the empty strings that stand for unset variables.
    #[must_use]
    pub fn normalized(&self) -> Self {
        let [namespace, object] =
            [&self.namespace, &self.object].map(|name| name.clone().filter(|name| !name.is_empty()));
        Self { namespace, object, ..self.clone() }
    }

    /// Whether no condition is set.
    #[must_use]
    pub fn is_unset(&self) -> bool {
        self.normalized() == Self::default()
    }

    /// The variables of the roles that express it.
    #[must_use]
    pub fn variables(&self) -> Vec<(&'static str, Value)> {
        let keys = match self.keys.as_slice() {
            [] => Value::Null,
            [key] => key.as_str().into(),
            keys => keys.into(),
        };
        let all = [
            ("etcd_restore_key", keys),
            ("etcd_restore_object", self.object.clone().into()),
            ("etcd_restore_namespace", self.namespace.clone().into()),
            ("etcd_restore_prefix", self.prefix.clone().into()),
            ("etcd_restore_until", self.until_revision.into()),
        ];
        all.into_iter().filter(|(_, value)| !value.is_null() && value != "").collect()
    }
}

/// The words after "keys".
impl Display for KeySelection {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        match (&self.object, &self.namespace) {
            _ if !self.keys.is_empty() => write!(formatter, "named {}", self.keys.join(" or ")),
            (Some(object), Some(namespace)) => write!(formatter, "of {object} in namespace {namespace}"),
            (Some(object), None) => write!(formatter, "of {object}"),
            (None, Some(namespace)) => write!(formatter, "of namespace {namespace}"),
            (None, None) if self.prefix.is_empty() => write!(formatter, "in all"),
            (None, None) => write!(formatter, "that begin with {}", self.prefix),
        }
    }
}
