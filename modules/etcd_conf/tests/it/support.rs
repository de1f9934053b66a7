//! Calls of the module, for the pure and the live set.

use ansible_protocol::{Module, read_arguments};
use etcd_errors::Failure;
use etcd_facts::Outcome;
use etcd_modules::EtcdConf;
use serde_json::{Value, json};
use std::fs;
use std::path::Path;

/// Calls the module with the options.
pub(crate) fn run(options: Value) -> Result<Outcome, Failure> {
    let arguments = read_arguments(&EtcdConf::SPEC, options.as_object().cloned().unwrap()).0?;
    let params = serde_json::from_value(Value::Object(arguments.options)).unwrap();
    EtcdConf::run(params, &arguments.context)
}

/// The files that the module would change, as `etcd_info` finds out.
pub(crate) fn preview(options: &Value) -> Option<Vec<String>> {
    let given = options.as_object().cloned().unwrap();
    EtcdConf::SPEC.preview(given, |params| Some(etcd_files::changes(params)?.0)).map(|found| found.changes)
}

/// The options in check mode.
pub(crate) fn checked(mut options: Value) -> Value {
    options["_ansible_check_mode"] = json!(true);
    options
}

/// Calls the module in check mode, for real, and again. The first call must predict the second, and the third must
/// change nothing.
pub(crate) fn run_thrice(options: &Value) -> Outcome {
    let predicted = run(checked(options.clone())).unwrap();
    let changes = preview(options).unwrap();
    let done = run(options.clone()).unwrap();
    assert_eq!(!changes.is_empty(), done.changed, "{changes:?}");
    assert_eq!(preview(options), Some(vec![]));
    assert_eq!(predicted.diff, done.diff);
    assert_eq!(predicted.changed, done.changed);
    let without_backups = |outcome: &Outcome| {
        let mut values = outcome.values.clone();
        for list in ["files", "directories"] {
            for item in values[list].as_array_mut().unwrap() {
                item.as_object_mut().unwrap().shift_remove("backup");
            }
        }
        if let Some(config) = values.get_mut("config") {
            config.as_object_mut().unwrap().shift_remove("backup");
        }
        values
    };
    assert_eq!(without_backups(&predicted), without_backups(&done));
    let again = run(options.clone()).unwrap();
    assert!(!again.changed && again.diff.is_empty(), "{again:?}");
    done
}

/// The current user and group, as options.
pub(crate) fn me() -> (String, String) {
    (nix::unistd::geteuid().to_string(), nix::unistd::getegid().to_string())
}

pub(crate) fn options(directory: &Path, content: &str) -> Value {
    let (owner, group) = me();
    let path = |name: &str| directory.join(name);
    json!({
        "directories": [{ "path": path("etc"), "mode": "0750", "owner": owner, "group": group }],
        "files": [{ "path": path("etc/etcd.pass"), "content": content, "mode": "0640", "owner": owner, "group": group, "sensitive": true }],
        "config": { "name": "etcd-1", "quota-backend-bytes": "1000", "log-level": "info" },
        "config_file": path("etc/etcd.conf"), "owner": owner, "group": group, "version": "3.6.16",
    })
}

pub(crate) fn names(directory: &Path) -> Vec<String> {
    let mut names: Vec<String> =
        fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
    names.sort();
    names
}
