//! The options of `etcd_info`.

use ansible_protocol::{Default, Kind, Opt};
use etcd_facts::RESTORE_RECORD;
use etcd_observed::info::{BACKUP_STATUS_DIR, BINARY, UNIT};
use etcd_pki::defaults::CERT_FILE;

pub(super) const OPTIONS: &[Opt] = &[
    Opt::new("unit", Kind::Str, &["The systemd unit of the member."]).default(Default::Str(UNIT)),
    Opt::new("binary", Kind::Str, &["The etcd executable; a name is looked up in the member's unit, and then in the usual directories."]).default(Default::Str(BINARY)),
    Opt::new("cert_file", Kind::Path, &["The member's certificate."]).default(Default::Str(CERT_FILE)),
    Opt::new("probe", Kind::List(&Kind::Str), &["URLs to probe when the host has no data of its own, to find out whether a cluster already runs there."])
        .default(Default::Strs(&[])),
    Opt::new("cluster", Kind::Bool, &["Look at the cluster as well, and not only at the host and whether its member serves. That takes a login wherever the cluster asks for one."])
        .default(Default::Bool(true)),
    Opt::new("cluster_without_data", Kind::Bool, &["With O(cluster=false), query the cluster nevertheless if the host has no data."])
        .default(Default::Bool(false)),
    Opt::new("hash", Kind::Bool, &["Compare the members' data: each one's hash of all keys at a common revision."])
        .default(Default::Bool(false)),
    Opt::new("compare", Kind::Bool, &["Like O(hash), but only if the host's member leads, and without holding up writes. If that fails, C(not_compared) of the cluster has the reason."])
        .default(Default::Bool(false)),
    Opt::new("contents_at", Kind::Int, &["Tell what the cluster holds, as of this revision: how many keys, and which users and roles there are now. Needs O(cluster) and, where the cluster asks for a login, one as root."]),
    Opt::new("timers", Kind::Bool, &["Report the timers of backups, drills and the autopilot."]).default(Default::Bool(false)),
    Opt::new("restore_file", Kind::Path, &["What role P(quorum.etcd.etcd_restore#role) notes on the host of a restore."])
        .default(Default::Str(RESTORE_RECORD)),
    Opt::new("backup_status_dir", Kind::Path, &["Where C(etcd-backup) notes its last runs."]).default(Default::Str(BACKUP_STATUS_DIR)),
    Opt::new("log", Kind::Bool, &["Report how far the log of the data directory goes, by which the data of members that do not run can be compared. Reads a file of up to 64 MB."])
        .default(Default::Bool(false)),
    Opt::new("examine", Kind::Bool, &["If the member is down, read its database and its whole log, and report damage with which it must not be started.", "Also look up its last changes in the cluster."])
        .default(Default::Bool(false)),
    Opt::new("writes_after", Kind::Int, &["Count the writes in the log after this entry, which M(quorum.etcd.etcd_snapshot) returns as C(applied_index)."]),
    Opt::new("usage", Kind::Bool, &[include_str!("docs/usage.txt")])
        .default(Default::Bool(false)),
    Opt::new("logins", Kind::Bool, &["Check the logins on the host's own member: O(login_password) for root, and an empty password for each user. Each takes the member about 0.1 s, and it logs a warning for each that it rejects."])
        .default(Default::Bool(false)),
    Opt::new("hash_dirs", Kind::List(&Kind::Path), &[
        "With O(hash), databases above 4 MiB are compared by snapshots, each saved for a moment in the first of these that has room.",
        "Writes then do not wait, and the hashes are not those of etcdctl.",
    ]).default(Default::Strs(&[])),
    Opt::new("snapshot_dirs", Kind::List(&Kind::Path), &["Report how much room each of these directories has for a snapshot."]).default(Default::Strs(&[])),
    Opt::new("password_file", Kind::Path, &["If this file has another password than O(login_password), O(logins) is implied. If the member rejects the password, O(configuration) leaves the file out."]),
    Opt::new("metrics", Kind::Bool, &["Return the metrics of the host's own member, and the hash of its keys, as text."]).default(Default::Bool(false)),
    Opt::new("wait", Kind::Bool, &["Wait first, at most O(timeout), while another run adds, removes or restarts a member of the cluster. It continues on its host if its controller was killed."])
        .default(Default::Bool(false)),
    Opt::new("read", Kind::Dict, &["Takes further options from the result of M(quorum.etcd.etcd_inventory) for this host: C(own) is the variable that the task with it has registered."]),
    Opt::new("certificate", Kind::Dict, &["Options of M(quorum.etcd.etcd_cert) with its C(state=requested): tell whether the host needs another certificate, or other files with it."]),
    Opt::new("copies", Kind::List(&Kind::Dict), &["Options of M(quorum.etcd.etcd_cert) with C(state=copied), for each certificate. Whether they would change anything is reported like that of O(certificate)."]).default(Default::Strs(&[])),
    Opt::new("configuration", Kind::Dict, &["Options of M(quorum.etcd.etcd_conf): tell what it would change, except for timers. An C(initial-cluster-token) without a value stands for the one in the configuration file."]).hidden(),
    Opt::new("authentication", Kind::Dict, &["Options of M(quorum.etcd.etcd_auth), without those of the connection: tell what it would change, if the host's member serves."]).hidden(),
    Opt::new("jobs", Kind::Dict, &["That option of M(quorum.etcd.etcd_jobs): report how the installed jobs differ."]),
    crate::etcd_jobs::CREDENTIALS,
    crate::etcd_jobs::RECEIVERS,
    Opt::new("perf", Kind::Dict, &["Options of M(quorum.etcd.etcd_perf), without those of the connection: tell how fast the host's member is, if it serves. Like that module, it keeps counters on the host, except in check mode."]),
];
