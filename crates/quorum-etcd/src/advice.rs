//! Adapts advice to the caller. Commands are written as the user runs playbooks. Messages name the variables of the roles, which have no
//! effect on a task outside of them: such a task gets the options of its module instead.

use ansible_protocol::{Hooks, ModuleSpec, Object};
use etcd_advice::{Command, Invocation};

/// Both adaptations, for each call of a module.
pub const HOOKS: Hooks = Hooks { prepare: set_invocation, reword: for_module };

/// What a message says, an option, and what it says for a module that has that option. Earlier rows are applied first.
const OPTIONS: &[(&str, &str, &str)] = &[
    ("etcd_root_password_previous", "previous_passwords", "previous_passwords"),
    ("etcd_root_password", "root_password", "root_password"),
    ("set etcd_root_password", "login_user", "set login_user and login_password"),
    ("etcd_root_password", "login_password", "login_password"),
    ("-e etcd_timeout=SECONDS", "timeout", "set timeout"),
    ("etcd_timeout", "timeout", "timeout"),
    ("-e etcd_force=restart", "force", "set force: true"),
    ("-e etcd_force=remove", "force", "set force: true"),
    ("-e etcd_force=v2_store", "delete_v2_store", "set delete_v2_store: true"),
    ("-e etcd_force=unhashed", "without_hash", "without_hash: true"),
    ("-e etcd_force=foreign_ca", "replace_foreign", "replace_foreign: true"),
    ("-e etcd_perf_load=s", "load", "load: s"),
    (", or set etcd_install_method to archive", "archive", ", or use archive instead of packages"),
    ("set etcd_install_method to archive, and etcd_archive", "archive", "set archive"),
    ("etcd_archive", "archive", "archive"),
    ("etcd_packages", "packages", "packages"),
    ("etcd_binary", "binary", "binary"),
    ("etcd_version", "version", "version"),
    ("etcd_restore_bump", "bump_revision", "bump_revision"),
    ("etcd_config_extra, or in the variable that sets it", "config_file", "config"),
    ("etcd_heartbeat_interval", "config_state", "heartbeat-interval"),
    ("etcd_election_timeout", "config_state", "election-timeout"),
    ("etcd_quota_backend_bytes", "config_state", "quota-backend-bytes"),
];

/// The action plugin reports how the run was started. A call by hand does not.
fn set_invocation(given: &Object) {
    let reported = given.get("_ansible_command_line").and_then(|value| serde_json::from_value(value.clone()).ok());
    reported.unwrap_or_else(Invocation::unknown).set();
}

/// The message with the module's options for the variables. Advice to run a playbook keeps them, and so do messages about an inventory.
fn for_module(spec: &ModuleSpec, message: &str) -> String {
    let has = |name: &str| spec.all_options().any(|option| option.name == name);
    if has("clusters") {
        return message.to_owned();
    }
    let reword = |clause: &str| {
        let rows = OPTIONS.iter().filter(|(_, option, _)| has(option) && !Command::occurs_in(clause));
        rows.fold(clause.to_owned(), |clause, (variable, _, advice)| clause.replace(variable, advice))
    };
    message.split("; ").map(reword).collect::<Vec<_>>().join("; ")
}

#[cfg(test)]
mod tests {
    use super::{OPTIONS, for_module};
    use crate::MODULES;
    use test_case::test_case;

    #[test_case(
        "etcd_member",
        "x requires a user and password: set etcd_root_password",
        "x requires a user and password: set login_user and login_password"
    )]
    #[test_case("etcd_info", "correct etcd_root_password", "correct login_password")]
    #[test_case(
        "etcd_auth",
        "correct etcd_root_password, or set etcd_root_password_previous",
        "correct root_password, or set previous_passwords"
    )]
    #[test_case(
        "etcd_service",
        "run ./etcd.yml; to restart anyway: -e etcd_force=restart",
        "run ./etcd.yml; to restart anyway: set force: true"
    )]
    #[test_case(
        "etcd_service",
        "first ./etcd-upgrade.yml -e etcd_version=3.5",
        "first ./etcd-upgrade.yml -e etcd_version=3.5"
    )]
    #[test_case(
        "etcd_service",
        "first ansible-playbook quorum.etcd.etcd_upgrade -e etcd_version=3.5",
        "first ansible-playbook quorum.etcd.etcd_upgrade -e etcd_version=3.5"
    )]
    #[test_case("etcd_conf", "correct etcd_binary", "correct etcd_binary")]
    #[test_case("etcd_plan", "correct etcd_root_password", "correct etcd_root_password")]
    fn a_module_names_its_own_options(module: &str, message: &str, wanted: &str) {
        let entry = MODULES.iter().find(|entry| entry.spec.name == module).unwrap();
        assert_eq!(for_module(entry.spec, message), wanted);
    }

    #[test]
    fn each_option_exists() {
        for (_, name, _) in OPTIONS {
            assert!(
                MODULES.iter().flat_map(|entry| entry.spec.all_options()).any(|option| option.name == *name),
                "{name}"
            );
        }
    }
}
