//! The `--help` of a module, rendered from its table.

use crate::table::ModuleSpec;
use std::fmt::Write;

/// One line per option, for `--help`.
pub(crate) fn option_help(spec: &ModuleSpec) -> String {
    let mut text = String::from("Options in FILE:\n");
    for option in spec.all_options() {
        let mut facts = vec![option.kind.to_string()];
        if option.required {
            facts.push("required".into());
        }
        if let Some(default) = option.default {
            facts.push(format!("default {}", default.to_value()));
        }
        if !option.choices.is_empty() {
            facts.push(format!("one of {}", option.choices.join(", ")));
        }
        let first = paragraphs(option.doc).into_iter().next().unwrap_or_default();
        let _ = writeln!(text, "  {} ({}): {}", option.name, facts.join("; "), plain(&first));
    }
    text
}

/// The text without Ansible's markup: `O(x)` becomes `x`.
fn plain(text: &str) -> String {
    let mut plain = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(open) = rest.find('(') {
        let markup = open > 0
            && rest[..open].ends_with(['O', 'V', 'C', 'I', 'B', 'M', 'E', 'P', 'U', 'L'])
            && !rest[..open - 1].ends_with(|c: char| c.is_alphanumeric());
        if markup && let Some((content, after)) = rest[open + 1..].split_once(')') {
            plain.push_str(&rest[..open - 1]);
            plain.push_str(content);
            rest = after;
        } else {
            plain.push_str(&rest[..=open]);
            rest = &rest[open + 1..];
        }
    }
    plain.push_str(rest);
    plain
}

/// The paragraphs of a documentation, each on one line. A long one is an included text file, in which blank lines separate them.
#[must_use]
pub fn paragraphs(texts: &[&str]) -> Vec<String> {
    texts.iter().flat_map(|text| text.trim_end().split("\n\n")).map(|paragraph| paragraph.replace('\n', " ")).collect()
}
#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn markup_is_removed() {
        assert_eq!(plain("Use O(name) or V(x), see (this) and etcd(8)."), "Use name or x, see (this) and etcd(8).");
    }
}
