//! Changes keys at the top of a YAML file, and leaves everything else as it is.

use etcd_config::file::{parse, to_yaml};
use etcd_facts::Object;
use itertools::Itertools;
use serde_json::Value;

/// The file with these keys. Entries of a mapping that it has in addition stay. `None` if nothing changes.
///
/// # Errors
///
/// Fails if the text is no YAML mapping, or if other keys would change, such as one that uses an anchor in a replaced one.
pub(crate) fn set(text: &str, keys: &Object) -> Result<Option<String>, String> {
    let before = parse(text).map_err(|error| format!("is {error}"))?;
    let mut wanted = before.clone();
    for (key, value) in keys {
        match (wanted.entry(key).or_insert(Value::Null), value) {
            (Value::Object(old), Value::Object(new)) => old.extend(new.clone()),
            (old, new) => *old = new.clone(),
        }
    }
    if wanted == before {
        return Ok(None);
    }
    let mut text = text.to_owned();
    for key in keys.keys().filter(|key| wanted.get(*key) != before.get(*key)) {
        let entry = Object::from_iter([(key.clone(), wanted[key].clone())]);
        text = replace(&text, key, &to_yaml(&entry).map_err(|error| error.to_string())?);
    }
    match parse(&text) {
        Ok(after) if after == wanted => Ok(Some(text)),
        _ => Err(format!("cannot get new values for {} without changes to the rest of it", keys.keys().join(", "))),
    }
}

/// Replaces an entry with its value, or appends it. Comments before the next entry belong to that one.
fn replace(text: &str, key: &str, entry: &str) -> String {
    let lines: Vec<&str> = text.split_inclusive('\n').collect();
    let Some(start) = lines.iter().position(|line| key_of(line) == Some(key)) else {
        let end = lines.iter().position(|line| line.trim_end() == "...").unwrap_or(lines.len());
        let before = lines[..end].concat();
        let line_end = if before.is_empty() || before.ends_with('\n') { "" } else { "\n" };
        return format!("{before}{line_end}{entry}{}", lines[end..].concat());
    };
    let is_outside = |line: &&str| !line.starts_with([' ', '\t', '-', '#', '\n', '\r']);
    let next = lines.iter().skip(start + 1).position(is_outside).map_or(lines.len(), |at| start + 1 + at);
    let is_between = |line: &&&str| line.trim().is_empty() || line.starts_with('#');
    let between = lines.iter().take(next).skip(start + 1).rev().take_while(is_between).count();
    format!("{}{entry}{}", lines[..start].concat(), lines[next - between..].concat())
}

/// The key of an entry at the top level.
fn key_of(line: &str) -> Option<&str> {
    let line = line.strip_prefix('\u{feff}').unwrap_or(line);
    if line.starts_with([' ', '\t', '#', '-']) {
        return None;
    }
    let (key, rest) = line.split_once(':')?;
    let ends = rest.is_empty() || rest.starts_with([' ', '\t', '\n', '\r']);
    ends.then(|| key.trim().trim_matches(['"', '\'']))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use serde_json::json;
    use test_case::test_case;

    const PATRONI: &str = "\
# Our cluster
scope: pg-main\t# never change
\"etcd3\":
    # the old ones
    hosts: [10.0.0.9:2379]
    use_proxies: off

# PostgreSQL
postgresql: &pg
  parameters: {max_connections: 100,
    shared_buffers: '1GB'}
standby: *pg
";

    fn keys(value: &Value) -> Object {
        value.as_object().unwrap().clone()
    }

    #[test]
    fn everything_else_stays_byte_for_byte() {
        let etcd3 = keys(&json!({ "etcd3": { "hosts": ["10.0.0.1:2379"] } }));
        let changed = set(PATRONI, &etcd3).unwrap().unwrap();
        let (before, after) = (PATRONI.split_once("\"etcd3\"").unwrap().0, PATRONI.split_once("off\n").unwrap().1);
        assert!(changed.starts_with(before) && changed.ends_with(after), "{changed}");
        assert_eq!(parse(&changed).unwrap()["etcd3"], json!({ "hosts": ["10.0.0.1:2379"], "use_proxies": false }));
        assert_eq!(set(&changed, &etcd3), Ok(None));
    }

    #[test_case("", "etcd3:\n  a: 1\n"; "an empty file")]
    #[test_case("x: 1", "x: 1\netcd3:\n  a: 1\n"; "no line end")]
    #[test_case("---\nx: 1\n...\n", "---\nx: 1\netcd3:\n  a: 1\n...\n"; "with markers")]
    #[test_case("etcd3:\nx: 1\n", "etcd3:\n  a: 1\nx: 1\n"; "without a value")]
    #[test_case("etcd3:\r\n  b: 1\r\nx: 1\r\n", "etcd3:\n  b: 1\n  a: 1\nx: 1\r\n"; "other line ends")]
    fn files(text: &str, wanted: &str) {
        assert_eq!(set(text, &keys(&json!({ "etcd3": { "a": 1 } }))), Ok(Some(wanted.to_owned())));
    }

    #[test_case("etcd3: &it {hosts: [a]}\nother: *it\n", "without changes to the rest"; "its anchor is used elsewhere")]
    #[test_case("{etcd3: {hosts: [a]}}\n", "without changes to the rest"; "all in one line")]
    #[test_case("- a\n", "not a mapping"; "a list")]
    #[test_case("a: [\n", "not valid YAML"; "no YAML")]
    fn refusals(text: &str, wanted: &str) {
        let error = set(text, &keys(&json!({ "etcd3": { "hosts": ["b"] } }))).unwrap_err();
        assert!(error.contains(wanted), "{error}");
    }

    proptest! {
        /// Either nothing else changes, or the file is refused.
        #[test]
        fn no_other_key_changes(lines in prop::collection::vec("(a|b|etcd3|\"etcd3\"|  x|  - y|#c|  |'z'): ?(1|\\[2,|3\\]|\"q|q\"|\\||&k 1|\\*k|)", 0..8)) {
            let text = lines.join("\n");
            let wanted = keys(&json!({ "etcd3": { "hosts": ["b"] } }));
            if let Ok(Some(changed)) = set(&text, &wanted) {
                let (mut before, mut after) = (parse(&text).unwrap(), parse(&changed).unwrap());
                prop_assert_eq!(&after["etcd3"]["hosts"], &json!(["b"]));
                before.shift_remove("etcd3");
                after.shift_remove("etcd3");
                prop_assert_eq!(before, after);
            }
        }
    }
}
