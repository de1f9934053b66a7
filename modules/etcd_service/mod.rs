//! The Ansible module `etcd_service`: the systemd unit of a member.

use crate::fragments::{CONNECTION, MEMBER};
use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Rule, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_service",
    version_added: "1.0.0",
    private: false,
    summary: "Starts, restarts and stops an etcd member without risk for its cluster",
    description: &[include_str!("docs/description.txt")],
    options: &[
        Opt::new("name", Kind::Str, &["The name of the unit."]).default(Default::Str("etcd")),
        Opt::new("binary", Kind::Str, &["The etcd executable for O(state=force_new_cluster) and O(state=upgraded). A name without a path is looked up in the member's unit, and then in the usual directories."]).default(Default::Str("etcd")),
        Opt::new("host", Kind::Str, &["The host's name in the inventory, for commands in messages."])
            .default(Default::Str("HOST")),
        Opt::new("state", Kind::Str, &[include_str!("docs/state.txt")])
            .choices(&["started", "restarted", "stopped", "force_new_cluster", "upgraded", "password_reset", "takeover_prepared", "taken_over", "takeover_settled"])
            .default(Default::Str("started")),
        Opt::new(
            "restart_when",
            Kind::Str,
            &["With V(needed), the member is restarted only if it runs with an older configuration, unit or certificate authority."],
        )
        .choices(&["needed", "always"])
        .default(Default::Str("needed")),
        Opt::new("enabled", Kind::Bool, &["Whether the unit starts at boot."]).default(Default::Bool(true)),
        Opt::new("wait", Kind::Bool, &[include_str!("docs/wait.txt")])
            .default(Default::Bool(true)),
        Opt::new("predicted", Kind::List(&Kind::Dict), &["In check mode, the results of earlier M(quorum.etcd.etcd_conf) and M(quorum.etcd.etcd_cert) tasks, and of an earlier task of this module that would stop the unit."])
            .default(Default::Strs(&[])),
        Opt::new("initial_cluster", Kind::Str, &["With O(state=started), for the first start of a member that joins: the C(initial_cluster) that M(quorum.etcd.etcd_member) has returned. It is set in O(config_file) first."]),
        Opt::new("serving_config", Kind::Dict, &["With O(state=started) and O(wait), keys to set in O(config_file) once the member serves, in place of those for its first start. Check mode leaves them out."]),
        Opt::new("kill", Kind::Bool, &["With O(state=stopped), kill the process, without a transfer of its leadership. Use it to stop all members of a cluster together."])
            .default(Default::Bool(false)),
        Opt::new("keep_unit", Kind::Bool, &[include_str!("docs/keep_unit.txt")]).default(Default::Bool(false)),
        Opt::new("force", Kind::Bool, &["Restart or stop the member even if the checks fail."]).default(Default::Bool(false)),
        Opt::new("version", Kind::Str, &["The release for O(state=upgraded), such as V(3.6.14)."]),
        Opt::new("release_dir", Kind::Path, &["The directory of all releases, which is C(directory) of M(quorum.etcd.etcd_release)."]).default(Default::Str("/opt/etcd")),
        Opt::new("bin_dir", Kind::Path, &["The directory with links to the executables of the current release."]).default(Default::Str("/usr/local/bin")),
        Opt::new("downgrade", Kind::Bool, &["With O(state=upgraded), whether O(version) may be older than the present release. Before the first member gets an older minor version, the whole cluster is prepared for it."]).default(Default::Bool(false)),
        Opt::new("check_v2_store", Kind::Bool, &[include_str!("docs/check_v2_store.txt")]).default(Default::Bool(false)),
        Opt::new("delete_v2_store", Kind::Bool, &["Whether O(check_v2_store) deletes the keys of the v2 store, in the whole cluster, instead of refusing the upgrade. A copy of them, made by C(etcdctl backup), is kept beside the data directory."]).default(Default::Bool(false)),
    ],
    fragments: &[&MEMBER, &CONNECTION],
    rules: &[Rule::RequiredIf("state", "upgraded", &["version"])],
    diff_mode: Support::Full,
    notes: &["The first of O(endpoints) must be the member's own. The others are used if it does not answer."],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("actions", "list", "What was done to the unit: V(enable), V(disable), V(start), V(restart), V(stop), V(reset), V(alone) for O(state=force_new_cluster), V(unmark), V(note), V(upgrade)."),
        Ret::new("restart_needed", "list", "What a restart would pick up that has not been picked up."),
        Ret::new("member", "dict", "The member as the cluster lists it, with its health.").when("the member serves"),
        Ret::new("is_leader", "bool", "Whether the member leads; V(false) where it was not waited for."),
        Ret::new("cluster_id", "str", "The id of its cluster.").when("the member serves"),
    ],
};
