//! Checks hosts without data. They create a cluster together, or join the running one. A second cluster is never created.

use super::cluster::ClusterStart;
use crate::common::cluster::non_empty;
use crate::common::live::Listing;
use crate::common::observed::Observed;
use crate::common::{displaced, identity, logins};
use etcd_cluster::guard;
use etcd_errors::{Command, Force, Playbook, Refusal, refusal};
use etcd_facts::{Live, Member};
use itertools::Itertools;
use std::path::Path;

impl ClusterStart<'_> {
    /// Checks hosts without data while the cluster runs.
    pub(super) fn fresh_beside_live(&self, live: &Live) -> Vec<Refusal> {
        let mut problems = Vec::new();
        for member in self.fresh() {
            let host = &member.host;
            match live.by_url(&member.peer_url) {
                Some(known) if known.started => problems.push(refusal!(DataLost, host, recover = Playbook::Recover;
                    "{host} is member {} ({}) of the running cluster {}, but its data directory {} is empty: its data is lost, and etcd would not start; replace it: {recover}",
                    known.name, known.id, self.cluster.name, member.data_dir)),
                None if let Some(known) = live.named(member) => problems.push(refusal!(NameTaken, host,
                    remove = Playbook::Remove.run().set("etcd_rm_members", [&known.id]);
                    "{host} has no data, and the address {} in the inventory, but {} ({}) of cluster {} is already a member at {}: correct etcd_address, etcd_peer_port or etcd_seq; if that was {host} before, remove it first: {remove}",
                    member.peer_url, known.name, known.id, self.cluster.name, known.peer_urls.join(","))),
                Some(_) | None if member.joins => {}
                // An initial member that has never started.
                Some(known) if known.id == etcd_facts::hex(identity::founder(member, &self.token)) => {}
                Some(_) | None => problems.push(refusal!(SecondCluster, host,
                    join = Playbook::Etcd.run().limit(host).set("etcd_init", "existing"), remove = Playbook::Remove;
                    "{host} has no data, etcd_init is new, and its peers already run cluster {} ({}): to join it: {join}; to start over, remove the cluster first: {remove}",
                    self.cluster.name, live.id)),
            }
        }
        problems
    }

    /// Checks hosts without data if no running cluster is known.
    pub(super) fn fresh_without_live(&self) -> Option<Refusal> {
        let fresh = non_empty(self.fresh())?;
        let members = self.with_data().map(|(_, seen)| seen).chain(self.others.seen.values());
        if let Some(rejection) = logins::rejection(&self.cluster.name, members) {
            return Some(rejection);
        }
        let names = fresh.iter().map(|member| member.host.as_str()).join(", ");
        if fresh.iter().any(|member| member.joins) {
            let reason = |(host, seen): (&&str, &Observed)| Some(format!("{host}: {}", seen.cluster_trouble()?));
            let reasons = self.others.seen.iter().filter_map(reason).join("; ");
            let reasons = if reasons.is_empty() { reasons } else { format!(" ({reasons})") };
            return Some(refusal!(NoClusterToJoin, self.cluster.name;
                "{names}: etcd_init is existing, but no running cluster {} can be reached{reasons}: start its members first, or leave etcd_init at new to create a cluster",
                self.cluster.name));
        }
        let former = self.former_members();
        if former.is_none()
            && let Some(problem) = self.missing_founders(&names).or_else(|| self.already_answering())
        {
            return Some(problem);
        }
        // If other members have their data, the cluster can continue with that.
        self.half_founded(&names).or(former)
    }

    /// Refuses to create a cluster whose authentication would stay off.
    pub(super) fn unprotected(&self) -> Option<Refusal> {
        let founds = self.live.is_none() && self.fresh().any(|member| !member.joins);
        let problems = &self.cluster.bootstrap_problems;
        (self.scope.steps.auth && self.cluster.authenticates() && (founds || self.cleans()) && !problems.is_empty())
            .then(|| {
                refusal!(IncompleteAccounts, self.cluster.name;
                "authentication could not be enabled in a new cluster {}: {}", self.cluster.name, problems.join("; "))
            })
    }

    /// Refuses hosts that were members and have no data, because it may be on a missing disk or in a backup.
    pub(super) fn former_members(&self) -> Option<Refusal> {
        let unforced = self.members_seen().filter(|(member, _)| !member.is_forced(Force::Bootstrap));
        let former = unforced.filter_map(|(member, seen)| Some((member, seen.was_member()?))).collect_vec();
        let hosts = former.iter().map(|(member, evidence)| format!("{} ({evidence})", member.host)).collect_vec();
        let (first, _) = former.first()?;
        let configured = self.seen(first).and_then(Observed::configured);
        if let Some(own) = configured.filter(|own| own.name != first.name && own.data_dir != Path::new(&first.data_dir))
        {
            return Some(refusal!(FormerMember, self.cluster.name;
                "{} has a member that this inventory does not describe: to keep it, set etcd_name: {} and etcd_data: {} for it, and \
                 after a takeover the other variables of the inventory that it was made with",
                hosts[0], own.name, own.data_dir.display()));
        }

        if let Some(displaced) = displaced::refusal(self) {
            return Some(displaced.or("to create a new, empty cluster anyway:", Force::Bootstrap));
        }
        Some(refusal!(FormerMember, self.cluster.name, recover = Playbook::Recover,
            restore = Playbook::Restore.run().set("etcd_snapshot", "latest"), force = Force::Bootstrap;
            "{} of cluster {} had data in {}, which is missing, and a new cluster would be empty: mount the disk with the data, and etcd starts by itself; if the data is lost on some of the hosts: {recover}; if it is lost on all of them, restore a snapshot: {restore}; to create a new, empty cluster anyway: {force}",
            hosts.join(", "), self.cluster.name, first.data_dir))
    }

    /// Refuses to create a cluster without all of its members.
    fn missing_founders(&self, fresh: &str) -> Option<Refusal> {
        let absent = non_empty(self.unseen())?;
        let answering = self.seen.values().flat_map(|seen| &seen.answering).sorted().dedup().join(", ");
        let seen =
            if answering.is_empty() { answering } else { format!(" (something already answers on {answering})") };
        Some(refusal!(PartialBootstrap, self.cluster.name, converge = Playbook::Etcd,
            option = Command::again().set("etcd_init", "existing");
            "cluster {} cannot be created on {fresh} without {}, which are unreachable or left out by -l{seen}: run {converge} for all its hosts; to join {fresh} to a running cluster: {option}",
            self.cluster.name, absent.join(", ")))
    }

    /// Refuses if something listens on a new member's port.
    fn already_answering(&self) -> Option<Refusal> {
        let answers = |url: &String| self.seen.values().any(|seen| seen.answering.contains(url));
        let taken = self.fresh().filter(|member| answers(&member.client_url) || answers(&member.peer_url));
        let taken = non_empty(taken.map(|member| format!("{} ({})", member.client_url, member.host)))?;
        Some(refusal!(PortInUse, self.cluster.name;
            "something already answers on {}, although the data directory there is empty: if it is an etcd with another data directory, correct etcd_data; otherwise stop it, or change etcd_port",
            taken.join(", ")))
    }

    /// Refuses to create members while others have data and the cluster is down.
    fn half_founded(&self, fresh: &str) -> Option<Refusal> {
        let holders: Vec<(&Member, &Observed)> = self.with_data().collect();
        let is_new = |seen: &Observed| !seen.data.had_leader && seen.data.cluster_id.as_deref() == Some(&self.founding);
        if holders.iter().all(|(_, seen)| is_new(seen)) {
            return None;
        }

        let hosts = holders.iter().map(|(member, _)| member.host.as_str()).join(",");
        let id = holders.first().and_then(|(_, seen)| seen.data.cluster_id.clone()).unwrap_or_default();
        let cause = format!(
            "{fresh} has no data, while {hosts} holds that of cluster {id}, which has been in use and is down: recreating members could lose it"
        );

        // Otherwise their start would time out, and lead back here.
        let start_helps = self.quorum_has_data() && holders.iter().any(|(_, seen)| !seen.is_active());
        Some(if start_helps {
            refusal!(PartialData, self.cluster.name, converge = Playbook::Etcd.run().limit(&hosts);
                "{cause}; start the members with data first: {converge}, then run the same command again")
        } else {
            refusal!(PartialData, self.cluster.name, recover = Playbook::Recover.run().limit(&self.cluster.name);
                "{cause}; this repairs it, or says what it needs: {recover}")
        })
    }

    fn quorum_has_data(&self) -> bool {
        let voting = self.with_data().filter(|(member, _)| self.cluster.votes(member));
        voting.count() >= guard::quorum(self.cluster.voters().count())
    }

    /// Refuses `serial` if later batches have hosts that a cluster needs: a quorum to start, and all its members to be created.
    pub(super) fn batches(&self) -> Option<Refusal> {
        let later = non_empty(self.unseen().filter(|host| self.scope.batched.iter().any(|batched| batched == host)))?;
        let name = &self.cluster.name;
        (self.scope.starts && !self.serves() && !self.quorum_has_data()).then(|| {
            refusal!(SerialBatches, name, converge = Playbook::Etcd;
                "cluster {name} does not run, and with serial the play ends on {} before it begins on {}, without which the cluster cannot \
                 start: remove serial from the play, or start the cluster first: {converge}",
                self.seen.keys().join(", "), later.join(", "))
        })
    }

    /// Refuses more new learners than etcd allows.
    pub(super) fn several_learners(&self) -> Option<Refusal> {
        let joining = self.cluster.members.iter().filter(|member| self.joining.entries.contains_key(&member.host));
        let hosts: Vec<&str> = joining.filter(|member| member.learns).map(|member| &*member.host).sorted().collect();
        (hosts.len() > self.cluster.max_learners()).then(|| {
            refusal!(SeveralLearners, self.cluster.name;
                "etcd_learner is true for {} of cluster {}, and etcd allows {} at a time: set it for fewer, or from etcd 3.6 raise max-learners in etcd_config_extra first",
                hosts.join(" and "), self.cluster.name, etcd_cluster::membership::learners(self.cluster.max_learners()))
        })
    }

    fn fresh(&self) -> impl Iterator<Item = &Member> {
        self.members_seen().filter(|(_, seen)| seen.has_no_data()).map(|(member, _)| member)
    }
}
