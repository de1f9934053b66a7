//! A cluster with the facts of its hosts. The planner of each playbook builds on it.

use super::answers::HostResults;
use super::observed::Observed;
use etcd_errors::{Code, Findings, Force, Refusal, refusal};
use etcd_facts::{Cluster, ClusterClients, Difference, Job, Live, Member, Object};
use itertools::Itertools;
use std::collections::BTreeMap;
use std::path::PathBuf;

/// A cluster of the inventory, and what its hosts have reported.
#[derive(Clone)]
pub(crate) struct ClusterFacts<'a> {
    pub(crate) cluster: &'a Cluster,
    /// The facts by host. Hosts without facts are left out.
    pub(crate) seen: BTreeMap<&'a str, Observed>,
}

impl<'a> ClusterFacts<'a> {
    /// Takes the results of the cluster's hosts. Those that cannot be parsed are problems.
    pub(crate) fn read(cluster: &'a Cluster, results: &HostResults, findings: &mut Findings) -> Self {
        let mut seen = BTreeMap::new();
        for Member { host, .. } in &cluster.members {
            if let Some(error) = results.unexpected.get(host) {
                findings.problems.push(refusal!(UnexpectedFacts, host; "{host} returned unexpected facts: {error}"));
            }
            seen.extend(results.found.get(host).map(|found| (host.as_str(), found.clone().with_present_scheme())));
        }

        // What another member has, a run puts back.
        let sources: BTreeMap<PathBuf, &str> =
            job_files(&seen).into_iter().map(|(file, (host, _))| (file.clone(), host)).collect();
        for (_, difference) in seen.values_mut().flat_map(|seen| &mut seen.0.job_differences) {
            if let Difference::Blocked { lost: Some(file), .. } = difference
                && let Some(source) = sources.get(file)
            {
                *difference = Difference::Outdated(vec![format!("{} (the values of {source})", file.display())]);
            }
        }
        Self { cluster, seen }
    }

    /// The facts of a member's host.
    pub(crate) fn seen(&self, member: &Member) -> Option<&Observed> {
        self.seen.get(member.host.as_str())
    }

    /// The members whose hosts have facts, in the order of the inventory.
    pub(crate) fn members_seen(&self) -> impl Iterator<Item = (&Member, &Observed)> {
        self.cluster.members.iter().filter_map(|member| Some((member, self.seen(member)?)))
    }

    /// The members whose hosts have the data of a member, in the order of the inventory.
    pub(crate) fn with_data(&self) -> impl Iterator<Item = (&Member, &Observed)> {
        self.members_seen().filter(|(_, seen)| seen.has_member_data())
    }

    /// The hosts that are not in the run or do not answer, in the order of the inventory.
    pub(crate) fn unseen(&self) -> impl Iterator<Item = &'a str> {
        self.cluster.hosts.iter().map(String::as_str).filter(|host| !self.seen.contains_key(host))
    }

    /// Whether all hosts have facts.
    pub(crate) fn has_all_hosts(&self) -> bool {
        self.unseen().next().is_none()
    }

    /// The hosts whose facts match, sorted by name. `None` if there are none.
    pub(crate) fn hosts_where(&self, matches: impl Fn(&Observed) -> bool) -> Option<Vec<&'a str>> {
        non_empty(self.seen.iter().filter(|(_, seen)| matches(seen)).map(|(host, _)| *host))
    }

    /// The hosts of the members that match, in the order of the inventory. `None` if there are none.
    pub(crate) fn member_hosts_where(&self, matches: impl Fn(&Member, &Observed) -> bool) -> Option<Vec<&str>> {
        let members = self.members_seen().filter(|(member, seen)| matches(member, seen));
        non_empty(members.map(|(member, _)| member.host.as_str()))
    }

    /// The smallest quota of the members' databases. etcd takes 0 for its default, and a negative quota for none.
    pub(crate) fn smallest_quota(&self) -> Option<u64> {
        let quotas = self.cluster.members.iter().filter_map(|member| u64::try_from(member.quota).ok());
        quotas.map(|quota| if quota == 0 { etcd_cluster::quota::DEFAULT } else { quota }).min()
    }

    /// The cluster as each host that could query it sees it.
    pub(crate) fn views(&self) -> impl Iterator<Item = &Live> + Clone {
        self.seen.values().filter_map(|seen| seen.cluster.as_ref())
    }

    /// The clients of the cluster, if a host has inspected them.
    pub(crate) fn clients(&self) -> Option<&ClusterClients> {
        self.views().find_map(|live| live.usage.as_ref())
    }

    /// The ID of the cluster whose data most hosts have. If there are several, prefers `founding`, the ID of a new cluster
    /// of this inventory.
    pub(crate) fn most_common_id(&self, founding: &str) -> Option<&str> {
        let counts = self.seen.values().filter_map(|seen| seen.data.cluster_id.as_deref()).counts();
        counts.into_iter().max_by_key(|(id, count)| (*count, *id == founding, *id)).map(|(id, _)| id)
    }

    /// Whether the members are static pods. If all manifests are gone, the place of the CA still shows it.
    pub(crate) fn is_kubeadm(&self) -> bool {
        let has_its_ca = |member: &Member| member.security.files.ca_cert == "/etc/kubernetes/pki/etcd/ca.crt";
        let is_described = self.cluster.members.iter().all(|member| has_its_ca(member) && member.seq.is_none());
        self.seen.values().any(|seen| seen.pod().is_some()) || is_described && self.seen.values().all(Observed::is_bare)
    }

    /// Whether repairs leave the files of the members to another tool.
    pub(crate) fn are_supervised(&self) -> bool {
        self.is_kubeadm() || self.seen.values().any(Observed::is_supervised)
    }
}

