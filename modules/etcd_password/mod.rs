//! The Ansible module `etcd_password`: keeps a cluster's root password on the controller.

use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_password",
    version_added: "2.0.0",
    private: true,
    summary: "Keeps the root password of an etcd cluster on the controller",
    description: &[
        "Writes the password to a file that only its owner can read, and keeps the whole directory of that file out of git.",
        "The roles use C(passwords/CLUSTER) in C(etcd_pki_dir) if the inventory sets no C(etcd_root_password). The password in etcd does not change.",
    ],
    options: &[
        Opt::new("path", Kind::Path, &["The file, in a directory that holds only passwords."]).required(),
        Opt::new("password", Kind::Str, &["The password."]).required().no_log(),
        Opt::new(
            "hosts",
            Kind::List(&Kind::Str),
            &["The hosts of the cluster, which tell it from others with the same name."],
        )
        .default(Default::Strs(&[])),
    ],
    fragments: &[],
    rules: &[],
    diff_mode: Support::NotApplicable,
    notes: &[],
    examples: include_str!("docs/examples.yml"),
    returns: &[],
};
