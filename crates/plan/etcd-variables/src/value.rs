//! Reads single values of a host's variables.

use etcd_facts::Object;
use serde_json::Value;
use std::path::{Path, PathBuf};

/// A variable's value as a string; none if it is unset or empty.
#[must_use]
pub fn text(variables: &Object, name: &str) -> Option<String> {
    plain(variables.get(name)?)
}

/// A string or number as a trimmed string; none if it is empty.
#[must_use]
pub fn plain(value: &Value) -> Option<String> {
    let text = etcd_config::catalogue::text(value)?;
    Some(text.trim().to_owned()).filter(|text| !text.is_empty())
}

/// A variable's value as a boolean.
#[must_use]
pub fn flag(variables: &Object, name: &str) -> Option<bool> {
    variables.get(name).and_then(etcd_facts::boolean)
}

/// The items of a list separated by commas.
pub fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(',').map(str::trim).filter(|word| !word.is_empty())
}

/// An absolute path, in which `~` is the home directory of the user who runs Ansible.
#[must_use]
pub fn full_path(text: &str) -> Option<PathBuf> {
    let path = match (text.strip_prefix("~/"), std::env::var_os("HOME")) {
        (Some(rest), Some(home)) => Path::new(&home).join(rest),
        _ => PathBuf::from(text),
    };
    path.is_absolute().then_some(path)
}
