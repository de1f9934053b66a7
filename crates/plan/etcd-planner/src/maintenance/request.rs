//! The request of `state=maintain`.

use crate::common::answers::HostResults;
use crate::common::steps::Tag;
use etcd_facts::Cluster;
use etcd_facts::reboot::Inspection;
use serde::Deserialize;
use std::collections::BTreeMap;

/// The request, with the facts.
#[derive(Debug, Deserialize)]
pub struct MaintenanceRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// The results of `etcd_info`.
    pub(crate) observed: HostResults,
    /// The results of `etcd_info` on members that are not in the run.
    pub(super) outside: HostResults,
    /// The hosts of the run.
    pub(super) hosts: Vec<String>,
    /// The tags of the run.
    pub(super) tags: Vec<Tag>,
    /// The results of `etcd_reboot`, once the plan has asked for them.
    pub(super) reboots: Option<HostResults<Inspection>>,
}

/// The tags that ask for an operation, in the order of these.
const OPERATIONS: [Tag; 7] = [
    Tag::EtcdCompact,
    Tag::EtcdDefrag,
    Tag::EtcdDisarm,
    Tag::EtcdMoveLeader,
    Tag::EtcdReboot,
    Tag::EtcdStop,
    Tag::EtcdStart,
];

impl MaintenanceRequest {
    /// What the tags ask for: without any, defragmentation.
    pub(super) fn operations(&self) -> Vec<Tag> {
        let named: Vec<Tag> = OPERATIONS.into_iter().filter(|tag| self.tags.contains(tag)).collect();
        if named.is_empty() { vec![Tag::EtcdDefrag] } else { named }
    }
}
