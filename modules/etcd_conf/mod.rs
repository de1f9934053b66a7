//! The Ansible module `etcd_conf`: writes everything that etcd reads on a host.

/// The option table.
mod options;

use ansible_protocol::{ModuleSpec, Ret, Rule, Support};

const FILE_RETURNS: &[Ret] = &[
    Ret::new("path", "str", "The file."),
    Ret::new("changed", "bool", "Whether its content, owner or permissions changed, or it was removed."),
    Ret::new("backup", "str", "The copy of the previous file.").when("one was kept"),
];

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_conf",
    version_added: "1.0.0",
    private: false,
    summary: "Configuration, unit and other files of etcd on a host, written in one step",
    description: &[include_str!("docs/description.txt")],
    options: options::OPTIONS,
    fragments: &[],
    rules: &[
        Rule::RequiredOneOf(&["config", "config_state", "files", "directories"]),
        Rule::RequiredIf("config_state", "present", &["config"]),
        Rule::RequiredIf("merge", "true", &["config"]),
    ],
    diff_mode: Support::Full,
    notes: &[
        "A symbolic link in place of a file is refused: use the path of its target.",
        "Diffs never show sensitive files, private keys, or, except for the configuration, removed files that are not readable by everyone.",
        "With C(client-cert-auth) and authentication, etcd's gateway rejects clients whose certificate has a common name, such as Patroni.",
        "In check mode, a missing user, group or parent directory only causes a warning, because an earlier task may create it.",
    ],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("config", "dict", "The configuration file.")
            .when("O(config) or O(config_state=absent) is set")
            .contains(&[
                Ret::new("path", "str", "The file."),
                Ret::new("changed", "bool", "Whether its content, owner or permissions changed, or it was removed."),
                Ret::new("changed_keys", "list", "The changed keys, with their section.").when("O(config) is set"),
                Ret::new("restart_keys", "list", "Those of them that a member with data applies only after a restart.")
                    .when("O(config) is set"),
                Ret::new("version", "str", "The version of etcd that it was checked for.").when("it is known"),
                Ret::new("translated", "list", "The keys that were converted.").when("O(translate) is set"),
                Ret::new("backup", "str", "The copy of the previous file.").when("one was kept"),
            ]),
        Ret::new("files", "list", "The other files.").contains(FILE_RETURNS),
        Ret::new("directories", "list", "The directories.").contains(&[
            Ret::new("path", "str", "The directory."),
            Ret::new("changed", "bool", "Whether it was created or removed, or its owner or permissions changed."),
        ]),
        Ret::new("actions", "list", "The actions on O(units), such as V(enable etcd-backup.timer).")
            .when("O(units) is set"),
    ],
};
