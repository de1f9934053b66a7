//! The option table and documentation.

use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Support};
use etcd_cluster::connection::CONNECTION;
use etcd_host::running::MEMBER;

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_info",
    summary: "Read-only facts of an etcd member and its cluster",
    description: &[
        "Tells in one call what is installed on the host, the state of the unit, whose data the data directory holds, what a restart would pick up, and how the cluster and each of its members are.",
        "Never fails because a cluster is down or there is no systemd: the reason is part of the result.",
    ],
    options: &[
        Opt::new("unit", Kind::Str, &["The systemd unit of the member."]).default(Default::Str("etcd")),
        Opt::new("binary", Kind::Str, &["The etcd executable; a name is looked up in the member's unit, and then in the usual directories."]).default(Default::Str("etcd")),
        Opt::new("cert_file", Kind::Path, &["The member's certificate."]).default(Default::Str("/etc/etcd/server.crt")),
        Opt::new("probe", Kind::List(&Kind::Str), &["URLs to probe when the host has no data of its own, to find out whether a cluster already runs there."])
            .default(Default::Strs(&[])),
        Opt::new("cluster", Kind::Bool, &["Look at the cluster as well, and not only at the host and whether its member serves. That takes a login wherever the cluster asks for one."])
            .default(Default::Bool(true)),
        Opt::new("cluster_without_data", Kind::Bool, &["With O(cluster=false), query the cluster nevertheless if the host has no data."])
            .default(Default::Bool(false)),
        Opt::new("hash", Kind::Bool, &["Compare the members' data: each one's hash of all keys at a common revision."])
            .default(Default::Bool(false)),
        Opt::new("contents_at", Kind::Int, &["Tell what the cluster holds, as of this revision: how many keys, and which users and roles there are now. Needs O(cluster) and, where the cluster asks for a login, one as root."]),
        Opt::new("timers", Kind::Bool, &["Report the timers of backups, drills and defragmentation."]).default(Default::Bool(false)),
        Opt::new("restore_file", Kind::Path, &["What role P(quorum.etcd.etcd_restore#role) notes on the host of a restore."])
            .default(Default::Str("/var/lib/etcd-restore/restore.json")),
        Opt::new("backup_status_dir", Kind::Path, &["Where C(etcd-backup) notes its last runs."]).default(Default::Str("/var/lib/etcd-backup")),
        Opt::new("log", Kind::Bool, &["Report how far the log of the data directory goes, by which the data of members that do not run can be compared. Reads a file of up to 64 MB."])
            .default(Default::Bool(false)),
        Opt::new("usage", Kind::Bool, &["Tell who uses the cluster, by its leases, its watchers, its writes within a second, and the names of its keys. Needs O(cluster) and, where the cluster asks for a login, one as root. Of more than 10000 keys, only those at the usual prefixes of Patroni and Kubernetes are looked at."])
            .default(Default::Bool(false)),
        Opt::new("logins", Kind::Bool, &["Check the logins on the host's own member: O(login_password) for root, and an empty password for each user. Each takes the member about 0.1 s, and it logs a warning for each that it rejects."])
            .default(Default::Bool(false)),
        Opt::new("password_file", Kind::Path, &["If this file has another password than O(login_password), O(logins) is implied. If the member rejects the password, O(configuration) leaves the file out."]),
        Opt::new("metrics", Kind::Bool, &["Return the metrics of the host's own member, and the hash of its keys, as text."]).default(Default::Bool(false)),
        Opt::new("wait", Kind::Bool, &["Wait first, at most O(timeout), while another run adds, removes or restarts a member of the cluster. It continues on its host if its controller was killed."])
            .default(Default::Bool(false)),
        Opt::new("read", Kind::Dict, &["Takes further options from the result of M(quorum.etcd.etcd_inventory) for this host: C(own) is the variable that the task with it has registered."]),
        Opt::new("certificate", Kind::Dict, &["Options of M(quorum.etcd.etcd_cert) with its C(state=requested): tell whether the host needs another certificate, or other files with it."]),
        Opt::new("copies", Kind::List(&Kind::Dict), &["Options of M(quorum.etcd.etcd_cert) with C(state=copied), for each certificate. Whether they would change anything is reported like that of O(certificate)."]).default(Default::Strs(&[])),
        Opt::new("configuration", Kind::Dict, &["Options of M(quorum.etcd.etcd_conf): tell what it would change, except for timers. An C(initial-cluster-token) without a value stands for the one in the configuration file."]).hidden(),
        Opt::new("authentication", Kind::Dict, &["Options of M(quorum.etcd.etcd_auth), without those of the connection: tell what it would change, if the host's member serves."]).hidden(),
        Opt::new("perf", Kind::Dict, &["Options of M(quorum.etcd.etcd_perf), without those of the connection: tell how fast the host's member is, if it serves. Like that module, it keeps counters on the host, except in check mode."]),
    ],
    fragments: &[&MEMBER, &CONNECTION],
    rules: &[],
    check_mode: Support::Full,
    diff_mode: Support::NotApplicable,
    notes: &[],
    examples: r#"
