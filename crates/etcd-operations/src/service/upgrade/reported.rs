//! The release that a member reports.

use etcd_cluster::connection::Session;
use etcd_cluster::view::MemberView;
use etcd_config::version::Version;

/// The version of the host's own member. `None` if it does not serve.
pub(super) async fn own_version(session: &Session) -> Option<Version> {
    let client = session.connect(session.endpoints().first()?).await.ok()?;
    client.with_deadline(session.soon()).version().await.ok()?.parse().ok()
}

/// The version that a member reports.
pub(super) fn reported(member: &MemberView) -> Option<Version> {
    member.status.as_ref()?.version.parse().ok()
}
