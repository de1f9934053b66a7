//! Moves a running cluster from http to TLS, in rounds that each follow from the facts alone.
//!
//! 1. All hosts get certificates.
//! 2. Members restart with them. They serve clients with both schemes, and can connect to peers that have TLS.
//! 3. In one round each, a member restarts with TLS on its peer port, and its peer URL is changed in the cluster.
//!
//! A peer port has one scheme. So only one member at a time has another one in its file than in the cluster, or a power cut would leave
//! no quorum.

use super::action::Action::{
    self, Configure, CopyCertificatesFirst, CreateCa, InstallCertificate, MoveMember, PlanRestarts, Predict, RenewCa,
    RequestCertificate, RestrictPeers, Start, StartAll,
};
use super::cluster::ClusterStart;
use crate::common::cluster::non_empty;
use crate::common::hosts::is_http;
use crate::common::live::Listing;
use crate::common::observed::Observed;
use crate::common::steps::StepList;
use etcd_errors::{Playbook, Refusal, listed, refusal};
use etcd_facts::Member;
use std::collections::BTreeSet;

/// For the summary of the round in which the last member gets TLS.
pub(super) const DONE: &str = "done - move to TLS; clients can use http too, until etcd_plain_clients is removed";

/// The steps that give hosts their certificates, which each round may take.
const CERTIFYING: [Action; 5] = [CopyCertificatesFirst, RequestCertificate, CreateCa, RenewCa, InstallCertificate];
/// The steps that change members, once all hosts have certificates.
const RESTARTING: [Action; 7] = [Configure, RestrictPeers, StartAll, Start, PlanRestarts, MoveMember, Predict];

/// The hosts whose members keep a peer URL with http.
pub(super) type Plain = BTreeSet<String>;

impl ClusterStart<'_> {
    /// Whether the cluster has a peer URL with http for a member that is to have TLS.
    fn is_plain(&self, member: &Member, seen: &Observed) -> bool {
        let listed = self.live.as_ref().and_then(|live| live.by_id(seen.data.member_id.as_deref()));
        let urls = listed.map_or_else(|| seen.last_peer_urls(), |listed| &listed.peer_urls);
        member.security.plain_clients && seen.has_member_data() && urls.iter().any(|url| is_http(url))
    }

    fn plain(&self) -> Plain {
        let plain = self.members_seen().filter(|(member, seen)| self.is_plain(member, seen));
        plain.map(|(member, _)| member.host.clone()).collect()
    }

    /// The members that keep http for their peers, as the inventory was read.
    pub(super) fn kept_plain(&self) -> Plain {
        let kept = self.cluster.members.iter().filter(|member| member.security.tls && is_http(&member.peer_url));
        kept.map(|member| member.host.clone()).collect()
    }

    pub(super) fn migrates(&self) -> bool {
        !self.plain().is_empty() || !self.kept_plain().is_empty()
    }

    /// Whether the cluster may be moving to TLS, before it has been queried. Only the cluster knows whether it has the peer URL of the last member's file.
    pub(super) fn may_migrate(&self) -> bool {
        self.cluster.members.iter().any(|member| member.security.plain_clients)
    }

    /// Whether this round gives the member a peer URL with TLS.
    pub(super) fn switches(&self, member: &Member, seen: &Observed) -> bool {
        self.is_plain(member, seen) && !is_http(&member.peer_url)
    }

    /// Whether the first round is due. Until it has ended, no configuration file may name the certificates.
    fn lacks_certificates(&self) -> bool {
        self.members_seen().any(|(_, seen)| self.certifies(seen) && !seen.client_urls.iter().any(|url| !is_http(url)))
    }

    /// Whether all members can connect to a peer that has TLS.
    fn is_prepared(&self) -> bool {
        self.seen.values().all(|seen| seen.serving && seen.client_urls.iter().any(|url| !is_http(url)))
    }

    /// Without the member that switches next. The leader is the last one.
    fn without_next(&self, mut plain: Plain) -> Plain {
        let leader = self.live.as_ref().map(|live| &live.leader);
        let leads =
            |host: &&String| self.seen.get(host.as_str()).is_some_and(|seen| Some(&seen.data.member_id) == leader);
        if let Some(next) = plain.iter().min_by_key(leads).cloned() {
            plain.remove(&next);
        }
        plain
    }

    /// The members with http for their peers that this round needs instead of [`Self::kept_plain`].
    pub(super) fn other_round(&self) -> Option<Plain> {
        let (plain, kept) = (self.plain(), self.kept_plain());
        let has_begun = |host: &&String| {
            let configured = self.seen.get(host.as_str()).and_then(Observed::configured);
            configured.is_some_and(|settings| !settings.advertise_peer_urls.iter().any(|url| is_http(url)))
        };
        let waiting: Plain = plain.iter().filter(|host| !has_begun(host)).cloned().collect();
        let wanted = if waiting != plain || !self.is_prepared() {
            waiting
        } else if kept.is_subset(&plain) && plain.len() - kept.len() == 1 {
            kept.clone()
        } else {
            self.without_next(plain)
        };
        (wanted != kept).then_some(wanted)
    }

    /// The members that keep http for their peers in the next round, if this one succeeds.
    pub(super) fn next_round(&self) -> Plain {
        if self.lacks_certificates() { self.kept_plain() } else { self.without_next(self.kept_plain()) }
    }

    /// Removes the steps that have to wait for a later round.
    pub(super) fn restrict_to_round(&self, steps: &mut StepList<Action>) {
        let only_certifies = self.lacks_certificates();
        steps.retain_on(&self.cluster.hosts, |action| {
            action <= Action::PlanAgain
                || CERTIFYING.contains(&action)
                || RESTARTING.contains(&action) && !only_certifies
        });
        // Check mode ends after this round.
        for host in self.kept_plain().iter().filter(|_| self.scope.check_mode) {
            steps.add(Predict, host).changes("move to TLS", "in further rounds, with up to three restarts");
        }
    }

    /// Refuses to move only a part of the cluster.
    pub(super) fn incomplete(&self) -> Option<Refusal> {
        let name = &self.cluster.name;
        let converge = Playbook::Etcd.run().limit(name);
        let cause = if !self.migrates() {
            return None;
        } else if let Some(outside) = non_empty(self.unseen()) {
            format!("{} is unreachable or left out by -l: run it for all hosts", listed(&outside))
        } else if let Some(bare) = self.member_hosts_where(|_, seen| !seen.has_member_data()) {
            format!("{} has no member: take it out of the inventory for now, and run", listed(&bare))
        } else if !(self.scope.steps.conf && self.scope.steps.certify && self.scope.steps.launch)
            || self.scope.steps.rotate
        {
            "the run's tags select other steps: run it without tags".to_owned()
        } else if let Some(unknown) = self.not_in_the_inventory() {
            format!("{unknown}; then run")
        } else if self.scope.round > 4 * (self.cluster.hosts.len() + 2) {
            "its members do not keep their changes: look at their journals, and run".to_owned()
        } else {
            return None;
        };
        Some(
            refusal!(MigrationIncomplete, name, converge = converge; "cluster {name} is to move to TLS, but {cause}: {converge}"),
        )
    }
}
