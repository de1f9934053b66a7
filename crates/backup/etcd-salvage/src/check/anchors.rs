//! Counts the revisions of a base between two puts of the log. An entry makes one revision at most, and only a lost entry can have
//! made a put that the log lacks.

use crate::report::counted;
use itertools::Itertools;

/// An entry of the log, and the revision that it has made in the base.
#[derive(Clone, Copy, Debug)]
pub(super) struct Anchor {
    pub(super) index: u64,
    /// `None` for the first entry that the base has not applied.
    pub(super) revision: Option<i64>,
    /// How many entries the log lacks between this one and the end of the base.
    pub(super) lost_after: u64,
}

/// What a base has between two anchors that the entries there do not explain. The latest anchor is first. `unlogged` are the
/// revisions with a put that the log lacks, in order.
pub(super) fn excess(anchors: &[Anchor], unlogged: &[i64]) -> Option<String> {
    anchors.iter().tuple_windows().find_map(|(later, earlier)| between(earlier, later, unlogged))
}

pub(super) fn used_by_log(revision: i64) -> String {
    format!("a put at revision {revision}, which the log has used itself")
}

fn between(earlier: &Anchor, later: &Anchor, unlogged: &[i64]) -> Option<String> {
    let (first, last) = (earlier.revision?, later.revision.unwrap_or(i64::MAX));
    let from = &unlogged[unlogged.partition_point(|revision| *revision <= first)..];
    let unlogged = &from[..from.partition_point(|revision| *revision < last)];

    let lost = earlier.lost_after - later.lost_after;
    if unlogged.len() as u64 > lost {
        return Some(match lost {
            0 => used_by_log(unlogged[0]),
            _ => format!(
                "puts at {} revisions that are not in the log, which lacks only {} there",
                unlogged.len(),
                counted(lost, "entry", "entries")
            ),
        });
    }

    let is_possible = later.revision? > first && last.abs_diff(first) <= later.index - earlier.index;
    (!is_possible).then(|| format!("revision {first} at entry {}, and {last} at entry {}", earlier.index, later.index))
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    /// Entry 10 has made revision 5, and the log lacks two entries between that and entry 20.
    fn excess_with(revision: i64, unlogged: &[i64]) -> Option<String> {
        let anchors = [(22, None, 0), (20, Some(revision), 0), (10, Some(5), 2)];
        excess(&anchors.map(|(index, revision, lost_after)| Anchor { index, revision, lost_after }), unlogged)
    }

    #[test]
    fn lost_entries_and_the_time_before_the_log_explain_puts() {
        assert_eq!(excess_with(15, &[2, 3, 4, 7, 8]), None);
    }

    #[test_case(15, &[7, 8, 9], "puts at 3 revisions"; "more puts than lost entries")]
    #[test_case(15, &[16], "a put at revision 16"; "a put where nothing is lost")]
    #[test_case(16, &[], "16 at entry 20"; "more revisions than entries")]
    #[test_case(4, &[], "4 at entry 20"; "another order")]
    fn they_do_not_explain(revision: i64, unlogged: &[i64], part: &str) {
        assert!(excess_with(revision, unlogged).unwrap().contains(part));
    }
}
