//! Lists, orders, chooses and expires backups: for restores, drills, salvage, retention and the command line alike.
//!
//! A history is a cluster ID, and the IDs that restores made of it. Within an ID, revisions give the order; clocks only name moments
//! for people. File names have all that is needed, so nobody has to read or decrypt a snapshot. Nothing here reads or connects.

/// The snapshots and recordings in all places.
mod catalog;
/// Which snapshot `latest` or a time stands for.
mod choice;
/// Histories that have ended unexplained.
pub mod ended;
/// Cluster IDs in file names.
mod ids;
/// Cluster IDs, and which ones they were restored from.
mod lineage;
/// The snapshots that other tools have made.
pub mod other_tools;
/// What a recording can restore.
pub mod recording;
/// Which snapshots have expired.
mod retention;
/// Which backups a salvage is offered.
pub mod salvage;
/// File names.
pub mod series;
/// The newest snapshot that the hosts have verified.
mod verified;

pub use catalog::{Catalog, CatalogPurpose, ChosenSource, Drills, Explained, PeriodParts};
pub use choice::{Choice, Histories, NamedSnapshot, SnapshotQuery, Undecided};
pub use lineage::Lineage;
pub use retention::Retention;
pub use verified::HostListings;
