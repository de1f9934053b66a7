//! What fills databases: which member of each cluster is read (`state=usage_readers`), and the report (`state=usage`).

/// What makes room.
mod advice;
/// The difference between two databases.
mod growth;
/// The names and sizes of keys, as the report of usage prints them.
mod names;

pub use growth::{GroupGrowth, Growth};
pub use names::{bytes, label};

use super::cluster::ClusterStatus;
use crate::common::answers::HostResults;
use crate::health::{Finding, HealthReport, MemberRole, QUOTA_WARNING_PERCENT};
use etcd_errors::{Command, Findings, Playbook};
use etcd_facts::Cluster;
use etcd_facts::usage::Breakdown;
use growth::repeats;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The clusters, with the results of `etcd_info`.
#[derive(Debug, Deserialize)]
pub struct ReadersRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    observed: HostResults,
}

/// The request, with the results of `etcd_usage`.
#[derive(Debug, Deserialize)]
pub struct UsageReportRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// The databases that were read on members.
    measured: HostResults<Breakdown>,
    databases: Box<Snapshots>,
    top: usize,
    /// Whether to return the report as a web page too.
    pub page: bool,
    /// The status, if the run has reported it too.
    pub status: BTreeMap<String, HealthReport>,
}

/// The snapshots that the user has named.
#[derive(Debug, Deserialize)]
struct Snapshots {
    /// It is reported instead of a member.
    file: Option<Breakdown>,
    earlier_file: Option<Breakdown>,
}

/// The hosts that read a database, one of each cluster.
#[must_use]
pub fn readers(request: &ReadersRequest) -> Vec<String> {
    request.clusters.values().filter_map(|cluster| reader(cluster, &request.observed)).collect()
}

/// The host of the largest database among the followers. The leader is spared unless only its database is full.
fn reader(cluster: &Cluster, observed: &HostResults) -> Option<String> {
    let rows = ClusterStatus::new(cluster, observed, &mut Findings::default()).member_rows();
    let inspected = rows.into_iter().filter(|row| row.host.iter().any(|host| observed.found.contains_key(host)));
    let best = inspected.max_by_key(|row| {
        let is_full = row.share() >= Some(QUOTA_WARNING_PERCENT);
        (row.role != MemberRole::Down, is_full, row.role == MemberRole::Follower, row.db_size)
    });
    best?.host
}

/// What fills the database of each cluster.
#[derive(Debug)]
pub struct UsageReport {
    /// The databases that were read, by cluster.
    pub clusters: BTreeMap<String, DatabaseUsage>,
    /// Why the databases of the other clusters were not read.
    pub unread: Vec<String>,
}

/// Reports on the databases of all clusters.
#[must_use]
pub fn of_clusters(request: &UsageReportRequest) -> UsageReport {
    let (mut usages, mut unread) = (BTreeMap::new(), Vec::new());
    let earlier = request.databases.earlier_file.as_ref();
    for (name, cluster) in &request.clusters {
        match request.database(cluster) {
            Ok(database) => {
                usages.insert(name.clone(), of_database(Some(&cluster.name), database, earlier, request.top));
            }
            Err(cause) => unread.push(format!("cannot read the database of cluster {name}: {cause}")),
        }
    }
    UsageReport { clusters: usages, unread }
}

impl UsageReportRequest {
    /// The named snapshot, or else the database of the member that was read.
    fn database(&self, cluster: &Cluster) -> Result<Breakdown, String> {
        if let Some(file) = &self.databases.file {
            return Ok(file.clone());
        }
        let instead = format!("a snapshot needs no member: {}", Command::again().set("etcd_snapshot", "FILE"));
        let Some(member) = cluster.members.iter().find(|member| self.measured.asked(&member.host)) else {
            return Err(format!("none of its hosts can be inspected, and {} says why; {instead}", Playbook::Status));
        };
        let Some(found) = self.measured.found.get(&member.host) else {
            return Err(format!("{} {}; {instead}", member.host, self.measured.why_unknown(&member.host)));
        };
        Ok(Breakdown {
            source: format!("cluster {}, read on {} from {}", cluster.name, member.host, found.source),
            quota: found.quota.or(Some(member.quota)),
            ..found.clone()
        })
    }
}

/// The report on one database, with the `top` largest of each kind. Only a `cluster` of the inventory gets playbooks as the next step.
#[must_use]
pub fn of_database(
    cluster: Option<&str>,
    mut database: Breakdown,
    earlier: Option<&Breakdown>,
    top: usize,
) -> DatabaseUsage {
    let growth = earlier.map(|earlier| growth::between(earlier, &database, top));
    let all = database.prefixes.largest.clone();
    database.prefixes.largest.retain(|prefix| !all.iter().any(|longer| repeats(prefix, longer)));
    let mut findings = vec![advice::finding(cluster, &database)];
    findings.extend(growth.as_ref().and_then(growth::reversed));
    for groups in [&mut database.prefixes, &mut database.resources, &mut database.namespaces] {
        groups.keep(top);
    }
    DatabaseUsage { database, growth, findings }
}

/// What fills one database.
#[derive(Debug, Serialize)]
pub struct DatabaseUsage {
    /// Its contents.
    #[serde(flatten)]
    pub database: Breakdown,
    /// The difference from an earlier snapshot.
    pub growth: Option<Growth>,
    /// What would make room.
    pub findings: Vec<Finding>,
}
