//! JSON as YAML, for documentation.

use serde::{Serialize, Serializer};
use serde_json::Value;
use serde_saphyr::{FoldStr, SerializerOptions};

/// The maximum length of folded lines, without indentation.
const WIDTH: usize = 100;

/// JSON as YAML in block style, with long strings folded.
pub(super) fn yaml(value: &Value) -> String {
    let mut options = SerializerOptions::default();
    options.folded_wrap_chars = WIDTH;
    // Ansible's own documentation has lists indented below their keys.
    options.compact_list_indent = false;
    // Every JSON value is valid in YAML.
    serde_saphyr::to_string_with_options(&Prose(value), options).unwrap_or_else(|error| format!("# {error}\n"))
}

/// Folds every long string. The serializer alone would put those with a colon in quotes on one line.
struct Prose<'a>(&'a Value);

impl Serialize for Prose<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0 {
            Value::Array(items) => serializer.collect_seq(items.iter().map(Prose)),
            Value::Object(entries) => serializer.collect_map(entries.iter().map(|(key, entry)| (key, Prose(entry)))),
            Value::String(text) if text.len() > WIDTH => FoldStr(text).serialize(serializer),
            other => other.serialize(serializer),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn long_strings_are_folded() {
        let text = "word: ".repeat(40).trim_end().to_owned();
        let yaml = yaml(&json!({ "a": [text], "b": text }));
        assert!(yaml.lines().all(|line| line.len() <= WIDTH + 10), "{yaml}");
        assert!(yaml.starts_with("a:\n  - >\n    word: word:") && yaml.contains("\nb: >\n  word"), "{yaml}");
    }

    #[test]
    fn yaml_is_nested_and_quoted() {
        let value = json!({ "a": { "b": ["x", "yes", "two words"], "c": {} }, "d": [{ "e": 1, "f": true }] });
        insta::assert_snapshot!(yaml(&value), @r#"
        a:
          b:
            - x
            - "yes"
            - two words
          c: {}
        d:
          - e: 1
            f: true
        "#);
    }
}
