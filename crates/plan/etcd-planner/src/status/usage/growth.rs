//! The difference between two databases.

use crate::health::{Check, Finding};
use etcd_facts::Urgency;
use etcd_facts::usage::{Breakdown, Group, Groups};
use serde::Serialize;
use std::cmp::Reverse;
use std::collections::BTreeMap;

pub(super) fn between(earlier: &Breakdown, later: &Breakdown, top: usize) -> Growth {
    let mut prefixes = changes(&earlier.prefixes, &later.prefixes);
    let all: Vec<Group> = prefixes.iter().map(|change| change.by.clone()).collect();
    prefixes.retain(|change| !all.iter().any(|longer| repeats(&change.by, longer)));
    Growth {
        since: earlier.source.clone(),
        revisions: later.revision - earlier.revision,
        size: later.size - earlier.size,
        live: later.live - earlier.live,
        history: later.history - earlier.history,
        total_keys: later.total_keys - earlier.total_keys,
        prefixes: largest(prefixes, top),
        resources: largest(changes(&earlier.resources, &later.resources), top),
        namespaces: largest(changes(&earlier.namespaces, &later.namespaces), top),
    }
}

/// A note if the earlier snapshot is not earlier.
pub(super) fn reversed(growth: &Growth) -> Option<Finding> {
    let message = format!(
        "{} in etcd_usage_since has the higher revision: it is the later one, or belongs to another cluster",
        growth.since
    );
    (growth.revisions < 0).then_some(Finding::new(Check::Usage, Urgency::Note, message))
}

/// The groups that have certainly changed.
fn changes(earlier: &Groups, later: &Groups) -> Vec<GroupGrowth> {
    let mut changes = BTreeMap::new();
    for (groups, sign) in [(earlier, -1), (later, 1)] {
        for group in &groups.largest {
            let change = changes.entry(&group.name).or_insert_with(|| GroupGrowth {
                by: Group { name: group.name.clone(), ..Group::default() },
                uncertainty: earlier.unlisted + later.unlisted,
            });
            change.uncertainty -= groups.unlisted;
            change.by.total_keys += sign * group.total_keys;
            change.by.live += sign * group.live;
            change.by.history += sign * group.history;
        }
    }
    changes.into_values().filter(|change| extent(change) > change.uncertainty).collect()
}

fn extent(change: &GroupGrowth) -> i64 {
    change.by.live.abs() + change.by.history.abs()
}

fn largest(mut changes: Vec<GroupGrowth>, top: usize) -> Vec<GroupGrowth> {
    changes.sort_by_key(|change| Reverse(extent(change)));
    changes.truncate(top);
    changes
}

/// The difference between two databases. Sizes are in bytes.
#[derive(Debug, Serialize)]
pub struct Growth {
    /// The earlier snapshot.
    pub since: String,
    /// The number of revisions between them.
    pub revisions: i64,
    /// The growth of the whole database.
    pub size: i64,
    /// The growth of the current revisions.
    pub live: i64,
    /// The growth of the older revisions.
    pub history: i64,
    /// The change in the number of keys.
    pub total_keys: i64,
    /// The prefixes that have changed most.
    pub prefixes: Vec<GroupGrowth>,
    /// The resources of Kubernetes that have changed most.
    pub resources: Vec<GroupGrowth>,
    /// The namespaces of Kubernetes that have changed most.
    pub namespaces: Vec<GroupGrowth>,
}

/// The difference of one group.
#[derive(Debug, Serialize)]
pub struct GroupGrowth {
    /// The later numbers minus the earlier ones.
    #[serde(flatten)]
    pub by: Group,
    /// By how many bytes it may be wrong, because the group was too small to be listed on one side.
    pub uncertainty: i64,
}

/// Whether a prefix has nothing but what a longer one has.
pub(super) fn repeats(prefix: &Group, longer: &Group) -> bool {
    (prefix.live, prefix.history) == (longer.live, longer.history)
        && (1..longer.name.len()).contains(&prefix.name.len())
        && longer.name.starts_with(&prefix.name)
}
