//! The JSON that a module prints.

use etcd_errors::Failure;
use etcd_facts::{Object, Outcome};
use serde_json::json;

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
