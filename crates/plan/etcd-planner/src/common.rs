//! What the planners of several playbooks share: the facts of the hosts, the list of steps, and refusals that apply to more than one
//! operation. It knows no playbook.

/// Results that tasks registered on the hosts.
pub(crate) mod answers;
/// What the hosts of applications have reported.
pub(crate) mod applications;
/// The certificate authorities of members.
pub(crate) mod authorities;
/// A cluster with the facts of its hosts.
pub(crate) mod cluster;
/// Free space for a step.
pub(crate) mod disk_space;
/// Data that its members do not use.
pub(crate) mod displaced;
/// Interrupted runs of force-new-cluster.
pub(crate) mod force_new_cluster;
/// Checks of the hosts.
pub(crate) mod hosts;
/// The member that a host is, or was.
pub(crate) mod identity;
/// Differences of jobs.
pub(crate) mod jobs;
/// What the planners share about Kubernetes.
pub(crate) mod kubernetes;
/// Members that leave a running cluster.
pub(crate) mod leaving;
/// Queries on the view of a live cluster.
pub(crate) mod live;
/// Problems with the logins on members.
pub(crate) mod logins;
/// Differences of monitoring hosts.
pub(crate) mod monitors;
/// Members with a new address.
pub(crate) mod moved;
/// The facts of one host.
pub(crate) mod observed;
/// What new members would allow.
pub(crate) mod openings;
/// Refusals that end the plan of a cluster.
pub(crate) mod refused;
/// Releases of etcd on joining hosts.
pub(crate) mod releases;
/// The record of a restore on a host.
pub(crate) mod restore_record;
/// Hosts that go down by themselves.
pub(crate) mod shutdowns;
/// The steps of a plan.
pub(crate) mod steps;
/// Keys that no snapshot holds.
pub(crate) mod v2;
/// What clients notice when members restart.
pub(crate) mod waves;
/// The loss of a zone.
pub(crate) mod zones;
