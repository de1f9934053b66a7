//! Conversion of values to the types that etcd expects. Templated values may arrive as strings: ansible-core up to 2.18
//! does not keep their types.

use super::{ConfigKey, KEYS, ValueKind};
use etcd_errors::nearest;
use etcd_facts::{Object, abridged};
use itertools::Itertools;
use serde_json::Value;

/// Durations below 1 ms are rejected, because they are numbers of seconds or milliseconds without a unit.
const SHORTEST: i64 = 1_000_000;

/// Converts a value to the type that etcd expects in the file.
///
/// # Errors
///
/// Returns the problem, as the rest of a sentence that starts with the key: `must be a whole number, got "many"`.
pub fn coerce(kind: ValueKind, value: &Value) -> Result<Value, String> {
    let wrong = |wanted: &str| format!("must be {wanted}, got {}", abridged(value));
    match kind {
        ValueKind::Bool => boolean(value).map(Value::Bool).ok_or_else(|| wrong("true or false")),
        ValueKind::Int => whole(value).map(Value::from).ok_or_else(|| wrong("a whole number")),
        ValueKind::Uint => match whole(value) {
            Some(number) if number >= 0 => Ok(number.into()),
            Some(number) => Err(format!("must not be negative, got {number}")),
            None => Err(wrong("a whole number")),
        },
        ValueKind::Duration => duration(value),
        ValueKind::Text => text(value).map(Value::from).ok_or_else(|| wrong("a string (in quotes)")),
        ValueKind::OneOf(choices) => {
            let text = text(value).ok_or_else(|| wrong("a string (in quotes)"))?;
            if choices.contains(&text.as_str()) {
                return Ok(text.into());
            }
            let hint = nearest(&text, choices.iter().copied()).filter(|near| !near.is_empty());
            let hint = hint.map(|near| format!(", did you mean {near}?")).unwrap_or_default();
            let choices = choices.iter().copied().filter(|choice| !choice.is_empty()).join(", ");
            Err(format!("must be one of {choices}, got \"{text}\"{hint}"))
        }
        ValueKind::Texts => list(value).map(Value::from).ok_or_else(|| wrong("a list of strings")),
        ValueKind::Commas | ValueKind::Urls => {
            list(value).map(|parts| parts.join(",").into()).ok_or_else(|| wrong("a string"))
        }
        ValueKind::Pairs => paired(value).map(Value::from).ok_or_else(|| wrong("a string name=value,...")),
        ValueKind::Section(keys) => match value {
            Value::Object(entries) => Ok(Value::Object(normalise_section(keys, entries))),
            _ => Err(wrong("a mapping")),
        },
    }
}

/// Converts all values to the types that etcd expects, and sorts the keys in the order of the catalogue. Keys without a
/// value are removed, unknown keys come last, and invalid values are left unchanged.
#[must_use]
pub fn normalise(config: &Object) -> Object {
    normalise_section(KEYS, config)
}

fn normalise_section(keys: &[ConfigKey], config: &Object) -> Object {
    let given = |name: &str| config.get(name).filter(|value| !value.is_null());
    let mut normal: Object = keys
        .iter()
        .filter_map(|key| given(key.name).map(|value| (key, value)))
        .map(|(key, value)| (key.name.to_owned(), coerce(key.kind, value).unwrap_or_else(|_| value.clone())))
        .collect();
    let rest = config.iter().filter(|(name, value)| !value.is_null() && !normal.contains_key(*name));
    normal.extend(rest.sorted_by_key(|(name, _)| *name).map(|(name, value)| (name.clone(), value.clone())));
    normal
}

/// Splits `name=value,name=value` into pairs.
#[must_use]
pub fn pairs(text: &str) -> Vec<(String, String)> {
    text.split(',')
        .map(str::trim)
        .filter(|part| !part.is_empty())
        .map(|part| part.split_once('=').unwrap_or((part, "")))
        .map(|(name, value)| (name.trim().to_owned(), value.trim().to_owned()))
        .collect()
}

fn boolean(value: &Value) -> Option<bool> {
    match value {
        Value::Bool(yes) => Some(*yes),
        Value::String(text) => match text.trim().to_ascii_lowercase().as_str() {
            "true" | "yes" | "on" => Some(true),
            "false" | "no" | "off" => Some(false),
            _ => None,
        },
        _ => None,
    }
}

fn whole(value: &Value) -> Option<i64> {
    match value {
        Value::Number(number) => number.as_i64(),
        Value::String(text) => text.trim().parse().ok(),
        _ => None,
    }
}

/// A string or a number as a string. Booleans are rejected: they may come from an unquoted `on` or `no`, whose original spelling is lost.
pub fn text(value: &Value) -> Option<String> {
    match value {
        Value::String(text) => Some(text.clone()),
        Value::Number(number) => Some(number.to_string()),
        _ => None,
    }
}

/// The strings of a list, or of a comma-separated string.
fn list(value: &Value) -> Option<Vec<String>> {
    match value {
        Value::Array(items) => items.iter().map(text).collect(),
        Value::String(text) => {
            Some(text.split(',').map(str::trim).filter(|part| !part.is_empty()).map(str::to_owned).collect())
        }
        _ => None,
    }
}

/// Builds `name=value,...` from a string, a list, or a mapping whose values may be lists.
fn paired(value: &Value) -> Option<String> {
    let Value::Object(entries) = value else { return Some(list(value)?.join(",")) };
    let mut parts = Vec::new();
    for (name, value) in entries {
        let values = match value {
            Value::Bool(yes) => vec![yes.to_string()],
            other => list(other)?,
        };
        parts.extend(values.iter().map(|value| format!("{name}={value}")));
    }
    Some(parts.join(","))
}

