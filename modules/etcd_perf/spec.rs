//! The documentation.

use ansible_protocol::{ModuleSpec, Ret, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    version_added: "1.0.0",
    summary: "Measures how fast an etcd member is, and how fast its cluster writes",
    description: &[
        "Reads the member's metrics: how long it takes to sync its write-ahead log, to commit to its database, to apply requests, and to exchange messages with its peers.",
        "The counters are kept on the host, so that the next call also tells how fast the member was since then. M(quorum.etcd.etcd_plan) with its C(state=perf) reads the result.",
    ],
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
        Ret::new(
            "perf",
            "dict",
            "How fast the member is: under C(known) the ID of the C(member), C(heartbeat), the C(seconds) since the previous counters, and C(timings): each C(operation) (V(fsync), V(commit), V(apply), or V(round_trip) with the ID of the C(peer)), with C(count), C(p50) and C(p99) in C(total), since the member's start; in C(recent), since the previous counters; and in C(before), until then. Under C(unknown) why it could not be measured. All times are in microseconds.",
        ),
        Ret::new(
            "load",
            "dict",
            "With O(mode=active), on the host that wrote: the number of C(writes), how many C(per_second), C(p50), C(p99) and the C(longest) in microseconds, and why it C(stopped) early or did not begin; null otherwise.",
        ),
    ],
    ..etcd_observed::perf::TABLE
};
