//! The Ansible module `etcd_storage`: finds snapshots in directories and object stores, and unpacks them.

/// Calls the library, and shapes the result.
pub(crate) mod run;

use ansible_protocol::{Default, Kind, ModuleSpec, Opt, Ret, Rule, Support};
use etcd_stores::LOGIN_FIELDS;

const PATH: Opt = Opt::new(
    "path",
    Kind::Str,
    &["The destination that they apply to, or its bucket, as in C(etcd_backup_credentials)."],
);

/// The path, and the fields of the keys for all kinds of stores.
const CREDENTIALS: &[Opt] = &{
    let (mut all, mut index) = ([PATH; LOGIN_FIELDS.len() + 1], 0);
    while index < LOGIN_FIELDS.len() {
        let kind = if LOGIN_FIELDS[index].is_json { Kind::Json } else { Kind::Str };
        let field = Opt::new(LOGIN_FIELDS[index].name, kind, std::slice::from_ref(&LOGIN_FIELDS[index].about));
        all[index + 1] = if LOGIN_FIELDS[index].is_secret { field.no_log() } else { field };
        index += 1;
    }
    all
};

pub(crate) const SPEC: ModuleSpec = ModuleSpec {
    name: "etcd_storage",
    version_added: "1.0.0",
    private: false,
    summary: "Finds snapshots in directories and object stores, and unpacks them",
    description: &["Reads what role P(quorum.etcd.etcd_backup#role) has stored. It needs no cluster, and changes nothing in a store."],
    options: &[
        Opt::new("state", Kind::Str, &[
            "V(listed): returns the snapshots and recordings in O(dirs), and in the directories and on the hosts of O(copy_to).",
            "V(buckets_listed): the same for the buckets of O(copy_to).",
            "V(hashed): returns the size and the SHA-256 of the file O(src).",
            "V(saved): writes O(source) to O(dest) as a plain, verified snapshot. With O(src), it reads that export of it.",
            "V(exported): returns one file with O(source), as it is stored. That is O(dest), unless it is a file already.",
            "V(located): reads nothing, and returns O(source) as RV(file).",
            "V(retrieved): copies O(src), which is C([USER@]HOST:/FILE), through ssh to O(dest), which it replaces, and returns the same.",
            "V(unpacked): downloads O(src), decrypts it with age, decompresses it with zstd or gzip, each as far as it needs that, and verifies it. Only then it becomes O(dest).",
            "V(gathered): replaces O(dest) with a tar archive of the files that O(selection) needs, as they are.",
            "V(rebuilt): writes a snapshot of O(selection) to O(dest), from its place or from the archive O(src).",
            "V(scanned): returns the changes in O(selection) likewise. O(dest) is a directory for temporary files.",
        ])
        .choices(&["listed", "buckets_listed", "hashed", "saved", "exported", "located", "retrieved", "unpacked", "gathered", "rebuilt", "scanned"])
        .required(),
        Opt::new("cluster", Kind::Str, &["The name of the cluster whose snapshots to list."]).default(Default::Str("etcd")),
        Opt::new("dirs", Kind::List(&Kind::Path), &["Directories with snapshots."]).default(Default::Strs(&[])),
        Opt::new("data_dir", Kind::Path, &["With O(state=listed), the data directory whose cluster ID to return."]),
        Opt::new("wal_dir", Kind::Path, &["The directory of its write-ahead log, if it is not in O(data_dir)."]),
        Opt::new("status_file", Kind::Path, &["With O(state=listed), the status of the host's scheduled backups."]).default(Default::Str("/var/lib/etcd-backup/status.json")),
        Opt::new("copy_to", Kind::List(&Kind::Raw), &["The destinations, as in C(etcd_backup_copy_to)."]).default(Default::Strs(&[])),
        Opt::new("credentials", Kind::List(&Kind::Dict), &["The keys for their stores, as in C(etcd_backup_credentials). An item that lacks a field of its kind is refused."]).default(Default::Strs(&[])).suboptions(CREDENTIALS),
        Opt::new("source", Kind::Dict, &["A snapshot or a part of a recording, as M(quorum.etcd.etcd_plan) has chosen it."]),
        Opt::new("src", Kind::Str, &["A file, or an object in a bucket of O(copy_to), such as C(s3://BUCKET/KEY)."]),
        Opt::new("origin", Kind::Str, &["What to call O(src) in messages. For a recording, the host that it comes from."]),
        Opt::new("selection", Kind::Dict, &["A part of a recording, as M(quorum.etcd.etcd_plan) has chosen it."]),
        Opt::new("query", Kind::Dict, &["Which changes to return, as M(quorum.etcd.etcd_plan) has returned it."]),
        Opt::new("damaged", Kind::List(&Kind::Str), &["The names of files of recordings that count as missing."]).default(Default::Strs(&[])),
        Opt::new("dest", Kind::Path, &["The snapshot to write, with mode V(0600). A snapshot there is replaced, but no other file.",
            "For a listing, a directory in which small copies are unpacked to name their members."]),
        Opt::new("identity", Kind::Str, &["The content of a file with private keys of age."]).no_log(),
        Opt::new("max_size", Kind::Int, &["At how many bytes the unpacking stops."]).default(Default::Int(137_438_953_472)),
        Opt::new("without_hash", Kind::Bool, &["Whether to accept a copy of a member's database, which has no SHA-256."]).default(Default::Bool(false)),
        Opt::new("timeout", Kind::Int, &["Seconds for the listing of each place, until a download begins, and for each pause in it."]).default(Default::Int(120)),
    ],
    fragments: &[],
    rules: &[
        Rule::RequiredIf("state", "hashed", &["src"]),
        Rule::RequiredIf("state", "saved", &["source", "dest"]),
        Rule::RequiredIf("state", "exported", &["source", "dest"]),
        Rule::RequiredIf("state", "located", &["source"]),
        Rule::RequiredIf("state", "retrieved", &["src", "dest"]),
        Rule::RequiredIf("state", "unpacked", &["src", "dest"]),
        Rule::RequiredIf("state", "gathered", &["selection", "dest"]),
        Rule::RequiredIf("state", "rebuilt", &["selection", "dest"]),
        Rule::RequiredIf("state", "scanned", &["selection", "query", "dest"]),
    ],
    diff_mode: Support::None,
    notes: &["In check mode, the states that write O(dest) read nothing, and predict a change."],
    examples: include_str!("docs/examples.yml"),
    returns: &[
        Ret::new("etcd", "dict", include_str!("docs/returned_etcd.txt")).when("O(state=listed) or O(state=buckets_listed)"),
        Ret::new("size", "int", "The size of O(src), in bytes.").when("O(state=hashed)"),
        Ret::new("sha256", "str", "Its SHA-256.").when("O(state=hashed)"),
        Ret::new("path", "str", "The file to carry, which has RV(size) and RV(sha256).").when("O(state=exported)"),
        Ret::new("file", "dict", "The C(host), C(path) and C(origin) of the plain snapshot.").when("O(state=saved) or O(state=located)"),
        Ret::new("rebuilt", "dict", "The C(revision) and C(time) that were reached, the C(proof), and a C(summary).")
            .when("O(state=rebuilt)"),
        Ret::new("recipe", "dict", "The C(timeline), C(base) and C(revision) that give the same file again.")
            .when("O(state=rebuilt)"),
        Ret::new("name", "str", "The file name that a backup of that state would have.").when("O(state=rebuilt)"),
        Ret::new("changes", "dict", "What O(query) has found, for M(quorum.etcd.etcd_plan).").when("O(state=scanned)"),
        Ret::new("damaged", "list", "Instead of RV(changes), the names of the files that cannot be used.").when("O(state=scanned)"),
        Ret::new("snapshot", "dict", "The C(path), C(size), C(sha256), C(revision) and C(total_keys) of O(dest).").when("O(state=unpacked), and not in check mode"),
    ],
};
