//! The variables of role `etcd_backup`.

use crate::{DefaultValue, Read, RoleSpec, Values, Variable, VariableType, VariableUnit};

pub(crate) const ROLE: RoleSpec = RoleSpec {
    name: "etcd_backup",
    summary: "Scheduled backups of etcd clusters",
    description: &["Installs a systemd timer on every member. At each of its times, one member of the cluster saves a verified snapshot.", "The parameters of role C(etcd) apply too."],
    variables: &[
        Variable::new("etcd_backup_dir", VariableType::Path, &["The directory on each member for the snapshots that it takes."]).default(DefaultValue::Str("/var/backups/etcd")),
        Variable::new("etcd_backup_schedule", VariableType::Str, &[include_str!("../docs/etcd_backup_schedule.txt")]).values(Values::Schedule).default(DefaultValue::Str("*-*-* *:17:00 UTC")),
        Variable::new("etcd_backup_keep", VariableType::Int, &["How many snapshots of this cluster to keep in each directory. Older ones are deleted once the new one there is verified."]).default(DefaultValue::Int(24)),
        Variable::new("etcd_backup_keep_days", VariableType::Int, &["For how many days to keep snapshots. A file is deleted only when neither setting keeps it. An empty string removes the installed value."]).unit(VariableUnit::Days),
        Variable::new("etcd_backup_copy_to", VariableType::List(&VariableType::Raw), &[include_str!("../docs/etcd_backup_copy_to.txt")]).default(DefaultValue::Strs(&[])).values(Values::Destinations),
        Variable::new("etcd_backup_credentials", VariableType::List(&VariableType::Dict), &[include_str!("../docs/etcd_backup_credentials.txt")]).default(DefaultValue::Strs(&[])).read(Read::No),
        Variable::new("etcd_backup_identity", VariableType::Str, &["The file on the controller with the private age keys that decrypt copies. It may be encrypted with ansible-vault, and never reaches a member."]).read(Read::No),
        Variable::new("etcd_backup_max_size", VariableType::Int, &["At how many bytes the unpacking of a snapshot stops."]).default(DefaultValue::Int(137_438_953_472)).unit(VariableUnit::Bytes).values(Values::AtLeast(1)),
        Variable::new("etcd_backup_metrics_dir", VariableType::Path, &[include_str!("../docs/etcd_backup_metrics_dir.txt")]),
        Variable::new("etcd_backup_timeout", VariableType::Int, &["Seconds that one member has to save, verify and copy a snapshot. After that it gives up, and another member takes the backup. It also limits how long the controller waits for a destination."]).default(DefaultValue::Int(600)).unit(VariableUnit::Seconds).values(Values::AtLeast(1)),
        Variable::new("etcd_backup_window", VariableType::Int, &[include_str!("../docs/etcd_backup_window.txt")]).default(DefaultValue::Int(300)).unit(VariableUnit::Seconds).values(Values::AtLeast(1)),
        Variable::new("etcd_drill_schedule", VariableType::Str, &[include_str!("../docs/etcd_drill_schedule.txt")]).values(Values::Schedule).default(DefaultValue::Str("Sun 04:47 UTC")),
        Variable::new("etcd_recording", VariableType::Bool, &[
            "With V(true), each voter records all changes of keys, so that a restore can go back to any second.",
            "The recording is in C(etcd_backup_dir), and in each destination of C(etcd_backup_copy_to).",
            "Role C(etcd) then installs the recorder too. V(false) removes it, and keeps its files.",
        ]),
        Variable::new("etcd_recording_keep", VariableType::Str, &[
            "How far back the recording reaches: a number of days, or a duration such as V(36h) or V(2w).",
        ]).default(DefaultValue::Str("7d")).values(Values::Window),
        Variable::new("etcd_fetch_dir", VariableType::Path, &["The directory on the controller for fetched snapshots. By default C(files/backups) beside the inventory file, or C(DIRECTORY.files/backups) beside an inventory directory."]).values(Values::Reader),
    ],
};
