//! Keys and values as text. Any client of the cluster chooses them, so a terminal or Jinja must not act on them.

use etcd_facts::changes::Scope;

/// How many bytes of a key or a value are shown.
pub(super) const SHOWN: usize = 4096;

/// The start of a key or a value.
pub(super) struct Excerpt {
    start: Vec<u8>,
    size: usize,
}

impl Excerpt {
    pub(super) fn of(bytes: &[u8]) -> Self {
        Self { start: bytes[..bytes.len().min(SHOWN)].to_vec(), size: bytes.len() }
    }

    /// The key, or as much of its start as a variable can hold.
    pub(super) fn scope(&self) -> Scope {
        match settable(&self.start) {
            key if key.len() == self.size && self.size < SHOWN => Scope::Key(key.into()),
            prefix => Scope::Prefix(prefix.into()),
        }
    }

    pub(super) fn shown(&self) -> String {
        match self.size - self.start.len() {
            0 => escaped(&self.start),
            rest => format!("{}... ({rest} more bytes)", escaped(&self.start)),
        }
    }
}

/// Escapes what cannot be printed, and the delimiters that open Jinja.
pub(super) fn escaped(bytes: &[u8]) -> String {
    let mut text = String::new();
    for chunk in bytes.utf8_chunks() {
        for character in chunk.valid().chars() {
            match character {
                '{' | '%' | '#' if text.ends_with('{') => text += &format!("\\x{:02x}", u32::from(character)),
                _ if character != '\\' && is_printable(character) => text.push(character),
                _ => text += &character.to_string().as_bytes().escape_ascii().to_string(),
            }
        }
        text += &chunk.invalid().escape_ascii().to_string();
    }
    text
}

/// As much of a prefix as reaches a module unchanged through `-e`, where Ansible evaluates templates.
pub(super) fn settable(prefix: &[u8]) -> &str {
    let text = prefix.utf8_chunks().next().map_or("", |chunk| chunk.valid());
    let end = text.find(|character| !is_printable(character) || matches!(character, '{' | '}'));
    text[..end.unwrap_or(text.len())].trim_end()
}

fn is_printable(character: char) -> bool {
    character.is_ascii_graphic() || character.escape_debug().len() == 1
}
