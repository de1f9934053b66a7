//! Plans to recreate members: they are removed from the cluster, their data is renamed, and they join again.

use super::cluster::ClusterRecovery;
use super::tasks::{Action, Recovery};
use crate::common::leaving::Leaving;
use crate::common::live::Listing;
use etcd_cluster::membership::{Roster, Standing};
use etcd_errors::{Code, Force, Refusal, refusal};
use etcd_facts::{Live, LiveMember, Member};

impl ClusterRecovery<'_> {
    /// Plans to recreate these members. Fails if that is not safe.
    pub(super) fn replace(
        &self,
        live: &Live,
        replaced: &[(&Member, &LiveMember)],
        recovery: &mut Recovery,
    ) -> Result<(), Refusal> {
        let Some(view) = self.view.filter(|_| !replaced.is_empty()) else { return Ok(()) };
        let name = &self.cluster.name;
        let mut roster =
            Roster::from_facts(view).map_err(|failure| Refusal::new(Code::UnexpectedFacts, name, failure.msg))?;
        let goes = |id: &str| replaced.iter().any(|(_, listed)| listed.id == id);
        // The replaced members are stopped by then. Others are healthy if any host can reach them.
        for peer in &mut roster.peers {
            let Some(listed) = live.by_id(Some(&etcd_facts::hex(peer.id))) else { continue };
            match (goes(&listed.id), listed.healthy) {
                (true, _) => peer.standing = Standing::Down("it is replaced".into()),
                (false, true) => peer.standing = Standing::Serving,
                (false, false) => {}
            }
        }
        let ids: Vec<u64> = roster.peers.iter().map(|peer| peer.id).filter(|id| goes(&etcd_facts::hex(*id))).collect();
        let forced = self.cluster.is_forced(Force::Remove);
        let order = crate::common::leaving::order(name, &roster, &ids, forced)?;
        let Some(delegate) = self.delegate(live, &|listed| !goes(&listed.id)) else {
            return Err(refusal!(NoDelegate, name;
                "no host with a serving member of cluster {name} can be reached over SSH: bring one of these hosts back first"));
        };
        for (turn, id) in order.iter().enumerate() {
            let Some((member, listed)) = replaced.iter().find(|(_, listed)| listed.id == etcd_facts::hex(*id)) else {
                continue;
            };
            let host = &member.host;
            let renames = if self.owner(member).is_some() { " rename its data directory," } else { "" };
            let then = if self.awaits_kubeadm(member) {
                "so that kubeadm can join the host again"
            } else {
                self.clear(member, recovery);
                "and join again with the same name and address"
            };
            recovery.intends.push(format!("{host}: remove {} from cluster {name},{renames} {then}", listed.label()));
            recovery.leaving.push(Leaving {
                cluster: name.clone(),
                cluster_id: live.id.clone(),
                delegate: delegate.to_owned(),
                id: listed.id.clone(),
                label: listed.label(),
                // Each removal is checked again when it happens. At that time, the members after it are down.
                forced: forced || turn + 1 < order.len(),
            });
        }
        Ok(())
    }

    /// Plans to stop the member, and to rename its data directory.
    pub(super) fn clear(&self, member: &Member, recovery: &mut Recovery) {
        recovery.stop(&member.host);
        if let Some(owner) = self.owner(member) {
            recovery.aside.insert(member.host.clone(), owner);
            recovery.add(Action::RenameData, &member.host, "rename the data directory");
        }
    }
}
