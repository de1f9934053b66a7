//! The members that an autopilot with only endpoints has seen. Usually it has one endpoint, and has to reach the others while that is down.

use crate::observation::Observation;
use crate::settings::AutopilotSettings;
use etcd_cluster::connection::Connection;
use etcd_cluster::view::MemberView;
use etcd_errors::{Failure, refused};
use itertools::Itertools;
use serde::{Deserialize, Serialize};

/// What the given endpoints have last led to.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct ListedMembers {
    given: Vec<String>,
    cluster_id: Option<u64>,
    urls: Vec<String>,
}

impl ListedMembers {
    /// The given connection, with the URLs of the members after its endpoints.
    pub(crate) fn extend(&self, given: &Connection) -> Connection {
        let known = self.urls.iter().filter(|_| self.given == given.endpoints);
        Connection { endpoints: given.endpoints.iter().chain(known).unique().cloned().collect(), ..given.clone() }
    }

    /// Notes the members. The same endpoints may lead to another cluster ID, as after a restore.
    pub(crate) fn update(&mut self, settings: &AutopilotSettings<'_>, seen: &Observation) -> Result<(), Failure> {
        let Some(view) = seen.serving().filter(|_| settings.member().is_none()).map(|cluster| &cluster.view) else {
            return Ok(());
        };
        let given = &settings.connection.endpoints;
        if self.given != *given && self.cluster_id.is_some_and(|id| id != view.id) {
            return Err(refused!(MemberMismatch;
                "{} belongs to another cluster, at {}: give each cluster its own directory",
                settings.state_dir.display(), self.given.join(",")));
        }

        let urls = view.voters().flat_map(MemberView::reached_at).cloned().collect();
        *self = Self { given: given.clone(), cluster_id: Some(view.id), urls };
        Ok(())
    }
}
