//! What fills databases: which member of each cluster is read (`state=usage_readers`), and the report (`state=usage`).

/// What makes room.
mod advice;
/// The difference between two databases.
mod growth;

use super::{ClusterStatus, FULL};
use crate::common::answers::Answers;
use etcd_errors::{Command, Failure, Findings, Playbook};
use etcd_facts::usage::{Breakdown, Group};
use etcd_facts::{Cluster, Outcome};
use etcd_report::page::page_with_usage;
use etcd_report::status::{Role, Status};
use etcd_report::usage::Usage;
use serde::Deserialize;
use std::collections::BTreeMap;

/// The clusters, with the results of `etcd_info`.
#[derive(Debug, Deserialize)]
pub struct Readers {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    observed: Answers,
}

/// The request, with the results of `etcd_usage`.
#[derive(Debug, Deserialize)]
pub struct Request {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// Those of members.
    measured: Answers<Breakdown>,
    databases: Box<Snapshots>,
    top: usize,
    page: bool,
    /// The status, if the run has reported it too.
    status: BTreeMap<String, Status>,
}

/// The snapshots that the user has named.
#[derive(Debug, Deserialize)]
struct Snapshots {
    /// It is reported instead of a member.
    file: Option<Breakdown>,
    earlier_file: Option<Breakdown>,
}

pub(crate) fn readers(request: &Readers) -> Outcome {
    let hosts = request.clusters.values().filter_map(|cluster| reader(cluster, &request.observed));
    Outcome::new(false).with("readers", Vec::from_iter(hosts))
}

/// The host of the largest database among the followers. The leader is spared unless only its database is full.
fn reader(cluster: &Cluster, observed: &Answers) -> Option<String> {
    let rows = ClusterStatus::new(cluster, observed, &mut Findings::default()).member_rows();
    let inspected = rows.into_iter().filter(|row| row.host.iter().any(|host| observed.found.contains_key(host)));
    let best = inspected
        .max_by_key(|row| (row.role != Role::Down, row.share() >= Some(FULL), row.role == Role::Follower, row.db_size));
    best?.host
}

pub(crate) fn run(request: &Request) -> Result<Outcome, Failure> {
    let (mut usages, mut unread) = (BTreeMap::new(), Vec::new());
    for (name, cluster) in &request.clusters {
        match request.database(cluster) {
            Ok(database) => drop(usages.insert(name.clone(), request.usage(cluster, database))),
            Err(cause) => unread.push(format!("cannot read the database of cluster {name}: {cause}")),
        }
    }
    let page = request.page.then(|| page_with_usage(&request.status, &usages)).transpose()?;
    Ok(Outcome::new(false)
        .with("page", page)
        .with("report", Vec::from_iter(usages.values().flat_map(Usage::report)))
        .with("unread", unread)
        .with("usage", usages))
}

impl Request {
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

    fn usage(&self, cluster: &Cluster, database: Breakdown) -> Usage {
        of_database(Some(&cluster.name), database, self.databases.earlier_file.as_ref(), self.top)
    }
}

/// The report on one database, with the `top` largest of each kind. Only a `cluster` of the inventory gets playbooks as the next step.
#[must_use]
pub fn of_database(cluster: Option<&str>, mut database: Breakdown, earlier: Option<&Breakdown>, top: usize) -> Usage {
    let growth = earlier.map(|earlier| growth::between(earlier, &database, top));
    let all = database.prefixes.largest.clone();
    database.prefixes.largest.retain(|prefix| !all.iter().any(|longer| repeats(prefix, longer)));
    let mut findings = vec![advice::finding(cluster, &database)];
    findings.extend(growth.as_ref().and_then(growth::reversed));
    for groups in [&mut database.prefixes, &mut database.resources, &mut database.namespaces] {
        groups.keep(top);
    }
    Usage { database, growth, findings }
}

/// Whether a prefix has nothing but what a longer one has.
fn repeats(prefix: &Group, longer: &Group) -> bool {
    (prefix.live, prefix.history) == (longer.live, longer.history)
        && (1..longer.name.len()).contains(&prefix.name.len())
        && longer.name.starts_with(&prefix.name)
}
