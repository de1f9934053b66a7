//! Plans to restore a cluster from a snapshot, or to put the previous data back.
//!
//! Before the first member is stopped, the restore is recorded on every host ([`Note`]), and etcd does not start until
//! all hosts are done. So the next run can continue an interrupted restore with the same token, or undo it.

/// Putting the previous data back.
mod back;
/// Checks of hosts, cluster and snapshot.
mod checks;
/// The control plane of Kubernetes.
mod control_plane;
/// Restoring a snapshot.
mod forward;
/// Interrupted restores of earlier runs.
mod interrupted;
/// Keys that are put back.
pub(crate) mod keys;
/// Writes after the snapshot.
mod later;
/// The check of a restored cluster.
mod proof;
/// The check of all hosts before the first member stops.
mod ready;
/// The request.
mod request;
/// The steps on each host.
mod tasks;
/// The host for work that any member can do.
pub(crate) mod worker;

pub(crate) use checks::without;
pub(crate) use proof::{Moved, prove};
pub(crate) use ready::{Replies, ready};
pub(crate) use request::Request;
pub(crate) use tasks::{FENCE, NOTE, Progress};

use crate::common::hosts::{self, Purpose};
use crate::common::observed::{Live, Observed, read};
use crate::common::restore_record::{self, Note};
use etcd_errors::{Findings, Playbook, refusal};
use etcd_facts::{Cluster, DataState, Listed, Snapshot};
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::PathBuf;

/// The members of the saved cluster, for messages.
fn saved_members(snapshot: &Snapshot) -> String {
    let label = |member: &Listed| {
        let name = if member.name.is_empty() { &member.id } else { &member.name };
        format!("{name} at {}", member.peer_urls.join(","))
    };
    snapshot.members.iter().map(label).join(", ")
}

/// The plan. The role passes it back to the module for the next steps.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Plan {
    cluster: String,
    rollback: bool,
    /// Whether members are stopped and data is moved. If not, an earlier run has done that.
    moves: bool,
    /// Whether the restored cluster had served before this run.
    served: bool,
    /// Whether the snapshot is sent to the hosts.
    sends: bool,
    /// Why the restore is refused. Empty if all hosts are ready.
    refused: String,
    /// All hosts of the cluster.
    hosts: Vec<String>,
    /// The identity of the restored cluster.
    token: String,
    cluster_id: String,
    initial_cluster: String,
    /// How far revisions are raised, and the revision that the restored cluster starts with.
    bump: u64,
    revision: Option<i64>,
    /// The start time of the restore.
    time: String,
    /// The record for each host.
    notes: BTreeMap<String, Note>,
    /// Hosts that had no data before the restore, and must have none after a rollback.
    empty: Vec<String>,
    /// Hosts without data that are configured to create a cluster.
    #[serde(default)]
    prepared: Vec<String>,
    /// Whether the inventory has a previous password of root, which the snapshot may have.
    #[serde(default)]
    changes_password: bool,
    /// Whether the cluster keeps its generated root password, if the snapshot has another one.
    #[serde(default)]
    keeps_password: bool,
    /// Hosts whose members another tool configures.
    #[serde(default)]
    supervised: Vec<String>,
    /// The static pods and the control plane.
    #[serde(default)]
    kubernetes: control_plane::Kubernetes,
    /// The new paths of the previous data.
    asides: Vec<String>,
    snapshot: Option<Snapshot>,
    /// The file on the controller, and the directory for snapshots that are fetched from a host.
    source: PathBuf,
    fetched: PathBuf,
    /// The digest in the name of the copies on the hosts.
    digest: String,
    /// The announcement, which the user can react to by aborting the run.
    prompt: String,
    /// The state of the cluster if the run stops before it moves data, and the next step if it fails after that.
    otherwise: String,
    next: String,
}

/// A cluster with the facts and the restore records of its hosts.
struct ClusterRestore<'a> {
    cluster: &'a Cluster,
    request: &'a Request,
    seen: BTreeMap<&'a str, Observed>,
    notes: BTreeMap<&'a str, Note>,
}

/// Plans the restore or the rollback.
pub(crate) fn plan(request: &Request, findings: &mut Findings) -> Plan {
    let Request { clusters, observed, .. } = request;
    let names: Vec<&str> = clusters.keys().map(String::as_str).collect();
    let [cluster] = clusters.values().collect::<Vec<_>>()[..] else {
        findings.problems.push(refusal!(InvalidRestore, names.join(","),
            restore = Playbook::Restore.run().limit(names.first().unwrap_or(&"etcd"));
            "the run includes clusters {}, and a snapshot can restore only one: select it with -l, as in {restore}",
            names.join(" and ")));
        return Plan::default();
    };
    let seen = read(cluster, observed, findings);
    findings.problems.extend(hosts::one_machine(observed));
    findings.problems.extend(hosts::problems(cluster, &seen, Purpose::Repair));
    findings.problems.extend(hosts::paths::all_unwritable(cluster, &seen, &[etcd_facts::Part::Restore]));
    if !request.rollback {
        findings.problems.extend(hosts::paths::all_untrusted_tools(cluster, &seen));
    }
    let mut notes = BTreeMap::new();
    for (host, seen) in &seen {
        match restore_record::read(seen.restore.as_ref()) {
            Ok(note) => notes.extend(note.map(|note| (*host, note))),
            Err(problem) => findings.problems.push(refusal!(RestoreRecordUnreadable, host;
                "cannot read the record of a restore on {host} ({problem}): check /var/lib/etcd-restore/restore.json there, and delete it only if no restore was in progress")),
        }
    }
    let planner = ClusterRestore { cluster, request, seen, notes };
    findings.problems.extend(planner.guarded().into_iter().chain(planner.incomplete()).chain(planner.unfit()));
    planner.check_control_plane(findings);
    if request.rollback { planner.roll_back(findings) } else { planner.restore(findings) }
}

impl ClusterRestore<'_> {
    fn name(&self) -> &str {
        &self.cluster.name
    }

    /// What the plans of a restore and of a rollback have in common.
    fn common_plan(&self) -> Plan {
        let is_prepared = |seen: &Observed| {
            let state = seen.configured.as_ref().and_then(|file| file.known()?.initial_cluster_state.as_deref());
            !seen.is_supervised() && seen.data.state != DataState::Member && state == Some("new")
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
    fn live(&self) -> Option<&Live> {
        self.seen.values().filter_map(|seen| seen.cluster.as_ref()).find(|live| live.leader.is_some())
    }

    /// Whether the host has data of this cluster.
    fn holds(&self, host: &str, cluster_id: &str) -> bool {
        self.seen.get(host).is_some_and(|seen| seen.data.cluster_id.as_deref() == Some(cluster_id))
    }

    fn all_hold(&self, cluster_id: &str) -> bool {
        self.cluster.hosts.iter().all(|host| self.holds(host, cluster_id))
    }

    /// Whether a restored cluster has been started. The restore itself creates a log in term 1.
    fn was_started(&self, cluster_id: &str) -> bool {
        let live = self.live().is_some_and(|live| live.id == cluster_id);
        let later = |seen: &Observed| seen.data.log.is_some_and(|log| log.term > 1);
        live || self.seen.iter().any(|(host, seen)| self.holds(host, cluster_id) && later(seen))
    }
}
