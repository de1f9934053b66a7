//! What a member in a static pod depends on, and what goes down with it: its kubelet, and the API server beside it.

use super::launcher::Launcher;
use super::params::RebootParams;
use etcd_access::consumers::control_plane;
use etcd_cluster::membership::address;
use etcd_cluster::view::ClusterView;
use etcd_errors::Failure;
use etcd_facts::reboot::RebootObstacle;
use tokio::task::spawn_blocking;

/// One for each API server of another node that is not ready. kubeadm gives it the address of its member.
pub(super) async fn api_servers_down(
    params: &RebootParams,
    launcher: &Launcher,
) -> Result<Vec<RebootObstacle>, Failure> {
    if params.force || !launcher.has_kubelet() {
        return Ok(Vec::new());
    }
    let (view, own) = (ClusterView::observe(&params.session()?).await?, params.stored_id());
    let others = view.voters().filter(|other| Some(other.id) != own);
    let hosts = Vec::from_iter(others.filter_map(|other| address::host(other.client_urls.first()?)));
    let causes = spawn_blocking(move || control_plane::unready_at(&hosts)).await;
    let causes = causes.map_err(|error| Failure::io("ask the API servers", error))?;
    Ok(causes.into_iter().map(RebootObstacle::ApiServerDown).collect())
}

/// Pods outlive their kubelet, so a member that serves says nothing about it.
pub(super) async fn kubelet_down(launcher: &Launcher) -> Result<Option<RebootObstacle>, Failure> {
    if !launcher.has_kubelet() {
        return Ok(None);
    }
    let cause = spawn_blocking(control_plane::kubelet_trouble).await;
    Ok(cause.map_err(|error| Failure::io("ask the kubelet", error))?.map(RebootObstacle::KubeletDown))
}
