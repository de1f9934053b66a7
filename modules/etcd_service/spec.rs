//! The option table and documentation.

use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Rule, Support};
use etcd_cluster::connection::CONNECTION;
use etcd_host::running::MEMBER;

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_service",
    version_added: "1.0.0",
    summary: "Starts, restarts and stops an etcd member without risk for its cluster",
    description: &[
        "Starts, restarts or stops a member. A member counts as started when it serves: it follows a leader and answers linearizable reads.",
        "It then records the member and the path of its data in the directory of O(config_file), for the check before the next start.",
        "A restart is refused while another voter is down or the cluster has the alarm C(CORRUPT). Leadership is transferred before a restart.",
        "If a static pod of kubeadm has O(data_dir), it is stopped and started in place of a unit, by hiding its manifest from the kubelet, which restarts. A stopped pod stays down through a reboot, whatever O(enabled) is. One without data needs O(initial_cluster). It is never restarted or upgraded.",
    ],
    options: &[
        Opt::new("name", Kind::Str, &["The name of the unit."]).default(Default::Str("etcd")),
        Opt::new("binary", Kind::Str, &["The etcd executable for O(state=force_new_cluster) and O(state=upgraded). A name without a path is looked up in the member's unit, and then in the usual directories."]).default(Default::Str("etcd")),
        Opt::new("host", Kind::Str, &["The host's name in the inventory, for commands in messages."])
            .default(Default::Str("HOST")),
        Opt::new(
            "state",
            Kind::Str,
            &[
                "With V(started), the member is started if necessary. If it runs with an older configuration, it is only reported, unless the member has no leader and is not needed by the others: then it is restarted at once. The mark of V(force_new_cluster) is removed.",
                "With V(restarted), the member is also restarted, depending on O(restart_when).",
                "With V(stopped), the member is stopped, after the same checks as before a restart. O(force) skips the checks, accepts a missing unit, and resets a failed one, which is meant for members that have left their cluster.",
                "With V(force_new_cluster), the member keeps its data and becomes the only one of its cluster. Use it only if the quorum is lost for good, and no other member can run any more. The unit must be stopped, and stays stopped. etcd runs once with C(force-new-cluster), on loopback and with a temporary copy of its configuration, until it has committed a write. The file F(member/alone) marks the data until the unit serves: do not start it together with the other members. The task fails during a restore, and if etcd would lose applied entries, which happens with the data of a killed member and etcd before 3.5.22 or 3.6.1.",
                "V(alone) is an alias of V(force_new_cluster).",
                "The states of a takeover are for role C(etcd_adopt). V(takeover_prepared) saves the unit and the files of a member that another installer has set up, in F(/var/lib/etcd-takeover). V(taken_over) restarts the member with the F(etcd.service) that waits there, or else with the old unit again. V(takeover_settled) finishes or undoes an interrupted takeover.",
                "With V(password_reset), root's password in the whole cluster becomes O(login_password), whatever it was. The unit must be stopped, and stays so. The member runs once with a temporary certificate for root, for clients on loopback only, and needs its cluster's quorum for that.",
                "With V(upgraded), the member is restarted with the release O(version), after the same checks as before a restart. M(quorum.etcd.etcd_release) must have unpacked it before. Keys of the configuration that the release has under other names are translated. If the member does not serve with it, the old release and configuration are put back, unless the cluster has outgrown them, and the task fails. A member with a newer release is refused. After an interruption, the next call continues. Once all members have the version, it waits until the cluster uses it.",
            ],
        )
        .choices(&["started", "restarted", "stopped", "force_new_cluster", "upgraded", "password_reset", "takeover_prepared", "taken_over", "takeover_settled", "alone"])
        .default(Default::Str("started")),
        Opt::new(
            "restart_when",
            Kind::Str,
            &["With V(needed), the member is restarted only if it runs with an older configuration, unit or certificate authority."],
        )
        .choices(&["needed", "always"])
        .default(Default::Str("needed")),
        Opt::new("enabled", Kind::Bool, &["Whether the unit starts at boot."]).default(Default::Bool(true)),
        Opt::new(
            "wait",
            Kind::Bool,
            &["Whether to wait until the member serves. Disable it to start all members of a stopped cluster before waiting for any of them. With O(state=upgraded), the cluster is not checked then, and the old release is not put back."],
        )
        .default(Default::Bool(true)),
        Opt::new("predicted", Kind::List(&Kind::Dict), &["In check mode, the results of earlier M(quorum.etcd.etcd_conf) and M(quorum.etcd.etcd_cert) tasks, and of an earlier task of this module that would stop the unit."])
            .default(Default::Strs(&[])),
        Opt::new("initial_cluster", Kind::Str, &["With O(state=started), for the first start of a member that joins: the C(initial_cluster) that M(quorum.etcd.etcd_member) has returned. It is set in O(config_file) first."]),
        Opt::new("serving_config", Kind::Dict, &["With O(state=started) and O(wait), keys to set in O(config_file) once the member serves, in place of those for its first start. Check mode leaves them out."]),
        Opt::new("kill", Kind::Bool, &["With O(state=stopped), kill the process, without a transfer of its leadership. Use it to stop all members of a cluster together."])
            .default(Default::Bool(false)),
        Opt::new("force", Kind::Bool, &["Restart or stop the member even if the checks fail."]).default(Default::Bool(false)),
        Opt::new("version", Kind::Str, &["The release for O(state=upgraded), such as V(3.6.14)."]),
        Opt::new("release_dir", Kind::Path, &["The directory of all releases, which is C(directory) of M(quorum.etcd.etcd_release)."]).default(Default::Str("/opt/etcd")),
        Opt::new("bin_dir", Kind::Path, &["The directory with links to the executables of the current release."]).default(Default::Str("/usr/local/bin")),
        Opt::new("downgrade", Kind::Bool, &["With O(state=upgraded), whether O(version) may be older than the present release. Before the first member gets an older minor version, the whole cluster is prepared for it."]).default(Default::Bool(false)),
        Opt::new("check_v2_store", Kind::Bool, &["With O(state=upgraded), check the data of the stopped member for content of the v2 store, with which etcd 3.6 does not start. If it is only in the log, the old release runs once more, until it has saved a raft snapshot without it. With O(wait=false), check mode does that too, so that all members of a stopped cluster can be checked before one of them starts."]).default(Default::Bool(false)),
        Opt::new("delete_v2_store", Kind::Bool, &["Whether O(check_v2_store) deletes the keys of the v2 store, in the whole cluster, instead of refusing the upgrade. A copy of them, made by C(etcdctl backup), is kept beside the data directory."]).default(Default::Bool(false)),
    ],
    fragments: &[&MEMBER, &CONNECTION],
    rules: &[Rule::RequiredIf("state", "upgraded", &["version"])],
    check_mode: Support::Full,
    diff_mode: Support::Full,
    notes: &["The first of O(endpoints) must be the member's own. The others are used if it does not answer."],
    examples: r#"
- name: Start the member and wait until it serves
  quorum.etcd.etcd_service:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    login_user: root
    login_password: "{{ etcd_root_password }}"

- name: Restart the member if its configuration has changed
  quorum.etcd.etcd_service:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    login_user: root
    login_password: "{{ etcd_root_password }}"
    state: restarted
  throttle: 1

- name: Restart the member with a release that is already unpacked
  quorum.etcd.etcd_service:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    login_user: root
    login_password: "{{ etcd_root_password }}"
    state: upgraded
    version: "{{ new_version }}"
  throttle: 1
"#,
    returns: &[
        Ret::new("actions", "list", "What was done to the unit: V(enable), V(disable), V(start), V(restart), V(stop), V(reset), V(alone) for O(state=force_new_cluster), V(unmark), V(note), V(upgrade)."),
        Ret::new("restart_needed", "list", "What a restart would pick up that has not been picked up."),
        Ret::new("member", "dict", "The member as the cluster lists it, with its health.").when("the member serves"),
        Ret::new("is_leader", "bool", "Whether the member leads; V(false) where it was not waited for."),
        Ret::new("cluster_id", "str", "The id of its cluster.").when("the member serves"),
    ],
};
