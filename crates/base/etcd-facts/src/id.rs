//! The IDs of members and clusters as text.

/// Formats an ID in hexadecimal, as etcdctl prints it.
#[must_use]
pub fn hex(id: u64) -> String {
    format!("{id:x}")
}

/// Parses an ID as etcdctl prints it, with or without `0x`.
#[must_use]
pub fn parse_id(text: &str) -> Option<u64> {
    let digits = text.strip_prefix("0x").unwrap_or(text);
    let plain = !digits.is_empty() && digits.chars().all(|digit| digit.is_ascii_hexdigit());
    if plain { u64::from_str_radix(digits, 16).ok() } else { None }
}
