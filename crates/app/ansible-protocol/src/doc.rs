//! Documentation for users, rendered from the tables: `--help`, and the parts of the stubs.

use crate::table::{Kind, ModuleSpec, Opt, Ret};
use serde_json::{Value, json};
use std::fmt::Write;

/// The first paragraph in the documentation of a private module.
const PRIVATE_NOTICE: &str = "B(This module is private to the roles of this collection.) Its options and results can change in any release, so call the roles instead.";

/// One line per option, for `--help`.
#[must_use]
pub fn option_help(spec: &ModuleSpec) -> String {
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
#[must_use]
pub fn plain(text: &str) -> String {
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

pub(crate) fn documentation_value(spec: &ModuleSpec) -> Value {
    let mut summary = spec.summary.to_owned();
    let mut description = paragraphs(spec.description);
    if spec.private {
        summary.insert_str(0, "Private - ");
        description.insert(0, PRIVATE_NOTICE.to_owned());
    }
    let fragments = spec.fragments.iter().map(|fragment| fragment.name).chain(["native"]);
    let group = if spec.is_in_group() {
        json!({ "support": "full", "membership": ["quorum.etcd.etcd"] })
    } else {
        json!({ "support": "none", "membership": [] })
    };

    let mut value = json!({
        "module": spec.name,
        "short_description": summary,
        "version_added": spec.version_added,
        "description": description,
        "options": options_value(spec.options),
        "extends_documentation_fragment": Vec::from_iter(fragments.map(|name| format!("quorum.etcd.{name}"))),
        "attributes": {
            "action_group": group,
            "check_mode": { "support": "full" },
            "diff_mode": { "support": spec.diff_mode },
        },
    });
    if !spec.notes.is_empty() {
        value["notes"] = json!(spec.notes);
    }
    value["author"] = json!(["The quorum.etcd authors (@quorum-etcd)"]);
    value
}

/// The documentation of these options, by their names.
pub(crate) fn options_value<'a>(options: impl IntoIterator<Item = &'a Opt>) -> Value {
    options.into_iter().map(|option| (option.name, option_value(option))).collect()
}

fn option_value(option: &Opt) -> Value {
    let mut description = paragraphs(option.doc);
    if let Some(variable) = option.env {
        description.push(format!("When not given, the environment variable E({variable}) is used."));
    }
    let mut entry = with_argument_facts(json!({ "description": description }), option);
    if !option.suboptions.is_empty() {
        entry["suboptions"] = options_value(option.suboptions);
    }
    entry
}

/// Adds the facts that documentation and argument_spec share.
pub(crate) fn with_argument_facts(mut entry: Value, option: &Opt) -> Value {
    entry["type"] = option.kind.to_string().into();
    if let Kind::List(element) = option.kind {
        entry["elements"] = element.to_string().into();
    }
    if option.required {
        entry["required"] = true.into();
    }
    if let Some(default) = option.default {
        entry["default"] = default.to_value();
    }
    if !option.choices.is_empty() {
        entry["choices"] = option.choices.into();
    }
    entry
}

pub(crate) fn returns_value(returns: &[Ret]) -> Value {
    returns.iter().map(|ret| (ret.name, return_value(ret))).collect()
}

fn return_value(ret: &Ret) -> Value {
    let description = paragraphs(&[ret.doc]).join(" ");
    let mut entry = json!({ "description": description, "type": ret.kind, "returned": ret.returned });
    if ret.kind == "list" {
        entry["elements"] = if ret.contains.is_empty() { "str" } else { "dict" }.into();
    }
    if !ret.contains.is_empty() {
        entry["contains"] = returns_value(ret.contains);
    }
    entry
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
