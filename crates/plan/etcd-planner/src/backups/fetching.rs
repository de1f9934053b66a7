//! Plans `state=fetch`: has the catalog choose the newest snapshot of each cluster, and words the problems with it.

use super::action::Action;
use crate::common::steps::{RoleSteps, StepList, Tag};
use etcd_catalog::{HostListings, Lineage};
use etcd_errors::{Command, Failure, Findings, Playbook, Refusal, grouped, listed, refusal};
use etcd_facts::backup::{Backup, Listing, StoredSnapshot};
use etcd_facts::{Cluster, Context};
use itertools::{Either, Itertools};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The result of `state=fetch`.
#[derive(Debug, Serialize)]
pub struct FetchPlan {
    #[serde(flatten)]
    steps: RoleSteps<Action>,
    fetch: Plan,
}

/// Plans `state=fetch`.
pub fn plan(request: &FetchRequest, context: &Context, findings: &mut Findings) -> Result<FetchPlan, Failure> {
    let fetch = choose(&request.clusters, &request.listed, context.check_mode, findings);
    findings.problems.extend(fetch.is_not_of(request.cluster_id.trim()));
    findings.report()?;
    let steps = fetch.steps(&request.tags, request.listed.keys()).for_role(context, Vec::new());
    Ok(FetchPlan { steps, fetch })
}

/// The result of `etcd_backup` on a host: its snapshots, or the error.
#[derive(Clone, Debug, Deserialize)]
#[serde(try_from = "Registered")]
pub(crate) struct Answer(Result<Listing, String>);

/// The registered result.
#[derive(Debug, Deserialize)]
struct Registered {
    snapshots: Option<Listing>,
    msg: Option<String>,
}

impl TryFrom<Registered> for Answer {
    type Error = &'static str;

    fn try_from(registered: Registered) -> Result<Self, Self::Error> {
        match (registered.snapshots, registered.msg) {
            (Some(listing), _) => Ok(Self(Ok(listing))),
            (None, Some(cause)) => Ok(Self(Err(cause))),
            (None, None) => Err("neither snapshots nor msg is registered"),
        }
    }
}

/// The snapshots to fetch, or to restore in a drill.
#[derive(Debug, Default, Serialize)]
pub(crate) struct Plan {
    /// The newest snapshot of each cluster, by the host that has it.
    snapshots: BTreeMap<String, Newest>,
    /// The problems of damaged snapshots, by host.
    damaged: BTreeMap<String, String>,
    /// Why clusters have no snapshot, if others have one.
    #[serde(serialize_with = "Refusal::serialize_messages")]
    missing: Vec<Refusal>,
}

#[derive(Debug, Serialize)]
struct Newest {
    cluster: String,
    path: String,
    /// The file name.
    name: String,
    size: u64,
    sha256: String,
    /// A description, as the rest of a sentence after "holds".
    description: String,
    #[serde(skip)]
    cluster_id: String,
}

impl Plan {
    /// A cluster without a backup fails these hosts last, so that it does not stop the others.
    fn steps<'a>(&self, tags: &[Tag], hosts: impl Iterator<Item = &'a String>) -> StepList<Action> {
        let (mut steps, drills) = (StepList::default(), tags.contains(&Tag::EtcdDrill));
        steps.add_all(Action::Fetch, self.snapshots.keys().filter(|_| tags.contains(&Tag::EtcdFetch)));
        steps.add_all(Action::Drill, self.snapshots.keys().filter(|_| drills));
        for host in hosts {
            let damaged =
                self.damaged.get(host).filter(|_| drills).map(|cause| refusal!(InvalidSnapshot, host; "{cause}"));
            steps.refuse(Action::GiveUp, host, damaged.iter().chain(&self.missing));
        }
        steps
    }

    /// Refuses a snapshot of another cluster ID than the one that the user has named.
    fn is_not_of(&self, named: &str) -> Option<Refusal> {
        let is_other = |newest: &&Newest| !named.is_empty() && !Lineage::named(named).has(&newest.cluster_id);
        let Newest { cluster, cluster_id, .. } = self.snapshots.values().find(is_other)?;
        Some(refusal!(ForeignSnapshot, cluster, latest = Command::again().set("etcd_snapshot", "latest");
            "the newest snapshot of cluster {cluster} has the ID {cluster_id}, and etcd_snapshot_cluster_id applies only to etcd_snapshot: add {latest}"))
    }
}

