//! The programs of the multi-call executable, and the table of the collection's modules.

/// The check before each start of a member.
pub mod check;
/// The timer that exports a member's status.
pub mod metrics;
/// The scripts in `bin/`.
pub mod scripts;

use ansible_protocol::{Entry, ModuleSpec};
use etcd_errors::Invocation;
use etcd_facts::Object;
use serde::Deserialize;

/// The table the executable dispatches on, in the order of the names.
pub const MODULES: &[Entry] = &[
    Entry::of::<etcd_modules::Etcd3>(),
    Entry::of::<etcd_modules::EtcdAdopt>(),
    Entry::of::<etcd_modules::EtcdAuth>(),
    Entry::of::<etcd_modules::EtcdBackup>(),
    Entry::of::<etcd_modules::EtcdCert>(),
    Entry::of::<etcd_modules::EtcdConf>(),
    Entry::of::<etcd_modules::EtcdConsumer>(),
    Entry::of::<etcd_modules::EtcdData>(),
    Entry::of::<etcd_modules::EtcdDiagnose>(),
    Entry::of::<etcd_modules::EtcdFirewall>(),
    Entry::of::<etcd_modules::EtcdInfo>(),
    Entry::of::<etcd_modules::EtcdInventory>(),
    Entry::of::<etcd_modules::EtcdJobs>(),
    Entry::of::<etcd_modules::EtcdKeys>(),
    Entry::of::<etcd_modules::EtcdKubernetes>(),
    Entry::of::<etcd_modules::EtcdKv>(),
    Entry::of::<etcd_modules::EtcdMaintenance>(),
    Entry::of::<etcd_modules::EtcdMember>(),
    Entry::of::<etcd_modules::EtcdMonitor>(),
    Entry::of::<etcd_modules::EtcdPassword>(),
    Entry::of::<etcd_modules::EtcdPerf>(),
    Entry::of::<etcd_modules::EtcdPlan>(),
    Entry::of::<etcd_modules::EtcdPreflight>(),
    Entry::of::<etcd_modules::EtcdReboot>(),
    Entry::of::<etcd_modules::EtcdRelease>(),
    Entry::of::<etcd_modules::EtcdResolve>(),
    Entry::of::<etcd_modules::EtcdSalvage>(),
    Entry::of::<etcd_modules::EtcdService>(),
    Entry::of::<etcd_modules::EtcdSnapshot>(),
    Entry::of::<etcd_modules::EtcdStorage>(),
    Entry::of::<etcd_modules::EtcdUsage>(),
];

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
