//! Queries the contents of a cluster: the number of keys at a revision, the users and the roles.

use etcd_cluster::connection::Session;
use etcd_cluster::view::ClusterView;
use etcd_config::version::Version;
use etcd_errors::{Failure, Obstacle};
use etcd_facts::Contents;

/// Queries the leader. `None` if there is no leader. If the revision has been compacted, the number of keys is unknown,
/// which is not an error.
pub(super) async fn contents(
    session: &Session,
    view: &ClusterView,
    revision: i64,
) -> Result<Option<Contents>, Failure> {
    let Some(url) = view.leader_url() else { return Ok(None) };
    let client = session.connect(url).await?;
    let keys = match client.count_keys(revision).await {
        Ok(keys) => Some(keys),
        Err(failure) if failure.obstacle == Some(Obstacle::Compacted) => None,
        Err(failure) => return Err(failure),
    };
    let mut users = client.call("list the users", async |mut etcd| etcd.user_list().await).await?.users().to_vec();
    let mut roles = client.call("list the roles", async |mut etcd| etcd.role_list().await).await?.roles().to_vec();
    users.sort();
    roles.sort();
    Ok(Some(Contents { revision, keys, users, roles }))
}

/// Whether the endpoint of the view serves keys of the v2 API, which etcd 3.6 has removed.
pub(super) async fn has_v2_keys(session: &Session, view: &ClusterView) -> bool {
    let mut versions = view.members.iter().filter_map(|member| member.status.as_ref()?.version.parse::<Version>().ok());
    if !versions.any(|version| version.series() < (3, 6)) {
        return false;
    }
    let Ok(client) = session.connect(&view.endpoint).await else { return false };
    client.with_deadline(session.soon()).has_v2_keys().await
}