/// Chooses the snapshots. If no cluster has one, that is a problem, and in check mode a warning, because an earlier
/// task may only have predicted a backup.
fn choose(
    clusters: &BTreeMap<String, Cluster>,
    listed: &BTreeMap<String, Answer>,
    check_mode: bool,
    findings: &mut Findings,
) -> Plan {
    let mut plan = Plan::default();
    for (name, cluster) in clusters {
        let answers = cluster.hosts.iter().filter_map(|host| Some((host.as_str(), listed.get(host)?)));
        let (listings, failed): (Vec<_>, Vec<_>) = answers.partition_map(|(host, Answer(answer))| match answer {
            Ok(listing) => Either::Left((host, listing)),
            Err(cause) => Either::Right((cause.as_str(), host)),
        });
        // The hosts of this cluster are in another batch.
        if listings.is_empty() && failed.is_empty() {
            continue;
        }
        let listings = HostListings(listings);
        let (newest, damaged) = (listings.newest(), damaged(&listings));
        let doubts = doubts(&listings, newest.map(|(_, snapshot)| snapshot), failed);
        let doubts = doubts.iter().chain(damaged.values()).join("; ");
        plan.damaged.extend(damaged);
        let Some((host, snapshot)) = newest else {
            let cause = if doubts.is_empty() { doubts } else { format!(": {doubts}") };
            plan.missing.push(refusal!(NoBackup, name, backup = Playbook::Backup;
                "no host of cluster {name} has an undamaged snapshot{cause}; to take one now: {backup}"));
            continue;
        };
        let StoredSnapshot { path, size, sha256, revision, taken_at, cluster_id } = snapshot;
        if !doubts.is_empty() {
            findings.warnings.push(format!(
                "{path} on {host} is the newest undamaged snapshot found of cluster {name}, but {doubts}"
            ));
        }
        let newest = Newest {
            cluster: name.clone(),
            path: path.clone(),
            name: path.rsplit('/').next().unwrap_or_default().to_owned(),
            size: *size,
            sha256: sha256.clone(),
            description: format!("cluster {name} ({cluster_id}) at revision {revision}, saved on {host} at {taken_at}"),
            cluster_id: cluster_id.clone(),
        };
        plan.snapshots.insert(host.to_owned(), newest);
    }
    if check_mode || plan.snapshots.is_empty() {
        findings.refuse_if(!check_mode, plan.missing.drain(..));
    }
    plan
}

/// A sentence for each host with damaged snapshots.
fn damaged(listings: &HostListings<'_>) -> BTreeMap<String, String> {
    let damaged = listings.0.iter().filter(|(_, listing)| !listing.damaged.is_empty());
    let sentence = |host: &str, causes: &[String]| format!("snapshots on {host} are damaged: {}", causes.join("; "));
    damaged.map(|(host, listing)| ((*host).to_owned(), sentence(host, &listing.damaged))).collect()
}

/// Why there may be a newer snapshot, or the newest one may be the wrong one. `failed` has each error with its host.
fn doubts(listings: &HostListings<'_>, newest: Option<&StoredSnapshot>, failed: Vec<(&str, &str)>) -> Vec<String> {
    let mut doubts = Vec::new();
    if let Some(Backup { taken_at, revision, path, member, copies, .. }) = listings.missed(newest) {
        let copies = if copies.is_empty() { String::new() } else { format!(", copied to {}", copies.join(" and ")) };
        doubts.push(format!(
            "the last backup was taken at {taken_at}, at revision {revision}: {path} on {member}{copies}"
        ));
    }
    for (host, listing) in &listings.0 {
        for path in &listing.ahead {
            doubts.push(format!("{path} on {host} was saved while the clock was ahead, so its age is unknown"));
        }
    }
    for (id, (taken_at, path, host)) in listings.others(newest) {
        doubts.push(format!("{path} on {host}, taken at {taken_at}, belongs to another cluster with this name ({id})"));
    }
    for (cause, hosts) in grouped(failed) {
        doubts.push(format!("{} did not list snapshots: {cause}", listed(&hosts)));
    }
    doubts
}

/// The parameters of `state=fetch`.
#[derive(Debug, Deserialize)]
pub struct FetchRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// The results of `etcd_backup`, by host.
    pub(crate) listed: BTreeMap<String, Answer>,
    /// `etcd_snapshot_cluster_id`.
    pub(crate) cluster_id: String,
    pub(crate) tags: Vec<Tag>,
}
