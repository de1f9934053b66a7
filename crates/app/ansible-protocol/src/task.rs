//! What depends on the task that calls a module: the defaults of its action group, which the action plugin reports.

use crate::{ModuleEntry, ModuleSpec};
use etcd_facts::Object;
use serde_json::Value;

/// Removes the group's defaults that are for its other modules. Ansible passes all of them to each module. One that no module has stays,
/// and is reported as unknown.
pub(crate) fn drop_defaults_of_others(spec: &ModuleSpec, modules: &[ModuleEntry], given: &mut Object) {
    let Some(Value::Array(names)) = given.shift_remove("_ansible_group_defaults") else { return };
    for name in names.iter().filter_map(Value::as_str) {
        let has = |spec: &ModuleSpec| spec.all_options().any(|option| option.name == name);
        if spec.is_in_group() && !has(spec) && modules.iter().any(|other| other.spec.is_in_group() && has(other.spec)) {
            given.shift_remove(name);
        }
    }
}
