//! Stops a whole cluster for work on its hosts, and starts it again.

use super::steps::{Action, Maintenance};
use crate::common::cluster::{in_use, non_empty};
use crate::common::disk_space;
use crate::common::force_new_cluster::interrupted;
use crate::common::observed::runs;
use crate::common::restore_record::under_way;
use crate::status::ClusterStatus;
use etcd_errors::{Code, Command, Findings, Force, Playbook, refusal};

impl ClusterStatus<'_> {
    /// Plans to stop all members together, after a snapshot.
    pub(super) fn stop(&self, hosts: &[String], maintenance: &mut Maintenance, findings: &mut Findings) {
        let name = &self.cluster.name;
        if self.rests() {
            return;
        }
        if let Some(left_out) = non_empty(self.cluster.hosts.iter().filter(|host| !hosts.contains(host)).cloned()) {
            findings.problems.push(refusal!(PartialStop, name, option = Command::again().limit(name);
                "cluster {name} is stopped as a whole, and {} would go on: use {option}; to stop a single member: systemctl stop etcd on its host",
                left_out.join(", ")));
            return;
        }
        if !self.cluster.is_forced(Force::Unreachable) {
            findings.problems.extend(self.unseen().map(|host| {
                refusal!(PartialStop, host, force = Force::Unreachable;
                    "{host} {}, so its member may go on: bring it back first; if it is down, stop the others with {force}",
                    self.observed.why_unknown(host))
            }));
        }
        // Otherwise, a cluster that serves would stop without a snapshot.
        findings.problems.extend(self.unclear());
        findings.problems.extend(under_way(self));
        // Without a leader, there is nobody whom it serves.
        if let Some(host) = self.host {
            findings.problems.extend(in_use(Code::StopInUse, self, "stop it"));
            let step = maintenance.steps.add(Action::Snapshot, host);
            step.changes("save a snapshot", format!("cluster {name} will be stopped"))
                .announce(disk_space::saving(self.live.as_ref()));
        } else {
            let warning = format!("no snapshot of cluster {name} is saved before it stops, because it has no leader");
            findings.warnings.push(warning);
        }
        for (host, _) in self.seen.iter().filter(|(_, seen)| runs(seen)) {
            let why = format!("until {}, or the next boot", Playbook::Maintain.run().tag("etcd_start"));
            maintenance.steps.add(Action::Stop, host).changes("stop etcd", why);
        }
    }

    /// Plans to start the members that do not run.
    pub(super) fn start(&self, maintenance: &mut Maintenance, findings: &mut Findings) {
        let name = &self.cluster.name;
        if self.seen.is_empty() {
            findings.problems.push(refusal!(NoLeader, name;
                "cluster {name} cannot be started, because none of its hosts answers: bring them back first"));
            return;
        }
        for host in self.unseen().filter(|host| self.observed.asked(host)) {
            let cause = format!("{host} {}, so its member may not run", self.observed.why_unknown(host));
            findings.warnings.push(format!("{cause}: bring it back, and run the same command again"));
        }
        findings.problems.extend(under_way(self));
        findings.problems.extend(interrupted(self, self.live.is_some()));
        for (host, seen) in self.seen.iter().filter(|(_, seen)| !runs(seen)) {
            if let Some(unmounted) = seen.unmounted(host) {
                findings.problems.push(unmounted);
            } else if !seen.has_member_data() {
                findings.warnings.push(format!(
                    "{host} does not start, because it has no data that can be read: {status} says what it needs",
                    status = Playbook::Status
                ));
            } else {
                maintenance.steps.add(Action::Start, host).changes("start etcd", "it does not run");
            }
        }
    }
}
