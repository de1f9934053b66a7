//! Before endpoints go away, because members leave or change their port: which applications are waited for, and what is refused.

use super::request::ConsumersRequest;
use super::updates::Plan;
use crate::common::applications::Inspected;
use crate::common::cluster::{ClusterFacts, non_empty};
use etcd_errors::{Code, ErrorKind, Force, Playbook, Refusal, refusal};
use etcd_facts::Member;
use etcd_facts::consumers::ConsumerTarget;

/// A cluster that has applications, and hosts in the batch.
#[derive(derive_more::Deref)]
pub(super) struct Ending<'a, 'b> {
    pub(super) request: &'a ConsumersRequest,
    #[deref]
    pub(super) facts: &'b ClusterFacts<'a>,
    /// The first of these hosts. It looks after the applications, so its `etcd_force` counts.
    pub(super) first: &'a Member,
    pub(super) places: &'a [ConsumerTarget],
}

impl<'a> Ending<'a, '_> {
    /// Before members restart with other client URLs. Applications get the new ones only at the end of the run.
    pub(super) fn change_port(&self, plan: &mut Plan<'a>) -> Option<Refusal> {
        let (name, host) = (&self.cluster.name, &self.first.host);
        let ending = &self.request.moving.get(host)?.ending_urls;
        if ending.is_empty() || self.first.is_forced(Force::InUse) {
            return None;
        }
        let stop = format!("members of cluster {name} would stop listening on {}", ending.join(", "));
        if let Some(refusal) = self.unknown(&stop) {
            return Some(refusal.or("to continue anyway:", Force::InUse));
        }
        // A cluster that does not serve has no clients to lose.
        if plan.serving.is_empty() {
            return None;
        }
        plan.remaining = plan.serving.iter().filter(|url| !ending.contains(url)).cloned().collect();
        plan.waits = self.places.iter().collect();
        let (code, causes) = self.stranded()?;
        let found = format!("{causes}; no member was changed. The {stop}");
        let refusal = if !plan.remaining.is_empty() {
            Refusal::new(code, name, format!("{found}: correct that, and run the same command again"))
        } else if plan.serving.len() > 1 {
            refusal!(AllPortsChange, name, one = Playbook::Etcd.run().limit(host);
                "{found}: change one member first, with {one}, and then run the same command again")
        } else {
            refusal!(AllPortsChange, name;
                "{found}: add a second member with the new port first, or stop the applications during the change")
        };
        Some(refusal.or("to continue anyway:", Force::InUse))
    }

    /// The refusal for a cluster that may serve, and has not said where.
    fn unknown(&self, stop: &str) -> Option<Refusal> {
        let name = &self.cluster.name;
        let unknown = format!("the {stop}, and it cannot be queried for the endpoints that remain");
        let found = |reason: &str| format!("{unknown} ({reason}); no member was changed");
        let reason = match self.seen(self.first) {
            None => "the query has failed on its host",
            Some(seen) => {
                let error = seen.cluster_error.as_ref()?;
                if error.kind == ErrorKind::Auth {
                    return Some(
                        refusal!(LoginRejected, name, change = Playbook::Etcd.run().limit(name).tag("etcd_auth");
                        "{}. If that password is meant to be a new one, change it first with {change}, and run the same command again",
                        found(&error.reason)),
                    );
                }
                seen.serving.then_some(error.reason.as_str())?
            }
        };
        Some(refusal!(EndpointsUnknown, name; "{}. Correct that, and run the same command again", found(reason)))
    }

    /// Whether members of the cluster leave in this run.
    pub(super) fn loses_members(&self) -> bool {
        self.request.leaving.iter().any(|member| member.cluster == self.cluster.name)
    }

    /// The refusal for applications that cannot be updated before members leave. Those on hosts that leave go with them.
    pub(super) fn untold(&self, plan: &Plan<'_>) -> Option<Refusal> {
        let stays = |host: &&str| !self.request.hosts.iter().any(|leaving| leaving == host);
        let hosts: Vec<&str> = plan.missed.iter().copied().filter(stays).collect();
        let name = &self.cluster.name;
        (!hosts.is_empty() && !self.first.is_forced(Force::Unreachable)).then(|| {
            refusal!(ConsumerUnreachable, name, force = Force::Unreachable;
                "the applications on {} could not be told that members of cluster {name} leave, for the reasons above, and may know no others; no member was removed. Correct that, and run the same command again; to remove the members anyway: {force}",
                hosts.join(", "))
        })
    }

    /// After the applications were told that members leave.
    pub(super) fn leave(&self, plan: &mut Plan<'a>) -> Option<Refusal> {
        if self.first.is_forced(Force::InUse) {
            return None;
        }
        let serving: Vec<String> = plan.endpoints.iter().filter(|url| plan.serving.contains(url)).cloned().collect();
        plan.remaining = if serving.is_empty() { plan.endpoints.clone() } else { serving };
        plan.waits = self.places.iter().filter(|place| !plan.missed.contains(place.host.as_str())).collect();
        let (code, causes) = self.stranded()?;
        let message = format!("{causes}; no member was removed. Correct that, and run the same command again");
        Some(Refusal::new(code, &self.cluster.name, message).or("to continue anyway:", Force::InUse))
    }

    /// Why applications may know no remaining endpoint after the wait.
    fn stranded(&self) -> Option<(Code, String)> {
        let counts = |result: &&Inspected| {
            if result.unreachable { !self.first.is_forced(Force::Unreachable) } else { result.failed }
        };
        let results: Vec<&Inspected> = self.request.waited.on(&self.cluster.hosts).into_iter().filter(counts).collect();
        let all_away = results.iter().all(|result| result.unreachable);
        let code = if all_away { Code::ConsumerUnreachable } else { Code::ConsumerStranded };
        let causes = non_empty(results.iter().map(|result| format!("on {}: {}", result.item.host, result.msg.trim())))?;
        Some((code, causes.join("; ")))
    }
}
