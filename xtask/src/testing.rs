//! Checks docs/refusal-tests.md: every refusal of the manual has a test there, every test named there exists, and `make test` runs one
//! for each refusal.

use crate::docs::refusals::REFUSALS;
use crate::{files, root};
use anyhow::{Context, Result, bail};
use std::fs::read_to_string;
use std::path::Path;

const TESTING: &str = "docs/refusal-tests.md";
/// The scenarios that `make test` runs, one a line, as `NAME` or `NAME:SETTINGS`.
const JOURNEYS: &str = "molecule/journeys";

/// A row of docs/refusal-tests.md.
#[derive(Debug, PartialEq)]
struct Proof<'a> {
    /// The start of the refusal, as the manual has it.
    refusal: &'a str,
    /// The tests: `molecule/SCENARIO: CASE` or `CRATE: FUNCTION`.
    tests: Vec<&'a str>,
}

/// Fails with all refusals for which `make test` runs no test, and all tests that do not exist.
pub(crate) fn check() -> Result<()> {
    let testing = read_to_string(root().join(TESTING)).context(TESTING)?;
    let refusals: Vec<&str> = REFUSALS.iter().flat_map(|(_, group)| *group).map(|(situation, _)| *situation).collect();
    let proofs = proofs(&testing);
    let mut problems = unproved(&refusals, &proofs);
    for proof in &proofs {
        let mut runs = proof.tests.is_empty();
        for test in &proof.tests {
            match always_runs(root(), test)? {
                Some(always) => runs |= always,
                None => problems.push(format!("there is no test `{test}`")),
            }
        }
        if !runs {
            problems.push(format!("`make test` runs none of the tests for: {}", proof.refusal));
        }
    }
    if problems.is_empty() { Ok(()) } else { bail!("{TESTING}: {}", problems.join("\n  ")) }
}

/// The rows of the tables below the heading that starts so, as cells, without the tables' heads.
fn rows<'a>(text: &'a str, heading: &str) -> impl Iterator<Item = Vec<&'a str>> {
    let section = text.lines().skip_while(move |line| !line.starts_with(heading)).skip(1);
    let rows = section.take_while(|line| !line.starts_with("## ")).filter_map(|line| line.strip_prefix("| "));
    let rows = rows.map(|row| row.trim_end_matches(" |").split(" | ").collect::<Vec<_>>());
    rows.filter(|cells| !matches!(cells[0], "refusal" | "---"))
}

fn proofs(testing: &str) -> Vec<Proof<'_>> {
    rows(testing, "## What proves each refusal")
        .map(|cells| Proof {
            refusal: cells[0],
            tests: cells[1..].iter().flat_map(|cell| cell.split('`').skip(1).step_by(2)).collect(),
        })
        .collect()
}

/// Refusals without a test, and rows for refusals that the manual does not have. Both texts have the same order.
fn unproved(refusals: &[&str], proofs: &[Proof<'_>]) -> Vec<String> {
    let mut problems = Vec::new();
    let mut rest = proofs.iter().peekable();
    for (index, refusal) in refusals.iter().enumerate() {
        let known = |proof: &&Proof<'_>| refusals[index..].iter().any(|refusal| refusal.starts_with(proof.refusal));
        while let Some(proof) = rest.next_if(|proof| !known(proof)) {
            problems.push(format!("the manual has no refusal here that starts with: {}", proof.refusal));
        }
        let proof = rest.next_if(|proof| refusal.starts_with(proof.refusal));
        if proof.is_none_or(|proof| proof.tests.is_empty()) {
            problems.push(format!("no test for: {refusal}"));
        }
    }
    problems.extend(rest.map(|proof| format!("the manual has no refusal here that starts with: {}", proof.refusal)));
    problems
}

/// Whether `make test` runs this case or task of a scenario, or this function of a crate. `None` if there is no such test.
fn always_runs(checkout: &Path, test: &str) -> Result<Option<bool>> {
    let Some((place, name)) = test.split_once(": ") else { return Ok(None) };
    let (directories, ending, line) = if place.starts_with("molecule/") {
        (vec![checkout.join(place)], "yml", format!("name: {name}"))
    } else {
        (
            ["modules", "crates", "testbed"].map(|top| checkout.join(top).join(place)).to_vec(),
            "rs",
            format!("fn {name}("),
        )
    };
    for directory in directories.iter().filter(|directory| directory.is_dir()) {
        for path in files(directory, ending)? {
            let text = read_to_string(&path).with_context(|| path.display().to_string())?;
            let found =
                |at: &str| if ending == "yml" { at.trim_start_matches("- ") == line } else { at.contains(&line) };
            if text.lines().map(str::trim).any(found) {
                return place.strip_prefix("molecule/").map_or(Ok(true), |name| is_journey(checkout, name)).map(Some);
            }
        }
    }
    Ok(None)
}

fn is_journey(checkout: &Path, scenario: &str) -> Result<bool> {
    let journeys = read_to_string(checkout.join(JOURNEYS)).context(JOURNEYS)?;
    Ok(journeys.lines().filter_map(|line| line.split([':', '#']).next()).any(|name| name.trim() == scenario))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn problems(rows: &str) -> Vec<String> {
        let testing = format!("## What proves each refusal\n| refusal | tests |\n| --- | --- |\n{rows}");
        unproved(&["a cluster that is gone, or `lost`", "a cluster that is used"], &proofs(&testing))
    }

    #[test]
    fn make_test_proves_every_refusal_of_the_manual() {
        check().unwrap();
    }

    #[test]
    fn each_refusal_has_a_row_with_a_test() {
        let (gone, used) =
            ("| a cluster that is gone | `one: a` <br> `two: b` |\n", "| a cluster that is used | `c: d` |\n");
        assert_eq!(proofs(&format!("## What proves each refusal\n{gone}"))[0].tests, ["one: a", "two: b"]);
        assert_eq!(problems(&format!("{gone}{used}")), [""; 0]);
        assert_eq!(problems(used), ["no test for: a cluster that is gone, or `lost`"]);
        assert_eq!(
            problems(&format!("{gone}| a cluster that is used | none |\n")),
            ["no test for: a cluster that is used"]
        );
        let old = "the manual has no refusal here that starts with: what was";
        assert_eq!(problems(&format!("{gone}| what was | `e: f` |\n{used}")), [old]);
        assert_eq!(problems(&format!("{gone}{used}| what was | `e: f` |\n")), [old]);
    }

    #[test]
    fn tests_are_found_by_their_whole_names_and_only_journeys_always_run() {
        let checkout = tempfile::tempdir().unwrap();
        for (path, text) in [
            (JOURNEYS, "# rare: takes hours\nrarely:ETCD=3.7\nplain # first\n"),
            ("molecule/plain/cases.yml", "cases:\n  - name: A case\n"),
            ("molecule/rarely/cases.yml", "- name: A case\n"),
            ("molecule/rare/cases.yml", "- name: A case\n"),
            ("modules/one/tests/main.rs", "fn refuses() {}\n"),
        ] {
            let path = checkout.path().join(path);
            std::fs::create_dir_all(path.parent().unwrap()).unwrap();
            std::fs::write(path, text).unwrap();
        }
        for (test, found) in [
            ("molecule/plain: A case", Some(true)),
            ("molecule/rarely: A case", Some(true)),
            ("molecule/rare: A case", Some(false)),
            ("molecule/plain: A", None),
            ("molecule/nowhere: A case", None),
            ("one", None),
            ("one: refuses", Some(true)),
            ("one: refuse", None),
        ] {
            assert_eq!(always_runs(checkout.path(), test).unwrap(), found, "{test}");
        }
    }
}
