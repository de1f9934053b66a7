//! The option table and documentation.

use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Support};
use etcd_cluster::connection::CONNECTION;

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_perf",
    summary: "Measures how fast an etcd member is, and how fast its cluster writes",
    description: &[
        "Reads the member's metrics: how long it takes to sync its write-ahead log, to commit to its database, to apply requests, and to exchange messages with its peers.",
        "The counters are kept on the host, so that the next call also tells how fast the member was since then. M(quorum.etcd.etcd_plan) with its C(state=perf) reads the result.",
    ],
    options: &[
        Opt::new("mode", Kind::Str, &[
            "With V(active), the host whose member leads the cluster also writes to it, and measures that. The other hosts do not.",
            "It only begins if all members serve, there is no alarm, and the database will have less than half of its quota. It stops as soon as the leader changes, an alarm is raised, a write fails, or more than 1 % of them take longer than a second.",
        ])
        .choices(&["passive", "active"])
        .default(Default::Str("passive")),
        Opt::new("load", Kind::Str, &["How much to write, as in C(etcdctl check perf): V(s), 150 values of 1 KiB per second from 50 clients; V(m), 1000 from 200; V(l), 8000 from 500; V(xl), 15000 from 1000."])
            .choices(&["s", "m", "l", "xl"])
            .default(Default::Str("s")),
        Opt::new("seconds", Kind::Int, &["How long to write, at most 60 seconds."]).default(Default::Int(10)),
        Opt::new("heartbeat_interval", Kind::Int, &["The member's C(heartbeat-interval) in milliseconds, which is part of the result."])
            .default(Default::Int(100)),
        Opt::new("data_dir", Kind::Path, &["The member's data directory, whose disk must have room for O(load)."]).default(Default::Str("/data/etcd")),
        Opt::new("state_file", Kind::Path, &["The file with the counters."]).default(Default::Str("/var/lib/etcd-status/perf.prom")),
    ],
    fragments: &[&CONNECTION],
    rules: &[],
    check_mode: Support::Full,
    diff_mode: Support::NotApplicable,
    notes: &[
        "The first one of O(endpoints) must be the host's own member.",
        "The keys have a lease and the prefix C(/quorum.etcd/perf). They are deleted at the end, or expire after an interruption. The cluster is not compacted.",
        "In check mode, nothing is written, neither to the cluster nor to O(state_file).",
    ],
    examples: r#"
- name: Measure the member
  quorum.etcd.etcd_perf:
    endpoints: [https://127.0.0.1:2379]
    ca_cert: /etc/etcd/ca.crt
    client_cert: /etc/etcd/server.crt
    client_key: /etc/etcd/server.key
    login_user: root
    login_password: "{{ etcd_root_password }}"
"#,
    returns: &[
        Ret::new("perf", "dict", "How fast the member is: under C(known) the ID of the C(member), C(heartbeat), the C(seconds) since the previous counters, and C(timings): each C(operation) (V(fsync), V(commit), V(apply), or V(round_trip) with the ID of the C(peer)), with C(count), C(p50) and C(p99) in C(total), since the member's start; in C(recent), since the previous counters; and in C(before), until then. Under C(unknown) why it could not be measured. All times are in microseconds."),
        Ret::new("load", "dict", "With O(mode=active), on the host that wrote: the number of C(writes), how many C(per_second), C(p50), C(p99) and the C(longest) in microseconds, and why it C(stopped) early or did not begin; null otherwise."),
    ],
};
