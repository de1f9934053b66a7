//! The Ansible module `etcd_kv`: sets, deletes and reads keys of an etcd cluster.

/// The result, and its diff.
mod report;
/// The options, and what they ask for.
pub(crate) mod request;
/// Connects, and writes or reads the keys.
pub(crate) mod run;

use crate::fragments::CONNECTION;
use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Rule, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_kv",
    version_added: "1.1.0",
    private: false,
    summary: "Sets, deletes and reads keys of an etcd cluster",
    description: &[
        "Writes the keys that differ, each only if no other client has written it since it was read.",
        "Nothing is written if the keys may take a database to its quota, or one is larger than the members accept.",
        "A key with a lease belongs to a client. It is never overwritten, and deleted only by its name.",
    ],
    options: &[
        Opt::new("state", Kind::Str, &["Whether the keys should exist. V(read) only returns them."])
            .choices(&["present", "absent", "read"])
            .default(Default::Str("present")),
        Opt::new("key", Kind::Str, &["The name of one key."]),
        Opt::new("value", Kind::Raw, &["Its value. Anything but a string is stored as JSON."]).hidden(),
        Opt::new("keys", Kind::Raw, &["A dict of names and values. To delete or read keys, a list of names will do."])
            .hidden(),
        Opt::new("prefix", Kind::Str, &[include_str!("docs/prefix.txt")]),
        Opt::new("exclusive", Kind::Bool, &["Whether all other keys that begin with O(prefix) are deleted."])
            .default(Default::Bool(false)),
        Opt::new("create_only", Kind::Bool, &["Whether a key that exists keeps its value."])
            .default(Default::Bool(false)),
        Opt::new("encoding", Kind::Str, &["The form of the values in the task and in RV(entries)."])
            .choices(&["text", "base64"])
            .default(Default::Str("text")),
        Opt::new("secret", Kind::Bool, &["Whether the diff hides all values. With O(state=read), use C(no_log)."])
            .default(Default::Bool(false)),
        Opt::new("safeguard", Kind::Bool, &[include_str!("docs/safeguard.txt")]),
    ],
    fragments: &[&CONNECTION],
    rules: &[
        Rule::MutuallyExclusive(&["key", "keys"]),
        Rule::MutuallyExclusive(&["value", "keys"]),
        Rule::RequiredOneOf(&["key", "keys", "prefix"]),
        Rule::RequiredTogether(&["client_cert", "client_key"]),
    ],
    diff_mode: Support::Full,
    notes: &[
        "Up to 100 keys are written at once, so clients may see a part of them. O(timeout) applies to each request.",
        "The diff has the first 200 keys that change.",
    ],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("created", "list", "The names of the new keys.").when("O(state) is not V(read)"),
        Ret::new("updated", "list", "Those that got another value.").when("O(state) is not V(read)"),
        Ret::new("deleted", "list", "Those that were deleted.").when("O(state) is not V(read)"),
        Ret::new("leased", "list", "Those with a lease, which were left as they are.").when("O(state) is not V(read)"),
        Ret::new("entries", "dict", "The values of the keys that exist, by their full names.").when("O(state=read)"),
    ],
};
