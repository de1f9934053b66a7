//! Keeps a defragmentation from beginning during a backup.

use crate::maintenance::leader::find_leader;
use crate::maintenance::plan::{self, Operations};
use etcd_client::Client;
use etcd_cluster::claim::BACKUPS;
use etcd_cluster::client::MemberClient;
use etcd_cluster::connection::Session;
use etcd_cluster::view::ClusterView;
use etcd_errors::Failure;
use etcd_os::wait::Wait;
use serde_json::Value;
use std::time::Duration;
use tokio::time::Instant;

/// The cluster and a client for its leader, once [`plan::may_begin`] agrees. Only a timer waits for a backup, because the two schedules
/// may meet every time. It keeps half of its time for the defragmentation.
pub(crate) async fn until_none_runs(
    session: &Session,
    requested: &Operations,
) -> Result<(ClusterView, MemberClient), Failure> {
    let left = session.deadline().saturating_duration_since(Instant::now());
    let wait =
        Wait::timeout(if requested.only_local { left / 2 } else { Duration::ZERO }).every(Duration::from_secs(2));
    let ask = async || {
        let (view, client) = find_leader(session).await?;
        Ok::<_, Failure>((claimant(&client).await?, view, client))
    };

    let (backup, view, client) = wait.until(ask, |answer| !matches!(answer, Ok((Some(_), ..)))).await?;
    plan::may_begin(&view, backup.as_deref())?;
    Ok((view, client))
}

/// The member that takes a backup.
async fn claimant(client: &MemberClient) -> Result<Option<String>, Failure> {
    let claim = async |mut etcd: Client| etcd.get(format!("{BACKUPS}claim"), None).await;
    let found = client.call("read the claim of a backup", claim).await?;
    let value = found.kvs().first().map(|claim| serde_json::from_slice::<Value>(claim.value()).unwrap_or_default());
    Ok(value.map(|value| value["member"].as_str().unwrap_or("a member").to_owned()))
}
