//! Prepares a cluster for an older version. Before an older release starts anywhere, all members have to convert their data. etcd
//! ends the downgrade by itself once all members have the older release.

use etcd_cluster::client::MemberClient;
use etcd_cluster::connection::Session;
use etcd_cluster::downgrade;
use etcd_cluster::view::{ClusterView, status};
use etcd_config::version::Version;
use etcd_errors::{Command, Failure, Fault, Playbook, refused};
use etcd_os::wait::{Wait, nothing_pending};

/// Waits until all members have converted their data for an older version. After an unfinished upgrade, it still has the
/// old format.
///
/// # Errors
///
/// Fails if etcd refuses the downgrade, or with kind `timeout` if the members are not ready by the session's deadline.
pub(super) async fn prepare(session: &Session, view: &ClusterView, to: Version) -> Result<(), Failure> {
    let wait = Wait::deadline(session.deadline());
    let Some(member) = wait.until(async || unprepared(session, view, to).await, nothing_pending).await? else {
        return Ok(());
    };

    let msg = format!(
        "{member} has not converted its data for etcd {to} yet: run the same command again; to wait longer: {}; to \
         keep the present release instead, set etcd_version to it, and run {}",
        Command::wait_longer(),
        Playbook::Upgrade
    );
    Err(Failure::new(Fault::Timeout, msg).with("changed", true))
}

/// A member that is not ready. Begins the downgrade if it has not begun.
async fn unprepared(session: &Session, view: &ClusterView, to: Version) -> Result<Option<String>, Failure> {
    for member in view.members.iter().filter(|member| member.version().is_some_and(|has| has.series() > to.series())) {
        let Some(url) = member.reached_at().first() else { continue };
        let client = session.connect_briefly(url).await?;
        // Before 3.6, the data has no version of its own.
        let data = match client.storage_version().await? {
            Some(version) => version,
            None => client.cluster_version().await?,
        };
        if data.series() <= to.series() {
            continue;
        }
        // The member that gets the request also knows whether it has begun. Others may still learn that.
        let voter = voter(session, view).await?;
        if status(&voter).await?.1.downgrade_to.is_none() {
            // etcd waits for the versions of all members.
            if let Some(down) = view.members.iter().find(|member| member.version().is_none()) {
                let remove = Playbook::Remove.run().limit("HOST");
                return Err(refused!(UpgradeUnhealthy, upgrade = Playbook::Upgrade, remove = remove;
                    "{} is down, and etcd prepares a downgrade only while all members serve: bring it back with the \
                     present release first: set etcd_version to that, and run {upgrade}; if it never comes back, \
                     remove it: {remove}", down.label()));
            }
            downgrade::begin(&voter, to).await?;
        }
        return Ok(Some(member.label()));
    }
    Ok(None)
}

/// A client for a member that accepts the calls of downgrades.
///
/// # Errors
///
/// Fails if no member does, or if it cannot be reached.
pub(super) async fn voter(session: &Session, view: &ClusterView) -> Result<MemberClient, Failure> {
    let mut voters = view.voters().filter(|member| member.health.is_healthy());
    match voters.find_map(|member| member.reached_at().first()) {
        Some(url) => session.connect_briefly(url).await,
        None => session.connect_any().await,
    }
}
