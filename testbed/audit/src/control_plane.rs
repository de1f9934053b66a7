//! The node of a static pod has exactly kubeadm's manifests, and its API server reads secrets and writes.

use crate::bed::Bed;
use crate::inventory::Member;
use anyhow::{Result, ensure};

const MANIFESTS: [&str; 4] =
    ["etcd.yaml", "kube-apiserver.yaml", "kube-controller-manager.yaml", "kube-scheduler.yaml"];

pub(crate) fn works(bed: &Bed, member: &Member) -> Result<()> {
    let files = bed.on(&member.host, &["ls", "--almost-all", "/etc/kubernetes/manifests"])?;
    ensure!(files.lines().eq(MANIFESTS), "its manifests are:\n{files}");
    let name = format!("audit-{}", member.name());
    bed.on_node(&member.host, "kubectl", &["get", "secrets", "--all-namespaces"])?;
    bed.on_node(&member.host, "kubectl", &["create", "configmap", &name])?;
    bed.on_node(&member.host, "kubectl", &["delete", "configmap", &name]).map(drop)
}
