//! Keys and values as text. Any client of the cluster chooses them, so a terminal or Jinja must not act on them.

use etcd_facts::changes::Scope;
use etcd_facts::key_names::{self, exact, is_printable};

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

    /// The key, or the start of a long one.
    pub(super) fn scope(&self) -> Scope {
        if self.size < SHOWN { Scope::Key(exact(&self.start)) } else { Scope::of_prefix(&self.start) }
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
    key_names::escaped(bytes, |before, character| match character {
        '{' | '%' | '#' => before.ends_with('{'),
        _ => character == '\\' || !is_printable(character),
    })
}
