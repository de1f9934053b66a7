//! Compares a rule that a server has loaded with the one in its file.
//!
//! Prometheus reports an expression in its own notation, with `1e+06` for `1e6` and sorted labels. Variables change only its numbers.

use crate::json::word;
use itertools::Itertools;
use serde_json::Value;

const UNITS: [(char, u32); 5] = [('w', 604_800), ('d', 86_400), ('h', 3600), ('m', 60), ('s', 1)];

/// Whether the rule of the server's API has the thresholds, the duration, the labels and the texts of the written one.
pub(crate) fn is_same(loaded: &Value, written: &Value) -> bool {
    numbers(word(&loaded["query"])) == numbers(word(&written["expr"]))
        && loaded["duration"].as_f64().unwrap_or(0.0).to_bits() == seconds(word(&written["for"])).to_bits()
        && loaded["labels"]["severity"] == written["labels"]["severity"]
        && loaded["annotations"] == written["annotations"]
}

/// The numbers of an expression outside of its strings. Durations are not among them.
fn numbers(expression: &str) -> Vec<f64> {
    let outside = expression.split('"').step_by(2).join(" ");
    let tokens = outside.split(|letter: char| !letter.is_alphanumeric() && !"_.+-".contains(letter));
    let numeric = tokens.filter(|token| token.starts_with(|letter: char| letter.is_ascii_digit()));
    numeric.filter_map(|token| token.parse().ok()).collect()
}

/// A duration such as `1h30m`.
fn seconds(duration: &str) -> f64 {
    let parts = duration.split_inclusive(UNITS.map(|(unit, _)| unit));
    parts.filter_map(part).fold(0.0, |sum, seconds| sum + seconds)
}

fn part(text: &str) -> Option<f64> {
    UNITS.iter().find_map(|(unit, seconds)| Some(text.strip_suffix(*unit)?.parse::<f64>().ok()? * f64::from(*seconds)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use test_case::test_case;

    #[test_case("expr", json!("free{z=\"9\", a=\"1\"}[5m] < 128 * 1e6") => true; "another notation")]
    #[test_case("expr", json!("free{z=\"9\", a=\"1\"}[5m] < 256 * 1e6") => false; "another threshold")]
    #[test_case("for", json!("1h30m") => true; "the same duration")]
    #[test_case("for", Value::Null => false; "no duration")]
    #[test_case("labels", json!({ "severity": "page" }) => false; "another severity")]
    fn only_what_a_variable_changes_counts(key: &str, value: Value) -> bool {
        let labels = json!({ "severity": "info" });
        let loaded = json!({ "query": "free{a=\"1\",z=\"9\"}[5m] < 128 * 1e+06", "duration": 5400, "labels": labels });
        let mut written = json!({ "expr": "free[5m] < 128 * 1000000", "for": "90m", "labels": labels });
        written[key] = value;
        is_same(&loaded, &written)
    }
}
