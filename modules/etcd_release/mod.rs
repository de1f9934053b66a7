//! The Ansible module `etcd_release`: installs an etcd release on a host, from an archive or from packages.

use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Rule, Support};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_release",
    version_added: "1.0.0",
    private: false,
    summary: "Installs an etcd release on a host, from an archive or from packages",
    description: &[include_str!("docs/description.txt")],
    options: &[
        Opt::new("state", Kind::Str, &[include_str!("docs/state.txt")])
            .choices(&["present", "staged", "absent"])
            .default(Default::Str("present")),
        Opt::new("archive", Kind::Path, &["The release archive on the host, such as V(/root/etcd-v3.6.14-linux-amd64.tar.gz). It need not exist if a release with O(version) is already unpacked."]),
        Opt::new("packages", Kind::List(&Kind::Str), &[include_str!("docs/packages.txt")]),
        Opt::new("version", Kind::Str, &["The requested version, such as V(3.6.14), or its series, such as V(3.6). The task fails for an archive or packages of another version. By default, that of the archive or the packages."]),
        Opt::new("series", Kind::List(&Kind::Str), &["The series of etcd that the host's cluster has, such as V(3.6). The task fails for a release of another one, unless it is only staged."]).default(Default::Strs(&[])),
        Opt::new("new_cluster", Kind::Bool, &["Whether a cluster is about to be created with the release. The task then fails for one that can lose data."])
            .default(Default::Bool(false))
            .hidden(),
        Opt::new("sha256", Kind::Str, &["The SHA-256 of O(archive), in hexadecimal. The task fails for another one."]),
        Opt::new("directory", Kind::Path, &[include_str!("docs/directory.txt")])
            .default(Default::Str("/opt/etcd")),
        Opt::new("bin_dir", Kind::Path, &["The directory with links to the executables of the current release. They replace files of the same names, which are kept as C(NAME.TIME~)."])
            .default(Default::Str("/usr/local/bin")),
        Opt::new("binary", Kind::Str, &["The etcd executable that members use. A name is looked up in the usual directories. The task fails if that is not the installed release."])
            .default(Default::Str("etcd")),
        Opt::new("user", Kind::Str, &["The system user that etcd runs as."]).default(Default::Str("etcd")),
    ],
    fragments: &[],
    rules: &[
        Rule::RequiredIf("state", "absent", &["version"]),
        Rule::MutuallyExclusive(&["archive", "packages"]),
        Rule::RequiredOneOf(&["archive", "packages", "version"]),
    ],
    diff_mode: Support::Full,
    notes: &[
        "In check mode, O(archive) may be missing. The version is then unknown, unless O(version) has all three numbers.",
        "This module restarts no member. Members run with the new release after their next restart.",
    ],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("actions", "list", "The changes, in words."),
        Ret::new("release", "dict", "The release after the task.").contains(&[
            Ret::new("version", "str", "Its version; null if only the archive can tell, which happens in check mode."),
            Ret::new("directory", "str", "The directory of an unpacked release, otherwise null."),
            Ret::new("previous", "str", "The version of the release that was the current one before, if the task has changed that; otherwise null."),
            Ret::new("executables", "dict", "The paths of C(etcd), C(etcdctl) and, from etcd 3.5 on, C(etcdutl)."),
            Ret::new("unpacks", "bool", "Whether the archive is needed."),
        ]),
    ],
};
