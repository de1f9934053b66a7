//! Cluster IDs in file names.

/// How many hexadecimal digits of a cluster ID a name has.
pub(crate) const DIGITS: usize = 8;

/// What precedes the earlier IDs.
pub(crate) const FROM: &str = "from-";

/// Whether these are the earlier IDs in a name.
pub(crate) fn is_list(text: &str) -> bool {
    text.split('.').all(|id| id.len() == DIGITS && is_hex(id))
}

pub(crate) fn is_hex(text: &str) -> bool {
    text.bytes().all(|digit| matches!(digit, b'0'..=b'9' | b'a'..=b'f'))
}
