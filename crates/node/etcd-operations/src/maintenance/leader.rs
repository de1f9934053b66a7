//! Finds the leader, without which no maintenance begins.

use etcd_cluster::client::MemberClient;
use etcd_cluster::connection::Session;
use etcd_cluster::leader;
use etcd_cluster::view::ClusterView;
use etcd_errors::{Failure, Fault, Playbook};
use etcd_facts::hex;

/// The current view of the cluster, and a client for its leader.
pub(super) async fn find_leader(session: &Session) -> Result<(ClusterView, MemberClient), Failure> {
    let led = leader::find(session).await?;
    let (id, recover) = (hex(led.view.id), Playbook::Recover);
    let msg = format!("cluster {id} has no leader: run {recover} to find the cause");
    let client = led.client.ok_or_else(|| Failure::new(Fault::NoLeader, msg))?;
    Ok((led.view, client))
}
