//! The names and numbers of the fields of all built-in kinds. `cargo xtask kubernetes` writes their table, and describes its format.

use std::collections::HashMap;
use std::sync::LazyLock;

static MESSAGES: LazyLock<HashMap<&str, Vec<Field>>> = LazyLock::new(|| read(include_str!("kubernetes.txt")));

/// A field of a message.
#[derive(Debug)]
pub(crate) struct Field {
    pub(crate) number: u64,
    /// Its name in JSON.
    pub(crate) name: &'static str,
    /// A scalar such as `string`, or the name of a message.
    pub(crate) kind: &'static str,
    pub(crate) shape: Shape,
    /// Whether JSON leaves it out if it is empty, 0 or false.
    pub(crate) omits_zero: bool,
    /// Whether JSON has `null` if it is missing.
    pub(crate) is_nullable: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Shape {
    One,
    List,
    Map,
    /// In JSON, its fields are those of its parent.
    Inline,
}

/// The fields of a message such as `apps/v1.Deployment`.
pub(crate) fn fields(message: &str) -> Option<&'static [Field]> {
    MESSAGES.get(message).map(Vec::as_slice)
}

/// Whether a word in lower case is the singular or the plural of a built-in kind.
#[must_use]
pub fn is_built_in_resource(word: &str) -> bool {
    let kinds = MESSAGES.iter().filter(|(_, fields)| fields.iter().any(|field| field.name == "metadata"));
    kinds.filter_map(|(message, _)| Some(message.rsplit_once('.')?.1.to_lowercase())).any(|kind| {
        matches!(word.strip_prefix(&kind), Some("" | "s" | "es"))
            || kind.strip_suffix('y').is_some_and(|stem| word.strip_prefix(stem) == Some("ies"))
    })
}

fn read(table: &'static str) -> HashMap<&'static str, Vec<Field>> {
    let messages = table.split("\n\n").filter(|paragraph| !paragraph.starts_with('#')).map(str::lines);
    messages.filter_map(|mut lines| Some((lines.next()?, lines.filter_map(field).collect()))).collect()
}

fn field(line: &'static str) -> Option<Field> {
    let words = Vec::from_iter(line.split(' '));
    let [number, name, kind, flags @ ..] = words.as_slice() else { return None };
    let shape = match flags.first() {
        Some(&"list") => Shape::List,
        Some(&"map") => Shape::Map,
        Some(&"inline") => Shape::Inline,
        _ => Shape::One,
    };
    let (omits_zero, is_nullable) = (flags.contains(&"omitzero"), flags.contains(&"nullable"));
    Some(Field { number: number.parse().ok()?, name, kind, shape, omits_zero, is_nullable })
}
