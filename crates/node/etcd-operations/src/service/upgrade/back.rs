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
        let (host, to) = (&self.params.host, self.to);
        let Some(from) = self.from else { return cause };
        let msg = match self.outgrown(from).await {
            Some(cluster) => self.keep(from, cluster, &cause).await,
            None => match self.start_again(from).await {
                Ok(view) => {
                    // It only matters after an interruption.
                    let _ = self.releases.record(None);
                    format!(
                        "{host} was not upgraded to etcd {to}, and serves with etcd {from} again: {}; the members now have {}: correct that, then run the same command again{}",
                        cause.msg,
                        versions(&view),
                        self.copied()
                    )
                }
                Err(StartFailure::Loading(_)) => format!(
                    "{host} was not upgraded to etcd {to} ({}); etcd {from} is installed again, and still loads the member's data, which continues by itself: run the same command again{}",
                    cause.msg,
                    self.copied()
                ),
                Err(trouble) => format!(
                    "{host} does not serve with etcd {to} ({}), nor with etcd {from}, which is installed again ({}): correct that, then run {recover}",
                    cause.msg,
                    Failure::from(trouble).msg,
                    recover = Playbook::Recover
                ),
            },
        };
        Failure { msg, ..cause }.with("changed", true)
    }

    async fn start_again(&self, from: Version) -> Result<ClusterView, StartFailure> {
        self.supervisor.stop(Exit::Rolling).await?;
        let before = self.supervisor.state()?;
        self.switch(from)?;
        self.supervisor.start(&self.supervisor.state()?).await?;
        self.await_release(AwaitedRun::Replaced(&before.run), from).await.map(|(view, _)| view)
    }

    /// Leaves the new release in place. Returns the message.
    async fn keep(&self, from: Version, cluster: Version, cause: &Failure) -> String {
        // It is not needed any more.
        let _ = self.releases.record(None);
        // The failure may have come before the start.
        if let Ok(state) = self.supervisor.state()
            && !state.may_run()
        {
            let _ = self.supervisor.start(&state).await;
        }
        let (major, minor) = cluster.series();
        format!(
            "{} does not serve with etcd {} ({}); etcd {from} was not put back, because it does not start in a cluster that uses version {major}.{minor} already: correct that, then run {recover}",
            self.params.host,
            self.to,
            cause.msg,
            recover = Playbook::Recover
        )
    }

    /// The version that the cluster uses, if the old release is too old for that. The record of the old release may be
    /// from an upgrade that was interrupted long ago. The only member of a cluster can only be asked through its data.
    async fn outgrown(&self, from: Version) -> Option<Version> {
        let database = File::open(self.params.data_dir.join("member/snap/db")).ok();
        let own = database.and_then(|database| etcd_database::read_cluster_version(&database).ok()?);
        let own = own.and_then(|version| version.parse::<Version>().ok());
        let mut used: Vec<Version> = own.into_iter().collect();
        if let Ok(session) = self.params.session() {
            for url in session.endpoints() {
                let answer = async { session.connect_briefly(url).await?.cluster_version().await };
                used.extend(answer.await.ok());
            }
        }
        used.into_iter().max().filter(|version| version.series() > from.series())
    }

    /// What the user has to know if the member had the etcd of a package, as the end of a sentence.
    fn copied(&self) -> String {
        let copied = self.package.as_ref().map(|etcd| {
            format!(
                "; until then, it runs a copy of {} that package updates do not reach (see the guide Upgrades)",
                etcd.display()
            )
        });
        copied.unwrap_or_default()
    }
}

/// The members with their versions, for messages.
fn versions(view: &ClusterView) -> String {
    let shown = |version: Option<Version>| version.map_or("an unknown version".to_owned(), |found| found.to_string());
    view.members.iter().map(|member| format!("{} ({})", shown(member.version()), member.name)).join(", ")
}
