//! The Ansible module `etcd_reboot`: reboots the host of an etcd member without risk for its cluster.

use crate::fragments::{CONNECTION, MEMBER};
use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_reboot",
    version_added: "1.1.0",
    private: true,
    summary: "Reboots the host of an etcd member without risk for its cluster",
    description: &["Its states are the steps of the tag C(etcd_reboot) of role C(etcd_maintain), which puts the hosts in order."],
    options: &[
        Opt::new("state", Kind::Str, &[
            "V(inspected) changes nothing.",
            "V(prepared) takes the lock, checks that the cluster can spare the member, and moves the leadership away.",
            "V(rebooted) follows it in the same run. It checks again, reboots, and waits until the member serves.",
            "V(completed) follows that. It waits for the member again, releases the lock, and records that the host is finished.",
            "V(released) undoes V(prepared) after a failure. While the host shuts down, the lock stays.",
            "V(finished) deletes the record with which a later run would skip the host.",
        ]).choices(&["inspected", "prepared", "rebooted", "completed", "released", "finished"]).default(Default::Str("inspected")),
        Opt::new("host", Kind::Str, &["The host's name in the inventory."]).required(),
        Opt::new("tasks", Kind::Str, &[
            "The file on the controller with the tasks that run between V(prepared) and V(rebooted).",
            "With it, the packages of etcd are on hold meanwhile, and needrestart restarts nothing.",
        ]).default(Default::Str("")),
        Opt::new("tasks_after", Kind::Str, &["The file with the tasks that run between V(rebooted) and V(completed)."]).default(Default::Str("")),
        Opt::new("reboot_when", Kind::Str, &["Whether the host reboots, as in C(etcd_reboot_when)."])
            .choices(&["always", "needed", "never"]).default(Default::Str("always")),
        Opt::new("reboot_timeout", Kind::Int, &["Seconds to wait for each of a package manager, the host and its member."]).default(Default::Int(900)),
        Opt::new("binary", Kind::Str, &["The etcd executable, if the member was started without its full path."]).default(Default::Str("etcd")),
        Opt::new("force", Kind::Bool, &["Go on while another voter, or the API server of another node, is down."]).default(Default::Bool(false)),
        Opt::new("resume", Kind::Bool, &["Take over from a run of another controller or user."]).default(Default::Bool(false)),
        Opt::new("ignore_second_instances", Kind::Bool, &["Neither check the clusters of the host's other etcd processes, nor wait for these."])
            .default(Default::Bool(false)),
        Opt::new("controller", Kind::Dict, &["Tells this run from others. The action plugin sets it."]),
    ],
    fragments: &[&MEMBER, &CONNECTION],
    rules: &[],
    diff_mode: Support::None,
    notes: &["The first of O(endpoints) must be the member's own."],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("etcd", "dict", "Why the host C(needs) a reboot, its C(obstacles), the C(work), and the C(progress) of an interrupted run.").when("O(state=inspected)"),
        Ret::new("tasks", "str", "The full path of O(tasks); empty if an interrupted run has done them.").when("O(state=prepared)"),
        Ret::new("tasks_after", "str", "The full path of O(tasks_after).").when("O(state=prepared)"),
        Ret::new("reasons", "list", "Why the host has rebooted; empty if it has not, or in an earlier run.").when("O(state=rebooted)"),
        Ret::new("summary", "str", "The same as a sentence.").when("O(state=rebooted)"),
        Ret::new("control_plane", "bool", "Whether it has the static pods of a control plane.").when("O(state=rebooted)"),
        Ret::new("pending", "bool", "Whether it still shuts down. The action plugin waits for that.").when("O(state=rebooted)"),
    ],
};
