//! Converts single values like `AnsibleModule` (`ansible/module_utils/common/validation.py`): templated values are strings in ansible-core
//! up to 2.18.

use crate::table::Kind;
use etcd_facts::{Object, abridged, boolean};
use serde_json::Value;

/// Why a value cannot be converted.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct WrongType {
    /// The words that follow the option's name: `must be an int`.
    pub(crate) rule: String,
    /// The start of the value, which may be a secret.
    pub(crate) got: String,
}

/// Converts the value to the kind.
pub(crate) fn coerce(kind: Kind, value: Value) -> Result<Value, WrongType> {
    match kind {
        Kind::Raw => Ok(value),
        Kind::Json if value.is_object() || value.is_array() => Ok(value.to_string().into()),
        Kind::Str | Kind::Json => to_text(value),
        Kind::Path => to_text(value).map(expand),
        Kind::Int => to_int(value),
        Kind::Bool => boolean(&value).map(Value::Bool).ok_or_else(|| wrong_type("a bool", &value)),
        Kind::Dict if value.is_object() => Ok(value),
        Kind::Dict => value.as_str().and_then(read_dict).map(Value::Object).ok_or_else(|| wrong_type("a dict", &value)),
        Kind::List(element) => to_list(*element, value),
    }
}

fn wrong_type(wanted: &str, value: &Value) -> WrongType {
    WrongType { rule: format!("must be {wanted}"), got: abridged(value) }
}

fn to_text(value: Value) -> Result<Value, WrongType> {
    match value {
        Value::String(_) => Ok(value),
        Value::Number(number) => Ok(number.to_string().into()),
        // Like Python.
        Value::Bool(yes) => Ok(if yes { "True" } else { "False" }.into()),
        other => Err(wrong_type("a string", &other)),
    }
}

/// Expands a leading `~` and `$NAME` or `${NAME}`. Unknown variables are kept.
fn expand(value: Value) -> Value {
    let Value::String(text) = value else { return value };
    let home = |rest: &str| std::env::var("HOME").map(|home| format!("{home}{rest}"));
    let text = match text.strip_prefix('~') {
        Some(rest) if rest.is_empty() || rest.starts_with('/') => home(rest).unwrap_or(text),
        _ => text,
    };
    let mut expanded = String::with_capacity(text.len());
    let mut rest = text.as_str();
    while let Some(start) = rest.find('$') {
        expanded.push_str(&rest[..start]);
        rest = &rest[start..];
        let (name, length) = variable(&rest[1..]);
        match std::env::var(name) {
            Ok(value) if !name.is_empty() => expanded.push_str(&value),
            _ => expanded.push_str(&rest[..=length]),
        }
        rest = &rest[length + 1..];
    }
    expanded.push_str(rest);
    expanded.into()
}

/// The variable's name after a `$`, and its length in bytes with braces.
fn variable(text: &str) -> (&str, usize) {
    if let Some(inner) = text.strip_prefix('{') {
        return inner.find('}').map_or(("", 0), |end| (&inner[..end], end + 2));
    }
    let end = text.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(text.len());
    (&text[..end], end)
}

fn to_int(value: Value) -> Result<Value, WrongType> {
    let number = match &value {
        Value::Number(number) => number.as_i64().or_else(|| whole(number.as_f64()?)),
        Value::String(text) => text.trim().parse().ok(),
        _ => None,
    };
    number.map(Value::from).ok_or_else(|| wrong_type("an int", &value))
}

#[expect(clippy::cast_possible_truncation, clippy::float_cmp, reason = "only exact whole numbers pass")]
fn whole(number: f64) -> Option<i64> {
    (number.trunc() == number && number.abs() < 9e15).then_some(number as i64)
}

/// Reads JSON, or `k=v, k=v`.
fn read_dict(text: &str) -> Option<Object> {
    if text.trim_start().starts_with('{') {
        return serde_json::from_str(text).ok();
    }
    let pairs = text.split(',').map(|pair| pair.split_once('='));
    pairs.map(|pair| pair.map(|(key, entry)| (key.trim().to_owned(), entry.trim().into()))).collect()
}

fn to_list(element: Kind, value: Value) -> Result<Value, WrongType> {
    let items = match value {
        Value::Array(items) => items,
        Value::String(text) if text.is_empty() => Vec::new(),
        Value::String(text) => text.split(',').map(|item| Value::from(item.trim())).collect(),
        Value::Number(_) => vec![value.to_string().into()],
        other => return Err(wrong_type("a list", &other)),
    };
    let convert = |(index, item)| {
        coerce(element, item).map_err(|error| WrongType { rule: format!("element {index} {}", error.rule), ..error })
    };
    items.into_iter().enumerate().map(convert).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use test_case::test_case;

    #[test_case(Kind::Int, json!("7"), json!(7); "int of string")]
    #[test_case(Kind::Int, json!(7.0), json!(7); "int of whole float")]
    #[test_case(Kind::Bool, json!("yes"), json!(true); "bool of yes")]
    #[test_case(Kind::Bool, json!("Off"), json!(false); "bool of off")]
    #[test_case(Kind::Bool, json!(1), json!(true); "bool of one")]
    #[test_case(Kind::Str, json!(2379), json!("2379"); "string of number")]
    #[test_case(Kind::Str, json!(true), json!("True"); "string of bool")]
    #[test_case(Kind::List(&Kind::Str), json!("a, b"), json!(["a", "b"]); "list of string")]
    #[test_case(Kind::List(&Kind::Int), json!(["1", 2]), json!([1, 2]); "list of ints")]
    #[test_case(Kind::List(&Kind::Str), json!(""), json!([]); "list of empty string")]
    #[test_case(Kind::Dict, json!("{\"a\": 1}"), json!({"a": 1}); "dict of json")]
    #[test_case(Kind::Dict, json!("a=1, b=x"), json!({"a": "1", "b": "x"}); "dict of pairs")]
    #[test_case(Kind::Path, json!("/x/$QUORUM_NOT_SET/${ALSO_NOT_SET}/$"), json!("/x/$QUORUM_NOT_SET/${ALSO_NOT_SET}/$"); "path keeps unknown variables")]
    fn converts(kind: Kind, given: Value, wanted: Value) {
        assert_eq!(coerce(kind, given), Ok(wanted));
    }

    #[test_case(Kind::Int, json!("seven"), "must be an int, got \"seven\""; "int")]
    #[test_case(Kind::Int, json!(7.5), "must be an int, got 7.5"; "int of fraction")]
    #[test_case(Kind::Bool, json!("maybe"), "must be a bool, got \"maybe\""; "bool")]
    #[test_case(Kind::Str, json!({}), "must be a string, got {}"; "string")]
    #[test_case(Kind::Dict, json!("x"), "must be a dict, got \"x\""; "dict")]
    #[test_case(Kind::List(&Kind::Int), json!("1,b"), "element 1 must be an int, got \"b\""; "list")]
    fn refuses(kind: Kind, given: Value, error: &str) {
        let WrongType { rule, got } = coerce(kind, given).unwrap_err();
        assert_eq!(format!("{rule}, got {got}"), error);
    }
}
