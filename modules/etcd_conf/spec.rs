//! The documentation.

use ansible_protocol::{ModuleSpec, Ret, Support};

const FILE_RETURNS: &[Ret] = &[
    Ret::new("path", "str", "The file."),
    Ret::new("changed", "bool", "Whether its content, owner or permissions changed, or it was removed."),
    Ret::new("backup", "str", "The copy of the previous file.").when("one was kept"),
];

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    version_added: "1.0.0",
    summary: "Configuration, unit and other files of etcd on a host, written in one step",
    description: &[include_str!("docs/description.txt")],
    check_mode: Support::Full,
    diff_mode: Support::Full,
    notes: &[
        "A symbolic link in place of a file is refused: use the path of its target.",
        "Diffs never show sensitive files, private keys, or, except for the configuration, removed files that are not readable by everyone.",
        "With C(client-cert-auth) and authentication, etcd's gateway rejects clients whose certificate has a common name, such as Patroni.",
        "In check mode, a missing user, group or parent directory only causes a warning, because an earlier task may create it.",
    ],
    examples: r#"
- name: Write the configuration of a second instance, for tests
  quorum.etcd.etcd_conf:
    directories:
      - {path: /etc/etcd-test, group: etcd, mode: '0750'}
    config_file: /etc/etcd-test/etcd.conf
    config:
      name: test
      data-dir: /tmp/etcd-test
      listen-client-urls: http://127.0.0.1:12379
      advertise-client-urls: http://127.0.0.1:12379
      listen-peer-urls: http://127.0.0.1:12380
      initial-advertise-peer-urls: http://127.0.0.1:12380
      initial-cluster: test=http://127.0.0.1:12380
      auto-compaction-mode: periodic
      auto-compaction-retention: 24h
    files:
      - path: /etc/etcd-test/etcd.pass
        content: "{{ etcd_root_password }}"
        group: etcd
        mode: '0640'
        sensitive: true

- name: Add a key under the name that the installed etcd has for it, and keep all other keys
  quorum.etcd.etcd_conf:
    config_file: /etc/etcd-test/etcd.conf
    merge: true
    translate: true
    config:
      experimental-initial-corrupt-check: true

- name: Remove the files of the second instance
  quorum.etcd.etcd_conf:
    config_file: /etc/etcd-test/etcd.conf
    config_state: absent
    files:
      - {path: /etc/etcd-test/etcd.pass, state: absent}
    directories:
      - {path: /etc/etcd-test, state: absent}

- name: Change only the list of members in the member's own configuration; it must have this member
  quorum.etcd.etcd_conf:
    merge: true
    config:
      initial-cluster: etcd-1=https://10.10.10.10:2380,etcd-2=https://10.10.10.11:2380,etcd-3=https://10.10.10.12:2380
"#,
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
    ..etcd_files::TABLE
};