- name: Inspect the member and its cluster
  quorum.etcd.etcd_info:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    login_user: root
    login_password: "{{ etcd_root_password }}"
  register: info

- name: Every member serves
  ansible.builtin.assert:
    that: info.etcd.cluster.members | rejectattr('healthy') | list | length == 0
"#,
    returns: &[Ret::new("etcd", "dict", "What was found.").contains(&[
        Ret::new("version", "str", "The installed version, such as V(3.6.14); null when etcd is not installed."),
        Ret::new("advisories", "list", "The known security problems of this version, such as V(CVE-2026-33343: users can read and write keys without permission in nested transactions)."),
        Ret::new("security_floor", "str", "The oldest release of its series without known security problems; null if there is none."),
        Ret::new("binary", "str", "The full path of the executable; null when there is none."),
        Ret::new("unit_etcd", "dict", "Null, unless the unit of a member with data starts another executable: its path C(binary) and its C(version), the version C(running) that the member reports, and that of the C(cluster) in its database. Unknown versions are null."),
        Ret::new("architecture", "str", "The architecture of the host, as in the names of etcd's archives: V(amd64) or V(arm64)."),
        Ret::new("unit", "dict", "The systemd unit: load, active, sub and file state, main process. Where there is no systemd, C(load_state) is V(unknown) and C(error) says why; C(error) is null otherwise."),
        Ret::new(
            "data",
            "dict",
            "The data directory: C(state) is V(absent), V(member) or V(unreadable). C(member_id) and C(cluster_id) say whose data it is, and C(had_leader) whether that cluster ever had a leader; C(reason) is why the data cannot be read. C(log) is null unless O(log) is set and the log can be read: the C(term) and C(index) of its last entry, the index C(commit) up to which it says that all members have agreed, and the one C(applied) up to which the database has it. C(alone) is whether M(quorum.etcd.etcd_service) started the member with C(force-new-cluster), and it has not served since. C(left_wal) is whether O(wal_dir) holds a log although the data is absent. C(unmounted) is where F(/etc/fstab) or a mount unit wants a file system, at the directories or above them, or the data was when it was last served from, and none is mounted; null otherwise.",
        ),
        Ret::new("client_urls", "list", "Where clients reach the process that runs; others than in its configuration file until it restarts."),
        Ret::new("pending", "list", "What a restart would pick up: configuration keys, V(unit), V(certificate authority), V(drop-ins), V(user), or V(configuration) if that cannot be compared."),
        Ret::new("serving", "bool", "Whether the host's own member is healthy by its own account: it has a leader and answers reads. With O(cluster=false), an alarm counts as a problem too."),
        Ret::new("learner", "bool", "Whether that member only learns, and does not vote."),
        Ret::new("upgrading", "bool", "Whether an upgrade of that member has not finished, because it runs or was interrupted."),
        Ret::new("restore", "dict", "What a restore has noted on the host, with C(error) instead where that cannot be read; null when there is nothing."),
        Ret::new("note", "dict", "Which member the host is by the note beside O(config_file): C(member_id), C(cluster_id), C(data_dir), C(wal_dir), C(data_mount), C(wal_mount), whether it is C(current), and the C(contradiction) where the data is not that member's: V(unmounted), V(absent) or V(other); C(error) instead where it cannot be read; null when there is none."),
        Ret::new("configured", "dict", "From O(config_file): C(initial_cluster_state) and C(initial_cluster_token); C(error) instead where it cannot be read; null when there is none."),
        Ret::new(
            "host",
            "dict",
            "The host. What can fail to be read is either under C(known) or, with the reason, under C(unknown). C(uid), the user that looked; C(machine) with C(id), C(boot) and C(network), which are equal for two names of one machine; C(addresses) of all interfaces; C(processes), all that serve as etcd members, with C(pid), C(unit), C(uid), C(command), C(config_file), C(settings), C(data_dir), C(place) (V(here), V(beneath) or V(elsewhere), seen from O(data_dir)), what that C(holds), and C(keys), how many it has, where it is not the unit's member and answers without TLS; C(drop_ins) of the unit with C(path) and C(changes), the directives that change what runs, as whom, or with what; C(configured), the instance that O(config_file) describes and what its data directory C(holds); C(members), the cluster's members by the data of this one, each with C(id), C(name) and C(peer_urls); C(owners), the C(count) and a C(sample) of the member's files that its user does not own; C(data_mount) and C(wal_mount), the mount points that hold O(data_dir) and an O(wal_dir) outside of it.",
        ),
        Ret::new("certificate", "dict", "The member's certificate: validity, names, issuer; null when there is none."),
        Ret::new("certificate_request", "dict", "With O(certificate): whether anything is C(needed), and the C(error) that prevents it, or null."),
        Ret::new("configuration_changes", "list", "With O(configuration): the files that would change; null otherwise, or if M(quorum.etcd.etcd_conf) would fail."),
        Ret::new("perf", "dict", "With O(perf): what M(quorum.etcd.etcd_perf) returns under this name; null otherwise, or if the host's member does not serve."),
        Ret::new("logins", "dict", "With O(logins), under C(known): whether authentication is C(enabled), the member C(has_root), and the password is C(accepted), and the users with an C(empty_password). The reason under C(unknown) if the check failed; null otherwise, or if the host's member does not serve or is a learner."),
        Ret::new("authentication_changes", "list", "With O(authentication): the changes of users, roles and permissions; null otherwise, if the host's member does not serve, or if only M(quorum.etcd.etcd_auth) itself can tell."),
        Ret::new(
            "cluster",
            "dict",
            "The live cluster: C(id), C(leader), C(auth) (V(on) or V(off)), C(members) with health, reason, version, sizes in bytes and whether the alarm C(CORRUPT) names it (C(corrupt)), C(alarms) with C(kind) and C(member_id), C(local_member), C(hashes) (each member's at the common C(revision) in C(members), its newest revision in C(revisions)), C(usage) and C(contents) (C(revision), C(keys), which is null where that revision has been compacted, C(users), C(roles)), each of which is null unless it was asked for; null when it cannot be reached, or was not to be looked at. C(usage) holds C(leases) (C(count), and a C(sample) of up to five with C(id) and the seconds C(ttl) that each lasts), the numbers of C(watchers) and C(writes), C(clients) such as V(Patroni cluster pg-main in /service), the number of all C(keys), the newest C(revision), and C(complete), which is false when only known prefixes were looked at, and C(keys) may then include deleted ones; it is null while there is no leader.",
        ),
        Ret::new("cluster_error", "dict", "Why the cluster cannot be reached, or did not answer O(hash), O(contents_at) or O(usage): C(kind) and C(reason); null otherwise."),
        Ret::new("answering", "list", "Those of O(probe) that something answers on."),
        Ret::new("space", "dict", "The free bytes on the file system of O(data_dir) in C(data), and on that of O(wal_dir) in C(wal) if it is another one; null if they are not reported."),
        Ret::new("timers", "list", "With O(timers): for each scheduled C(job), the units C(timer) and C(service), and the files that it needs and that are C(missing); null otherwise."),
        Ret::new("schedules", "dict", "With O(cluster): the content of the settings and units of scheduled jobs, by path."),
        Ret::new("clock", "int", "The time on the host, in seconds since 1970."),
        Ret::new("backups", "dict", "The last backups of the cluster that the host knows of: C(taken_at), C(error), C(drilled_at) and C(drill_error). Null if none was ever tried there."),
    ]),
    Ret::new("metrics", "str", "The member's metrics in the format of Prometheus, or why there are none.").when("O(metrics)"),
    Ret::new("hash", "str", "The hash of the member's keys, and its revision, or why it is unknown.").when("O(metrics)")],
};
