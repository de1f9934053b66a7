//! Plans `state=start`, which brings members to their desired state. There is one function for each kind of risk, and
//! each message contains the host, the cause and the next step.

/// Changes of who is let in.
mod access;
/// The steps that the role can take.
mod action;
/// Alarms of a running cluster.
mod alarms;
/// Problems with certificates.
mod certificates;
/// All checks, in order.
mod checks;
/// Clusters that `etcd_clean` replaces.
mod cleaning;
/// What checks and steps begin with.
mod cluster;
/// Hosts that hold data.
mod data;
/// What the steps write.
mod files;
/// Ports that a firewall closes.
mod firewall;
/// Hosts without data.
mod fresh;
/// Scheduled jobs.
mod jobs;
/// Hosts that join a running cluster.
pub(crate) mod joining;
/// The move from http to TLS.
mod migration;
/// Names and addresses of members.
mod names;
/// The root password.
mod passwords;
/// Files of others.
mod paths;
/// The name that members require of each other.
mod peers;
/// The plan of all clusters.
mod plan;
/// The request of `state=start`.
mod request;
/// Plans `state=restart`: the order in which members get their new files.
pub mod restart;
/// The result of the module.
mod result;
/// The values for the steps on each host.
mod settings;
/// The steps on each host.
mod steps;
/// Versions of etcd.
mod versions;

pub(crate) use action::Action;
pub(crate) use cluster::Scope;
pub(crate) use plan::plan_clusters;
pub use request::StartRequest;
pub use result::{StartPlan, plan};
