//! Calls a module through its option table: in this process, or in the executable that `ETCD_EXECUTABLE` names.

use ansible_protocol::{Module, ModuleEntry};
use etcd_errors::Failure;
use etcd_facts::{Diff, Object, Outcome};
use etcd_trial::executable;
use serde_json::{Value, from_value, json};

pub(crate) fn run<M: Module>(options: impl Into<Value>) -> Result<Outcome, Failure> {
    let mut options: Object = from_value(options.into()).unwrap();
    if executable::chosen().is_none() {
        return ModuleEntry::of::<M>().run(options);
    }
    options.insert("_ansible_diff".into(), true.into());
    options.insert("_ansible_command_line".into(), json!({ "installed": false, "inventories": [], "scripts": "" }));
    let mut values: Object = from_value(executable::call(M::SPEC.name, &options.into()).unwrap()).unwrap();
    let [failed, warnings, diff] = ["failed", "warnings", "diff"].map(|name| values.shift_remove(name));
    let warnings = warnings.map_or_else(Vec::new, |warnings| from_value(warnings).unwrap());
    if failed.is_none() {
        let diff = diff.iter().flat_map(|all| all.as_array().unwrap()).map(difference).collect();
        return Ok(Outcome { changed: values.shift_remove("changed").unwrap() == true, values, diff, warnings });
    }
    let [mut error, msg] = ["error", "msg"].map(|name| values.shift_remove(name).unwrap());
    let code = values.get("refusals").map(|all| from_value(all[0]["code"].clone()).unwrap());
    let (kind, msg) = (from_value(error["kind"].take()).unwrap(), from_value(msg).unwrap());
    Err(Failure { kind, msg, code, cause: None, obstacle: None, path: None, details: Box::new(values), warnings })
}

fn difference(printed: &Value) -> Diff {
    let [before, after, before_header, after_header] =
        ["before", "after", "before_header", "after_header"].map(|name| printed[name].as_str().unwrap().to_owned());
    Diff { before, after, before_header, after_header }
}
