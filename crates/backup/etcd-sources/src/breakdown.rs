//! The totals of a database, and its largest keys and leases.

/// Sums by prefix, resource and namespace.
mod groups;

use etcd_database::{Census, Records};
use etcd_facts::key_names::shown;
use etcd_facts::usage::{Breakdown, Key, Lease, Leases};
use itertools::Itertools;
use std::cmp::Reverse;

/// Lists have `top` entries, and those of groups enough to compare two databases.
#[must_use]
pub fn of(census: &Census, top: usize) -> Breakdown {
    let live: i64 = census.records().map(|records| i64::from(records.live)).sum();
    let history: i64 = census.records().map(|records| records.history).sum();
    let (size, in_use) = (census.size.cast_signed(), census.in_use.cast_signed());
    // The history takes its share of the unfilled parts of pages with it.
    let released = i128::from(census.of_keys) * i128::from(history) / i128::from((live + history).max(1));
    Breakdown {
        revision: census.revision,
        compacted: census.compacted,
        nospace: census.nospace,
        size,
        live,
        history,
        overhead: in_use - live - history,
        free: size - in_use,
        compacted_size: in_use - i64::try_from(released).unwrap_or(0),
        total_keys: census.records().map(|records| i64::from(records.live > 0)).sum(),
        largest_keys: highest(census, top, |records| records.live),
        most_revisions: highest(census, top, |records| records.count - 1),
        leases: leases(census, top),
        ..groups::of(census, top)
    }
}

/// The keys with the highest measure above 0.
fn highest(census: &Census, top: usize, measure: fn(&Records) -> u32) -> Vec<Key> {
    let measured = census.records().map(measure).enumerate().filter(|(_, measure)| *measure > 0);
    let ranked = measured.map(|(index, measure)| (Reverse(measure), index)).k_smallest(top.min(census.keys.len()));
    ranked
        .filter_map(|(_, index)| census.keys.get(index))
        .map(|(key, records)| Key {
            name: shown(key),
            live: records.live.into(),
            history: records.history,
            revisions: records.count,
            version: records.version,
        })
        .collect()
}

/// The keys of a lease. The order of the fields ranks leases.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Attached {
    live: i64,
    total_keys: i64,
}

fn leases(census: &Census, top: usize) -> Leases {
    let mut attached = vec![Attached::default(); census.leases.len()];
    for records in census.records().filter(|records| records.lease != 0) {
        // Their bucket is sorted by the bytes of the IDs.
        let id = records.lease.cast_unsigned();
        if let Ok(index) = census.leases.binary_search_by_key(&id, |lease| lease.id.cast_unsigned()) {
            attached[index].live += i64::from(records.live);
            attached[index].total_keys += 1;
        }
    }
    let with_keys = attached.iter().zip(&census.leases).filter(|(keys, _)| keys.total_keys > 0);
    let largest = with_keys.k_largest_by_key(top.min(attached.len()), |(keys, _)| **keys).map(|(keys, lease)| Lease {
        id: format!("{:016x}", lease.id),
        ttl: lease.ttl,
        total_keys: keys.total_keys,
        live: keys.live,
    });
    Leases {
        total: attached.len(),
        without_keys: attached.iter().filter(|keys| keys.total_keys == 0).count(),
        total_keys: attached.iter().map(|keys| keys.total_keys).sum(),
        live: attached.iter().map(|keys| keys.live).sum(),
        largest: largest.collect(),
    }
}
