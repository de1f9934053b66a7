//! What an operation has changed, or would change.

use crate::Object;
use serde::Serialize;
use serde_json::Value;

/// The modes of a call.
#[derive(Clone, Debug, Default)]
pub struct Context {
    /// Check mode: predict changes without writing anything.
    pub check_mode: bool,
    /// Diff mode: return differences.
    pub diff: bool,
    /// The number of `-v`.
    pub verbosity: u8,
    /// The strategy of the play, such as `ansible.builtin.linear`; empty if unknown.
    pub strategy: String,
    /// Whether a lookup calls the module. Its values are then not masked.
    pub is_lookup: bool,
}

/// What a module would change.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Preview {
    /// Descriptions of the changes. Empty if there is nothing to do.
    pub changes: Vec<String>,
    /// The warnings of the module.
    pub warnings: Vec<String>,
}

/// A text before and after a change.
#[derive(Clone, Debug, Serialize, PartialEq, Eq)]
pub struct Diff {
    /// The current content.
    pub before: String,
    /// The new content.
    pub after: String,
    /// The name of the current content, usually a path.
    pub before_header: String,
    /// The name of the new content.
    pub after_header: String,
}

impl Diff {
    /// A difference without a new name.
    pub fn of(name: impl Into<String>, before: impl Into<String>, after: impl Into<String>) -> Self {
        let name = name.into();
        Self { before: before.into(), after: after.into(), before_header: name.clone(), after_header: name }
    }
}

/// What an operation changed, or in check mode would change.
#[derive(Clone, Debug, Default)]
pub struct Outcome<T = Object> {
    /// Whether anything changed.
    pub changed: bool,
    /// What the operation reports. Its fields are those of a module's result.
    pub values: T,
    /// The differences; omitted from the result without diff mode.
    pub diff: Vec<Diff>,
    /// Warnings for the user.
    pub warnings: Vec<String>,
}

impl<T> Outcome<T> {
    /// An outcome without differences and warnings.
    pub fn of(changed: bool, values: T) -> Self {
        Self { changed, values, diff: Vec::new(), warnings: Vec::new() }
    }

    /// Replaces its values.
    pub fn map<U>(self, convert: impl FnOnce(T) -> U) -> Outcome<U> {
        Outcome { changed: self.changed, values: convert(self.values), diff: self.diff, warnings: self.warnings }
    }

    /// Turns the fields of its values into names.
    pub fn untyped(self) -> Outcome
    where
        T: Serialize,
    {
        self.map(|values| match serde_json::to_value(values) {
            Ok(Value::Object(fields)) => fields,
            _ => Object::new(),
        })
    }

    /// Adds the changes and warnings of a part of the work, and returns its values.
    pub fn add<U>(&mut self, part: Outcome<U>) -> U {
        self.changed |= part.changed;
        self.diff.extend(part.diff);
        self.warnings.extend(part.warnings);
        part.values
    }

    /// Adds a remark for the user.
    pub fn warn(&mut self, warning: impl Into<String>) {
        self.warnings.push(warning.into());
    }
}

impl Outcome {
    /// An outcome without results.
    #[must_use]
    pub fn new(changed: bool) -> Self {
        Self { changed, ..Self::default() }
    }
}
