//! A value that was read, or the reason why it could not be.

use serde::{Deserialize, Serialize};

/// A value that was read, or the reason why it could not be.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum Fact<T> {
    /// The value.
    Known(T),
    /// The reason why it could not be read.
    Unknown(String),
}

impl<T> Default for Fact<T> {
    fn default() -> Self {
        Self::Unknown("it was not read".to_owned())
    }
}

impl<T> Fact<T> {
    /// The value, if it could be read.
    pub fn known(&self) -> Option<&T> {
        match self {
            Self::Known(value) => Some(value),
            Self::Unknown(_) => None,
        }
    }

    /// The reason why it could not be read.
    pub fn unknown(&self) -> Option<&str> {
        match self {
            Self::Known(_) => None,
            Self::Unknown(reason) => Some(reason),
        }
    }
}

impl<T, E: std::fmt::Display> From<Result<T, E>> for Fact<T> {
    fn from(result: Result<T, E>) -> Self {
        result.map_or_else(|error| Self::Unknown(error.to_string()), Self::Known)
    }
}

/// For fields that are left out while they have their default.
pub(crate) fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

/// Serializes the facts of a file that may not exist: `null` if it is missing, an object with only `error` if it cannot
/// be read, and its facts otherwise.
pub(crate) mod of_file {
    use super::Fact;
    use serde::de::{DeserializeOwned, Error};
    use serde::{Deserialize, Deserializer, Serialize, Serializer};
    use serde_json::{Value, json};

    pub(crate) fn serialize<T: Serialize, S: Serializer>(
        fact: &Option<Fact<T>>,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        match fact {
            None => serializer.serialize_none(),
            Some(Fact::Known(value)) => serializer.serialize_some(value),
            Some(Fact::Unknown(error)) => serializer.serialize_some(&json!({ "error": error })),
        }
    }

    pub(crate) fn deserialize<'de, T: DeserializeOwned, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Option<Fact<T>>, D::Error> {
        let Some(value) = Option::<Value>::deserialize(deserializer)? else { return Ok(None) };
        let fact = match value.get("error") {
            Some(error) => String::deserialize(error).map(Fact::Unknown),
            None => T::deserialize(value).map(Fact::Known),
        };
        fact.map(Some).map_err(D::Error::custom)
    }
}
