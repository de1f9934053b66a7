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
pub use proof::{RestoreCheckRequest, check_result};
pub use ready::{ReadinessRequest, check_hosts};
pub use request::RestoreRequest;
pub use tasks::RestorePlan;

use crate::common::cluster::ClusterFacts;
use crate::common::hosts::{self, Purpose};
use crate::common::restore_record;
use cluster::ClusterRestore;
use etcd_errors::{Failure, Findings, Playbook, refusal};
use etcd_facts::Context;
use plan::Plan;
use std::collections::BTreeMap;
use tasks::Progress;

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
