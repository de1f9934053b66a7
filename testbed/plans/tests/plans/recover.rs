//! `state=recover`, through the module's public interface: inventories and facts in, plans or refusals out.

/// Interrupted runs of force-new-cluster.
mod force_new_cluster;
/// Logins.
mod logins;
/// Clusters without a quorum.
mod lost;
/// From one call to the next.
mod passes;
/// Any combination of problems.
mod properties;
/// Clusters that have a quorum.
mod running;
/// Damaged data.
mod salvage;
/// A cluster, and its facts.
mod scene;
/// Several clusters, and what a run is asked for.
mod several;
mod unsupervised;
