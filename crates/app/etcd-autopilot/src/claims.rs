//! The claims through which the autopilots of a cluster agree. Renewing one changes no revision, and that of a dead host expires.

use crate::observation::ObservedCluster;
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
    pub cluster: Option<&'a ObservedCluster>,
    pub sender: &'a str,
}

impl Claims<'_> {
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
        match self.stored(name) {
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

    /// Ends the claim, if this host has it. If that fails, it expires.
    pub(crate) fn release(&self, name: &str) {
        if let Some((cluster, stored)) =
            self.cluster.zip(self.stored(name).filter(|stored| stored.holder == self.sender))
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
