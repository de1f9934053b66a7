//! The steps that role `etcd_backup` can take.

use crate::common::kubernetes::Release;
use serde::Serialize;

/// What a step does, in the order in which a run does it.
#[derive(Clone, Copy, Debug, Serialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(tag = "name", rename_all = "snake_case")]
pub(crate) enum Action {
    /// Give a static pod's host the programs of `etcd_archive`, for its drills.
    UnpackPrograms {
        release: Release,
    },
    ApplyJobs,
    PredictCopies,
    Run,
    List,
    History,
    FetchNamed,
    DrillNamed,
    /// Find the newest backups on the members, and plan the following steps with them.
    Newest,
    Fetch,
    Drill,
    GiveUp,
}
