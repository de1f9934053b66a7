//! What people read: tables, such as the plan that check mode prints, and findings.

use etcd_planner::health::checks::Check;
use serde::{Deserialize, Serialize};

/// A step on a host, and its reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// The host.
    pub host: String,
    /// What is done there.
    pub step: String,
    /// The reason.
    pub why: String,
}

impl Row {
    /// A row with these cells.
    #[must_use]
    pub fn new(host: &str, step: impl Into<String>, why: impl Into<String>) -> Self {
        Self { host: host.to_owned(), step: step.into(), why: why.into() }
    }
}

/// Formats the rows as columns with a heading. Empty if there are no rows.
#[must_use]
pub fn table(rows: &[Row]) -> Vec<String> {
    if rows.is_empty() {
        return Vec::new();
    }
    let cells = rows.iter().map(|Row { host, step, why }| vec![host.clone(), step.clone(), why.clone()]);
    with_heading(&["HOST", "STEP", "WHY"], cells)
}

/// Aligns a heading and the rows below it.
pub fn with_heading(heading: &[impl ToString], rows: impl Iterator<Item = Vec<String>>) -> Vec<String> {
    let heading = heading.iter().map(ToString::to_string).collect();
    columns(&Vec::from_iter(std::iter::once(heading).chain(rows)))
}

/// Aligns the cells of all rows, except for the last ones. `tabwriter` would take a tab in a key or a message for the end of
/// its cell.
#[must_use]
pub fn columns(rows: &[Vec<String>]) -> Vec<String> {
    let width = |column: usize| rows.iter().filter_map(|row| row.get(column)).map(|cell| cell.chars().count()).max();
    let widths = Vec::from_iter((0..).map_while(width));
    let line = |row: &Vec<String>| {
        let cells = row.iter().enumerate().map(|(column, cell)| {
            let width = if column + 1 < row.len() { widths[column] } else { 0 };
            format!("{cell:width$}")
        });
        cells.collect::<Vec<_>>().join("  ")
    };
    rows.iter().map(line).collect()
}

/// A time in milliseconds, from microseconds.
#[must_use]
pub fn milliseconds(microseconds: u64) -> String {
    match microseconds {
        ..10_000 => format!("{}.{} ms", microseconds / 1000, microseconds % 1000 / 100),
        _ => format!("{} ms", microseconds / 1000),
    }
}

/// How urgent a finding is.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, PartialOrd, Ord, derive_more::Display)]
#[serde(rename_all = "snake_case")]
#[display(rename_all = "UPPERCASE")]
pub enum Urgency {
    /// Clients suffer, or data may be lost.
    Critical,
    /// It may become critical.
    Warning,
    /// It can wait.
    Note,
}

/// Something that a cluster needs: what, why, and the next step.
#[derive(Clone, Debug, Deserialize, Serialize, PartialEq, Eq, PartialOrd, Ord, derive_more::Display)]
#[display("{urgency}: {message}")]
pub struct Finding {
    /// How urgent it is.
    pub urgency: Urgency,
    /// The whole sentence.
    pub message: String,
    /// The check that has found it.
    pub code: Check,
}

impl Finding {
    /// A finding of this check.
    #[must_use]
    pub fn new(code: Check, urgency: Urgency, message: String) -> Self {
        Self { urgency, message, code }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_are_aligned() {
        assert_eq!(table(&[]), Vec::<String>::new());
        let rows = [Row::new("10.0.0.1", "start", "it is stopped"), Row::new("b", "join etcd", "it is new")];
        assert_eq!(
            table(&rows),
            ["HOST      STEP       WHY", "10.0.0.1  start      it is stopped", "b         join etcd  it is new",]
        );
    }
}
