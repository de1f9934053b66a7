//! The names and sizes of keys, as the report of usage prints them.

use etcd_facts::size;

/// How many characters of a name a table shows.
const MAX_NAME_LENGTH: usize = 160;

/// The name of a key or a group for people.
#[must_use]
pub fn label(name: &str) -> String {
    match name.char_indices().nth(MAX_NAME_LENGTH) {
        Some((end, _)) => format!("{}...", &name[..end]),
        None if name.is_empty() => "(no prefix)".to_owned(),
        None => name.to_owned(),
    }
}

/// A size with at least two digits, because single keys are small.
#[must_use]
pub fn bytes(count: i64) -> String {
    match count {
        ..10_000 => format!("{count} B"),
        10_000..10_000_000 => format!("{} kB", count / 1000),
        _ => size(count),
    }
}
