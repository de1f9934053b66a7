//! The Ansible module `etcd_usage`: shows what fills the database of etcd.

/// Calls the library, and shapes the result.
pub(crate) mod run;

use crate::fragments::CONNECTION;
use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Rule, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_usage",
    version_added: "1.1.0",
    private: false,
    summary: "Shows what fills the database of an etcd member or a snapshot",
    description: &[
        "Adds up live bytes, history and free pages, and finds the largest prefixes, keys and leases. It returns no value.",
        "A member streams a snapshot, and gets no range request. That needs the role C(root), and works with C(NOSPACE).",
    ],
    options: &[
        Opt::new("path", Kind::Path, &["A snapshot on the host to verify and read, instead of a member."]),
        Opt::new("origin", Kind::Str, &["What to call O(path) in the result."]),
        Opt::new("without_hash", Kind::Bool, &["Whether O(path) may be a copy of a member's database."])
            .default(Default::Bool(false)),
        Opt::new(
            "scratch_dir",
            Kind::Path,
            &["The directory for the member's snapshot, a file without a name. It must leave room for etcd."],
        )
        .default(Default::Str("/var/tmp")),
        Opt::new("top", Kind::Int, &["How many keys and leases each list has."]).default(Default::Int(10)),
    ],
    fragments: &[&CONNECTION],
    rules: &[Rule::RequiredTogether(&["client_cert", "client_key"])],
    diff_mode: Support::NotApplicable,
    notes: &["The names of all keys are in memory meanwhile."],
    examples: include_str!("docs/examples.yml"),
    returns: &[Ret::new(
        "etcd",
        "dict",
        "The C(source), its C(revision), the C(compacted) one, C(total_keys), C(quota) and C(nospace). In bytes, the \
         C(size), its parts C(live), C(history), C(overhead) and C(free), and the estimated C(compacted_size). \
         C(largest_keys), C(most_revisions) and C(leases). C(prefixes), C(resources) and C(namespaces) each have the \
         1000 C(largest), or O(top) if that is more, and the size of the largest C(unlisted) one.",
    )],
};
