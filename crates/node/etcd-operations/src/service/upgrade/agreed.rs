//! Waits until a cluster uses the version that all of its members have. Before that, etcd supports no further step.

use super::older;
use etcd_cluster::connection::Session;
use etcd_cluster::view::{ClusterView, status};
use etcd_cluster::{downgrade, leader};
use etcd_config::version::Version;
use etcd_errors::{Command, Failure, Fault};
use etcd_os::wait::Wait;

/// Waits until all members report that the cluster has agreed on the version, which takes a few seconds, and that no
/// downgrade is under way. One to an older version is cancelled. Does nothing while a member has another version.
///
/// The member that `led` before leads again. A new leader compares the versions at once, and later only every few seconds.
///
/// # Errors
///
/// Kind `timeout` if it has not by the session's deadline.
pub(super) async fn until_agreed(
    session: &Session,
    view: &ClusterView,
    version: Version,
    led: Option<u64>,
) -> Result<(), Failure> {
    let has = |found: Version| found.series() == version.series();
    if !view.members.iter().all(|member| member.version().is_some_and(has)) {
        return Ok(());
    }
    if let Some(id) = led {
        // It is not necessary.
        let _ = leader::transfer(&session.with_deadline(session.soon()), view, id).await;
    }

    for url in view.members.iter().filter_map(|member| member.reached_at().first()) {
        let ask = async || disagreement(session, view, url, version).await.unwrap_or_else(|failure| Some(failure.msg));
        if let Some(state) = Wait::deadline(session.deadline()).until(ask, Option::is_none).await {
            let ((major, minor), longer) = (version.series(), Command::wait_longer());
            let msg = format!(
                "all members have etcd {major}.{minor}, but {state}: run the same command again; to wait longer: {longer}"
            );
            return Err(Failure::new(Fault::Timeout, msg).with("changed", true));
        }
    }
    Ok(())
}

/// What a member reports instead of the version, as the rest of a sentence.
async fn disagreement(
    session: &Session,
    view: &ClusterView,
    url: &str,
    version: Version,
) -> Result<Option<String>, Failure> {
    let client = session.connect_briefly(url).await?;
    if let Some(to) = status(&client).await?.1.downgrade_to {
        if to.parse::<Version>().is_ok_and(|to| to.series() < version.series()) {
            downgrade::cancel(&older::voter(session, view).await?).await?;
        }
        return Ok(Some(format!("{url} still reports a downgrade to {to}")));
    }
    let Some(found) = client.agreed_version().await? else { return Ok(None) };
    let differs = found.series() != version.series();
    Ok(differs.then(|| format!("{url} still reports version {}.{} of the cluster", found.major, found.minor)))
}
