//! Determines which member a host is or was, from its record and its configuration, and the token of its cluster.

use super::observed::Observed;
use etcd_facts::{Cluster, DataState, Fact, Founding, Member};
use etcd_local::datadir;
use itertools::Itertools;

impl Observed {
    /// The evidence that a host without data has been a member. `None` if there is none. A bootstrap that was
    /// interrupted before the first election leaves neither a record nor the configuration of an existing cluster.
    pub(crate) fn was_member(&self) -> Option<String> {
        if self.data.state != DataState::Absent {
            return None;
        }
        let noted = self.note.as_ref().map(|note| match note {
            Fact::Known(note) => {
                format!("{} by its /etc/etcd/member.json", note.record.whose())
            }
            Fact::Unknown(error) => format!("its note cannot be read, {error}"),
        });
        noted.or_else(|| match self.configured.as_ref()? {
            Fact::Known(founding) => (founding.initial_cluster_state.as_deref() == Some("existing"))
                .then(|| "its configuration is that of a cluster that exists".to_owned()),
            Fact::Unknown(error) => Some(format!("its configuration cannot be read, {error}")),
        })
    }
}

/// The token of a cluster: the one in the inventory, or else the most common one in the configuration of hosts with
/// data. Without data, it is that of an interrupted bootstrap, or else the previous one, unless the cluster is created
/// `again`.
pub(crate) fn token<'a>(
    cluster: &Cluster,
    seen: impl Iterator<Item = &'a Observed> + Clone,
    again: bool,
) -> Option<String> {
    if let Some(token) = &cluster.token {
        return Some(token.clone());
    }
    let of = |wanted: fn(&Observed, &Founding) -> bool| {
        let configured = seen.clone().filter_map(move |seen| {
            let founding = seen.configured.as_ref()?.known()?;
            wanted(seen, founding).then_some(founding.initial_cluster_token.as_deref()).flatten()
        });
        let most = configured.counts().into_iter().max_by_key(|(token, count)| (*count, std::cmp::Reverse(*token)));
        most.map(|(token, _)| token.to_owned())
    };
    let has_data = |seen: &Observed, _: &Founding| seen.has_member_data();
    let founds = |_: &Observed, founding: &Founding| founding.initial_cluster_state.as_deref() == Some("new");
    of(has_data).or_else(|| of(founds)).or_else(|| of(|_, _| true).filter(|_| !again))
}

/// The ID of a cluster that is created from the current inventory with this token.
pub(crate) fn founding_id(cluster: &Cluster, token: &str) -> String {
    let ids: Vec<u64> = cluster.members.iter().map(|member| founder(member, token)).collect();
    etcd_facts::hex(datadir::founding_cluster_id(&ids))
}

/// The ID of an initial member of a cluster with this token.
pub(crate) fn founder(member: &Member, token: &str) -> u64 {
    datadir::founding_member_id(std::slice::from_ref(&member.peer_url), token)
}
