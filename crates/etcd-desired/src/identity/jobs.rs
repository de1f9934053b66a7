//! The settings of scheduled jobs that follow from the inventory, where their playbooks have written them.

use ansible_protocol::Object;
use etcd_facts::{Cluster, Member};
use etcd_variables::value_or_default;
use serde_json::{Value, json};

/// The files, in the format of `etcd_conf`.
pub(super) fn files(variables: &Object, cluster: &Cluster, member: &Member) -> [Value; 3] {
    let mut update = cluster.job_settings(member);
    update["etcd"] = value_or_default(variables, "etcd_binary");
    ["backup", "defrag", "metrics"]
        .map(|job| json!({ "path": format!("/etc/etcd/{job}.json"), "update": update, "create": false }))
}
