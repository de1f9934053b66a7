//! Compares two values line by line.

use crate::objects::object::DecodedValue;
use similar::{Algorithm, capture_diff_slices_deadline, group_diff_ops};
use std::time::{Duration, Instant};

/// How many unchanged lines are shown around a change.
const CONTEXT: usize = 3;
/// After this time, the result is still right, but may have more lines than it needs.
const PATIENCE: Duration = Duration::from_secs(1);

/// A value as lines of text. An object is YAML, without `managedFields`.
#[must_use]
pub fn lines(value: &[u8]) -> Vec<String> {
    let text = match (DecodedValue::of(value), str::from_utf8(value)) {
        (DecodedValue::Object(object), _) => object.without_managed_fields().yaml(),
        (DecodedValue::Opaque(what), _) => format!("# the value is {what}"),
        (DecodedValue::Other, Ok(text)) => return text.split('\n').map(str::to_owned).collect(),
        (DecodedValue::Other, Err(_)) => value.escape_ascii().to_string(),
    };
    text.lines().map(str::to_owned).collect()
}

/// The [`lines`] that differ, after `-` and `+`, among some that do not. `None` stands for a key that does not exist.
#[must_use]
pub fn difference(before: Option<&[u8]>, after: Option<&[u8]>) -> Vec<String> {
    let [old, new] = [before, after].map(|value| value.map(lines).unwrap_or_default());
    if old == new {
        let remark = match DecodedValue::of(after.unwrap_or_default()) {
            _ if before == after => "the value is the same".to_owned(),
            DecodedValue::Opaque(what) => format!("both values are {what}"),
            DecodedValue::Object(_) | DecodedValue::Other => "only managedFields or the encoding differ".to_owned(),
        };
        return vec![format!("# {remark}")];
    }

    let steps = capture_diff_slices_deadline(Algorithm::Myers, &old, &new, Some(Instant::now() + PATIENCE));
    let mut shown = Vec::new();
    for group in group_diff_ops(steps, CONTEXT) {
        shown.extend((!shown.is_empty()).then(|| "...".to_owned()));
        for change in group.iter().flat_map(|step| step.iter_changes(&old, &new)) {
            shown.push(format!("{} {}", change.tag(), change.value_ref()));
        }
    }
    shown
}
