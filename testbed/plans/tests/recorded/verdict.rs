//! Assertions on the result of a run.

use etcd_errors::{Code, Failure};
use etcd_facts::Outcome;
use serde_json::Value;

pub(crate) trait Verdict {
    /// Asserts a refusal with exactly these codes and all these parts, and returns its message.
    fn refused(self, codes: &[Code], parts: &[&str]) -> String;
    /// The same for a refusal that ends by saying that no host was changed.
    fn refused_unchanged(self, codes: &[Code], parts: &[&str]);
    /// Asserts success, and returns the values with the `warnings`.
    fn accepted(self) -> Value;
}

impl Verdict for Result<Outcome, Failure> {
    #[track_caller]
    fn refused(self, codes: &[Code], parts: &[&str]) -> String {
        let failure = self.unwrap_err();
        etcd_plans::assert_refused(&failure, codes, parts);
        failure.msg
    }

    #[track_caller]
    fn refused_unchanged(self, codes: &[Code], parts: &[&str]) {
        let message = self.refused(codes, parts);
        assert!(message.ends_with("Nothing was changed on any host."), "{message}");
    }

    #[track_caller]
    fn accepted(self) -> Value {
        ansible_protocol::success_result(self.unwrap(), false).into()
    }
}

/// Asserts that a string, or a list of strings, has all these parts.
#[track_caller]
pub(crate) fn says(value: &Value, parts: &[&str]) {
    let lines = value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice);
    let text = lines.iter().filter_map(Value::as_str).collect::<Vec<_>>().join("\n");
    for part in parts {
        assert!(text.contains(part), "{part:?} is missing in: {text}");
    }
}
