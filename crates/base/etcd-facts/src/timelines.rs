//! What can be restored from recordings, and the part of one that a run reads.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use serde_with::{As, DisplayFromStr};

/// A timeline in one place. It stands for thousands of files.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Summary {
    /// Its ID.
    pub timeline: String,
    /// What contains `recording/`: `/DIR` on the host that has found it, `[USER@]HOST:/DIR`, or `s3://BUCKET/PREFIX`.
    pub place: String,
    /// Whether that is a destination, and not the member's own directory.
    pub is_copy: bool,
    /// Whether any of its files is encrypted.
    pub encrypted: bool,
    /// Whether the host that has found it lacks room for the temporary files with which it is read.
    #[serde(default)]
    pub lacks_room: bool,
    /// The cluster ID, and those that it was restored from.
    pub lineage: Vec<String>,
    /// The first and the last moment of each period that can be restored, oldest first.
    pub spans: Vec<[Point; 2]>,
    /// The first and the last revision of each run of missing segments.
    pub missing: Vec<[i64; 2]>,
    /// The periods whose revisions have no exact times, in seconds since 1970.
    #[serde(default)]
    pub unwatched: Vec<[i64; 2]>,
    /// For each base that follows such a period: the moment before that, and the base.
    #[serde(default)]
    pub resumptions: Vec<[Point; 2]>,
    /// Where its last file ends, even if that cannot be restored.
    pub end: Point,
}

/// A revision, and a time at which it was the current one.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq, PartialOrd, Ord, derive_more::Display)]
#[display("revision {revision} at {time}")]
pub struct Point {
    /// The revision.
    pub revision: i64,
    /// The time.
    #[serde(with = "As::<DisplayFromStr>")]
    pub time: Timestamp,
}

/// What a run reads of a timeline.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Selection {
    /// As in [`Summary::place`].
    pub place: String,
    /// The ID of the timeline.
    pub timeline: String,
    /// Whether it needs the private key.
    pub encrypted: bool,
    /// Which part.
    pub extent: Extent,
    /// The base to start from, instead of the nearest one.
    pub base: Option<String>,
    /// Whether the data went back after these changes, so that only the timeline tells their revisions from later ones.
    #[serde(default)]
    pub is_abandoned: bool,
    /// The first and the last revision of a gap in the recording that ends where these changes begin.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gap: Option<[i64; 2]>,
}

/// A part of a timeline.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum Extent {
    /// The state at a revision.
    Revision(i64),
    /// The state at a time.
    Time(#[serde(with = "As::<DisplayFromStr>")] Timestamp),
    /// The changes of consecutive revisions.
    Changes {
        /// The revision before the first one.
        after: i64,
        /// The last one.
        last: i64,
    },
}

/// What a snapshot was rebuilt from. The same recipe gives the same file, which a repeated restore needs.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Recipe {
    /// The ID of the timeline.
    pub timeline: String,
    /// The name of the base.
    pub base: String,
    /// The revision that was reached.
    pub revision: i64,
}

/// The part of a host's record of a restore that says how to repeat it.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct LastRestore {
    /// How far it has come.
    pub phase: crate::Phase,
    /// None if it has used a snapshot.
    pub rebuilt: Option<Recipe>,
    /// With a recipe, the time or the revision that the user has asked for; empty for `latest`.
    #[serde(default)]
    pub target: String,
}
