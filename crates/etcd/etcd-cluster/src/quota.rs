//! The quotas of the members' databases. A write that would take any member to its quota raises `NOSPACE` for the whole cluster.

use crate::connection::Session;
use crate::view::{ClusterView, MemberView};
use std::collections::BTreeMap;

/// etcd's default quota, in bytes.
pub const DEFAULT: u64 = 2 << 30;

/// The quotas of the members' databases, in bytes.
#[derive(Clone, Debug, Default)]
pub struct Quotas {
    /// The quotas that members report; 0 for none. They differ from the configured one until the member is restarted.
    pub running: BTreeMap<u64, u64>,
    /// The configured quota, for members that report none; 0 for etcd's default.
    pub configured: u64,
}

impl Quotas {
    /// The quotas that the members run with. The configured one is used for members without metrics on their client URLs.
    pub async fn observe(session: &Session, view: &ClusterView, configured: u64) -> Self {
        let mut quotas = Self { configured, ..Self::default() };
        for member in &view.members {
            for url in member.reached_at() {
                let Ok(client) = session.connect_briefly(url).await else { continue };
                if let Ok(quota) = client.quota().await {
                    quotas.running.insert(member.id, quota);
                    break;
                }
            }
        }
        quotas
    }

    fn of(&self, id: u64) -> u64 {
        match (self.running.get(&id), self.configured) {
            (Some(0), _) => u64::MAX,
            (Some(quota), _) => *quota,
            (None, 0) => DEFAULT,
            (None, quota) => quota,
        }
    }

    /// The size and the quota of the database of each member that answers.
    pub fn sizes<'a>(&self, view: &'a ClusterView) -> impl Iterator<Item = (&'a MemberView, u64, u64)> {
        view.members.iter().filter_map(|member| {
            let size = u64::try_from(member.status.as_ref()?.db_size).unwrap_or(0);
            Some((member, size, self.of(member.id)))
        })
    }
}
