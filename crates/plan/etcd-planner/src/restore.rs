//! Plans to restore a cluster from a snapshot, or to put the previous data back.
//!
//! Before the first member is stopped, the restore is recorded on every host (`RestoreRecord`), and etcd does not start until
//! all hosts are done. So the next run can continue an interrupted restore with the same token, or undo it.

/// Putting the previous data back.
mod back;
/// Checks of hosts, cluster and snapshot.
mod checks;
/// A cluster with the facts and the restore records of its hosts.
mod cluster;
/// The control plane of Kubernetes.
mod control_plane;
/// Restoring a snapshot.
mod forward;
/// Interrupted restores of earlier runs.
mod interrupted;
/// Keys that are put back.
pub mod keys;
/// Writes after the snapshot.
mod later;
/// The plan of a restore, which the role passes from one call to the next.
mod plan;
/// The check of a restored cluster.
mod proof;
/// The check of all hosts before the first member stops.
mod ready;
/// The request.
mod request;
/// The steps on each host.
mod tasks;
/// The host for work that any member can do.
pub mod worker;

pub(crate) use checks::without;
pub use request::RestoreRequest;
pub use tasks::RestorePlan;

use crate::common::answers::HostResults;
use crate::common::cluster::ClusterFacts;
use crate::common::hosts::{self, Purpose};
use crate::common::restore_record;
use cluster::ClusterRestore;
use etcd_errors::{Failure, Findings, Playbook, refusal};
use etcd_facts::{Cluster, Context};
use plan::Plan;
use proof::{Moved, Proof, prove};
use ready::{Replies, ready};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use tasks::Progress;

/// The parameters of `state=restore_ready`.
#[derive(Debug, Deserialize)]
pub struct ReadinessRequest {
    pub(crate) restore: Plan,
    /// The results of `etcd_snapshot` in check mode.
    pub(crate) predicted: Replies,
    /// The results of `etcd_data` in check mode, if previous data is put back.
    pub(crate) returned: Replies,
    /// The results of `etcd_send`.
    pub(crate) sent: Replies,
}

/// The parameters of `state=restored`.
#[derive(Debug, Deserialize)]
pub struct RestoreCheckRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    pub(crate) observed: HostResults,
    pub(crate) restore: Plan,
    /// The results of `etcd_data` on hosts whose previous data was put back, and on those that had none.
    pub(crate) returned: BTreeMap<String, Moved>,
    pub(crate) emptied: BTreeMap<String, Moved>,
}

/// Plans `state=restore`.
pub fn plan(request: &RestoreRequest, context: &Context, findings: &mut Findings) -> Result<RestorePlan, Failure> {
    let plan = plan_cluster(request, findings);
    findings.report()?;
    Ok(plan.for_role(Progress::Inspected, context))
}

/// Plans the restore or the rollback of the only cluster of the run.
fn plan_cluster(request: &RestoreRequest, findings: &mut Findings) -> Plan {
    let RestoreRequest { clusters, observed, .. } = request;
    let names: Vec<&str> = clusters.keys().map(String::as_str).collect();
    let [cluster] = clusters.values().collect::<Vec<_>>()[..] else {
        findings.problems.push(refusal!(InvalidRestore, names.join(","),
            restore = Playbook::Restore.run().limit(names.first().unwrap_or(&"etcd"));
            "the run includes clusters {}, and a snapshot can restore only one: select it with -l, as in {restore}",
            names.join(" and ")));
        return Plan::default();
    };
    let facts = ClusterFacts::read(cluster, observed, findings);
    findings.problems.extend(hosts::one_machine(observed));
    findings.problems.extend(hosts::problems(&facts, Purpose::Repair));
    findings.problems.extend(hosts::paths::all_unwritable(&facts, &[etcd_facts::Part::Restore]));
    if !request.rollback {
        findings.problems.extend(hosts::paths::all_untrusted_tools(&facts));
    }
    let mut notes = BTreeMap::new();
    for (host, seen) in &facts.seen {
        match restore_record::read(seen.restore.as_ref()) {
            Ok(note) => notes.extend(note.map(|note| (*host, note))),
            Err(problem) => findings.problems.push(refusal!(RestoreRecordUnreadable, host;
                "cannot read the record of a restore on {host} ({problem}): check /var/lib/etcd-restore/restore.json there, and delete it only if no restore was in progress")),
        }
    }
    let planner = ClusterRestore { facts, request, notes };
    findings.problems.extend(planner.guarded().into_iter().chain(planner.incomplete()).chain(planner.unfit()));
    planner.check_control_plane(findings);
    if request.rollback { planner.roll_back(findings) } else { planner.restore(findings) }
}

/// Plans `state=restore_ready`: whether all hosts can take the snapshot, and the steps that follow.
pub fn check_hosts(request: ReadinessRequest, context: &Context, findings: &mut Findings) -> RestorePlan {
    let ReadinessRequest { restore, predicted, returned, sent } = request;
    let (plan, refusal) = ready(restore, &predicted, &returned, &sent);
    findings.warnings.extend(plan.announcement(!sent.is_empty()));

    let progress = if sent.is_empty() { Progress::Predicted } else { Progress::Sent };
    let mut plan = plan.for_role(progress, context);
    plan.refusals = Some(Vec::from_iter(refusal));
    plan
}

/// The result of `state=restored`.
#[derive(Debug, Serialize)]
pub struct RestoreResult {
    proof: Proof,
}

/// Checks that a restored cluster has reached the requested state.
pub fn check_result(request: &RestoreCheckRequest, findings: &mut Findings) -> Result<RestoreResult, Failure> {
    let RestoreCheckRequest { clusters, observed, restore, returned, emptied } = request;
    Ok(RestoreResult { proof: prove(clusters, restore, observed, [returned, emptied], findings)? })
}
