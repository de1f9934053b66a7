//! The control plane of Kubernetes in a restore. It stops before the members, and starts once they are checked.

use super::cluster::ClusterRestore;
use super::plan::Kubernetes;
use crate::common::kubernetes::{self, Release};
use etcd_errors::{Command, Findings, Force, Refusal, grouped, listed, refusal};
use etcd_facts::Snapshot;
use etcd_facts::kubernetes::{ControlPlane, Keys};
use itertools::Itertools;
use std::collections::BTreeSet;

impl Kubernetes {
    /// The sentence for the announcement.
    pub(super) fn outage(&self) -> String {
        if self.control_plane.is_empty() {
            return String::new();
        }
        let hosts = self.control_plane.join(", ");
        format!(". The control plane of Kubernetes on {hosts} is down as long as etcd is; other pods keep running")
    }

    /// The sentences for the report. An interrupted run may have stopped the control plane of a host that is off now.
    pub(super) fn left_to_do(&self) -> String {
        let sentences = self.skipped.iter().map(|(host, unit)| {
            format!(
                "; {host} was skipped: if its control plane does not start when it boots, run the module \
                 quorum.etcd.etcd_kubernetes there with state=started unit={unit}"
            )
        });
        Vec::from_iter(sentences).concat()
    }
}

impl ClusterRestore<'_> {
    fn api_servers(&self) -> impl Iterator<Item = (&str, &ControlPlane)> {
        let found = self.request.control_planes.found.iter().filter(|(_, found)| found.has_api_server);
        found.map(|(host, found)| (host.as_str(), found))
    }

    fn skipped_api_servers(&self) -> impl Iterator<Item = (&String, &String)> {
        let answers = &self.request.control_planes;
        let servers = self.cluster.kubernetes.api_servers.iter();
        servers.filter(|(host, _)| answers.asked(host) && !answers.found.contains_key(*host))
    }

    /// The option with one more value of `etcd_force`. It has those of this run too, because a second `-e` replaces the first.
    fn also_forcing(&self, force: Force) -> Command {
        let given = self.cluster.members.iter().flat_map(|member| member.forced.iter().copied());
        given.chain([force]).sorted().dedup().fold(Command::again(), Command::force)
    }

    fn is_pod(&self, host: &str) -> bool {
        self.seen.get(host).is_some_and(|facts| facts.pod().is_some())
    }

    pub(super) fn kubernetes(&self) -> Kubernetes {
        let pods = self.members_seen().filter(|(_, facts)| facts.pod().is_some());
        let control_plane: Vec<String> = self.api_servers().map(|(host, _)| host.to_owned()).collect();
        let workers = self.cluster.kubernetes.workers.iter().flatten().filter(|host| !control_plane.contains(host));
        Kubernetes {
            pods: pods.map(|(member, facts)| (member.host.clone(), Release::of(member, facts))).collect(),
            workers: workers.cloned().collect(),
            skipped: self.skipped_api_servers().map(|(host, unit)| (host.clone(), unit.clone())).collect(),
            control_plane,
        }
    }

    /// Checks that all API servers can be stopped.
    pub(super) fn check_control_plane(&self, findings: &mut Findings) {
        let answers = &self.request.control_planes;
        findings.problems.extend(kubernetes::expired(self));
        let hosts: BTreeSet<&String> = self.cluster.kubernetes.api_servers.keys().chain(&self.cluster.hosts).collect();
        for host in hosts.into_iter().filter(|host| answers.asked(host)) {
            let Some(found) = answers.found.get(host) else {
                let why = answers.why_unknown(host);
                let cause = format!("{host} {why}, and its API server would keep serving what it has cached");
                if self.cluster.is_forced(Force::Unreachable) {
                    findings.warnings.push(format!("{cause}: reboot that host before clients reach it"));
                } else {
                    let force = self.also_forcing(Force::Unreachable);
                    findings.problems.push(refusal!(RestoreHostNotReady, host, force = force;
                        "{cause}: bring it back; if it is switched off: {force}"));
                }
                continue;
            };
            // The checks of a member's host have those of its manifests.
            let obstacles = found.obstacles.iter().filter(|_| !self.is_pod(host));
            findings.problems.extend(obstacles.map(|obstacle| kubernetes::obstructed(host, obstacle)));
            let is_expected = !self.is_pod(host) || self.cluster.kubernetes.api_servers.is_empty();
            if is_expected && !found.has_api_server {
                findings.warnings.push(format!(
                    "{host} has no API server in /etc/kubernetes/manifests or in an enabled unit, so none is stopped or started there"
                ));
            }
        }
        findings.warnings.extend(self.api_servers().next().and_then(|_| kubernetes::without_workers(self.cluster)));
    }

    /// Replaces the advice to stop the clients, because the run does that.
    pub(super) fn used_by_kubernetes(&self) -> Option<Refusal> {
        self.api_servers().next()?;
        let since = if self.request.rollback { "restore" } else { "snapshot" };
        Some(refusal!(RestoreInUse, self.name(), force = self.also_forcing(Force::InUse);
            "cluster {} is in use by Kubernetes, whose control plane the run would stop, and all that was written since the \
             {since} would be lost; to {} anyway: {force}", self.name(), self.verb()))
    }

    /// Compares the keys that the snapshot needs with those of the API servers.
    pub(super) fn check_keys(&self, snapshot: &Snapshot, findings: &mut Findings) {
        let Some(needed) = &snapshot.kubernetes else { return };
        if self.api_servers().next().is_none() && self.skipped_api_servers().next().is_none() {
            findings.warnings.push(format!(
                "snapshot {} has objects of Kubernetes, and the run knows no API server: name their hosts in \
                 etcd_consumers, with preset: kube_apiserver; or stop them before, and restart all kubelets afterwards",
                snapshot.path
            ));
        }
        let all =
            self.api_servers().flat_map(|(host, found)| differences(needed, &found.keys).map(move |one| (one, host)));
        let skipped =
            self.skipped_api_servers().map(|(host, _)| (Difference::Unknown("the keys".into()), host.as_str()));
        for (difference, hosts) in grouped(all.chain(skipped)) {
            difference.report(&listed(&hosts), self, findings);
        }
    }
}

