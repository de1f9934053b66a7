//! The programs of the multi-call executable, and how a module learns of its run.

/// The check before each start of a member.
pub mod check;
/// The scripts in `bin/`.
pub mod scripts;

use ansible_protocol::ModuleSpec;
use etcd_errors::Invocation;
use etcd_facts::Object;
use serde::Deserialize;
use std::io::Write;
use std::process::ExitCode;

/// Writes to standard error. Errors of a closed terminal or journal are ignored.
fn complain(text: &str) {
    let _ = writeln!(std::io::stderr(), "{text}");
}

/// Ends a program that says nothing unless it fails.
fn exit_code(result: Result<(), String>) -> ExitCode {
    let Err(problem) = result else { return ExitCode::SUCCESS };
    complain(&problem);
    ExitCode::FAILURE
}

/// Whether a task belongs to a run that may change members. The status and the modules for keys may run at any time, as from cron.
#[must_use]
pub fn excludes_repairs(module: &ModuleSpec, given: &Object) -> bool {
    let is_set = |option: &str| given.get(option).is_some_and(|value| value == true);
    let spares_members = ["etcd_kv", "etcd3", "etcd_inventory", "etcd_plan", "etcd_resolve"].contains(&module.name);
    !(spares_members || is_set("_ansible_check_mode") || module.name == "etcd_info" && is_set("timers"))
}

/// How the run of a task was started. The action plugin reports that; a call by hand does not.
#[must_use]
pub fn invocation_of_task(module: &ModuleSpec, given: &Object) -> Invocation {
    let reported = given.get("_ansible_command_line").and_then(|value| Invocation::deserialize(value).ok());
    let run = reported.unwrap_or_else(Invocation::unknown);
    let options: Vec<_> = module.all_options().map(|option| option.name).collect();
    let is_outside_of_roles = given.get("_ansible_in_role").is_some_and(|in_role| in_role == false);
    // Clusters come from an inventory, and so from variables.
    let reads_variables = module.name == "etcd_inventory" || options.contains(&"clusters");
    if is_outside_of_roles && !reads_variables { Invocation { options, ..run } } else { run }
}
