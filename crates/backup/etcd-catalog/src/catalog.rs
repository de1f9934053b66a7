//! All snapshots and recordings of a cluster in all places, and the one that `latest`, a time or a revision stands for.

/// The questions that the catalog answers.
mod answers;
/// Chooses a snapshot, or refuses to.
mod choosing;
/// The copies that a drill restores.
mod drills;
/// Where the data of a cluster ID went back.
mod eras;
/// What `latest` stands for with a recording.
mod latest;
/// What was listed, and what narrows a choice.
mod listed;
/// All snapshots and timelines of a cluster, in order.
mod listing;
/// The parts of timelines that cover a period.
mod periods;
/// The recordings of a cluster, and their table.
mod recordings;
/// Descendants and parents of the cluster.
mod relatives;
/// The backups under other names.
mod renamed;
/// Chooses between snapshots and recordings.
mod source;
/// Chooses the timeline for a target, or refuses to.
mod targets;
/// The timelines of recordings.
mod timelines;

pub use answers::{Explained, PeriodParts};
pub use drills::Drills;
pub use listed::{Catalog, CatalogPurpose};
pub use source::ChosenSource;
