//! The order in which several members are removed.

use super::{Peer, Roster, Standing};
use etcd_errors::Refusal;
use itertools::Itertools;

impl Roster {
    /// A safe order for removing these members one by one: first learners and members that have never started, then
    /// members that are down, then followers, and the leader last. All remaining voters must serve, unless the removal
    /// is `forced`.
    ///
    /// # Errors
    ///
    /// Fails with the first error of [`Roster::remove`].
    pub fn removal_order(&self, ids: &[u64], forced: bool) -> Result<Vec<u64>, Refusal> {
        let mut order = ids.iter().copied().unique().collect_vec();
        order.sort_by_key(|id| self.peer(*id).map(|peer| self.turn(peer)));
        let mut left = self.clone();
        for id in &order {
            left.remove_forced(*id)?;
            if !forced {
                left.spare(&order)?;
            }
            left.peers.retain(|peer| peer.id != *id);
        }
        Ok(order)
    }

    fn turn(&self, peer: &Peer) -> u8 {
        match &peer.standing {
            _ if !peer.voter => 0,
            Standing::Unstarted => 1,
            Standing::Down(_) => 2,
            Standing::Serving if self.leader != Some(peer.id) => 3,
            Standing::Serving => 4,
        }
    }
}
