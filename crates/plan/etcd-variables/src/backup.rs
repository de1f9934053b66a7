//! The variables of role `etcd_backup`.

use crate::{Read, Role, Unit, Values, Variable};
use ansible_protocol::{Default, Kind};

pub(crate) const ROLE: Role = Role {
    name: "etcd_backup",
    summary: "Scheduled backups of etcd clusters",
    description: &["Installs a systemd timer on every member. At each of its times, one member of the cluster saves a verified snapshot.", "The parameters of role C(etcd) apply too."],
    variables: &[
        Variable::new("etcd_backup_dir", Kind::Path, &["The directory on each member for the snapshots that it takes."]).default(Default::Str("/var/backups/etcd")),
        Variable::new("etcd_backup_schedule", Kind::Str, &[include_str!("../docs/etcd_backup_schedule.txt")]).values(Values::Schedule).default(Default::Str("*-*-* *:17:00 UTC")),
        Variable::new("etcd_backup_keep", Kind::Int, &["How many snapshots of this cluster to keep in each directory. Older ones are deleted once the new one there is verified."]).default(Default::Int(24)),
        Variable::new("etcd_backup_keep_days", Kind::Int, &["For how many days to keep snapshots. A file is deleted only when neither setting keeps it. An empty string removes the installed value."]).unit(Unit::Days),
        Variable::new("etcd_backup_copy_to", Kind::List(&Kind::Raw), &[include_str!("../docs/etcd_backup_copy_to.txt")]).default(Default::Strs(&[])).values(Values::Destinations),
        Variable::new("etcd_backup_credentials", Kind::List(&Kind::Dict), &["The keys for object stores: each has C(access_key_id), C(secret_access_key), perhaps C(session_token), and C(path) if it applies only to that destination."]).default(Default::Strs(&[])).read(Read::No),
        Variable::new("etcd_backup_identity", Kind::Str, &["The file on the controller with the private age keys that decrypt copies. It may be encrypted with ansible-vault, and never reaches a member."]).read(Read::No),
        Variable::new("etcd_backup_max_size", Kind::Int, &["At how many bytes the unpacking of a snapshot stops."]).default(Default::Int(137_438_953_472)).unit(Unit::Bytes).values(Values::AtLeast(1)),
        Variable::new("etcd_backup_metrics_dir", Kind::Path, &[include_str!("../docs/etcd_backup_metrics_dir.txt")]),
        Variable::new("etcd_backup_timeout", Kind::Int, &["Seconds that one member has to save, verify and copy a snapshot. After that it gives up, and another member takes the backup. It also limits how long the controller waits for a destination."]).default(Default::Int(600)).unit(Unit::Seconds).values(Values::AtLeast(1)),
        Variable::new("etcd_backup_window", Kind::Int, &[include_str!("../docs/etcd_backup_window.txt")]).default(Default::Int(300)).unit(Unit::Seconds).values(Values::AtLeast(1)),
        Variable::new("etcd_drill_schedule", Kind::Str, &[include_str!("../docs/etcd_drill_schedule.txt")]).values(Values::Schedule).default(Default::Str("Sun 04:47 UTC")),
        Variable::new("etcd_recording", Kind::Bool, &[
            "With V(true), each voter records all changes of keys, so that a restore can go back to any second.",
            "The recording is in C(etcd_backup_dir), and in each destination of C(etcd_backup_copy_to).",
            "Role C(etcd) then installs the recorder too. V(false) removes it, and keeps its files.",
        ]),
        Variable::new("etcd_recording_keep", Kind::Str, &[
            "How far back the recording reaches: a number of days, or a duration such as V(36h) or V(2w).",
        ]).default(Default::Str("7d")).values(Values::Window),
        Variable::new("etcd_fetch_dir", Kind::Path, &["The directory on the controller for fetched snapshots. By default C(files/backups) beside the inventory file, or C(DIRECTORY.files/backups) beside an inventory directory."]).values(Values::Reader),
    ],
};
