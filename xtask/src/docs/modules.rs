//! The documentation of modules and options, in the form that `ansible-doc` reads.

use ansible_protocol::{Kind, ModuleSpec, Opt, Ret, paragraphs};
use serde_json::{Value, json};

/// The first paragraph in the documentation of a private module.
const PRIVATE_NOTICE: &str = "B(This module is private to the roles of this collection.) Its options and results can change in any release, so call the roles instead.";

pub(super) fn documentation_value(spec: &ModuleSpec) -> Value {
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
pub(super) fn options_value<'a>(options: impl IntoIterator<Item = &'a Opt>) -> Value {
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
pub(super) fn with_argument_facts(mut entry: Value, option: &Opt) -> Value {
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

pub(super) fn returns_value(returns: &[Ret]) -> Value {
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
