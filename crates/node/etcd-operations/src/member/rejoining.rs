//! The changes of the member list with which a member is replaced. The caller holds the cluster's lock through all of them.

use super::apply::Convergence;
use super::params::{Desired, State};
use super::{check_cluster, plan, report};
use etcd_cluster::connection::Session;
use etcd_cluster::leader;
use etcd_cluster::view::ClusterView;
use etcd_errors::Failure;

/// A member that leaves its cluster, and joins it again as a voter.
pub(crate) struct Rejoining<'a> {
    pub(crate) session: &'a Session,
    pub(crate) cluster_id: u64,
    pub(crate) name: &'a str,
    pub(crate) peer_urls: &'a [String],
}

impl Rejoining<'_> {
    /// Removes it, if it still has this ID.
    pub(crate) async fn remove(&self, id: u64) -> Result<(), Failure> {
        let desired = Desired { id: Some(id), name: None, peer_urls: Vec::new(), ..self.desired(State::Absent) };
        self.converge(&desired).await.map(drop)
    }

    /// Adds it as a learner, and returns its `initial-cluster`.
    pub(crate) async fn announce(&self) -> Result<String, Failure> {
        let desired = self.desired(State::Announced);
        Ok(report::initial_cluster(&self.converge(&desired).await?, &desired))
    }

    /// Makes it a voter once it is in sync.
    pub(crate) async fn promote(&self) -> Result<(), Failure> {
        self.converge(&self.desired(State::Present)).await.map(drop)
    }

    fn desired(&self, state: State) -> Desired {
        Desired {
            state,
            name: Some(self.name.to_owned()),
            peer_urls: self.peer_urls.to_vec(),
            id: None,
            learner: false,
            standing_learners: Vec::new(),
            max_learners: 1,
            cluster_id: Some(self.cluster_id),
            names: Vec::new(),
            force: false,
        }
    }

    async fn converge(&self, desired: &Desired) -> Result<ClusterView, Failure> {
        let led = Box::pin(leader::find(self.session)).await?;
        check_cluster(&led.view, desired)?;
        plan::predict(&led.view, desired)?;
        Box::pin(Convergence::new(self.session, desired).converge(led)).await
    }
}
