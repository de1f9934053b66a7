//! The options of `etcd_conf`.

use ansible_protocol::{Default, Kind, Opt};

const OWNER: &[&str] = &["The owner, as a name or number."];
const GROUP: &[&str] = &["The group, as a name or number."];
const MODE: &[&str] = &["The permissions, as a quoted octal number such as V('0640')."];

const STATES: &[&str] = &["present", "absent"];

const FOREIGN_FILES: Opt = Opt::new("foreign_files", Kind::Str, &[include_str!("docs/foreign_files.txt")])
    .choices(&["replace", "refuse", "keep", "backup"]);

pub(super) const OPTIONS: &[Opt] = &[
    Opt::new("directories", Kind::List(&Kind::Dict), &[include_str!("docs/directories.txt")])
    .suboptions(&[
        Opt::new("path", Kind::Path, &["The directory."]).required(),
        Opt::new("state", Kind::Str, &[include_str!("docs/state.txt")])
            .choices(STATES)
            .default(Default::Str("present")),
        Opt::new("owner", Kind::Str, OWNER).default(Default::Str("root")),
        Opt::new("group", Kind::Str, GROUP).default(Default::Str("root")),
        Opt::new("mode", Kind::Raw, MODE).default(Default::Str("0755")),
        Opt::new("preserve", Kind::Bool, &["A directory that exists keeps its owner, group and permissions."])
            .default(Default::Bool(false)),
        Opt::new("recurse", Kind::Bool, &[include_str!("docs/recurse.txt")])
            .default(Default::Bool(false)),
    ]),
    Opt::new("config_file", Kind::Path, &["The path of the configuration file."])
        .default(Default::Str("/etc/etcd/etcd.conf")),
    Opt::new("config", Kind::Dict, &[include_str!("docs/config.txt")]),
    Opt::new(
        "config_state",
        Kind::Str,
        &["With V(absent), O(config_file) is removed. V(present) is implied by O(config)."],
    )
    .choices(STATES),
    Opt::new("merge", Kind::Bool, &[include_str!("docs/merge.txt")])
        .default(Default::Bool(false)),
    Opt::new("owner", Kind::Str, &["The owner of the configuration file."]).default(Default::Str("root")),
    Opt::new("group", Kind::Str, &["The group of the configuration file."]).default(Default::Str("etcd")),
    Opt::new("mode", Kind::Raw, &["The permissions of the configuration file, as a quoted octal number."])
        .default(Default::Str("0640")),
    Opt::new(
        "files",
        Kind::List(&Kind::Dict),
        &["Other files to write or to remove, such as the unit, the environment and a password file."],
    )
    .suboptions(&[
        Opt::new("path", Kind::Path, &["The file. Symbolic links are refused."]).required(),
        Opt::new("state", Kind::Str, &["With V(absent), the file is removed, and only O(files[].path) is required."])
            .choices(STATES)
            .default(Default::Str("present")),
        Opt::new("content", Kind::Str, &[include_str!("docs/content.txt")])
            .no_log_if("sensitive"),
        Opt::new("template", Kind::Str, &["A template of this collection, instead of O(files[].content). For its roles."]).choices(etcd_files::templates::NAMES),
        Opt::new("template_values", Kind::Dict, &["The values for O(files[].template)."]),
        Opt::new("update", Kind::Dict, &["For a JSON object: new values for those of its keys that it has. They apply to O(files[].content), or without that to the existing file."]),
        Opt::new("create", Kind::Bool, &["With V(false), a file that does not exist is skipped."]).default(Default::Bool(true)),
        Opt::new("needs_directory", Kind::Bool, &["With V(true), the file is skipped on a host without its directory, as for the drop-in of a program that may not be installed."])
            .default(Default::Bool(false)),
        Opt::new("executable", Kind::Bool, &["Write the executable of this collection instead of O(files[].content)."])
            .default(Default::Bool(false)),
        Opt::new("owner", Kind::Str, OWNER).default(Default::Str("root")),
        Opt::new("group", Kind::Str, GROUP).default(Default::Str("root")),
        Opt::new("mode", Kind::Raw, MODE).default(Default::Str("0644")),
        Opt::new("sensitive", Kind::Bool, &["Do not show the content in diffs, and keep no backups of it."])
            .default(Default::Bool(false)),
    ]),
    Opt::new("root_password", Kind::Str, &["The password of etcd's user root, for O(files)."]).no_log(),
    Opt::new("units", Kind::List(&Kind::Str), &[include_str!("docs/units.txt")])
        .default(Default::Strs(&[])),
    Opt::new("schedules", Kind::Dict, &[include_str!("docs/schedules.txt")])
        .default(Default::EmptyDict),
    Opt::new(
        "version",
        Kind::Str,
        &["The version of etcd that will read the configuration, such as V(3.6.14). By default, that of O(etcd_binary)."],
    ),
    Opt::new("etcd_binary", Kind::Str, &[include_str!("docs/etcd_binary.txt")])
        .default(Default::Str("etcd")),
    Opt::new("translate", Kind::Bool, &[include_str!("docs/translate.txt")])
        .default(Default::Bool(false)),
    Opt::new("backup", Kind::Bool, &["Keep a copy of files that are changed or removed as C(NAME.TIME~), except of private keys."])
        .default(Default::Bool(false)),
    Opt::new("certificate", Kind::Dict, &["A host's C(certificate) from M(quorum.etcd.etcd_inventory), to request after the files are written. The result then has the values of M(quorum.etcd.etcd_cert) with C(state=requested) too."]),
    FOREIGN_FILES.default(Default::Str("replace")),
    Opt::new(
        "reserved",
        Kind::List(&Kind::Path),
        &["Files that O(units) write later. One of others is refused with O(foreign_files=refuse), and moved away with V(backup)."],
    )
    .default(Default::Strs(&[])),
    Opt::new(
        "restarts_follow",
        Kind::Bool,
        &["Whether later tasks restart the member if necessary. If not, a warning names the keys that need a restart."],
    )
    .default(Default::Bool(true)),
];
