//! What the planners share about Kubernetes: which clusters are kubeadm's, and the advice for them.

use super::cluster::ClusterFacts;
use super::observed::Observed;
use etcd_cluster::membership::address::{self, same_url};
use etcd_config::version::Version;
use etcd_errors::{Manual, Playbook, Refusal, listed, refusal};
use etcd_facts::kubernetes::PodObstacle;
use etcd_facts::{Cluster, Member};
use itertools::Itertools;
use serde::Serialize;

/// How kubeadm's certificates are renewed. etcd reads the new ones by itself.
pub(crate) const RENEW: &str = "run kubeadm certs renew all there, and restart the other pods of the control plane";
/// How a host without a manifest becomes a member.
pub(crate) const JOIN: &str = "kubeadm join --control-plane";

/// The members whose pods have lost their data, and have created empty clusters. A manifest that lists only its own node does that:
/// the one of the first node, and after `kubeadm upgrade` each one. The new cluster may have the ID of the real one.
pub(crate) fn bootstrapped<'a>(facts: &'a ClusterFacts<'_>) -> Vec<&'a Member> {
    let lost = facts.members_seen().filter(|(member, seen)| {
        let is_known = facts.seen.iter().any(|(host, other)| *host != member.host && knows(other, member));
        seen.pod().is_some_and(|pod| pod.bootstrapped && (is_known || pod.contradicted_by.is_some()))
    });
    lost.map(|(member, _)| member).collect()
}

/// Whether the data or the manifest of a host has that member.
fn knows(facts: &Observed, member: &Member) -> bool {
    let in_data = facts.listed().iter().flat_map(|listed| &listed.peer_urls);
    in_data
        .chain(facts.pod().into_iter().flat_map(|pod| &pod.initial_peer_urls))
        .any(|url| same_url(url, &member.peer_url))
}

/// The sentence about such members.
pub(crate) fn bootstrapped_cause(members: &[&Member], facts: &ClusterFacts<'_>) -> String {
    let hosts = members.iter().map(|member| &member.host).join(", and that on ");
    let record = facts.seen.values().exactly_one().ok().and_then(|seen| seen.pod()?.contradicted_by.as_ref());
    let unless =
        record.map(|path| format!(" (if you have run kubeadm init to start afresh, delete {} there)", path.display()));
    format!(
        "the pod on {hosts} has lost its data, and has created an empty cluster of its own{}",
        unless.unwrap_or_default()
    )
}

/// Refuses pods that each run a cluster of their own, as after `etcdutl snapshot restore` without the other members.
pub(crate) fn apart(facts: &ClusterFacts<'_>) -> Option<Refusal> {
    let hosts = facts.hosts_where(|seen| seen.pod().is_some() && seen.serving && seen.listed().len() == 1)?;
    (hosts.len() > 1).then(|| {
        refusal!(SplitCluster, facts.cluster.name, restore = Playbook::Restore.run().set("etcd_snapshot", "FILE");
            "the pods on {} each run a cluster of their own, so their API servers have different objects: restore all of \
             them from one snapshot: {restore}", listed(&hosts))
    })
}

/// Refuses pods whose certificates have expired.
pub(crate) fn expired(facts: &ClusterFacts<'_>) -> Option<Refusal> {
    let hosts = facts.hosts_where(|seen| seen.pod().is_some() && seen.has_expired_certificate())?;
    Some(refusal!(CertificateExpired, hosts.join(","); "the certificate of {} has expired: {RENEW}", listed(&hosts)))
}

/// Refuses a pod whose node no longer has the address in its manifest. That and the certificates are kubeadm's, so a person moves it.
pub(crate) fn lost_address(host: &str, facts: &Observed) -> Option<Refusal> {
    let url = facts.pod()?.settings.listen_peer_urls.iter().find(|url| facts.lacks_address_of(url))?;
    let old = address::host(url)?;
    Some(refusal!(AddressChanged, host, recover = Playbook::Recover.run().after(Manual::RepairHost);
        "the pod of etcd on {host} listens on {old}, which no interface of that node has: bring that address back; or \
         replace it in any etcd_address, in your configuration FILE of kubeadm, and in manifests/*.yaml and *.conf of \
         /etc/kubernetes, move pki/apiserver.*, pki/etcd/server.* and pki/etcd/peer.* away there, and run kubeadm init \
         phase certs all --config FILE && systemctl restart kubelet; then {recover} changes the member's peer URL"))
}

pub(crate) fn obstructed(host: &str, obstacle: &PodObstacle) -> Refusal {
    match obstacle {
        PodObstacle::Duplicates(files) => refusal!(ManifestUnusable, host;
            "{} on {host} define the same pod, and the kubelet may run any of them, whatever its name ends with: keep the \
             right one, and move the others out of that directory",
            files.iter().map(|file| file.display()).join(" and ")),
        PodObstacle::Unreadable(file, reason) => {
            refusal!(ManifestUnusable, host; "cannot read {} on {host} ({reason}): correct it", file.display())
        }
        PodObstacle::NoKubelet(state) => refusal!(ManifestUnusable, host;
            "nothing could start the static pods of {host}, because kubelet.service is {state}: install or unmask it"),
    }
}

/// The warning for a run that takes the data of Kubernetes back, and knows no workers.
pub(crate) fn without_workers(cluster: &Cluster) -> Option<String> {
    cluster.kubernetes.workers.is_none().then(|| {
        "only the kubelets of the control plane are restarted, because etcd_kubernetes_workers names no group: after \
         this run, run systemctl restart kubelet on all other nodes, or they may keep pods that no longer exist"
            .to_owned()
    })
}

/// The release to take from `etcd_archive`, in place of the programs of a pod's image.
#[derive(Clone, Copy, Debug, Serialize, serde::Deserialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(into = "String", from = "String")]
pub(crate) enum Release {
    Exact(Version),
    Series(u16, u16),
    /// The tag of the image does not say.
    Any,
}

impl Release {
    /// `None` unless the member is a static pod, and has an archive.
    pub(crate) fn of(member: &Member, facts: &Observed) -> Option<Self> {
        facts.pod().filter(|_| member.has_archive)?;
        // The inventory may be older than the last `kubeadm upgrade`.
        Some(match (Self::from(member.version.clone().unwrap_or_default()), facts.release()) {
            (named, None) => named,
            (Self::Exact(named), Some(running)) if named.series() == running.series() => Self::Exact(named),
            (_, Some(running)) if member.any_release => Self::Exact(running),
            (_, Some(running)) => Self::Series(running.major, running.minor),
        })
    }
}

impl From<Release> for String {
    fn from(release: Release) -> Self {
        match release {
            Release::Exact(version) => version.to_string(),
            Release::Series(major, minor) => format!("{major}.{minor}"),
            Release::Any => Self::new(),
        }
    }
}

impl From<String> for Release {
    fn from(text: String) -> Self {
        match text.parse::<Version>() {
            Ok(version) if text.matches('.').count() > 1 => Self::Exact(version),
            Ok(version) => Self::Series(version.major, version.minor),
            Err(_) => Self::Any,
        }
    }
}
