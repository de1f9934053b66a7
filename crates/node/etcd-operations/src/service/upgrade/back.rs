//! Puts the old release back if the member does not serve with the new one.

use super::Upgrade;
use crate::service::wait::{AwaitedRun, StartFailure};
use etcd_cluster::view::ClusterView;
use etcd_config::version::Version;
use etcd_errors::{Failure, Playbook};
use etcd_host::supervisor::Exit;
use itertools::Itertools;
use std::fs::File;

impl Upgrade<'_> {
    /// Starts the old release again. Returns the failure for the user.
    pub(super) async fn put_back(&self, cause: Failure) -> Failure {
        let (host, to) = (&self.service.host, self.to);
        let Some(from) = self.from else { return cause };
        let (copied, recover) = (self.copied(), Playbook::Recover);
        let msg = match self.outgrown(from).await {
            Some(cluster) => self.keep(from, cluster, &cause).await,
            None => match self.start_again(from).await {
                Ok(view) => {
                    // It only matters after an interruption.
                    let _ = self.releases.record(None);
                    format!(
                        "{host} was not upgraded to etcd {to}, and serves with etcd {from} again: {cause}; the members now have {}: correct that, then run the same command again{copied}",
                        versions(&view)
                    )
                }
                Err(StartFailure::Loading(_)) => format!(
                    "{host} was not upgraded to etcd {to} ({cause}); etcd {from} is installed again, and still loads the member's data, which continues by itself: run the same command again{copied}"
                ),
                Err(StartFailure::EarlierRunEnded(trouble) | StartFailure::Failed(trouble)) => format!(
                    "{host} does not serve with etcd {to} ({cause}), nor with etcd {from}, which is installed again ({trouble}): correct that, then run {recover}"
                ),
            },
        };
        Failure { msg, ..cause }.with("changed", true)
    }

    async fn start_again(&self, from: Version) -> Result<ClusterView, StartFailure> {
        self.service.supervisor.stop(Exit::Rolling).await?;
        let before = self.service.supervisor.state()?;
        self.switch(from)?;
        self.service.supervisor.start(&self.service.supervisor.state()?).await?;
        self.await_release(AwaitedRun::Replaced(&before.run), from).await.map(|(view, _)| view)
    }

    /// Leaves the new release in place. Returns the message.
    async fn keep(&self, from: Version, cluster: Version, cause: &Failure) -> String {
        // It is not needed any more.
        let _ = self.releases.record(None);
        // The failure may have come before the start.
        if let Ok(state) = self.service.supervisor.state()
            && !state.may_run()
        {
            let _ = self.service.supervisor.start(&state).await;
        }
        let (major, minor) = cluster.series();
        format!(
            "{} does not serve with etcd {} ({}); etcd {from} was not put back, because it does not start in a cluster that uses version {major}.{minor} already: correct that, then run {recover}",
            self.service.host,
            self.to,
            cause.msg,
            recover = Playbook::Recover
        )
    }

    /// The version that the cluster uses, if the old release is too old for that. The record of the old release may be
    /// from an upgrade that was interrupted long ago. The only member of a cluster can only be asked through its data.
    async fn outgrown(&self, from: Version) -> Option<Version> {
        let database = File::open(self.service.data_dir.join("member/snap/db")).ok();
        let own = database.and_then(|database| etcd_database::read_cluster_version(&database).ok()?);
        let own = own.and_then(|version| version.parse::<Version>().ok());
        let mut used: Vec<Version> = own.into_iter().collect();
        if let Ok(session) = self.service.session() {
            for url in session.endpoints() {
                let answer = async { session.connect_briefly(url).await?.cluster_version().await };
                used.extend(answer.await.ok());
            }
        }
        used.into_iter().max().filter(|version| version.series() > from.series())
    }

    /// What the user has to know if the member had the etcd of a package, as the end of a sentence.
    fn copied(&self) -> String {
        let Some(etcd) = self.package.as_ref().map(|etcd| etcd.display()) else { return String::new() };
        format!("; until then, it runs a copy of {etcd} that package updates do not reach (see the guide Upgrades)")
    }
}

/// The members with their versions, for messages.
fn versions(view: &ClusterView) -> String {
    let shown = |version: Option<Version>| version.map_or("an unknown version".to_owned(), |found| found.to_string());
    view.members.iter().map(|member| format!("{} ({})", shown(member.version()), member.name)).join(", ")
}
