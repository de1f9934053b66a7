//! The option table and documentation.

use crate::consumer::CONSUMER;
use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_consumer",
    summary: "Tells an application how to reach an etcd cluster",
    description: &[
        "Writes the file from which an application that uses etcd reads the endpoints of the cluster, its user and its certificate, and reloads or restarts the application if it needs that.",
        "An application that has started since the last change has read it. One that does not run is not started.",
    ],
    options: &[
        Opt::new("consumer", Kind::Dict, &["The application, as in the variable C(etcd_consumers) of role P(quorum.etcd.etcd_consumers#role)."])
            .required()
            .suboptions(&CONSUMER),
        Opt::new("endpoints", Kind::List(&Kind::Str), &["The client URLs of the members."]).required(),
        Opt::new("username", Kind::Str, &[
            "The name of the user with the application's password, from RV(quorum.etcd.etcd_auth#module:auth.consumers). If it is empty, the name in the file stays, and a new file gets the first number.",
            "If it is not set, a numbered name in the file stays. Otherwise, the name is the one that M(quorum.etcd.etcd_auth) creates without its option C(numbered_users).",
        ]),
        Opt::new("remaining", Kind::List(&Kind::Str), &["The client URLs that remain when others go away. The task then writes nothing: it waits until a running Patroni has learned one of them, and fails if a running application would be left without any."]),
        Opt::new("certificate", Kind::Dict, &["Options of M(quorum.etcd.etcd_cert) with its C(state=requested): tell whether the application needs another certificate."]).hidden(),
        Opt::new("restored_at", Kind::Str, &["When the cluster was restored, such as V(20260102T030405Z). etcd does not answer calls with a login from before that, so applications with a password are restarted, unless they have started since."]).default(Default::Str("")),
        Opt::new("timeout", Kind::Int, &["How many seconds to wait until the application works after a reload or restart."]).default(Default::Int(60)),
        Opt::new("state_dir", Kind::Path, &["The directory in which the time of the last reload is kept, and since when Patroni has had each endpoint."]).default(Default::Str("/var/lib/etcd-consumers")),
    ],
    fragments: &[],
    rules: &[],
    check_mode: Support::Full,
    diff_mode: Support::Full,
    notes: &["The user and its role are created by M(quorum.etcd.etcd_auth), and the certificate by M(quorum.etcd.etcd_cert)."],
    examples: "
- name: Tell Patroni where etcd is
  quorum.etcd.etcd_consumer:
    consumer:
      name: pg-main
      hosts: [\"{{ inventory_hostname }}\"]
      preset: patroni
      endpoints: {format: patroni, path: /etc/patroni/patroni.yml}
    endpoints: [https://10.10.10.10:2379, https://10.10.10.11:2379, https://10.10.10.12:2379]
",
    returns: &[
        Ret::new("actions", "list", "What was done: written files, and the reload or restart."),
        Ret::new("outdated", "bool", "Whether the application runs with an older file, and was not told to read it."),
        Ret::new("application", "dict", "The C(name) and the C(version) of the running application, if the preset is V(patroni) and its REST API answers; null otherwise."),
        Ret::new("certificate_days", "int", "The days until the application's certificate expires; null if it has none."),
        Ret::new("certify", "bool", "Whether the application needs another certificate."),
    ],
};
