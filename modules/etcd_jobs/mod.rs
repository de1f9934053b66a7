//! The Ansible module `etcd_jobs`: installs, updates and removes the scheduled jobs of a member.

/// Calls the library, and shapes the result.
pub(crate) mod run;

use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Support};

/// The option with the keys for object stores.
pub(crate) const CREDENTIALS: Opt =
    Opt::new("credentials", Kind::Str, &["For O(jobs): C(etcd_backup_credentials) as JSON."]).no_log();

/// The option with the URLs that the autopilot calls.
pub(crate) const RECEIVERS: Opt =
    Opt::new("receivers", Kind::Str, &["For O(jobs): C(etcd_notify) and C(etcd_heartbeat_url) as JSON."]).no_log();

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_jobs",
    version_added: "1.1.0",
    private: true,
    summary: "Installs, updates and removes the scheduled jobs of a member",
    description: &[
        "The jobs are backups, restore drills and the autopilot. Each has a timer, a service and settings.",
        "The recorder is a service without a timer. If its member runs, the task waits until it records.",
        "A job that cannot be installed fails the task if the inventory was read for the job's own role. Otherwise it is a warning.",
    ],
    options: &[
        Opt::new(
            "state",
            Kind::Str,
            &["With V(absent), all jobs are removed, with their results and metrics. Snapshots and recordings stay.", "With V(tested), a test message is sent to the receivers."],
        )
        .choices(&["present", "absent", "tested"])
        .default(Default::Str("present")),
        Opt::new(
            "jobs",
            Kind::Dict,
            &["The desired jobs, as M(quorum.etcd.etcd_inventory) returns them for the host."],
        ),
        Opt::new(
            "inherited",
            Kind::Dict,
            &["For a host that joins, or has lost files of its jobs: C(etcd.schedules) of M(quorum.etcd.etcd_info) on another member."],
        )
        .default(Default::EmptyDict),
        CREDENTIALS,
        RECEIVERS,
        Opt::new(
            "root_password",
            Kind::Str,
            &["The password of etcd's user root. It is written only beside the member of another installer."],
        )
        .no_log(),
        Opt::new("read", Kind::Dict, &["C(as_json) sets options to variables of the host, by their names."]),
    ],
    fragments: &[],
    rules: &[ansible_protocol::Rule::RequiredIf("state", "present", &["jobs"])],
    diff_mode: Support::Full,
    notes: &[],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("left", "list", "The jobs that could not be made as desired.").when("O(state=present)"),
        Ret::new("path", "str", "The file with the status as metrics.").when("that job is desired"),
    ],
};