fn duration(value: &Value) -> Result<Value, String> {
    let wrong = || format!("must be a time such as 30s, 5m or 1h30m, got {}", abridged(value));
    let nanoseconds = match value {
        Value::String(text) => text.trim().parse().ok().or_else(|| nanoseconds(text.trim())).ok_or_else(wrong)?,
        other => whole(other).ok_or_else(wrong)?,
    };
    if nanoseconds > 0 && nanoseconds < SHORTEST {
        return Err(format!("means {nanoseconds} nanoseconds: add a unit, as in {nanoseconds}s"));
    }
    Ok(nanoseconds.into())
}

/// Parses a duration in the format of Go's `time.ParseDuration`. jiff refuses some that etcd takes, such as `.5s` and `30m1h`.
fn nanoseconds(text: &str) -> Option<i64> {
    let (negative, mut rest) = text.strip_prefix('-').map_or((false, text), |rest| (true, rest));
    if rest == "0" {
        return Some(0);
    }
    let mut total = 0_f64;
    while !rest.is_empty() {
        let digits = rest.find(|c: char| !c.is_ascii_digit() && c != '.')?;
        let number: f64 = rest[..digits].parse().ok()?;
        rest = &rest[digits..];
        let letters = rest.find(|c: char| c.is_ascii_digit()).unwrap_or(rest.len());
        total += number * unit(&rest[..letters])?;
        rest = &rest[letters..];
    }
    #[expect(clippy::cast_possible_truncation, reason = "checked against what the type holds exactly enough")]
    let whole = (!text.is_empty() && total < 9e18).then_some(total.round() as i64)?;
    Some(if negative { -whole } else { whole })
}

fn unit(name: &str) -> Option<f64> {
    Some(match name {
        "ns" => 1.0,
        "us" | "µs" | "μs" => 1e3,
        "ms" => 1e6,
        "s" => 1e9,
        "m" => 60e9,
        "h" => 3600e9,
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use test_case::test_case;

    #[test_case(ValueKind::Uint, json!("1000"), json!(1000); "templated number")]
    #[test_case(ValueKind::Bool, json!("True"), json!(true); "templated bool")]
    #[test_case(ValueKind::Text, json!(24), json!("24"); "text that looks like a number")]
    #[test_case(ValueKind::Duration, json!("1h30m"), json!(5_400_000_000_000_i64); "duration")]
    #[test_case(ValueKind::Duration, json!("500ms"), json!(500_000_000); "milliseconds")]
    #[test_case(ValueKind::Duration, json!("1.5s"), json!(1_500_000_000); "fraction")]
    #[test_case(ValueKind::Duration, json!("10m0s"), json!(600_000_000_000_i64); "as Go prints it")]
    #[test_case(ValueKind::Duration, json!("-5s"), json!(-5_000_000_000_i64); "negative duration")]
    #[test_case(ValueKind::Duration, json!(".5s"), json!(500_000_000); "a leading point")]
    #[test_case(ValueKind::Duration, json!("30m1h"), json!(5_400_000_000_000_i64); "ascending units")]
    #[test_case(ValueKind::Duration, json!("0s"), json!(0); "zero with a unit")]
    #[test_case(ValueKind::Duration, json!(0), json!(0); "no duration")]
    #[test_case(ValueKind::Duration, json!("5000000000"), json!(5_000_000_000_i64); "nanoseconds as text")]
    #[test_case(ValueKind::Texts, json!("stderr"), json!(["stderr"]); "list of one")]
    #[test_case(ValueKind::Urls, json!(["http://a:1", "http://b:1"]), json!("http://a:1,http://b:1"); "joined urls")]
    #[test_case(ValueKind::Urls, json!("http://a:1, http://b:1"), json!("http://a:1,http://b:1"); "spaces between urls")]
    #[test_case(ValueKind::Pairs, json!({ "a": "http://a:1", "b": ["u", "v"] }), json!("a=http://a:1,b=u,b=v"); "members")]
    #[test_case(ValueKind::Pairs, json!({ "InitialCorruptCheck": true }), json!("InitialCorruptCheck=true"); "gates")]
    fn converts(kind: ValueKind, given: Value, wanted: Value) {
        assert_eq!(coerce(kind, &given), Ok(wanted));
    }

    #[test_case(ValueKind::Uint, json!(-1), "must not be negative, got -1"; "negative")]
    #[test_case(ValueKind::Int, json!("many"), "must be a whole number, got \"many\""; "no number")]
    #[test_case(ValueKind::Int, json!(1.5), "must be a whole number, got 1.5"; "fraction")]
    #[test_case(ValueKind::Text, json!(true), "must be a string (in quotes), got true"; "bool for text")]
    #[test_case(ValueKind::Duration, json!(5), "means 5 nanoseconds: add a unit, as in 5s"; "no unit")]
    #[test_case(ValueKind::Duration, json!("5 apples"), "must be a time such as 30s, 5m or 1h30m, got \"5 apples\""; "no time")]
    #[test_case(ValueKind::OneOf(&["new", "existing"]), json!("exsting"), "must be one of new, existing, got \"exsting\", did you mean existing?"; "choice")]
    fn refuses(kind: ValueKind, given: Value, error: &str) {
        assert_eq!(coerce(kind, &given), Err(error.to_owned()));
    }

    #[test]
    fn the_file_has_the_order_of_the_catalogue() {
        let given = json!({ "zzz": 1, "election-timeout": "1000", "wal-dir": null, "name": "a", "aaa": 2 });
        let normal = normalise(given.as_object().unwrap());
        assert_eq!(Value::from(normal).to_string(), r#"{"name":"a","election-timeout":1000,"aaa":2,"zzz":1}"#);
    }
}
