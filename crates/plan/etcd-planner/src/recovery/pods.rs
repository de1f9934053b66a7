//! What differs for static pods. The API server of a node knows only the member beside it, and has cached its data. So it stops with
//! that member, and starts in a later pass, once the member serves.

use super::cluster::ClusterRecovery;
use super::need::Need;
use super::tasks::{Action, Recovery};
use crate::common::hosts::{self, Purpose};
use crate::common::kubernetes::{self, Release};
use crate::common::live::Listing;
use crate::common::observed::Observed;
use crate::common::refused::{Refused, refuse};
use crate::common::restore_record::{is_unchecked, under_way};
use etcd_errors::{Findings, Playbook, Refusal, refusal};
use etcd_facts::{AlarmKind, Live, LiveMember, Member};

impl ClusterRecovery<'_> {
    /// Deals with what would falsify the views of the cluster. Returns whether that is the repair of this pass.
    pub(super) fn clears_empty_pods(&self, recovery: &mut Recovery) -> Result<bool, Refused> {
        refuse(kubernetes::expired(self))?;
        let empty = kubernetes::bootstrapped(self);
        if empty.is_empty() || under_way(self).is_some() {
            refuse(kubernetes::apart(self))?;
            return Ok(false);
        }
        let mut problems = hosts::problems(self, Purpose::Repair);
        problems.extend(empty.iter().find_map(|member| self.unmounted(member)).or_else(|| self.undecided(&empty)));
        refuse(problems)?;

        recovery.found.push(kubernetes::bootstrapped_cause(&empty, self));
        for member in empty {
            recovery.intends.push(format!(
                "{}: stop its control plane and its member, and rename its data directory; then repair it as one without data",
                member.host
            ));
            self.clear(member, recovery);
        }
        self.complete_for_pods(recovery, &mut Findings::default());
        Ok(true)
    }

    /// Refuses to stop the only cluster that serves, until the user has said what replaces it.
    fn undecided(&self, empty: &[&Member]) -> Option<Refusal> {
        let others = Vec::from_iter(self.members_seen().filter(|(member, _)| !empty.contains(member)));
        let is_named = self.wants_data_of().is_some_and(|member| !empty.contains(&member));
        if is_named || !self.request.snapshot.is_empty() || others.iter().any(|(_, facts)| facts.serving) {
            return None;
        }
        let refusal = refusal!(NoQuorum, self.cluster.name, restore = Playbook::Recover.run().set("etcd_snapshot", "FILE");
            "{}, and no other member of cluster {} serves; to restore a snapshot, which lacks all that was written after it: {restore}",
            kubernetes::bootstrapped_cause(empty, self), self.cluster.name);
        let with_data = others.iter().filter(|(_, facts)| facts.has_member_data());
        let Some((newest, _)) = with_data.max_by_key(|(_, facts)| facts.newness()) else { return Some(refusal) };
        let purpose = format!("to continue with the data of {}, which may lack the newest writes:", newest.host);
        Some(refusal.or(&purpose, Playbook::Recover.run().set("etcd_recover_from", &newest.host)))
    }

    /// Whether the host is a node of kubeadm that was reinstalled or reset. Only kubeadm can give it a member.
    pub(super) fn awaits_kubeadm(&self, member: &Member) -> bool {
        self.seen(member).is_some_and(Observed::is_bare) && self.is_kubeadm()
    }

    /// Adapts a repair to a member that another tool configures. It joins only while it is stopped and has no data.
    pub(super) fn need_of_node<'b>(&self, member: &Member, listed: Option<&'b LiveMember>, need: Need<'b>) -> Need<'b> {
        let host = &member.host;
        if self.awaits_kubeadm(member) {
            return match listed {
                Some(listed) if listed.healthy => need,
                Some(listed) => Need::Replace(listed, format!("{host} has lost {} and its manifest", listed.label())),
                None => Need::Left(refusal!(NotAMember, host;
                    "{host} has no manifest of etcd, and cluster {} has no member for it: run kubectl delete node {}, and \
                     then {} on that host", self.cluster.name, member.name, kubernetes::JOIN)),
            };
        }
        if !self.seen(member).is_some_and(Observed::is_supervised) {
            return need;
        }
        match (need, listed) {
            (Need::Join(why), None) => Need::ClearAndJoin(why),
            // The leader may remember entries that it has sent.
            (Need::Join(why) | Need::ClearAndJoin(why), Some(listed)) if !listed.started => Need::Replace(listed, why),
            (need, _) => need,
        }
    }

    /// Plans that the host becomes a member, in the way of its installer.
    pub(super) fn rejoin(&self, member: &Member, recovery: &mut Recovery) {
        if self.seen(member).is_some_and(Observed::is_supervised) {
            recovery.add(Action::JoinSupervised, &member.host, "join as a new member");
        } else if !self.awaits_kubeadm(member) && self.awaits_installer(member).is_none() {
            recovery.add(Action::Join, &member.host, "join as a new member, with its files and jobs");
        }
    }

    /// Adds the steps that the repairs of this pass need, and starts what earlier ones have stopped.
    pub(super) fn complete_for_pods(&self, recovery: &mut Recovery, findings: &mut Findings) {
        for (member, facts) in self.members_seen().filter(|(_, facts)| facts.pod().is_some()) {
            if recovery.steps.has(Action::Stop, &member.host) {
                recovery.add(Action::StopControlPlane, &member.host, "stop the control plane");
                let unpack = Release::of(member, facts).map(|release| (Action::UnpackPrograms { release }, true));
                recovery.steps.add_due(unpack, &member.host);
            }
        }
        let sound = self.live.as_ref().filter(|live| !live.has_alarm(AlarmKind::Corrupt));
        if let Some(live) = sound.filter(|_| recovery.compare.is_empty()) {
            self.start_control_plane(live, recovery, findings);
        }
    }

    fn start_control_plane(&self, live: &Live, recovery: &mut Recovery, findings: &mut Findings) {
        let pods = Vec::from_iter(self.members_seen().filter_map(|(member, facts)| Some((member, facts.pod()?))));
        let due = pods.iter().filter(|(member, pod)| {
            let votes = live.by_url(&member.peer_url).is_some_and(|listed| listed.healthy && !listed.is_learner);
            pod.control_plane_stopped && votes && !recovery.steps.has(Action::Stop, &member.host)
        });
        let due: Vec<&String> = due.map(|(member, _)| &member.host).collect();
        for host in &due {
            recovery.found.push(format!("the control plane on {host} is stopped, and its member serves"));
            recovery.intends.push(format!("{host}: start the control plane"));
            recovery.add(Action::StartControlPlane, host, "start the control plane");
            // It may not become ready while it cannot write.
            recovery.steps.add_due([(Action::AwaitApiServers, live.alarms.is_empty())], host);
        }
        if !due.is_empty() && self.seen.values().any(is_unchecked) {
            findings.warnings.push(format!(
                "a restore of cluster {} has not finished, so its data may not have been compared with the snapshot: repeat \
                 the command of that restore after this run", self.cluster.name));
        }
        // All were stopped, so the cluster may have lost writes that kubelets have seen.
        if !due.is_empty() && pods.iter().all(|(_, pod)| pod.control_plane_stopped) {
            findings.warnings.extend(kubernetes::without_workers(self.cluster));
            for host in due.into_iter().chain(self.cluster.kubernetes.workers.iter().flatten()) {
                recovery.add(Action::RestartKubelets, host, "try to restart the kubelet");
            }
        }
    }
}
