//! The Ansible module `etcd_firewall`: opens the ports of a member in firewalld or ufw.

use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_firewall",
    version_added: "1.1.0",
    private: true,
    summary: "Opens the ports of a member in firewalld or ufw",
    description: &[
        "Adds or removes rules, at once and permanently. It does not reload or enable the firewall.",
        "It removes only rules that it has added: in firewalld, rich rules with the priority 23790; in ufw, those with the comment C(quorum.etcd).",
        "On a host where neither firewall is active, it changes nothing.",
    ],
    options: &[
        Opt::new("state", Kind::Str, &["With V(present), the missing rules are added. With V(pruned), the rules for other ports and peers are removed, and none is added. With V(absent), all are removed."])
            .choices(&["present", "pruned", "absent"])
            .default(Default::Str("present")),
        Opt::new("address", Kind::Str, &["The member's IP address. With firewalld, the rules go to the zone of its interface, or else to the default zone."]),
        Opt::new("client_port", Kind::Int, &["The port to open for all sources."]).default(Default::Int(2379)),
        Opt::new("peer_port", Kind::Int, &["The port to open for O(peers)."]).default(Default::Int(2380)),
        Opt::new("peers", Kind::List(&Kind::Str), &["The IP addresses of the other members."]).default(Default::Strs(&[])),
    ],
    fragments: &[],
    rules: &[],
    diff_mode: Support::Full,
    notes: &[],
    examples: include_str!("docs/examples.yml"),
    returns: &[Ret::new("actions", "list", "The commands that have added or removed rules.")],
};
