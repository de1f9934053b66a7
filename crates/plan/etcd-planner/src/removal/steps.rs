//! The steps of role `etcd_remove`.

use super::cluster::ClusterRemoval;
use super::plan::{Action, HostRemoval, Removal};
use crate::common::disk_space;
use crate::common::observed::{Observed, runs};
use crate::common::steps::{Row, StepList};
use etcd_errors::Playbook;
use etcd_facts::Job;
use itertools::Itertools;

const SHRINKS: &str = "its cluster goes on without it";

impl ClusterRemoval<'_> {
    /// Adds the steps for what was decided about the cluster and its hosts.
    pub(super) fn steps(&self, removal: &mut Removal) {
        let last_known = self.last_known(removal).map(|member| member.host.as_str());
        let Removal { steps, hosts, leaving, snapshots, logs, results, .. } = removal;
        let name = &self.cluster.name;
        for snapshot in snapshots.iter().filter(|snapshot| snapshot.cluster == *name) {
            let step = steps.add(Action::Snapshot, &snapshot.host);
            step.changes("save a last snapshot", format!("cluster {name} will be removed"))
                .announce(disk_space::saving(self.view));
        }
        let is_saved = snapshots.iter().any(|snapshot| snapshot.cluster == *name);
        for (turn, host) in logs.iter().filter(|host| self.cluster.hosts.contains(host)).enumerate() {
            let row =
                Row::new(name, "save a last snapshot of the members' data", format!("cluster {name} will be removed"));
            steps.add(Action::CompleteSnapshot, host).rows((!is_saved && turn == 0).then_some(row));
        }
        let leaving: Vec<_> = leaving.iter().filter(|leaving| leaving.cluster == *name).collect();
        for leaving in &leaving {
            let row =
                Row::new(&leaving.label, format!("leave cluster {name}"), format!("{} removes it", leaving.delegate));
            steps.add(Action::Leave, &leaving.delegate).rows([row]);
        }
        for (host, seen) in &self.seen {
            let Some(going) = hosts.get(*host) else { continue };
            if last_known == Some(host) {
                let step = steps.add(Action::Restart, host);
                step.changes("restart, so that its clients look for the remaining members", SHRINKS);
            }
            self.on_host(host, seen, going, steps);
        }
        if let Some(roster) = self.roster.as_ref().filter(|_| !leaving.is_empty()) {
            let stays = roster.peers.iter().filter(|peer| leaving.iter().all(|leaving| leaving.label != peer.label));
            results.push(format!("cluster {name} has the members {}", super::cluster::labels(stays)));
            let mut converge = Playbook::Etcd.run().limit(name).tag("etcd_conf");
            // Without monitoring hosts, the targets are on the controller.
            let may_be_monitored = self.cluster.members.iter().any(|member| member.jobs_on.contains(&Job::Autopilot));
            if may_be_monitored && self.request.monitors.is_empty() {
                converge = converge.tag("etcd_register");
            }
            // A host that is not cleaned up yet has to stay in the inventory for that.
            if self.seen.values().chain(self.outside.seen.values()).any(|seen| seen.pod().is_some()) {
                results.push(
                    "delete the nodes of removed members from the inventory, and with kubectl delete node".to_owned(),
                );
            } else if self.request.members.is_some() {
                results.push(format!("to take the removed members out of the files of the others, run {converge}"));
            } else if self.going().all(|member| steps.has(Action::Clean, &member.host)) {
                results.push(format!("delete the hosts of removed members from the inventory, then run {converge}"));
            }
            let in_run = self.going().map(|member| &member.host);
            steps.add_all(Action::UpdateConsumers, in_run.filter(|_| self.cluster.has_consumers));
        }
    }

    /// The steps also run where nothing seems to be left, because an interrupted run may have left a part.
    fn on_host(&self, host: &str, seen: &Observed, going: &HostRemoval, steps: &mut StepList<Action>) {
        let why = if going.ends { "its whole cluster is removed" } else { SHRINKS };
        let mut add = |action, what: &str, changes: bool| {
            steps.add(action, host).rows(changes.then(|| Row::new(host, what, why)));
        };

        if self.request.stops() {
            add(Action::Stop, "stop and disable etcd", runs(seen) || seen.unit.unit_file_state == "enabled");
        }
        let Some(member) = self.going().find(|member| going.gone && member.host == host) else { return };
        if self.request.deletes() && !member.keeps_data {
            add(Action::DeleteData, "delete the data", going.member_id.is_some());
        }
        if self.request.deletes() {
            let timers = Job::ALL.into_iter().filter(|job| seen.has_job(*job)).map(Job::unit);
            let what = std::iter::once("delete the configuration".to_owned()).chain(timers).join(", ");
            add(Action::Clean, &what, seen.configured().is_some());
        }
        if member.removes_packages && (self.request.all || self.request.steps.packages) {
            add(Action::RemovePackages, "remove the packages", seen.version.is_some());
        }
    }
}
