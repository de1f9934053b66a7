//! What fills a database, as tables for the terminal and for the page.

use etcd_facts::text::{columns, with_heading};
use etcd_facts::usage::{Breakdown, Group, Key};
use etcd_planner::status::usage::{DatabaseUsage, GroupGrowth, Growth, bytes, label};
use serde::Serialize;

/// Numbers, and a name in the last column, where it may be long.
#[derive(Debug, Serialize)]
pub(crate) struct Table {
    headings: Vec<String>,
    rows: Vec<Row>,
    /// The bytes of the longest bar.
    scale: i64,
}

#[derive(Debug, Serialize)]
struct Row {
    cells: Vec<String>,
    /// The live bytes and the history, for a bar.
    bar: Option<[i64; 2]>,
}

/// One of the four parts of a database.
#[derive(Debug, Serialize)]
pub(crate) struct Part {
    name: &'static str,
    bytes: i64,
    size: String,
    percent: i64,
    meaning: &'static str,
}

/// The whole report as text.
#[must_use]
pub fn report(usage: &DatabaseUsage) -> Vec<String> {
    let parts = parts(usage)
        .map(|part| vec![part.name.to_owned(), part.size, format!("{} %", part.percent), part.meaning.to_owned()]);
    let mut lines = [vec![summary(usage)], columns(&parts), remarks(usage)].concat();
    for Table { headings, rows, .. } in tables(usage) {
        lines.push(String::new());
        lines.extend(with_heading(&headings, rows.into_iter().map(|row| row.cells)));
    }
    lines.push(String::new());
    lines.extend(usage.findings.iter().map(ToString::to_string));
    lines
}

pub(crate) fn summary(usage: &DatabaseUsage) -> String {
    let Breakdown { source, size, total_keys, revision, quota, .. } = &usage.database;
    let share = quota.filter(|quota| *quota > 0).map(|quota| format!(", {} % of the quota", size * 100 / quota));
    format!("{source}: {}{}, with {total_keys} keys at revision {revision}", bytes(*size), share.unwrap_or_default())
}

pub(crate) fn parts(usage: &DatabaseUsage) -> [Part; 4] {
    let Breakdown { size, live, history, overhead, free, .. } = usage.database;
    [
        ("live", live, "the current revision of each key"),
        ("history", history, "older revisions and deleted keys, until a compaction"),
        ("overhead", overhead, "unfilled parts of pages, leases and users"),
        ("free", free, "free pages, until a defragmentation"),
    ]
    .map(|(name, part, meaning)| Part {
        name,
        bytes: part,
        size: bytes(part),
        percent: (part * 100 + size / 2) / size.max(1),
        meaning,
    })
}

/// The totals of the leases and of the growth.
pub(crate) fn remarks(usage: &DatabaseUsage) -> Vec<String> {
    let leases = &usage.database.leases;
    let mut lines = vec![format!(
        "leases: {}, of which {} have no key; keys with a lease: {}, with {}",
        leases.total,
        leases.without_keys,
        leases.total_keys,
        bytes(leases.live)
    )];
    if let Some(Growth { since, revisions, size, live, history, total_keys, .. }) = &usage.growth {
        let [size, live, history] = [*size, *live, *history].map(signed);
        lines.push(format!(
            "growth since {since}: {size}; live {live}, history {history}, keys {total_keys:+}, revisions {revisions:+}"
        ));
    }
    lines
}

/// The tables that have rows.
pub(crate) fn tables(usage: &DatabaseUsage) -> Vec<Table> {
    let Breakdown { resources, namespaces, prefixes, largest_keys, most_revisions, leases, .. } = &usage.database;
    let mut tables = Vec::new();
    for (kind, groups) in [("RESOURCE", resources), ("NAMESPACE", namespaces), ("PREFIX", prefixes)] {
        tables.push(table(&["LIVE", "HISTORY", "KEYS", kind], groups.largest.iter().map(group_row)));
    }
    if let Some(Growth { resources, namespaces, prefixes, .. }) = &usage.growth {
        for (kind, changes) in [("RESOURCE", resources), ("NAMESPACE", namespaces), ("PREFIX", prefixes)] {
            let kind = format!("GROWTH BY {kind}");
            tables.push(table(&["LIVE", "HISTORY", "KEYS", &kind], changes.iter().map(change_row)));
        }
    }
    for (kind, keys) in [("LARGEST KEYS", largest_keys), ("KEYS WITH MOST REVISIONS", most_revisions)] {
        tables.push(table(&["LIVE", "HISTORY", "REVISIONS", kind], keys.iter().map(key_row)));
    }
    let leases = leases.largest.iter().map(|lease| Row {
        cells: vec![bytes(lease.live), format!("{} s", lease.ttl), lease.total_keys.to_string(), lease.id.clone()],
        bar: None,
    });
    tables.push(table(&["LIVE", "TTL", "KEYS", "LEASE"], leases));
    tables.retain(|table| !table.rows.is_empty());
    tables
}

fn table(headings: &[&str], rows: impl Iterator<Item = Row>) -> Table {
    let rows: Vec<Row> = rows.collect();
    let scale = rows.iter().filter_map(|row| row.bar).map(|[live, history]| live + history).max().unwrap_or(0);
    Table { headings: headings.iter().map(ToString::to_string).collect(), rows, scale }
}

fn group_row(group: &Group) -> Row {
    let cells = vec![bytes(group.live), bytes(group.history), group.total_keys.to_string(), label(&group.name)];
    Row { cells, bar: Some([group.live, group.history]) }
}

fn key_row(key: &Key) -> Row {
    let live = if key.live == 0 { "deleted".to_owned() } else { bytes(key.live) };
    let cells = vec![live, bytes(key.history), key.revisions.to_string(), label(&key.name)];
    Row { cells, bar: Some([key.live, key.history]) }
}

fn change_row(GroupGrowth { by, uncertainty }: &GroupGrowth) -> Row {
    let within = if *uncertainty > 0 { format!(" (within {})", bytes(*uncertainty)) } else { String::new() };
    let cells = vec![signed(by.live), signed(by.history), format!("{:+}", by.total_keys), label(&by.name) + &within];
    Row { cells, bar: None }
}

fn signed(count: i64) -> String {
    format!("{}{}", if count < 0 { '-' } else { '+' }, bytes(count.abs()))
}
