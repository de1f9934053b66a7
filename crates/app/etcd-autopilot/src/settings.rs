//! Where the autopilot runs, and what it may do.

use crate::member::MemberSettings;
use etcd_cluster::connection::{Connection, Session};
use etcd_cluster::view::ClusterView;
use etcd_monitoring::notify::Receivers;
use etcd_planner::health::Evidence;
use std::path::PathBuf;

/// Adds what the endpoints and this machine show besides the members: certificates, backups and disks.
pub type EndpointFacts<'a> = &'a dyn Fn(&Session, &ClusterView, &mut Evidence);

/// What the autopilot has of a cluster.
pub enum AutopilotSite<'a> {
    /// The host of a member. Each other member has its own autopilot.
    Member(&'a MemberSettings),
    /// Only the endpoints. It defragments all members, and replaces none.
    Endpoints(EndpointFacts<'a>),
}

/// The settings of a run.
pub struct AutopilotSettings<'a> {
    /// The cluster's name in messages.
    pub cluster: String,
    /// The member or the machine that runs it. Each autopilot of a cluster has another name.
    pub sender: String,
    /// What it has of the cluster.
    pub site: AutopilotSite<'a>,
    /// How it reaches the cluster.
    pub connection: Connection,
    /// Whether it repairs. `None` leaves that to who has installed the member.
    pub repairs: Option<bool>,
    /// The seconds between comparisons of the members' data; 0 for none.
    pub hash_interval: i64,
    /// The directory of its memory.
    pub state_dir: PathBuf,
    /// The directory of the snapshots that it takes before compactions.
    pub snapshot_dir: PathBuf,
    /// The URLs that it calls.
    pub receivers: Receivers,
    /// Gets a line for each message, whether or not there is a receiver.
    pub log: &'a dyn Fn(&str),
}

impl AutopilotSettings<'_> {
    /// The settings of this host's member.
    pub(crate) fn member(&self) -> Option<&MemberSettings> {
        match self.site {
            AutopilotSite::Member(member) => Some(member),
            AutopilotSite::Endpoints(_) => None,
        }
    }
}
