//! Checks hosts without data. They create a cluster together, or join the running one. A second cluster is never created.

use super::{ClusterStart, Scope};
use crate::live::Listing;
use crate::observed::{Live, Observed};
use crate::own;
use etcd_cluster::guard;
use etcd_facts::{DataState, Force, Member};

impl ClusterStart<'_> {
    /// Checks hosts without data while the cluster runs.
    pub(super) fn fresh_beside_live(&self, live: &Live) -> Vec<String> {
        let mut problems = Vec::new();
        for member in self.fresh() {
            let host = &member.host;
            match live.by_url(&member.peer_url) {
                Some(known) if known.started => problems.push(format!(
                    "{host} is member {} ({}) of the running cluster {}, but its data directory {} is empty: its data is lost, and etcd would not start; replace it: ./etcd-recover.yml",
                    known.name, known.id, self.cluster.name, self.data_dir(host)
                )),
                None if let Some(known) = live.named(member) => problems.push(format!(
                    "{host} has no data, and the address {} in the inventory, but {} ({}) of cluster {} is already a member at {}: correct etcd_address, etcd_peer_port or etcd_seq; if that was {host} before, remove it first: ./etcd-rm.yml -e '{{\"etcd_rm_members\": [\"{}\"]}}'",
                    member.peer_url,
                    known.name,
                    known.id,
                    self.cluster.name,
                    known.peer_urls.join(","),
                    known.id,
                )),
                Some(_) | None if member.joins => {}
                // An initial member that has never started.
                Some(known) if known.id == own::founding_member_id(member, &self.token) => {}
                Some(_) | None => problems.push(format!(
                    "{host} has no data, etcd_init is new, and its peers already run cluster {} ({}): to join it: ./etcd.yml -l {host} -e etcd_init=existing; to start over, remove the cluster first: ./etcd-rm.yml",
                    self.cluster.name, live.id
                )),
            }
        }
        problems
    }

    /// Checks hosts without data if no running cluster is known.
    pub(super) fn fresh_without_live(&self) -> Vec<String> {
        let fresh: Vec<&Member> = self.fresh().collect();
        if fresh.is_empty() {
            return Vec::new();
        }
        let members = self.with_data().map(|(_, seen)| seen).chain(self.others.values());
        if let Some(rejection) = crate::logins::rejection(&self.cluster.name, members) {
            return vec![rejection];
        }
        let names = fresh.iter().map(|member| member.host.as_str()).collect::<Vec<_>>().join(", ");
        if fresh.iter().any(|member| member.joins) {
            let reasons =
                if self.reasons.is_empty() { String::new() } else { format!(" ({})", self.reasons.join("; ")) };
            return vec![format!(
                "{names}: etcd_init is existing, but no running cluster {} can be reached{reasons}: start its members first, or leave etcd_init at new to create a cluster",
                self.cluster.name
            )];
        }
        let founders = || self.missing_founders(&names).or_else(|| self.already_answering());
        let former = self.former_members();
        if former.is_none()
            && let Some(problem) = founders()
        {
            return vec![problem];
        }
        // If other members have their data, the cluster can continue with that.
        self.half_founded(&names).or(former).into_iter().collect()
    }

    /// Refuses to create a cluster whose authentication would stay off.
    pub(super) fn unprotected(&self, scope: Scope<'_>) -> Option<String> {
        let founds = self.live.is_none() && self.fresh().any(|member| !member.joins);
        let problems = &self.cluster.bootstrap_problems;
        (scope.steps.auth && (founds || self.cleans()) && !problems.is_empty()).then(|| {
            format!(
                "authentication could not be enabled in a new cluster {}: {}",
                self.cluster.name,
                problems.join("; ")
            )
        })
    }

    /// Refuses hosts that were members and have no data, because it may be on a missing disk or in a backup.
    pub(super) fn former_members(&self) -> Option<String> {
        let former: Vec<(&Member, String)> = self
            .members_seen()
            .filter(|(member, _)| !member.is_forced(Force::Bootstrap))
            .filter_map(|(member, seen)| Some((member, seen.was_member()?)))
            .collect();
        let of = |(member, evidence): &(&Member, String)| format!("{} ({evidence})", member.host);
        let hosts: Vec<String> = former.iter().map(of).collect();
        let (first, _) = former.first()?;
        Some(format!(
            "{} of cluster {} had data in {}, which is missing, and a new cluster would be empty: mount the disk with the data, and etcd starts by itself; if the data is lost on some of the hosts: ./etcd-recover.yml; if it is lost on all of them, restore a snapshot: ./etcd-restore.yml -e etcd_snapshot=FILE; to create a new, empty cluster anyway: -e etcd_force=found",
            hosts.join(", "),
            self.cluster.name,
            first.data_dir,
        ))
    }

    /// Refuses to create a cluster without all of its members.
    fn missing_founders(&self, fresh: &str) -> Option<String> {
        let absent: Vec<&str> = self.outside().collect();
        if absent.is_empty() {
            return None;
        }
        let answering = self.answering();
        let seen = if answering.is_empty() {
            String::new()
        } else {
            format!(" (something already answers on {})", answering.join(", "))
        };
        Some(format!(
            "cluster {} cannot be created on {fresh} without {}, which are unreachable or left out by -l{seen}: run ./etcd.yml for all its hosts; to join {fresh} to a running cluster: -e etcd_init=existing",
            self.cluster.name,
            absent.join(", ")
        ))
    }

    fn answering(&self) -> Vec<String> {
        let mut urls: Vec<String> = self.seen.values().flat_map(|seen| seen.answering.clone()).collect();
        urls.sort();
        urls.dedup();
        urls
    }

    /// Refuses if something listens on a new member's port.
    fn already_answering(&self) -> Option<String> {
        let taken: Vec<String> = self
            .fresh()
            .filter(|member| {
                let own = [&member.client_url, &member.peer_url];
                self.seen.values().any(|seen| seen.answering.iter().any(|url| own.contains(&url)))
            })
            .map(|member| format!("{} ({})", member.client_url, member.host))
            .collect();
        (!taken.is_empty()).then(|| {
            format!(
                "something already answers on {}, although the data directory there is empty: if it is an etcd with another data directory, correct etcd_data; otherwise stop it, or change etcd_port",
                taken.join(", ")
            )
        })
    }

    /// Refuses to create members while others have data and the cluster is down.
    fn half_founded(&self, fresh: &str) -> Option<String> {
        let holders: Vec<(&Member, &Observed)> = self.with_data().collect();
        if holders.is_empty()
            || holders
                .iter()
                .all(|(_, seen)| !seen.data.had_leader && seen.data.cluster_id.as_deref() == Some(&self.founding))
        {
            return None;
        }
        let hosts = holders.iter().map(|(member, _)| member.host.as_str()).collect::<Vec<_>>().join(",");
        Some(format!(
            "{fresh} has no data, while {hosts} holds that of cluster {}, which has been in use and is down: recreating members could lose it; start the members with data first: ./etcd.yml -l {hosts}, then run the same command again",
            holders.first().and_then(|(_, seen)| seen.data.cluster_id.clone()).unwrap_or_default()
        ))
    }

    /// A cluster that does not run needs a quorum to start, and all its members to be created.
    pub(super) fn batches(&self, scope: Scope<'_>) -> Option<String> {
        let later: Vec<&str> =
            self.outside().filter(|host| scope.batched.iter().any(|batched| batched == host)).collect();
        let runs = self.live.is_some() || self.seen.values().any(|seen| seen.serving);
        let enough = self.with_data().count() >= guard::quorum(self.cluster.hosts.len());
        let batch: Vec<&str> = self.seen.keys().copied().collect();
        (scope.starts && !runs && !enough && !later.is_empty()).then(|| batches(&self.cluster.name, &batch, &later))
    }

    /// Refuses several new learners, because by default etcd allows only one at a time.
    pub(super) fn several_learners(&self) -> Option<String> {
        let learning = self
            .joining
            .entries
            .keys()
            .filter(|host| self.cluster.members.iter().any(|member| member.host == **host && member.learns));
        let hosts: Vec<&str> = learning.map(String::as_str).collect();
        (hosts.len() > 1).then(|| {
            format!(
                "etcd_learner is true for {} of cluster {}, and etcd allows one learner at a time: set it for only one of them",
                hosts.join(" and "),
                self.cluster.name
            )
        })
    }

    fn fresh(&self) -> impl Iterator<Item = &Member> {
        self.members_seen().filter(|(_, seen)| seen.data.state == DataState::Absent).map(|(member, _)| member)
    }
}

/// A cluster that does not run cannot be started with `serial` if later batches have the hosts that it needs.
fn batches(cluster: &str, batch: &[&str], later: &[&str]) -> String {
    format!(
        "cluster {cluster} does not run, and with serial the play ends on {} before it begins on {}, without which the cluster cannot \
         start: remove serial from the play, or start the cluster first: ./etcd.yml",
        batch.join(", "),
        later.join(", ")
    )
}