/// How the keys of an API server differ from those at the backup.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Difference {
    /// The name of a key, and what is wrong with it.
    Encryption(String, &'static str),
    ServiceAccounts,
    Authority,
    /// What cannot be compared.
    Unknown(String),
}

fn differences(needed: &Keys, present: &Keys) -> impl Iterator<Item = Difference> + use<> {
    let (mut found, mut unknown) = (Vec::new(), Vec::new());
    match needed.service_accounts.as_ref().zip(present.service_accounts.as_ref()) {
        Some((then, now)) => found.extend((!then.is_subset(now)).then_some(Difference::ServiceAccounts)),
        None => unknown.push("the key for service accounts".to_owned()),
    }
    if needed.authorities.as_ref().zip(present.authorities.as_ref()).is_some_and(|(then, now)| then.is_disjoint(now)) {
        found.push(Difference::Authority);
    }
    for (name, then) in needed.encryption.iter().flatten() {
        match present.encryption.as_ref().map(|all| all.get(name)) {
            Some(None) => found.push(Difference::Encryption(name.clone(), "is missing")),
            Some(Some(now)) if !then.is_subset(now) => {
                found.push(Difference::Encryption(name.clone(), "has another secret"));
            }
            Some(Some(_)) if !then.is_empty() => {}
            _ => unknown.push(format!("the secret of the encryption key {name}")),
        }
    }
    found.into_iter().chain((!unknown.is_empty()).then(|| Difference::Unknown(unknown.join(" and "))))
}

impl Difference {
    fn report(self, hosts: &str, restore: &ClusterRestore<'_>, findings: &mut Findings) {
        findings.warnings.push(match self {
            Self::Encryption(name, fault) => {
                let refusal = refusal!(EncryptionKeyMissing, hosts;
                    "objects in the snapshot are encrypted with the key {name}, which {fault} on {hosts}, so the API server \
                     could not read them: put that key back into the file of its --encryption-provider-config");
                if !restore.cluster.is_forced(Force::Encryption) {
                    return findings.problems.push(refusal.or("to restore without it:", restore.also_forcing(Force::Encryption)));
                }
                refusal.message
            }
            Self::ServiceAccounts => format!(
                "the key for service accounts on {hosts} is not that of the backup, so the tokens in the snapshot's Secrets \
                 will be rejected: put sa.key and sa.pub of that time back, or recreate those Secrets after the restore"
            ),
            Self::Authority => format!(
                "the CA of Kubernetes on {hosts} is not that of the backup, so nodes and users with certificates from then \
                 will be rejected: put /etc/kubernetes of that time back, or let those nodes join again"
            ),
            Self::Unknown(what) => {
                format!("the run cannot compare {what} on {hosts} with the backup: if there was a change since, undo it first")
            }
        });
    }
}
