//! Checks changes of who is let in: authentication that is turned on or off, what new members allow, and the name that members
//! require of each other.

use super::cluster::ClusterStart;
use crate::common::cluster::client_watchers;
use crate::common::observed::Observed;
use crate::common::openings;
use etcd_errors::{Force, Playbook, Refusal, listed, refusal};
use etcd_facts::{KnownClient, Member};

impl ClusterStart<'_> {
    /// Whether the run enables authentication on a cluster that serves.
    pub(super) fn enables_authentication(&self) -> bool {
        let enables = self.seen.values().any(|seen| seen.authentication_effects.enables);
        self.scope.steps.auth && self.cluster.authenticates() && enables
    }

    /// Refuses that while the cluster has clients for which the inventory has no user.
    pub(super) fn locks_out(&self) -> Option<Refusal> {
        let cluster = self.cluster;
        let usage = self.clients();
        let usage = usage.filter(|_| self.enables_authentication() && !cluster.is_forced(Force::InUse))?;
        let has_user =
            |client: &KnownClient| cluster.consumer_prefixes.iter().any(|prefix| client.prefix().starts_with(prefix));
        let mut clients: Vec<String> =
            usage.known.iter().filter(|client| !has_user(client)).map(ToString::to_string).collect();
        let watchers = client_watchers(usage, self.seen.values().chain(self.others.seen.values()));
        let is_active = usage.leases.count > 0 || watchers > 0 || usage.writes > 0;
        if clients.is_empty() && is_active && !cluster.has_users && cluster.consumer_prefixes.is_empty() {
            let (leases, writes) = (usage.leases.count, usage.writes);
            clients.push(format!("clients with {leases} leases, {watchers} watchers and {writes} recent writes"));
        }
        let name = &cluster.name;
        (!clients.is_empty()).then(|| {
            refusal!(ClientsLockedOut, name, force = Force::InUse; "authentication would lock {} out of cluster {name}: add each to etcd_consumers, with a user that may write its keys, or set etcd_authentication: false; if they have their logins already: {force}", clients.join(", "))
        })
    }

    /// Refuses an inventory without authentication for a cluster that has it.
    pub(super) fn keeps_authentication(&self) -> Option<Refusal> {
        let has_it = self.seen.values().filter_map(Observed::logins).any(|logins| logins.enabled);
        let name = &self.cluster.name;
        (has_it && !self.cluster.authenticates()).then(|| {
            refusal!(Weakens, name; "etcd_authentication is false, but cluster {name} has authentication, and no run takes that away: remove etcd_authentication from the inventory; to open the cluster, run sudo -i etcdctl auth disable on one of its hosts first")
        })
    }

    /// Refuses new members that would allow what none of the others does. One outside of the run keeps its present configuration.
    pub(super) fn joins_more_open(&self) -> Option<Refusal> {
        let (mut new, old): (Vec<&Member>, Vec<&Member>) = self
            .cluster
            .members
            .iter()
            .partition(|member| self.seen(member).is_some_and(|seen| seen.has_no_data() && seen.note.is_none()));
        new.retain(|member| member.joins);
        openings::wider(&new, &old, &self.others)
    }

    /// Refuses certificates without the name that running members require of each other.
    pub(super) fn renames_cluster(&self) -> Option<Refusal> {
        let requires_another = self.with_data().filter_map(|(member, seen)| {
            let (required, wanted) = (seen.configured()?.peer_name.as_ref()?, member.peer_name.as_ref()?);
            let cluster = required.strip_prefix("quorum-peer-")?.split('.').next()?;
            (required.split('.').next() != wanted.split('.').next() && seen.serving)
                .then_some((member.host.as_str(), cluster))
        });
        let (hosts, former): (Vec<&str>, Vec<&str>) = requires_another.unzip();
        let (former, name) = (former.first().filter(|_| self.cluster.members.len() > 1)?, &self.cluster.name);
        Some(
            refusal!(ClusterRenamed, name, stop = Playbook::Maintain.run().limit(name).tag("etcd_stop"); "etcd_cluster is {name}, but the members on {} belong to cluster {former}, and would reject certificates for another one: set etcd_cluster to {former}; to rename the cluster, stop it first: {stop}", listed(&hosts)),
        )
    }
}
