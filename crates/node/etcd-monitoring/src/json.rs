//! Reads the answers and the configuration of servers, whose fields may be missing.

use serde_json::Value;

/// The items of a list; none for another value.
pub(crate) fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

/// A string; empty for another value.
pub(crate) fn word(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}
