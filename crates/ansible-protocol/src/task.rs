//! What depends on the task that calls a module: the defaults of its action group, and whether it belongs to a role of the collection.
//! The action plugin reports both.

use crate::{Entry, ModuleSpec, Object};
use serde_json::Value;

/// What the collection adds to each call.
#[derive(Clone, Copy, Debug)]
pub struct Hooks {
    /// Gets the arguments, including those that start with `_ansible_`, before the module runs.
    pub prepare: fn(&Object),
    /// Adapts a message of this module to a task outside of the collection's roles.
    pub reword: fn(&ModuleSpec, &str) -> String,
}

/// Removes the group's defaults that are for its other modules. Ansible passes all of them to each module. One that no module has stays,
/// and is reported as unknown.
pub(crate) fn drop_defaults_of_others(spec: &ModuleSpec, modules: &[Entry], given: &mut Object) {
    let Some(Value::Array(names)) = given.shift_remove("_ansible_group_defaults") else { return };
    for name in names.iter().filter_map(Value::as_str) {
        let has =
            |spec: &ModuleSpec| spec.all_options().any(|option| option.name == name || option.aliases.contains(&name));
        if spec.is_in_group() && !has(spec) && modules.iter().any(|other| other.spec.is_in_group() && has(other.spec)) {
            given.shift_remove(name);
        }
    }
}

pub(crate) fn is_outside_of_roles(given: &Object) -> bool {
    given.get("_ansible_in_role") == Some(&Value::Bool(false))
}

/// Rewrites the message and the warnings of a result.
pub(crate) fn reword_messages(spec: &ModuleSpec, hooks: Hooks, result: &mut Object) {
    for (_, value) in result.iter_mut().filter(|(name, _)| ["msg", "warnings"].contains(&name.as_str())) {
        let messages = match value {
            Value::Array(items) => items.as_mut_slice(),
            one => std::slice::from_mut(one),
        };
        for message in messages {
            if let Value::String(text) = message {
                *text = (hooks.reword)(spec, text);
            }
        }
    }
}
