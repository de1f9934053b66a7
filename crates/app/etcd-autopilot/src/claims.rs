//! The claims through which the autopilots of a cluster agree. Renewing one changes no revision, and that of a dead host expires.

use crate::observation::{Observation, ObservedCluster};
use crate::settings::AutopilotSettings;
use etcd_cluster::block_on;
use etcd_cluster::claim::{self, AUTOPILOT, StoredClaim};
use std::time::Duration;

/// It outlasts a run that compares or repairs.
const LASTS: Duration = Duration::from_secs(600);

/// Who has a claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Claimant {
    ThisHost,
    AnotherHost,
    /// The cluster accepts no claim, because it has an alarm or no quorum.
    Nobody,
}

/// The claims of a cluster, as one autopilot makes them.
pub(crate) struct Claims<'a> {
    cluster: Option<&'a ObservedCluster>,
    sender: &'a str,
    /// Whether only members make claims, and none of them is being replaced.
    knows_all_hosts: bool,
}

impl<'a> Claims<'a> {
    pub(crate) fn of(settings: &'a AutopilotSettings<'_>, seen: &'a Observation) -> Self {
        let is_complete = seen.missing_voters(settings) == 0;
        let has_own_name = |cluster: &ObservedCluster| cluster.member(&settings.sender).is_some();
        let knows_all_hosts = settings.member().is_some() && is_complete && seen.serving().is_some_and(has_own_name);
        Self { cluster: seen.serving(), sender: &settings.sender, knows_all_hosts }
    }

    /// Whether its holder has left the cluster. A restore may bring such a claim back.
    pub(crate) fn is_abandoned(&self, name: &str) -> bool {
        let stored = self.cluster.zip(self.stored(name));
        self.knows_all_hosts && stored.is_some_and(|(cluster, stored)| cluster.member(&stored.holder).is_none())
    }

    pub(crate) fn exists(&self, name: &str) -> bool {
        self.stored(name).is_some()
    }

    /// The names of the claims that this host has.
    pub(crate) fn own(&self) -> impl Iterator<Item = &String> {
        let all = self.cluster.into_iter().flat_map(|cluster| cluster.claims.iter().flatten());
        all.filter(|(_, stored)| stored.holder == self.sender).map(|(name, _)| name)
    }

    /// Makes the claim, or renews it.
    pub(crate) fn hold(&self, name: &str) -> Claimant {
        let Some(cluster) = self.cluster.filter(|cluster| cluster.claims.is_some()) else { return Claimant::Nobody };
        if self.is_abandoned(name) {
            self.release(name);
        }
        match self.stored(name).filter(|_| !self.is_abandoned(name)) {
            Some(stored) if stored.holder == self.sender => {
                // The next run tries again.
                let _ = block_on(async { claim::keep_alive(&cluster.client().await?, stored.lease).await });
                Claimant::ThisHost
            }
            Some(_) => Claimant::AnotherHost,
            None if !cluster.view.alarms().is_empty() => Claimant::Nobody,
            None => self.make(cluster, &format!("{AUTOPILOT}{name}")),
        }
    }

    /// Ends the claim, unless another host has it. If that fails, it expires.
    pub(crate) fn release(&self, name: &str) {
        if let Some((cluster, stored)) =
            self.cluster.zip(self.stored(name).filter(|stored| stored.holder == self.sender || self.is_abandoned(name)))
        {
            let _ = block_on(async { claim::give_back(&cluster.client().await?, stored.lease).await });
        }
    }

    fn make(&self, cluster: &ObservedCluster, key: &str) -> Claimant {
        let made = block_on(async {
            claim::claim(&cluster.client().await?, "claim a finding", LASTS, (key, self.sender.to_owned()), &[(key, 0)])
                .await
        });
        match made {
            Ok(Some(_)) => Claimant::ThisHost,
            Ok(None) => Claimant::AnotherHost,
            Err(_) => Claimant::Nobody,
        }
    }

    fn stored(&self, name: &str) -> Option<&StoredClaim> {
        self.cluster?.claims.as_ref()?.get(name)
    }
}
