//! The options of `etcd_consumer`.

use ansible_protocol::{Default, Kind, Opt};

const REACTION: Opt = Opt::new("on_change", Kind::Str, &["What its unit needs after a change: V(nothing), V(reload) or V(restart). By default, what the preset says, or V(nothing)."])
    .choices(&["nothing", "reload", "restart"]);

const USER: &[Opt] = &[
    Opt::new("password", Kind::Str, &["Its password. Without one, it logs in by the common name of its certificate."])
        .no_log(),
    Opt::new("readwrite", Kind::List(&Kind::Str), &["The prefixes of the keys that it reads and writes."])
        .default(Default::Strs(&[])),
    Opt::new("read", Kind::List(&Kind::Str), &["The prefixes of the keys that it only reads."])
        .default(Default::Strs(&[])),
    Opt::new(
        "roles",
        Kind::List(&Kind::Str),
        &[
            "Further roles: V(root), or those in C(etcd_roles). By default none, and V(root) for V(kube_apiserver), which cannot compact without it.",
        ],
    ),
];

const CERTIFICATE: &[Opt] = &[
    Opt::new("directory", Kind::Path, &["The directory for F(ca.crt), F(client.crt) and F(client.key)."]).required(),
    Opt::new("cn", Kind::Str, &["The common name: V(none), which clients of etcd's HTTP gateway such as Patroni need, or V(name), with which the user logs in without a password."])
        .choices(&["none", "name"])
        .default(Default::Str("none")),
    Opt::new("owner", Kind::Str, &["The owner of the files. By default C(root), or on the controller the user who runs Ansible."]),
    Opt::new("group", Kind::Str, &["Their group. By default, the group with the name of the owner."]),
    REACTION,
];

const ENDPOINTS: &[Opt] = &[
    Opt::new("path", Kind::Path, &["The file. In YAML and JSON, only the keys of the format are changed, and all else stays. Other formats replace the whole file, and refuse one with settings of others."]).required(),
    Opt::new("format", Kind::Str, &[include_str!("docs/format.txt")])
        .choices(&["env", "list", "json", "yaml", "patroni", "vip_manager", "haproxy", "confd", "kube_apiserver", "template"])
        .default(Default::Str("env")),
    Opt::new("content", Kind::Str, &[include_str!("docs/content.txt")]),
    Opt::new("owner", Kind::Str, &["The owner of the file. By default, the present one, or that of the certificate."]),
    Opt::new("group", Kind::Str, &["Its group."]),
    Opt::new("mode", Kind::Raw, &["Its mode, in octal. By default, the present one, or V(0640). A file that gets a password then loses the access of other users, and a file of the group C(root) gets the group of the application if that needs it."]),
    REACTION,
];

/// The options of a consumer.
pub(crate) static CONSUMER: [Opt; 9] = [
    Opt::new("name", Kind::Str, &["The name of the consumer, and of its role in etcd."]).required(),
    Opt::new("hosts", Kind::List(&Kind::Str), &["Its hosts, or groups of the inventory. Without any, its files are written on the controller, for an application that Ansible does not manage."]).default(Default::Strs(&[])),
    Opt::new("user", Kind::Dict, &["Its user in etcd. Its name is that of the consumer, a hyphen, and a number that counts its passwords. The user with the old password is deleted once all hosts have the new one."]).suboptions(USER),
    Opt::new("certificate", Kind::Dict, &["Its certificate, which the cluster's authority signs."])
        .suboptions(CERTIFICATE),
    Opt::new("endpoints", Kind::Dict, &["A file that tells it how to reach the cluster."]).suboptions(ENDPOINTS),
    Opt::new("preset", Kind::Str, &["An application whose unit and needs are known."]).choices(&[
        "patroni",
        "vip_manager",
        "haproxy",
        "confd",
        "kube_apiserver",
    ]),
    Opt::new("unit", Kind::Str, &["Its unit in systemd. By default, that of the preset."]),
    Opt::new("check", Kind::Str, &[include_str!("docs/check.txt")]),
    Opt::new("state", Kind::Str, &["With V(absent), its user, role and files are deleted."])
        .choices(&["present", "absent"])
        .default(Default::Str("present")),
];

pub(super) const OPTIONS: &[Opt] = &[
    Opt::new("consumer", Kind::Dict, &["The application, as in the variable C(etcd_consumers) of role P(quorum.etcd.etcd_consumers#role)."])
        .required()
        .suboptions(&CONSUMER),
    Opt::new("endpoints", Kind::List(&Kind::Str), &["The client URLs of the members."]).required(),
    Opt::new("username", Kind::Str, &[
        "The name of the user with the application's password, from RV(quorum.etcd.etcd_auth#module:auth.consumers). If it is empty, the name in the file stays, and a new file gets the first number.",
        "If it is not set, the task finds that user by logging in to O(endpoints) with the certificate and the password of the application. If that is not possible, and the file does not have the password already, it fails.",
    ]),
    Opt::new("login", Kind::Bool, &["Whether its files get the user and the password. Some clients fail with them while the cluster has no authentication."]).default(Default::Bool(true)),
    Opt::new("remaining", Kind::List(&Kind::Str), &[include_str!("docs/remaining.txt")]),
    Opt::new("restarts", Kind::Bool, &["Whether members are about to restart one by one. The task then writes nothing: it waits until a running Patroni has learned two endpoints of its file."]).default(Default::Bool(false)),
    Opt::new("certificate", Kind::Dict, &["Options of M(quorum.etcd.etcd_cert) with its C(state=requested): tell whether the application needs another certificate."]).hidden(),
    Opt::new("restored_at", Kind::Str, &["When the cluster was restored, such as V(20260102T030405Z). etcd does not answer calls with a login from before that, so applications with a password are restarted, unless they have started since."]).default(Default::Str("")),
    Opt::new("etcd_version", Kind::Str, &["The newest release of etcd among the members, such as V(3.6.9). With it, the task fails before it changes the file of a running Patroni that cannot log in to that release."]).default(Default::Str("")),
    Opt::new("timeout", Kind::Int, &["How many seconds to wait until the application works after a reload or restart."]).default(Default::Int(60)),
    Opt::new("state_dir", Kind::Path, &["The directory in which the time of the last reload is kept, and since when Patroni has had each endpoint."]).default(Default::Str("/var/lib/etcd-consumers")),
];
