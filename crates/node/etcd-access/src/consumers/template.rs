//! Templates of endpoint files, see the documentation of `content`.
//!
//! Their names are in single braces, because Ansible would expand Jinja in the inventory. Each line is translated to Jinja.

use etcd_os::programs::quoted;
use itertools::Itertools;
use minijinja::{Environment, Error, Value};
use serde_json::json;

/// The names that a template may use.
const WORDS: [&str; 9] =
    ["endpoints", "hosts", "endpoint", "host", "ca_file", "cert_file", "key_file", "username", "password"];

enum Part<'a> {
    Text(&'a str),
    /// The quotes, and the name.
    Value(Option<char>, &'a str),
}

/// Fills in a template. Each name is a list of strings, and `members` has the pairs of `endpoint` and `host`.
pub(crate) fn fill(template: &str, values: &Value) -> Result<String, Error> {
    let mut jinja = Environment::empty();
    jinja.add_filter("bare", |items: Vec<String>| items.join(","));
    jinja.add_filter("shell", |items: Vec<String>| quoted(&items.join(",")));
    // A string in JSON means the same in YAML and TOML.
    jinja.add_filter("json", |items: Vec<String>| items.iter().map(|item| json!(item).to_string()).join(", "));
    template.split_inclusive('\n').map(|line| jinja.render_str(&translate(line), values)).collect()
}

/// A line in Jinja. It is repeated for each member if it names one, and left out if one of its values is empty.
fn translate(line: &str) -> String {
    let (mut each, mut condition, mut output) = ("once in [1]", "true".to_owned(), Vec::new());
    for part in parts(line) {
        output.push(match part {
            // As a string literal, nothing in it has a meaning.
            Part::Text(text) => json!(text).to_string(),
            Part::Value(quote, word) => {
                if matches!(word, "endpoint" | "host") {
                    each = "endpoint, host in members";
                }
                condition.extend([" and ", word]);
                format!("{word}|{}", quote.map_or("bare", |quote| if quote == '"' { "json" } else { "shell" }))
            }
        });
    }
    ["{% for ", each, " if ", &condition, " %}{{ ", &output.join(" }}{{ "), " }}{% endfor %}"].concat()
}

/// Whether each line of a text is a line of the template, with any values.
pub(crate) fn follows(text: &str, template: &str) -> bool {
    let fills = |line: &str, pattern: &str| {
        let parts = parts(pattern);
        let mut texts = parts.iter().filter_map(|part| if let Part::Text(text) = part { Some(*text) } else { None });
        let Some(rest) = texts.next().and_then(|first| line.strip_prefix(first)) else { return false };
        let Some(last) = texts.next_back() else { return rest.is_empty() };
        let Some(rest) = rest.strip_suffix(last) else { return false };
        // A line of nothing but a value would stand for any line.
        let is_value = line.trim() != rest.trim() || !rest.contains([' ', '=']);
        is_value && texts.try_fold(rest, |rest, text| Some(rest.split_once(text)?.1)).is_some()
    };
    text.lines().all(|line| line.trim().is_empty() || template.lines().any(|pattern| fills(line, pattern)))
}

/// Splits a line at the names in braces. Other braces are text.
fn parts(line: &str) -> Vec<Part<'_>> {
    let mut parts = Vec::new();
    let mut rest = line;
    let mut from = 0;
    while let Some(open) = rest.get(from..).and_then(|text| text.find('{')).map(|at| at + from) {
        let found = rest.get(open + 1..).and_then(|after| {
            let inner = after.split_once('}')?.0;
            let quote = inner.chars().next().filter(|first| "\"'".contains(*first));
            let word = quote.map_or(Some(inner), |quote| inner.strip_prefix(quote)?.strip_suffix(quote))?;
            WORDS.contains(&word).then_some((inner.len(), quote, word))
        });
        let Some((length, quote, word)) = found else {
            from = open + 1;
            continue;
        };
        parts.push(Part::Text(rest.get(..open).unwrap_or_default()));
        parts.push(Part::Value(quote, word));
        rest = rest.get(open + length + 2..).unwrap_or_default();
        from = 0;
    }
    parts.push(Part::Text(rest));
    parts
}
