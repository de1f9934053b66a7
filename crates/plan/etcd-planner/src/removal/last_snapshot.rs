//! Gives the last snapshot of a removed cluster every acknowledged write.
//!
//! Clients can write until the members stop, which is after that snapshot. So the members' logs are read then. If the newest one has
//! later writes, its host saves the member's data, and the earlier snapshot is deleted.

use crate::common::answers::{HostResults, LoopResults};
use crate::common::cluster::ClusterFacts;
use crate::common::observed::Observed;
use crate::common::steps::{Delegation, StepList, Task};
use etcd_errors::{Command, Failure, Findings, Refusal, refusal};
use etcd_facts::{Cluster, Context, File, Log};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::PathBuf;

/// The parameters of `state=last_snapshot`.
#[derive(Debug, Deserialize)]
pub struct LastSnapshotRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// The results of `etcd_info` on the hosts whose members were stopped.
    observed: HostResults,
    /// The results of `etcd_snapshot` for the clusters that served.
    saved: LoopResults<Saved>,
}

/// The snapshot of a cluster that served.
#[derive(Debug, Deserialize)]
struct Saved {
    item: Delegation,
    snapshot: SavedFile,
}

#[derive(Debug, Deserialize)]
struct SavedFile {
    path: PathBuf,
}

/// What a step does, in the order in which a run does it. The role has a file of tasks with each name.
#[derive(Clone, Copy, Debug, Serialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(tag = "name", rename_all = "snake_case")]
enum Action {
    /// Make a snapshot from the database and the log of a stopped member.
    SaveData,
    /// Delete the snapshot that lacks writes.
    DeleteSnapshot,
}

/// The result of `state=last_snapshot`.
#[derive(Debug, Serialize)]
pub struct LastSnapshotPlan {
    steps: Vec<Task<Action>>,
    report: Vec<String>,
    /// The snapshot to delete on each host.
    outdated: BTreeMap<String, File>,
}

/// Plans `state=last_snapshot`.
pub fn plan(
    request: &LastSnapshotRequest,
    context: &Context,
    findings: &mut Findings,
) -> Result<LastSnapshotPlan, Failure> {
    let (mut steps, mut report, mut outdated) = (StepList::default(), Vec::new(), BTreeMap::new());
    for (name, cluster) in &request.clusters {
        let facts = ClusterFacts::read(cluster, &request.observed, findings);
        // Without a count of later writes, the cluster did not serve, and a result may be that of an earlier play.
        let is_counted = facts.seen.values().any(|seen| seen.data.later_writes.is_some());
        let saved = request.saved.all().find(|saved| is_counted && saved.item.cluster == *name);

        match (newest_log(&facts, saved), saved) {
            (Some((host, _)), None) => _ = steps.add(Action::SaveData, host),
            (Some((host, seen)), Some(saved)) if has_later_writes(seen) => {
                steps.add(Action::SaveData, host);
                steps.add(Action::DeleteSnapshot, &saved.item.host);
                outdated.insert(saved.item.host.clone(), File::absent(&saved.snapshot.path));
            }
            (_, Some(Saved { item, snapshot })) => {
                report.push(format!("cluster {name} is saved in {} on {}", snapshot.path.display(), item.host));
            }
            (None, None) => findings.problems.extend((!facts.seen.is_empty()).then(|| without_log(name))),
        }
    }

    findings.report()?;
    Ok(LastSnapshotPlan { steps: steps.tasks(context.check_mode), report, outdated })
}

/// The stopped member with the latest last entry, by term and then by index. Among a majority, its log has every acknowledged
/// write (raft paper, section 5.4.1). Among equal ones, it is the one on the host of the snapshot.
fn newest_log<'a>(facts: &'a ClusterFacts<'_>, saved: Option<&Saved>) -> Option<(&'a str, &'a Observed)> {
    let stopped = facts.members_seen().filter(|(_, seen)| !seen.is_active());
    let logs = stopped.filter_map(|(member, seen)| Some((seen.data.log?, member.host.as_str(), seen)));
    let has_saved = |host: &str| saved.is_some_and(|saved| saved.item.host == host);
    let (_, host, seen) = logs.max_by_key(|(Log { term, index, .. }, host, _)| (*term, *index, has_saved(host)))?;
    Some((host, seen))
}

/// Whether the log has writes after the snapshot. Writes that could not be counted may exist.
fn has_later_writes(facts: &Observed) -> bool {
    facts.data.later_writes.is_none_or(|later| later.count > 0)
}

fn without_log(cluster: &str) -> Refusal {
    refusal!(NoLastSnapshot, cluster, option = Command::again().set("etcd_rm_snapshot", false);
        "no stopped member of cluster {cluster} has a log that can be read, so its last snapshot cannot be taken; to remove it \
         without one: {option}")
}