/// The items that a message is about. `None` if there are none, so that there is no message.
pub(crate) fn non_empty<T>(items: impl IntoIterator<Item = T>) -> Option<Vec<T>> {
    Some(Vec::from_iter(items)).filter(|items| !items.is_empty())
}

/// Each file of a job with the first host on which it is intact, and its content there.
pub(crate) fn job_files<'a, 'b>(all: &'a BTreeMap<&'b str, Observed>) -> BTreeMap<&'a PathBuf, (&'b str, &'a String)> {
    let files =
        all.iter().rev().flat_map(|(host, facts)| facts.schedules.iter().map(|(file, text)| (file, (*host, text))));
    let is_settings = |file: &PathBuf| Job::ALL.iter().any(|job| job.settings_file() == *file);
    files.filter(|(file, (_, text))| !is_settings(file) || serde_json::from_str::<Object>(text).is_ok()).collect()
}

/// The watchers of a cluster without the recorders of these hosts, each of which has one on its own member.
pub(crate) fn client_watchers<'a>(usage: &ClusterClients, hosts: impl Iterator<Item = &'a Observed>) -> u64 {
    let recorders = hosts.filter(|facts| facts.serving).filter_map(Observed::recorder);
    usage.watchers.saturating_sub(recorders.filter(|status| status.is_watching || status.is_recording).count() as u64)
}

/// The message about the clients of a cluster, unless `etcd_force` has `in_use`. `act` is the operation that they prevent, such as
/// `remove it`.
pub(crate) fn in_use(code: Code, facts: &ClusterFacts<'_>, act: &str) -> Option<Refusal> {
    if facts.cluster.is_forced(Force::InUse) {
        return None;
    }
    let name = &facts.cluster.name;
    let anyway = |message| Refusal::new(code, name, message).or(&format!("to {act} anyway:"), Force::InUse);
    let Some(usage) = facts.clients() else {
        // A stopped cluster has no clients, a running one may have some.
        let (host, seen) = facts.seen.iter().find(|(_, seen)| seen.is_active())?;
        let failed = seen.cluster_error.as_ref().map(|error| error.reason.as_str());
        let reason = failed.or_else(|| seen.cluster_trouble()).unwrap_or("it does not answer");
        return Some(anyway(format!(
            "etcd runs on {host}, but the clients of cluster {name} are unknown ({reason}): correct that, or stop etcd first"
        )));
    };
    let watchers = client_watchers(usage, facts.seen.values());
    let live = [(usage.leases.count as u64, "live lease"), (watchers, "watcher"), (usage.writes, "recent write")];
    let live = live.into_iter().filter(|(count, _)| *count > 0);
    let live: Vec<String> =
        live.map(|(count, what)| format!("{count} {what}{}", if count == 1 { "" } else { "s" })).collect();
    // Keys stay when their clients stop.
    let next =
        if live.is_empty() { "it has their keys, although no client is active now" } else { "stop its clients first" };
    let users = [usage.clients.clone(), live].concat().join(", ");
    (!users.is_empty()).then(|| anyway(format!("cluster {name} is in use by {users}: {next}")))
}
