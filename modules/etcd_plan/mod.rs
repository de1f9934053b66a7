//! The Ansible module `etcd_plan`, which plans what a run does to clusters, and refuses unsafe operations.

/// Calls the planner of each `state`, and renders its reports.
mod dispatch;

pub(crate) use dispatch::run;

use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Rule, Support};

const INQUIRY: &[Opt] = &[
    Opt::new("key", Kind::Raw, &["C(etcd_restore_key)."]),
    Opt::new("object", Kind::Str, &["C(etcd_restore_object)."]),
    Opt::new("prefix", Kind::Str, &["C(etcd_restore_prefix)."]).default(Default::Str("")),
    Opt::new("namespace", Kind::Str, &["C(etcd_restore_namespace)."]).default(Default::Str("")),
    Opt::new("until_revision", Kind::Int, &["C(etcd_restore_until), to find the keys that were deleted after it."]),
    Opt::new("since", Kind::Str, &["C(etcd_history_since)."]).default(Default::Str("")),
    Opt::new("until", Kind::Str, &["C(etcd_history_until)."]).default(Default::Str("")),
    Opt::new("stray", Kind::Str, &["The words of C(-e) that belong to no variable."]).default(Default::Str("")),
    Opt::new("limit", Kind::Int, &["C(etcd_history_limit), or V(0) for its default."]).default(Default::Int(0)),
    Opt::new("show_values", Kind::Bool, &["C(etcd_restore_show_values)."]).default(Default::Bool(false)),
];

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_plan",
    version_added: "1.0.0",
    private: true,
    summary: "Plans what a run does to etcd clusters, and refuses what is not safe",
    description: &[
        "Runs on the controller, once for all hosts; connects to nothing and changes nothing.",
        "Takes the clusters of M(quorum.etcd.etcd_inventory) and the facts of M(quorum.etcd.etcd_info), and returns the steps for each host.",
        "Every problem of every host is reported in one message.",
    ],
    options: &[
        Opt::new("state", Kind::Str, &[include_str!("docs/state.txt")])
            .choices(&["start", "restart", "remove", "last_snapshot", "restore", "restore_ready", "restored", "recover", "upgrade", "status", "maintain", "perf", "preflight", "jobs", "backup", "monitor", "consumers", "fetch", "takeover", "catalogue", "scanned", "keys", "usage_readers", "usage", "history", "worker"])
            .required(),
        Opt::new("clusters", Kind::Dict, &["The clusters, as M(quorum.etcd.etcd_inventory) returned them."]),
        Opt::new("read", Kind::Dict, &["Options to fill with the results that a task registered on the hosts of the batch: the option's name, and that of the variable."]),
        Opt::new("observed", Kind::Dict, &["The result of M(quorum.etcd.etcd_info) on each host."]).default(Default::EmptyDict),
        Opt::new("preflight", Kind::Str, &["What to do about problems of the hosts: V(skip) only returns them, V(warn) warns, and V(refuse) fails. With O(state=preflight), where O(observed) has the results of M(quorum.etcd.etcd_preflight)."])
            .choices(&["skip", "warn", "refuse"])
            .default(Default::Str("skip")),
        Opt::new("outside", Kind::Dict, &["The result of M(quorum.etcd.etcd_info) on members that are not in the run."]).default(Default::EmptyDict),
        Opt::new("steps", Kind::Dict, &["What the tags select, as M(quorum.etcd.etcd_inventory) returned it. With O(state=start) and O(state=remove)."]),
        Opt::new("starts", Kind::Bool, &["Whether the run starts members. If it does not, what would be unsafe to start is only a warning. With O(state=start); with O(state=backup), whether it starts a backup."])
            .default(Default::Bool(false)),
        Opt::new("batched", Kind::List(&Kind::Str), &["Hosts of the run in other batches of C(serial) than the current one. With O(state=start)."])
            .default(Default::Strs(&[])),
        Opt::new("inspected", Kind::Bool, &["Whether the run has queried the clusters, or the applications, as the steps of its first plan asked. With O(state=start) and O(state=consumers)."]).default(Default::Bool(false)),
        Opt::new("round", Kind::Int, &["The C(number) of RV(next_round), in the round that it has asked for. With O(state=start)."]).default(Default::Int(0)),
        Opt::new("indexed", Kind::Dict, &["What M(quorum.etcd.etcd_storage) has listed on each host. With O(state=catalogue)."]).default(Default::EmptyDict),
        Opt::new("stored", Kind::Dict, &["What it has listed in buckets, for one host of each cluster. With O(state=catalogue)."]).default(Default::EmptyDict),
        Opt::new("purpose", Kind::Str, &["What the snapshot is for. A V(restore) may be meant to replace a cluster that was recreated empty; a V(drill) includes each destination. With O(state=catalogue).",
            "To V(compare) it with the running cluster, C(latest) leaves out the recording of that cluster."])
            .choices(&["read", "restore", "drill", "compare"])
            .default(Default::Str("read")),
        Opt::new("cluster_id", Kind::Str, &["C(etcd_snapshot_cluster_id). With O(state=catalogue) and O(state=fetch)."]).default(Default::Str("")),
        Opt::new("decrypts", Kind::Bool, &["Whether the run has a private key for encrypted copies. With O(state=catalogue)."]).default(Default::Bool(false)),
        Opt::new("history", Kind::List(&Kind::Str), &["RV(history), if the snapshot was chosen. With O(state=restore)."]).default(Default::Strs(&[])),
        Opt::new("timeline", Kind::Str, &["C(etcd_restore_timeline). With O(state=catalogue)."])
            .default(Default::Str("")),
        Opt::new("unavailable", Kind::Str, &["Why the cluster lacks the revision in O(file). With O(state=catalogue)."])
            .default(Default::Str("")),
        Opt::new("inquiry", Kind::Dict, &[
            "The variables of C(-t etcd_history), for which O(state=catalogue) returns RV(scans) and RV(query).",
        ])
        .suboptions(INQUIRY),
        Opt::new("query", Kind::Dict, &["RV(query). With O(state=history)."]),
        Opt::new("renamed", Kind::Bool, &["RV(renamed). With O(state=history)."]).default(Default::Bool(false)),
        Opt::new("damaged", Kind::List(&Kind::Str), &["The files of recordings that were left out. With O(state=scanned)."]).default(Default::Strs(&[])),
        Opt::new("done", Kind::List(&Kind::Str), &["The RV(summary) of the run's earlier rounds. With O(state=start)."]).default(Default::Strs(&[])),
        Opt::new("done_of_jobs", Kind::Dict, &["The RV(summary_of_jobs) of the run's previous round. With O(state=start)."]).default(Default::EmptyDict),
        Opt::new("scanned", Kind::List(&Kind::Dict), &["The C(changes) of each of RV(scans), with O(state=history). The results of the loops over RV(reads), with O(state=scanned)."])
            .default(Default::Strs(&[])),
        Opt::new("identity_file", Kind::Str, &["C(etcd_backup_identity), if the scans used it. With O(state=history)."])
            .default(Default::Str("")),
        Opt::new("rebuilt", Kind::Dict, &["The C(recipe) of a rebuilt snapshot. With O(state=restore)."]),
        Opt::new("target", Kind::Str, &["The time or the revision that it was rebuilt for. With O(state=restore)."])
            .default(Default::Str("")),
        Opt::new("recorded_revision", Kind::Int, &["RV(recorded_revision). With O(state=restore)."])
            .default(Default::Int(0)),
        Opt::new("source_variable", Kind::Str, &["The variable whose value is O(snapshot). With O(state=recover)."])
            .choices(&["etcd_snapshot", "etcd_restore_time", "etcd_restore_revision"])
            .default(Default::Str("etcd_snapshot")),
        Opt::new("key_prefix", Kind::Str, &["C(etcd_restore_prefix). With O(state=keys); O(state=restore) refuses it."]).default(Default::Str("")),
        Opt::new("revision", Kind::Int, &["C(etcd_restore_revision), unless the snapshot was O(rebuilt). With O(state=keys); O(state=restore) refuses it."]),
        Opt::new("namespace", Kind::Str, &["C(etcd_restore_namespace). With O(state=keys); O(state=restore) refuses it."]).default(Default::Str("")),
        Opt::new("key", Kind::Raw, &["C(etcd_restore_key). With O(state=keys); O(state=restore) refuses it."]),
        Opt::new("object", Kind::Str, &["C(etcd_restore_object). With O(state=keys); O(state=restore) refuses it."]),
        Opt::new("until_revision", Kind::Int, &["C(etcd_restore_until). With O(state=keys); O(state=restore) refuses it."]),
        Opt::new("replaces", Kind::Bool, &["Whether keys may be overwritten or deleted. With O(state=keys)."]).default(Default::Bool(false)),
        Opt::new("instances", Kind::Dict, &["The result of M(quorum.etcd.etcd_adopt) on each host. With O(state=takeover)."]).default(Default::EmptyDict),
        Opt::new("desired", Kind::Dict, &["The C(hosts) that M(quorum.etcd.etcd_inventory) returned. With O(state=start) and O(state=takeover)."]).default(Default::EmptyDict),
        Opt::new("forks", Kind::Int, &["On how many hosts Ansible runs a task at a time. With O(state=start)."]).default(Default::Int(5)),
        Opt::new("restarts", Kind::Dict, &["What M(quorum.etcd.etcd_service) returned on each host. With O(state=restart)."]).default(Default::EmptyDict),
        Opt::new("hosts", Kind::List(&Kind::Str), &["The hosts of the run. With O(state=remove), O(state=restore), O(state=recover) and O(state=maintain)."])
            .default(Default::Strs(&[])),
        Opt::new("consumers", Kind::Dict, &["What a loop with M(quorum.etcd.etcd_consumer) in check mode returned on each host. With O(state=status) and O(state=consumers)."]).default(Default::EmptyDict),
        Opt::new("servers", Kind::Dict, &["What a loop with M(quorum.etcd.etcd_monitor) in check mode returned on the monitoring hosts. With O(state=start), O(state=monitor) and O(state=status)."]).default(Default::EmptyDict),
        Opt::new("waited", Kind::Dict, &["What such a loop returned while it waited for the C(waits) of RV(consumers). With O(state=consumers)."]).default(Default::EmptyDict),
        Opt::new("batch", Kind::List(&Kind::Str), &["The hosts of the current batch. The first one of each cluster looks after its applications; nothing is refused for other clusters. With O(state=consumers)."])
            .default(Default::Strs(&[])),
        Opt::new("missing_authorities", Kind::List(&Kind::Str), &["The directories that still have no certificate authority. With O(state=consumers)."]).default(Default::Strs(&[])),
        Opt::new("monitored", Kind::Dict, &["The C(monitoring.clusters) that M(quorum.etcd.etcd_inventory) returned. With O(state=monitor)."]).default(Default::EmptyDict),
        Opt::new("moving", Kind::Dict, &["RV(hosts) of O(state=start), if members are about to restart with other client URLs. With O(state=consumers)."]).default(Default::EmptyDict),
        Opt::new("leaving", Kind::List(&Kind::Dict), &["RV(leaving), if members are about to leave; O(hosts) are then those of the removal. With O(state=consumers)."]).default(Default::Strs(&[])),
        Opt::new("local_consumers", Kind::Dict, &["Like O(consumers), for applications whose files are on the controller."]).default(Default::EmptyDict),
        Opt::new("reboots", Kind::Dict, &["The results of M(quorum.etcd.etcd_reboot) by host. With O(state=maintain)."]),
        Opt::new("page", Kind::Bool, &["Whether to return RV(page). With O(state=status) and O(state=usage)."]).default(Default::Bool(false)),
        Opt::new("tags", Kind::List(&Kind::Str), &[include_str!("docs/tags.txt")])
            .default(Default::Strs(&[])),
        Opt::new("members", Kind::Raw, &["Members that are no longer in the inventory, by name, address or ID, in a list or a string with commas. They are removed instead of the hosts of the run. With O(state=remove)."]),
        Opt::new("all", Kind::Bool, &["Whether all steps of the removal are included, whatever O(steps) selects. With O(state=remove)."]).default(Default::Bool(false)),
        Opt::new("monitors", Kind::List(&Kind::Str), &["The hosts that have O(targets). With O(state=start) and O(state=remove)."]).default(Default::Strs(&[])),
        Opt::new("targets", Kind::List(&Kind::Dict), &["The files with the members' scrape targets, as M(quorum.etcd.etcd_inventory) returned them. With O(state=remove)."])
            .default(Default::Strs(&[])),
        Opt::new("snapshot", Kind::Str, &["The snapshot, as the user named it. With O(state=restore) and O(state=backup), and with O(state=recover) to restore a cluster without quorum."])
            .default(Default::Str("")),
        Opt::new("file", Kind::Dict, &["Where the snapshot is, as M(quorum.etcd.etcd_inventory) returned it. With O(state=restore) and O(state=keys)."]),
        Opt::new("verified", Kind::Dict, &["The result of M(quorum.etcd.etcd_snapshot) for verifying it. With O(state=restore)."]).default(Default::EmptyDict),
        Opt::new("control_planes", Kind::Dict, &["What M(quorum.etcd.etcd_kubernetes) has inspected, in a loop over hosts. With O(state=restore)."]).default(Default::EmptyDict),
        Opt::new("fetch_dir", Kind::Path, &["The directory on the controller below which a snapshot from a host is stored. With O(state=restore)."]),
        Opt::new("bump", Kind::Raw, &["How far to raise revisions above the highest known one. With V(0), they are not raised. With O(state=restore)."])
            .default(Default::Int(0)),
        Opt::new("rollback", Kind::Bool, &["Put the previous data back. With O(state=restore)."]).default(Default::Bool(false)),
        Opt::new("recovers", Kind::Bool, &["With O(state=restore), whether a recovery has found that the cluster has no quorum. With O(state=start), whether a recovery lets the hosts join."]).default(Default::Bool(false)),
        Opt::new("time", Kind::Str, &["The time in the names of moved data directories, in UTC, as V(20260102T030405Z). Defaults to the current one. With O(state=restore)."]),
        Opt::new("restore", Kind::Dict, &["The plan of the restore, RV(restore) of the last call. With O(state=restore_ready) and O(state=restored)."]),
        Opt::new("without_limit", Kind::Bool, &["Whether the run has no C(-l). It then removes no more than one cluster. With O(state=remove)."]).default(Default::Bool(false)),
        Opt::new("saved", Kind::Dict, &["What M(quorum.etcd.etcd_snapshot) returned in a loop over RV(snapshots). With O(state=last_snapshot)."]).default(Default::EmptyDict),
        Opt::new("predicted", Kind::Dict, &["The result of M(quorum.etcd.etcd_snapshot) in check mode on each host. With O(state=restore_ready)."]).default(Default::EmptyDict),
        Opt::new("returned", Kind::Dict, &["The result of M(quorum.etcd.etcd_data) on each host whose previous data is put back, in check mode with O(state=restore_ready)."])
            .default(Default::EmptyDict),
        Opt::new("emptied", Kind::Dict, &["The result of M(quorum.etcd.etcd_data) on hosts that had no data before. With O(state=restored)."]).default(Default::EmptyDict),
        Opt::new("sent", Kind::Dict, &["The result of sending the snapshot to each host. With O(state=restore_ready)."]).default(Default::EmptyDict),
        Opt::new("from", Kind::Str, &["The host with whose data a cluster without quorum continues. With O(state=recover)."]).default(Default::Str("")),
        Opt::new("started", Kind::Dict, &["What M(quorum.etcd.etcd_service) returned for the members to start. With O(state=recover)."]).default(Default::EmptyDict),
        Opt::new("unsupervised", Kind::Bool, &["RV(quorum.etcd.etcd_adopt#module:unsupervised). With O(state=recover)."]).default(Default::Bool(false)),
        Opt::new("salvaged", Kind::Dict, &["What M(quorum.etcd.etcd_salvage) returned on the host C(salvage) of RV(recovery). With O(state=recover)."]).default(Default::EmptyDict),
        Opt::new("compared", Kind::Dict, &["What M(quorum.etcd.etcd_info) returned in a loop over C(compare) of RV(recovery). With O(state=recover)."]).default(Default::EmptyDict),
        Opt::new("recovery", Kind::Dict, &["RV(recovery) of the last call in this run; unset in the first call. With O(state=recover)."]),
        Opt::new("path", Kind::Bool, &["Whether one run may take several steps, such as two minor versions. With O(state=upgrade)."])
            .default(Default::Bool(false)),
        Opt::new("pause_after", Kind::Int, &["How many members of each cluster a run upgrades; the next run goes on with the others. With V(0), all. With O(state=upgrade)."])
            .default(Default::Int(0)),
        Opt::new("releases", Kind::List(&Kind::Str), &["The releases that can be installed. By default the newest one of each series that this release knows. With O(state=upgrade)."])
            .default(Default::Strs(&[])),
        Opt::new("configurations", Kind::Dict, &["The configuration of each host, as for M(quorum.etcd.etcd_conf). Without it, its keys are not checked. With O(state=upgrade)."])
            .default(Default::EmptyDict),
        Opt::new("applications", Kind::Dict, &["What M(quorum.etcd.etcd_consumer) returned for the applications of each cluster, with O(state=upgrade); the applications as M(quorum.etcd.etcd_inventory) returned them, with O(state=consumers)."]).default(Default::EmptyDict),
        Opt::new("previous", Kind::Dict, &["The result of the last call in this run; unset in the first call. With O(state=upgrade)."]),
        Opt::new("measured", Kind::Dict, &["The result of M(quorum.etcd.etcd_perf) on each host. With O(state=perf); with O(state=usage), that of M(quorum.etcd.etcd_usage)."]).default(Default::EmptyDict),
        Opt::new("written", Kind::Dict, &["The result of M(quorum.etcd.etcd_perf) with C(mode=active), from before the measurement. With O(state=perf)."]).default(Default::EmptyDict),
        Opt::new("databases", Kind::Dict, &["What M(quorum.etcd.etcd_usage) found in a C(file) and an C(earlier_file). With O(state=usage)."])
            .default(Default::EmptyDict),
        Opt::new("top", Kind::Int, &["How many rows each table has. With O(state=usage)."]).default(Default::Int(10)),
        Opt::new("status", Kind::Dict, &["RV(status), for the same page. With O(state=usage)."]).default(Default::EmptyDict),
        Opt::new("listed", Kind::Dict, &["The result of M(quorum.etcd.etcd_backup) on each host. With O(state=fetch)."]).default(Default::EmptyDict),
    ],
    fragments: &[],
    rules: &[
        Rule::RequiredIf("state", "start", &["clusters", "steps"]),
        Rule::RequiredIf("state", "restart", &["clusters"]),
        Rule::RequiredIf("state", "remove", &["clusters", "steps"]),
        Rule::RequiredIf("state", "last_snapshot", &["clusters"]),
        Rule::RequiredIf("state", "restore", &["clusters", "fetch_dir"]),
        Rule::RequiredIf("state", "restore_ready", &["restore"]),
        Rule::RequiredIf("state", "restored", &["clusters", "restore"]),
        Rule::RequiredIf("state", "recover", &["clusters"]),
        Rule::RequiredIf("state", "upgrade", &["clusters"]),
        Rule::RequiredIf("state", "status", &["clusters"]),
        Rule::RequiredIf("state", "maintain", &["clusters"]),
        Rule::RequiredIf("state", "perf", &["clusters"]),
        Rule::RequiredIf("state", "usage_readers", &["clusters"]),
        Rule::RequiredIf("state", "usage", &["clusters"]),
        Rule::RequiredIf("state", "preflight", &["clusters"]),
        Rule::RequiredIf("state", "consumers", &["clusters"]),
        Rule::RequiredIf("state", "fetch", &["clusters"]),
    ],
    diff_mode: Support::NotApplicable,
    notes: &[],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("next_round", "dict", "With O(state=start), while a cluster moves to TLS or its CA is rotated: the C(number) of the round that follows the steps, and the C(plain_peers) to read the inventory with. Otherwise null."),
        Ret::new("chosen", "dict", "With O(state=catalogue) and a time in O(file), the C(host), C(path) and C(form) of the snapshot; or of a timeline, with the C(selection) to read."),
        Ret::new("renamed", "bool", "With RV(scans), whether the cluster was also recorded under another name."),
        Ret::new("recorded_revision", "int", "With RV(chosen), the highest revision in the recordings of its history."),
        Ret::new("scans", "list", "With O(inquiry), the parts of timelines that cover its period, like RV(chosen)."),
        Ret::new("query", "dict", "With O(inquiry), that option of M(quorum.etcd.etcd_storage)."),
        Ret::new("reads", "dict", "RV(scans), by where they are read: C(on_hosts) or C(on_controller)."),
        Ret::new("parts", "list", "With O(state=scanned), the changes of each, oldest first. If files are damaged, RV(steps) chooses again."),
        Ret::new("history", "list", "With RV(chosen), its cluster ID and those that it was restored from."),
        Ret::new("drills", "list", "With RV(chosen) and O(purpose=drill), that snapshot and the newest copy in each destination, in the same format."),
        Ret::new("unproved", "list", "With RV(drills), a message for each destination that has no copy."),
        Ret::new("tokens", "dict", "With O(state=takeover), the C(initial-cluster-token) for each host that is taken over."),
        Ret::new("steps", "list", "What the role does, in this order: the C(name) of each step, its C(hosts), the C(lines) that it prints, and the C(refusals) with which it fails each host. Empty if there is nothing to do.").when("the O(state) plans changes"),
        Ret::new("summary_of_jobs", "dict", "For each job, the lines about it at the end of the run.").when("O(state=start)"),
        Ret::new("summary", "list", "The lines at the end of the run. Empty in check mode, and without changes.").when("O(state=start), O(state=remove) or O(state=restart)"),
        Ret::new("closing", "list", "The lines after those, which say how to use the clusters.").when("O(state=start)"),
        Ret::new("configurations", "dict", "Options of M(quorum.etcd.etcd_conf) for each host of RV(other_members), or that is taken over.").when("O(desired) is set"),
        Ret::new("cleanup", "dict", "The options with which M(quorum.etcd.etcd_conf) deletes the files of a member.").when("O(state=remove)"),
        Ret::new("directories", "list", "The directories of the C(files) in RV(hosts).").when("O(state=restore) or O(state=restore_ready)"),
        Ret::new("monitors", "list", "The monitoring hosts to update: C(host), C(dir) and the C(certificates) that are due.").when("O(state=start) or O(state=monitor)"),
        Ret::new("consumers", "dict", include_str!("docs/returned_consumers.txt")).when("O(state=consumers)"),
        Ret::new("delegates", "dict", "For each cluster, a host whose member serves. It may be outside of the run.").when("O(state=start)"),
        Ret::new("other_members", "list", "Members outside of the run whose files must list new members: C(host) and C(cluster).").when("O(state=start)"),
        Ret::new("firewalls", "list", "With O(state=start): the options of M(quorum.etcd.etcd_firewall), each with its C(host)."),
        Ret::new("hosts", "dict", include_str!("docs/returned_hosts.txt")),
        Ret::new("table", "list", "The plan for people: a heading, then host, step and reason in columns. Empty if there is nothing to do.").when("O(state=start), O(state=restart), O(state=remove), O(state=upgrade) or O(state=maintain)"),
        Ret::new("outdated", "dict", "The snapshot to delete on each host, because a later one replaces it.").when("O(state=last_snapshot)"),
        Ret::new("restore", "dict", include_str!("docs/returned_restore.txt")).when("O(state=restore) or O(state=restore_ready)"),
        Ret::new("serving_config", "dict", "The keys of the configuration with which a host that was prepared for a restore creates no other cluster.").when("O(state=restore) or O(state=restore_ready)"),
        Ret::new("host", "str", "The chosen host.").when("O(state=worker)"),
        Ret::new("reachable", "list", "All hosts that have answered.").when("O(state=worker)"),
        Ret::new("same_history", "bool", "That option of M(quorum.etcd.etcd_keys).").when("O(state=keys)"),
        Ret::new("failing", "dict", "The messages for a run that fails while it is C(replacing) data, or C(starting) members.").when("O(state=restore) or O(state=restore_ready)"),
        Ret::new("proof", "dict", "The result of the check: a C(message), and C(password), whether the cluster accepts the root password of the inventory.").when("O(state=restored)"),
        Ret::new("leaving", "list", "Members that leave a remaining cluster, in this order, each with the C(delegate) that removes it; in check mode only the first one.").when("O(state=remove)"),
        Ret::new("snapshots", "list", "Where the last snapshots of removed clusters are taken: C(cluster) and C(host).").when("O(state=remove)"),
        Ret::new("targets", "list", "The files with the removed members' scrape targets, to delete with M(quorum.etcd.etcd_conf).").when("O(state=remove)"),
        Ret::new("recovery", "dict", include_str!("docs/returned_recovery.txt")).when("O(state=recover)"),
        Ret::new("report", "list", include_str!("docs/returned_report.txt")).when("O(state=recover), O(state=upgrade), O(state=status), O(state=perf) or O(state=preflight)"),
        Ret::new("problems", "list", "What etcd needs and a host does not have, each with the next step.").when("O(state=preflight)"),
        Ret::new("refusals", "list", include_str!("docs/returned_refusals.txt")).when("when refused, and with O(state=recover), O(state=restore_ready) or O(state=consumers)"),
        Ret::new("advice", "list", "What is allowed on a host, but not advisable, each with the next step.").when("O(state=preflight)"),
        Ret::new("status", "dict", include_str!("docs/returned_status.txt")).when("O(state=status)"),
        Ret::new("turns", "list", "The clusters to maintain: C(cluster), C(host), the one that does it, and the options of M(quorum.etcd.etcd_maintenance).").when("O(state=maintain)"),
        Ret::new("perf", "dict", "For each cluster its C(members), as M(quorum.etcd.etcd_perf) measured them, the C(load), and the C(findings), as in RV(status).").when("O(state=perf)"),
        Ret::new("readers", "list", "The hosts that read the database, one of each cluster.").when("O(state=usage_readers)"),
        Ret::new("usage", "dict", "For each cluster what M(quorum.etcd.etcd_usage) returns, with C(growth) and C(findings).").when("O(state=usage)"),
        Ret::new("unread", "list", "Why the databases of clusters were not read.").when("O(state=usage)"),
        Ret::new("stopped", "list", "Why clusters were not written to, or not to the end.").when("O(state=perf)"),
        Ret::new("page", "str", "RV(status) as a web page in one file. Null without O(page).").when("O(state=status) or O(state=usage)"),
        Ret::new("critical", "bool", "Whether any finding is critical.").when("O(state=status)"),
        Ret::new("warning", "bool", "Whether any finding is a warning, or critical.").when("O(state=status)"),
        Ret::new("remains", "str", "The problems that only the user can solve; empty if there are none.").when("O(state=recover)"),
        Ret::new("fetch", "dict", include_str!("docs/returned_fetch.txt")).when("O(state=fetch)"),
        Ret::new("waves", "dict", "The wave in which each host restarts, counted from 0. Other hosts have none.").when("O(state=restart)"),
        Ret::new("clusters", "dict", include_str!("docs/returned_clusters.txt")).when("O(state=upgrade)"),
        Ret::new("again", "bool", "Whether the run plans another step after this one. False in check mode.").when("O(state=upgrade)"),
    ],
};
