//! The options of `etcd_inventory`.

use ansible_protocol::{Default, Kind, Opt};

pub(super) const OPTIONS: &[Opt] = &[
    Opt::new("groups", Kind::Dict, &["The groups of the inventory, each with its hosts."]).default(Default::EmptyDict),
    Opt::new("hosts", Kind::Dict, &[include_str!("docs/hosts.txt")]),
    Opt::new("read", Kind::Dict, &[include_str!("docs/read.txt")]),
    Opt::new("play_hosts", Kind::List(&Kind::Str), &["The hosts of this run."]).default(Default::Strs(&[])),
    Opt::new("host", Kind::Str, &["The host that runs the task. By default the first of O(play_hosts)."]),
    Opt::new("play", Kind::Dict, &["The variables that locate a member and its cluster, as a task sees them on O(host). If one differs from O(hosts), it is set only for the play, and the task fails."])
        .default(Default::EmptyDict),
    Opt::new("each", Kind::Dict, &["For each host, those variables of jobs that have another value in a task of the play than in O(hosts)."])
        .default(Default::EmptyDict),
    // Masking these digits would change paths and checksums in the result: an empty password is 2222.
    Opt::new("secrets", Kind::Dict, &[include_str!("docs/secrets.txt")])
        .default(Default::EmptyDict)
        .hidden(),
    Opt::new("play_secrets", Kind::Dict, &["The same for O(host) alone, as a task sees them. Passwords and users that the play sets are checked instead of the inventory's."])
        .default(Default::EmptyDict)
        .hidden(),
    Opt::new("role", Kind::Str, &["The role that runs. Invalid values that only other roles would use cause a warning."]).default(Default::Str("etcd")),
    Opt::new("named", Kind::List(&Kind::Str), &["The variables that the run's hosts have. Those that no role uses cause a warning."]).default(Default::Strs(&[])),
    Opt::new("input", Kind::Dict, &[
        "What O(read) finds: our C(roles) in the command's playbooks, its C(extra) variables, the C(hosts) that stand for the group C(etcd),",
        "and variables beside a playbook that are C(unloaded).",
    ]).default(Default::EmptyDict),
    Opt::new("configures", Kind::Bool, &["Whether the run configures members. If so, problems of passwords and certificate authorities are errors."])
        .default(Default::Bool(false)),
    Opt::new("pki_dir", Kind::Path, &["The directory with the certificate authority, in its subdirectory C(ca), for hosts that do not set C(etcd_pki_dir). Defaults to that in RV(files)."]),
    Opt::new("inventory_dir", Kind::Path, &["The directory of the inventory's file, which has the directories in RV(files). Without one, as with a list of hosts, they are in O(current_dir)."]),
    Opt::new("current_dir", Kind::Path, &["The directory in which the playbook was started. By default that of the module's process."]),
    Opt::new("playbook_dir", Kind::Path, &["The directory of the playbook. Without an inventory file, directories that exist there are used."]).default(Default::Str(".")),
    Opt::new("inventory_sources", Kind::List(&Kind::Str), &["What was passed as inventory."]).default(Default::Strs(&[])),
    Opt::new("targets_dir", Kind::Path, &["The directory of scrape targets on the monitoring hosts."])
        .default(Default::Str("/infra/targets/etcd")),
    Opt::new("run_tags", Kind::List(&Kind::Str), &["The C(--tags) of the run."]).default(Default::Strs(&["all"])),
    Opt::new("selected", Kind::Bool, &["Whether the tags of the run select the whole role, because it inherits one of them. If unset, tags that are not of the roles may select any step."]),
    Opt::new("skip_tags", Kind::List(&Kind::Str), &["The C(--skip-tags) of the run."]).default(Default::Strs(&[])),
    Opt::new("removed_members", Kind::Raw, &["C(etcd_rm_members). With it, the hosts of a removal stay among the endpoints of applications."]),
    Opt::new("only_tags", Kind::List(&Kind::Str), &["The tags that select the steps instead of those of the run, for a role that includes another one."]),
    Opt::new("removes", Kind::Bool, &["Whether the run removes members. The task then fails if C(etcd_safeguard) is true, unless the run has the tag C(etcd_purge)."]).default(Default::Bool(false)),
    Opt::new("resolves", Kind::Bool, &["Whether the caller can resolve host names on the hosts. If the inventory has such names, the module then returns only RV(unresolved). Otherwise it refuses them."]).default(Default::Bool(false)),
    Opt::new("gathers", Kind::Bool, &["Whether the caller would gather facts. If a variable may need them, the module then returns only RV(unresolved)."]).default(Default::Bool(false)),
    Opt::new("resolved", Kind::Dict, &["RV(unresolved) as C(asked), and as C(results) a list of pairs of a host and what M(quorum.etcd.etcd_resolve) returned there as C(etcd)."]),
    Opt::new("earlier_hosts", Kind::Dict, &["RV(hosts) of an earlier call. A result with RV(unresolved) repeats it."]),
    Opt::new("earlier_clusters", Kind::Dict, &["The same for RV(clusters)."]),
    Opt::new("host_passwords", Kind::Str, &["If RV(unresolved) asks for root's C(password), JSON with the lists C(hosts) and C(passwords): what M(quorum.etcd.etcd_resolve) returned on each."]).no_log(),
    Opt::new("run_dir", Kind::Path, &["With O(resolves), a private directory that is deleted after the run. It gets the root passwords that are neither in the inventory nor kept beside the CA."]),
    Opt::new("repairs", Kind::Bool, &["Whether a recovery configures the members, which a public root password does not prevent."]).default(Default::Bool(false)),
    Opt::new("has_members", Kind::Bool, &["Whether M(quorum.etcd.etcd_plan) has found hosts in use. Otherwise those of a cluster without a CA are not asked for root's password."]).default(Default::Bool(false)),
    Opt::new("plain_peers", Kind::List(&Kind::Str), &["The hosts whose members keep a peer URL with http in this round of a move to TLS, as M(quorum.etcd.etcd_plan) returned them."]).default(Default::Strs(&[])),
    Opt::new("round", Kind::Int, &["The number of that round. After the first one, a refusal says that hosts have changed."]).default(Default::Int(0)),
    Opt::new("file", Kind::Dict, &["A snapshot file. C(named) is C(HOST:/FILE) with one of the C(hosts) of the inventory, or a path on this machine. A relative path starts at C(directory).", "Instead, C(time) or C(revision) names a target in a recording."]),
    Opt::new("earlier_file", Kind::Dict, &["The same for a snapshot to compare with."]),
];
