//! The findings about Kubernetes and its static pods, whose remedies are those of kubeadm and the kubelet.

use super::cluster::ClusterStatus;
use crate::common::kubernetes;
use crate::common::observed::Observed;
use crate::common::restore_record::{under_way, unfinished};
use etcd_errors::{Playbook, Refusal, refusal};

impl ClusterStatus<'_> {
    /// Pods that run clusters of their own. Their IDs do not show that, because they may be the same.
    pub(super) fn split_pods(&self) -> Option<Refusal> {
        let empty = kubernetes::bootstrapped(self);
        let Some(member) = empty.first() else { return kubernetes::apart(self) };
        Some(refusal!(SplitCluster, member.host, recover = Playbook::Recover;
            "{}, which its API server may serve: {recover} repairs it", kubernetes::bootstrapped_cause(&empty, self)))
    }

    /// The status does not inspect the API servers of an external etcd, so only the record of a restore shows that they may be stopped.
    pub(super) fn external_control_plane(&self) -> Option<String> {
        let finish = unfinished(self).filter(|_| !self.cluster.kubernetes.api_servers.is_empty())?;
        Some(format!(
            "a restore has not finished, so the control plane of Kubernetes may be stopped: finish it with {finish}"
        ))
    }

    /// Pods that are down.
    pub(super) fn pods(&self) -> Vec<String> {
        let mut messages = Vec::new();
        let is_restoring = under_way(self).is_some();
        for (host, facts) in &self.seen {
            let Some(pod) = facts.pod() else { continue };
            if pod.control_plane_stopped && !is_restoring {
                messages.push(format!(
                    "a restore or a recovery has stopped the control plane on {host}, and has not finished: repeat its command, or run {}",
                    Playbook::Recover
                ));
            }
            // With a leader, each member that is down has a finding.
            if self.live.is_none() && !is_restoring && kubernetes::lost_address(host, facts).is_none() {
                messages.extend(starting(facts).map(|next| format!("the pod of etcd on {host} does not run: {next}")));
            }
        }
        messages
    }
}

/// The next step for a pod that does not run.
pub(super) fn starting(facts: &Observed) -> Option<String> {
    let (pod, recover) = (facts.pod().filter(|pod| !pod.runs)?, Playbook::Recover);
    Some(if !facts.has_member_data() {
        format!("the kubelet cannot start it without its data; {recover} repairs it")
    } else if pod.stopped {
        format!("a run has hidden its manifest from the kubelet; {recover} starts it")
    } else {
        format!(
            "start the kubelet there (systemctl start kubelet); if that runs, {recover} repairs the member, or quotes its log"
        )
    })
}
