//! The JSON that a module prints.

use etcd_errors::Failure;
use etcd_facts::{Object, Outcome};
use serde::Serialize;
use serde_json::json;

/// Adds named values to the result of a module. Libraries return types instead.
pub trait ResultValues {
    /// Adds a value.
    #[must_use]
    fn with(self, name: &str, value: impl Serialize) -> Self;

    /// Adds each field of a struct.
    #[must_use]
    fn with_fields(self, fields: impl Serialize) -> Self;
}

impl ResultValues for Outcome {
    fn with(mut self, name: &str, value: impl Serialize) -> Self {
        let value = serde_json::to_value(value).unwrap_or_else(|error| error.to_string().into());
        self.values.insert(name.into(), value);
        self
    }

    fn with_fields(mut self, fields: impl Serialize) -> Self {
        self.values.extend(Outcome::of(false, fields).untyped().values);
        self
    }
}

/// The result of a module that has failed.
#[must_use]
pub fn failure_result(failure: Failure) -> Object {
    let mut object = *failure.details;
    object.insert("failed".into(), true.into());
    object.entry("changed").or_insert(false.into());
    object.insert("msg".into(), failure.msg.into());
    object.insert("error".into(), json!({ "kind": failure.kind }));
    with_warnings(object, failure.warnings)
}

/// The result of a module that has succeeded.
#[must_use]
pub fn success_result(outcome: Outcome, with_diff: bool) -> Object {
    let mut object = outcome.values;
    object.insert("changed".into(), outcome.changed.into());
    if with_diff && !outcome.diff.is_empty() {
        object.insert("diff".into(), json!(outcome.diff));
    }
    with_warnings(object, outcome.warnings)
}

fn with_warnings(mut object: Object, warnings: Vec<String>) -> Object {
    if !warnings.is_empty() {
        object.insert("warnings".into(), warnings.into());
    }
    object
}
