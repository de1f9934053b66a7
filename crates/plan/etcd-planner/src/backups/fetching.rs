//! Chooses the newest snapshot of each cluster among all its hosts, and collects its problems.

use super::action::Action;
use crate::common::steps::{RoleSteps, StepList, Tag};
use etcd_catalog::series::SeriesEntry;
use etcd_catalog::{Histories, Lineage, NamedSnapshot};
use etcd_errors::{Command, Failure, Findings, Playbook, Refusal, grouped, listed, refusal};
use etcd_facts::backup::{Backup, Listing, StoredSnapshot};
use etcd_facts::{Cluster, Context, clock};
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
        let backups = Backups::new(cluster, listed);
        // The hosts of this cluster are in another batch.
        if backups.listings.is_empty() && backups.failed.is_empty() {
            continue;
        }
        let newest = backups.newest();
        let damaged = backups.damaged();
        let doubts = backups.doubts(newest.map(|(_, snapshot)| snapshot)).into_iter().chain(damaged.values().cloned());
        let doubts = doubts.collect::<Vec<_>>().join("; ");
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

fn lineage(cluster_id: &str, path: &str) -> Lineage {
    Lineage::of([cluster_id]).then(&Lineage::of_path(path))
}

/// Whether the last backup is newer than a snapshot of its history.
fn is_later(last: &Backup, snapshot: &StoredSnapshot) -> bool {
    Lineage::of([&last.cluster_id]).id() != Some(&snapshot.cluster_id)
        || (last.revision, &last.taken_at) > (snapshot.revision, &snapshot.taken_at)
}

/// The backups on the hosts of one cluster.
struct Backups<'a> {
    /// Hosts that listed their snapshots.
    listings: Vec<(&'a str, &'a Listing)>,
    /// Hosts that did not, and why.
    failed: Vec<(&'a str, &'a str)>,
}

impl<'a> Backups<'a> {
    fn new(cluster: &'a Cluster, listed: &'a BTreeMap<String, Answer>) -> Self {
        let mut backups = Self { listings: Vec::new(), failed: Vec::new() };
        for host in &cluster.hosts {
            match listed.get(host) {
                Some(Answer(Ok(listing))) => backups.listings.push((host, listing)),
                Some(Answer(Err(cause))) => backups.failed.push((host, cause)),
                None => {}
            }
        }
        backups
    }

    /// The last backup that any host knows of. Only the clock can order those of different cluster IDs.
    fn last(&self) -> Option<&'a Backup> {
        let all = self.listings.iter().filter_map(|(_, listing)| listing.last.as_ref());
        let latest = all.clone().max_by_key(|last| &last.taken_at)?;
        all.filter(|last| last.cluster_id == latest.cluster_id).max_by_key(|last| (last.revision, &last.taken_at))
    }

    /// The newest undamaged snapshot in the history of the members' data, or else of the last backup, and its host.
    fn newest(&self) -> Option<(&'a str, &'a StoredSnapshot)> {
        let whole = self.listings.iter().filter_map(|(host, listing)| {
            let snapshot = listing.newest.as_ref()?;
            let entry = SeriesEntry {
                taken: clock::read(&snapshot.taken_at)?,
                revision: snapshot.revision,
                name: String::new(),
            };
            Some(NamedSnapshot {
                lineage: lineage(&snapshot.cluster_id, &snapshot.path),
                entry,
                item: (*host, snapshot),
            })
        });
        let last = self.last().and_then(|last| {
            let entry =
                SeriesEntry { taken: clock::read(&last.taken_at)?, revision: last.revision, name: String::new() };
            Some(NamedSnapshot { lineage: lineage(&last.cluster_id, &last.path), entry, item: () })
        });
        let held = self.held();
        let known = last.iter().map(|last| last.lineage.clone()).chain([held.clone()]);
        let histories = Histories::new(whole, known.collect(), clock::now());
        histories.usable(held.id(), last.as_ref()).first().map(|saved| saved.item)
    }

    /// The cluster ID of the members' data, and the earlier ones. Empty if they have none, or several.
    fn held(&self) -> Lineage {
        let all = self.listings.iter().map(|(_, listing)| &listing.held).filter(|held| !held.is_empty());
        let longest = all.clone().max_by_key(|held| held.len());
        Lineage::of(longest.filter(|longest| all.clone().all(|held| held[0] == longest[0])).into_iter().flatten())
    }

    fn damaged(&self) -> BTreeMap<String, String> {
        let damaged = self.listings.iter().filter(|(_, listing)| !listing.damaged.is_empty());
        let sentence =
            |host: &str, causes: &[String]| format!("snapshots on {host} are damaged: {}", causes.join("; "));
        damaged.map(|(host, listing)| ((*host).to_owned(), sentence(host, &listing.damaged))).collect()
    }

    /// Reasons why there may be a newer snapshot, or the newest one may be the wrong one.
    fn doubts(&self, newest: Option<&StoredSnapshot>) -> Vec<String> {
        let mut doubts = Vec::new();
        if let Some(last) = self.last().filter(|last| newest.is_none_or(|newest| is_later(last, newest))) {
            let copies = if last.copies.is_empty() {
                String::new()
            } else {
                format!(", copied to {}", last.copies.join(" and "))
            };
            doubts.push(format!(
                "the last backup was taken at {}, at revision {}: {} on {}{copies}",
                last.taken_at, last.revision, last.path, last.member
            ));
        }
        for (host, listing) in &self.listings {
            let ahead = listing.ahead.iter();
            doubts
                .extend(ahead.map(|path| {
                    format!("{path} on {host} was saved while the clock was ahead, so its age is unknown")
                }));
        }
        doubts.extend(self.others(&newest.map(|newest| lineage(&newest.cluster_id, &newest.path)).unwrap_or_default()));
        let failed = grouped(self.failed.iter().map(|(host, cause)| (*cause, *host)));
        let sentence =
            |(cause, hosts): (&str, Vec<&str>)| format!("{} did not list snapshots: {cause}", listed(&hosts));
        doubts.extend(failed.into_iter().map(sentence));
        doubts
    }

    /// Reports the newest snapshot of each other cluster with the same name, such as one that was lost and created again.
    fn others(&self, own: &Lineage) -> Vec<String> {
        let mut others: BTreeMap<&str, (&str, &str, &str)> = BTreeMap::new();
        for (host, listing) in &self.listings {
            let newest = listing.newest.iter().map(|found| (&*found.cluster_id, &*found.taken_at, &*found.path));
            let further = listing.others.iter().map(|found| (&*found.cluster_id, &*found.taken_at, &*found.path));
            for (id, taken_at, path) in newest.chain(further).filter(|(id, ..)| !own.has(id)) {
                let other = others.entry(id).or_default();
                *other = (*other).max((taken_at, path, host));
            }
        }
        let sentence = |(id, (taken_at, path, host))| {
            format!("{path} on {host}, taken at {taken_at}, belongs to another cluster with this name ({id})")
        };
        others.into_iter().map(sentence).collect()
    }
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
