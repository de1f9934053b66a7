//! The Ansible module `etcd_member`: a member of a cluster as desired state.

/// The result.
pub(crate) mod run;

use crate::fragments::CONNECTION;
use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Rule, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_member",
    version_added: "1.0.0",
    private: false,
    summary: "Members of an etcd cluster: joining, promoting, leaving",
    description: &[
        "Adds a member to a cluster, first as a learner, which has no vote, and promotes it once it is in sync. Or removes a member, after its leadership is transferred.",
        "Each change is checked with etcd's own rules on the current member list. It is refused, with the reason, if the cluster could lose its quorum.",
    ],
    options: &[
        Opt::new("state", Kind::Str, &[include_str!("docs/state.txt")])
            .choices(&["announced", "present", "withdrawn", "absent"])
            .default(Default::Str("present")),
        Opt::new(
            "name",
            Kind::Str,
            &["The member's name. A member that has never started has none yet, and is identified by O(peer_urls) or O(id)."],
        ),
        Opt::new("peer_urls", Kind::List(&Kind::Str), &[include_str!("docs/peer_urls.txt")])
            .default(Default::Strs(&[])),
        Opt::new("id", Kind::Str, &["The member's ID, in hexadecimal as in the output of etcdctl."]),
        Opt::new(
            "learner",
            Kind::Bool,
            &["Do not promote the member. A voter stays a voter, because etcd cannot make it a learner again."],
        )
        .default(Default::Bool(false)),
        Opt::new("standing_learners", Kind::List(&Kind::Str), &[include_str!("docs/standing_learners.txt")])
            .default(Default::Strs(&[])),
        Opt::new("max_learners", Kind::Int, &["The cluster's C(max-learners), which etcd has from 3.6."]).default(Default::Int(1)),
        Opt::new("cluster_id", Kind::Str, &["The ID of the cluster. The task fails if the endpoints belong to another one."]),
        Opt::new(
            "names",
            Kind::Dict,
            &["Names by peer URL, for members that have no name yet because they have never started. Only used for RV(initial_cluster)."],
        )
        .default(Default::EmptyDict),
        Opt::new(
            "force",
            Kind::Bool,
            &["Remove a member even if another voter is down. This does not override refusals of etcd itself."],
        )
        .default(Default::Bool(false)),
    ],
    fragments: &[&CONNECTION],
    rules: &[Rule::RequiredTogether(&["client_cert", "client_key"])],
    diff_mode: Support::Full,
    notes: &[
        "At least one of O(name), O(peer_urls) and O(id) is required.",
        "O(endpoints) should be other members than the one that joins or leaves.",
        "etcd allows one learner at a time, so members join one after the other.",
    ],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("member", "dict", "The member in the member list, with its health, or the removed one; null if there is none. In check mode, a new member has no ID."),
        Ret::new("members", "list", "All members, in the format of RV(member)."),
        Ret::new("initial_cluster", "str", "C(name=peer URL) of all members, sorted by name and separated by commas. A new member starts with this C(initial-cluster)."),
        Ret::new("cluster_id", "str", "The ID of the cluster."),
        Ret::new("actions", "list", "The changes, in order; in check mode, the predicted ones: V(announced), V(updated), V(promoted), V(leadership_moved), V(removed)."),
    ],
};
