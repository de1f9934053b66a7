//! The option table and documentation.

use ansible_protocol::{ModuleSpec, Ret, Support};
use etcd_observed::info::TABLE;

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_info",
    version_added: "1.0.0",
    summary: "Read-only facts of an etcd member and its cluster",
    description: &[
        "Tells in one call what is installed on the host, the state of the unit, whose data the data directory holds, what a restart would pick up, and how the cluster and each of its members are.",
        "Never fails because a cluster is down or there is no systemd: the reason is part of the result.",
    ],
    options: TABLE.options,
    fragments: TABLE.fragments,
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
        Ret::new("binary", "str", "The full path of the executable; null when there is none. If that is an etcd 3.5 without etcdutl, C(lacks_etcdutl) is true."),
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
            "The host. What can fail to be read is either under C(known) or, with the reason, under C(unknown). C(uid), the user that looked; C(machine) with C(id), C(boot) and C(network), which are equal for two names of one machine; C(addresses) of all interfaces; C(installer), if another one has left a manifest or a unit; C(stopped), the data of members that are down, in other directories; C(replaced_release), that of the member if another series is installed now; C(old_systemd), its version if that is too old; C(pod), if the member is a static pod of kubeadm, with C(runs), C(stopped), whether a run has hidden its manifest, and C(control_plane_stopped); C(taken_over), whether the member comes from one; C(processes), all that serve as etcd members, with C(pid), C(unit), C(uid), C(command), C(config_file), C(settings), C(data_dir), C(place) (V(here), V(beneath) or V(elsewhere), seen from O(data_dir)), what that C(holds), and C(keys), how many it has, where it is not the unit's member and answers without TLS; C(drop_ins) of the unit with C(path) and C(changes), the directives that change what runs, as whom, or with what; C(configured), the instance that O(config_file) describes and what its data directory C(holds); C(members), the cluster's members by the data of this one, each with C(id), C(name) and C(peer_urls); C(owners), the C(count) and a C(sample) of the member's files that its user does not own; C(data_mount) and C(wal_mount), the mount points that hold O(data_dir) and an O(wal_dir) outside of it; C(paths), with files of others where the roles write (C(foreign)), directories that the user etcd cannot enter (C(closed)), and those above programs of root that another user can change (C(exposed)); with O(probe), an active C(firewall), with the ports that may be C(open) in its C(default) and C(bound) zones, and the C(marked) rules of M(quorum.etcd.etcd_firewall); C(untrusted), the programs that a running fapolicyd denies; the times of a C(scheduled_shutdown) and, with O(timers), of an C(automatic_reboot) by unattended-upgrades, if there are any.",
        ),
        Ret::new("certificate", "dict", "The member's certificate: validity, names, issuer; null when there is none."),
        Ret::new("certificate_request", "dict", "With O(certificate): whether anything is C(needed), and the C(error) that prevents it, or null."),
        Ret::new("configuration_changes", "list", "With O(configuration): the files that would change; null otherwise, or if M(quorum.etcd.etcd_conf) would fail."),
        Ret::new("perf", "dict", "With O(perf): what M(quorum.etcd.etcd_perf) returns under this name; null otherwise, or if the host's member does not serve."),
        Ret::new("logins", "dict", "With O(logins), under C(known): whether authentication is C(enabled), the member C(has_root), and the password is C(accepted), and the users with an C(empty_password). The reason under C(unknown) if the check failed; null otherwise, or if the host's member does not serve or is a learner."),
        Ret::new("authentication_changes", "list", "With O(authentication): the changes of users, roles and permissions; null otherwise, if the host's member does not serve, or if only M(quorum.etcd.etcd_auth) itself can tell."),
        Ret::new("changes_peer_certificate", "bool", "Whether the changes in C(configuration_changes) give a member that serves another certificate for its peers."),
        Ret::new("authentication_effects", "dict", "Whether the changes in C(authentication_changes) enable authentication (C(enables)), and create a user or set a password (C(sets_password))."),
        Ret::new(
            "cluster",
            "dict",
            "The live cluster: C(id), C(leader), C(auth) (V(on) or V(off)), C(members) with health, reason, version, sizes in bytes and whether the alarm C(CORRUPT) names it (C(corrupt)), C(alarms) with C(kind) and C(member_id), whether it has keys of the v2 API (C(v2_keys)), C(local_member), C(hashes) (each member's at the common C(revision) in C(members), its newest revision in C(revisions)), C(usage) and C(contents) (C(revision), C(keys), which is null where that revision has been compacted, C(users), C(roles)), each of which is null unless it was asked for; null when it cannot be reached, or was not to be looked at. C(usage) holds C(leases) (C(count), and a C(sample) of up to five with C(id) and the seconds C(ttl) that each lasts), the numbers of C(watchers) and C(writes), C(clients) such as V(Patroni cluster pg-main in /service), the number of all C(keys), the newest C(revision), and C(complete), which is false when only known prefixes were looked at, and C(keys) may then include deleted ones; it is null while there is no leader.",
        ),
        Ret::new("connection_error", "dict", "Why the host cannot connect to a member that another installer runs on it: C(kind) and C(reason). Null otherwise."),
        Ret::new("cluster_error", "dict", "Why the cluster cannot be reached, or did not answer O(hash), O(contents_at) or O(usage): C(kind) and C(reason); null otherwise."),
        Ret::new("answering", "list", "Those of O(probe) that something answers on."),
        Ret::new("space", "dict", "The free bytes on the file system of O(data_dir) in C(data), and on that of O(wal_dir) in C(wal) if it is another one; null if they are not reported."),
        Ret::new("timers", "list", "With O(timers): for each scheduled C(job), the units C(timer) and C(service), and the files that it needs and that are C(missing); null otherwise."),
        Ret::new("job_differences", "list", "With O(jobs): pairs of a job and how it differs from the desired one."),
        Ret::new("schedules", "dict", "With O(cluster) or O(jobs): the content of the settings and units of scheduled jobs, by path."),
        Ret::new("clock", "int", "The time on the host, in seconds since 1970."),
        Ret::new("backups", "dict", "The last backups of the cluster that the host knows of: C(taken_at), C(error), C(drilled_at) and C(drill_error). Null if none was ever tried there."),
    ]),
    Ret::new("metrics", "str", "The member's metrics in the format of Prometheus, or why there are none.").when("O(metrics)"),
    Ret::new("hash", "str", "The hash of the member's keys, and its revision, or why it is unknown.").when("O(metrics)")],
};
