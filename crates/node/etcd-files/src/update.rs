//! Sets keys in the JSON settings of scheduled jobs, and keeps all others.

use etcd_facts::Object;

/// The text with these values for the keys that it has. It stays byte for byte if they are the same already.
///
/// # Errors
///
/// Fails if the text is no JSON object.
pub(crate) fn keys(text: String, values: &Object) -> Result<String, serde_json::Error> {
    let present: Object = serde_json::from_str(&text)?;
    let mut updated = present.clone();
    updated.extend(values.clone().into_iter().filter(|(key, _)| present.contains_key(key)));
    if updated == present { Ok(text) } else { Ok(serde_json::to_string_pretty(&updated)? + "\n") }
}
