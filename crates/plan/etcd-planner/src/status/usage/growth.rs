//! The difference between two databases.

use super::repeats;
use crate::health::checks::Check;
use etcd_facts::text::{Finding, Urgency};
use etcd_facts::usage::{Breakdown, Group, Groups};
use etcd_report::usage::{Change, Growth};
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
fn changes(earlier: &Groups, later: &Groups) -> Vec<Change> {
    let mut changes = BTreeMap::new();
    for (groups, sign) in [(earlier, -1), (later, 1)] {
        for group in &groups.largest {
            let change = changes.entry(&group.name).or_insert_with(|| Change {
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

fn extent(change: &Change) -> i64 {
    change.by.live.abs() + change.by.history.abs()
}

fn largest(mut changes: Vec<Change>, top: usize) -> Vec<Change> {
    changes.sort_by_key(|change| Reverse(extent(change)));
    changes.truncate(top);
    changes
}
