//! The Ansible module `etcd_perf`: measures how fast a member is, and how fast its cluster writes.

/// The option table.
mod options;

use crate::fragments::CONNECTION;
use ansible_protocol::{ModuleSpec, Ret, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_perf",
    version_added: "1.0.0",
    private: true,
    summary: "Measures how fast an etcd member is, and how fast its cluster writes",
    description: &[
        "Reads the member's metrics: how long it takes to sync its write-ahead log, to commit to its database, to apply requests, and to exchange messages with its peers.",
        "The counters are kept on the host, so that the next call also tells how fast the member was since then. M(quorum.etcd.etcd_plan) with its C(state=perf) reads the result.",
    ],
    options: options::OPTIONS,
    fragments: &[&CONNECTION],
    rules: &[],
    diff_mode: Support::NotApplicable,
    notes: &[
        "The first one of O(endpoints) must be the host's own member.",
        "The keys have a lease and the prefix C(/quorum.etcd/perf). They are deleted at the end, or expire after an interruption. The cluster is not compacted.",
        "In check mode, nothing is written, neither to the cluster nor to O(state_file).",
    ],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("perf", "dict", include_str!("docs/returned_perf.txt")),
        Ret::new("load", "dict", include_str!("docs/returned_load.txt")),
    ],
};
