//! The options. Their table is here because other libraries take them too.

use crate::consumers::consumer::CONSUMER;
use ansible_protocol::{Default, Kind, ModuleSpec, Opt};

/// The options, with their rules.
pub const TABLE: ModuleSpec = ModuleSpec {
    name: "etcd_consumer",
    options: &[
        Opt::new("consumer", Kind::Dict, &["The application, as in the variable C(etcd_consumers) of role P(quorum.etcd.etcd_consumers#role)."])
            .required()
            .suboptions(&CONSUMER),
        Opt::new("endpoints", Kind::List(&Kind::Str), &["The client URLs of the members."]).required(),
        Opt::new("username", Kind::Str, &[
            "The name of the user with the application's password, from RV(quorum.etcd.etcd_auth#module:auth.consumers). If it is empty, the name in the file stays, and a new file gets the first number.",
            "If it is not set, the task finds that user by logging in to O(endpoints) with the certificate and the password of the application. If that is not possible, and the file does not have the password already, it fails.",
        ]),
        Opt::new("login", Kind::Bool, &["Whether its files get the user and the password. Some clients fail with them while the cluster has no authentication."]).default(Default::Bool(true)),
        Opt::new("remaining", Kind::List(&Kind::Str), &[include_str!("../../docs/remaining.txt")]),
        Opt::new("restarts", Kind::Bool, &["Whether members are about to restart one by one. The task then writes nothing: it waits until a running Patroni has learned two endpoints of its file."]).default(Default::Bool(false)),
        Opt::new("certificate", Kind::Dict, &["Options of M(quorum.etcd.etcd_cert) with its C(state=requested): tell whether the application needs another certificate."]).hidden(),
        Opt::new("restored_at", Kind::Str, &["When the cluster was restored, such as V(20260102T030405Z). etcd does not answer calls with a login from before that, so applications with a password are restarted, unless they have started since."]).default(Default::Str("")),
        Opt::new("etcd_version", Kind::Str, &["The newest release of etcd among the members, such as V(3.6.9). With it, the task fails before it changes the file of a running Patroni that cannot log in to that release."]).default(Default::Str("")),
        Opt::new("timeout", Kind::Int, &["How many seconds to wait until the application works after a reload or restart."]).default(Default::Int(60)),
        Opt::new("state_dir", Kind::Path, &["The directory in which the time of the last reload is kept, and since when Patroni has had each endpoint."]).default(Default::Str("/var/lib/etcd-consumers")),
    ],
    fragments: &[],
    rules: &[],
    ..ModuleSpec::EMPTY
};
