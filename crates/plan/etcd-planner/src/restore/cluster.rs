//! A cluster with the facts and the restore records of its hosts.

use super::plan::Plan;
use super::request::RestoreRequest;
use crate::common::cluster::ClusterFacts;
use crate::common::observed::Observed;
use etcd_facts::{Listed, Live, RestoreRecord, Snapshot};
use itertools::Itertools;
use std::collections::BTreeMap;

/// The members of the saved cluster, for messages.
pub(super) fn saved_members(snapshot: &Snapshot) -> String {
    let label = |member: &Listed| {
        let name = if member.name.is_empty() { &member.id } else { &member.name };
        format!("{name} at {}", member.peer_urls.join(","))
    };
    snapshot.members.iter().map(label).join(", ")
}

/// A cluster with the facts and the restore records of its hosts.
#[derive(derive_more::Deref)]
pub(super) struct ClusterRestore<'a> {
    #[deref]
    pub(super) facts: ClusterFacts<'a>,
    pub(super) request: &'a RestoreRequest,
    pub(super) notes: BTreeMap<&'a str, RestoreRecord>,
}

impl ClusterRestore<'_> {
    pub(super) fn name(&self) -> &str {
        &self.cluster.name
    }

    /// What the plans of a restore and of a rollback have in common.
    pub(super) fn common_plan(&self) -> Plan {
        let is_prepared = |seen: &Observed| {
            let state = seen.configured.as_ref().and_then(|file| file.known()?.initial_cluster_state.as_deref());
            !seen.is_supervised() && !seen.has_member_data() && state == Some("new")
        };
        let prepared = self.seen.iter().filter(|(_, seen)| is_prepared(seen));
        Plan {
            cluster: self.name().to_owned(),
            hosts: self.cluster.hosts.clone(),
            prepared: prepared.map(|(host, _)| (*host).to_owned()).collect(),
            changes_password: self.cluster.changes_password,
            keeps_password: self.cluster.generated_password.is_some() && !self.cluster.changes_password,
            supervised: self.seen.iter().filter_map(|(host, seen)| seen.supervised().map(|_| (*host).into())).collect(),
            kubernetes: self.kubernetes(),
            otherwise: self.otherwise(),
            ..Plan::default()
        }
    }

    /// The view of a host that knows the leader.
    pub(super) fn live(&self) -> Option<&Live> {
        self.views().find(|live| live.leader.is_some())
    }

    /// Whether the host has data of this cluster.
    pub(super) fn holds(&self, host: &str, cluster_id: &str) -> bool {
        self.seen.get(host).is_some_and(|seen| seen.data.cluster_id.as_deref() == Some(cluster_id))
    }

    pub(super) fn all_hold(&self, cluster_id: &str) -> bool {
        self.cluster.hosts.iter().all(|host| self.holds(host, cluster_id))
    }

    /// Whether a restored cluster has been started. The restore itself creates a log in term 1.
    pub(super) fn was_started(&self, cluster_id: &str) -> bool {
        let live = self.live().is_some_and(|live| live.id == cluster_id);
        let later = |seen: &Observed| seen.data.log.is_some_and(|log| log.term > 1);
        live || self.seen.iter().any(|(host, seen)| self.holds(host, cluster_id) && later(seen))
    }
}
