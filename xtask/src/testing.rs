//! Checks docs/refusal-tests.md: every refusal of the manual has a test there, every test named there exists, and CI runs one
//! for each refusal.

use crate::{files, root};
use anyhow::{Context, Result, bail};
use etcd_errors::Code;
use std::fs::read_to_string;
use std::path::Path;

const TESTING: &str = "docs/refusal-tests.md";
/// The live tests, with a module for each crate.
const LIVE: &str = "testbed/live/tests/live";
/// The scenarios that CI runs after `default`, one a line, as `NAME` or `NAME:SETTINGS`.
const JOURNEYS: &str = "molecule/journeys";

/// A row of docs/refusal-tests.md.
#[derive(Debug, PartialEq)]
struct Proof<'a> {
    /// The code of the refusal.
    code: &'a str,
    /// The tests: `molecule/SCENARIO: CASE` or `CRATE: FUNCTION`.
    tests: Vec<&'a str>,
}

/// Fails with all refusals for which CI runs no test, and all tests that do not exist.
pub(crate) fn check() -> Result<()> {
    let testing = read_to_string(root().join(TESTING)).context(TESTING)?;
    let codes: Vec<String> = Code::SECTIONS.iter().flat_map(|(_, codes)| *codes).map(Code::to_string).collect();
    let proofs = proofs(&testing);
    let mut problems = unproved(&codes, &proofs);
    for proof in &proofs {
        let mut runs = proof.tests.is_empty();
        for test in &proof.tests {
            match always_runs(root(), test)? {
                Some(always) => runs |= always,
                None => problems.push(format!("there is no test `{test}`")),
            }
        }
        if !runs {
            problems.push(format!("CI runs none of the tests for {}", proof.code));
        }
    }
    if problems.is_empty() { Ok(()) } else { bail!("{TESTING}: {}", problems.join("\n  ")) }
}

/// The rows of the tables below the heading that starts so, as cells, without the tables' heads.
fn rows<'a>(text: &'a str, heading: &str) -> impl Iterator<Item = Vec<&'a str>> {
    let section = text.lines().skip_while(move |line| !line.starts_with(heading)).skip(1);
    let rows = section.take_while(|line| !line.starts_with("## ")).filter_map(|line| line.strip_prefix("| "));
    let rows = rows.map(|row| row.trim_end_matches(" |").split(" | ").collect::<Vec<_>>());
    rows.filter(|cells| !matches!(cells[0], "code" | "---"))
}

fn proofs(testing: &str) -> Vec<Proof<'_>> {
    rows(testing, "## What proves each refusal")
        .map(|cells| Proof {
            code: cells[0].trim_matches('`'),
            tests: cells[1..].iter().flat_map(|cell| cell.split('`').skip(1).step_by(2)).collect(),
        })
        .collect()
}

/// Codes without a test, and rows for codes that do not exist.
fn unproved(codes: &[String], proofs: &[Proof<'_>]) -> Vec<String> {
    let is_proved = |code: &String| proofs.iter().any(|proof| proof.code == code && !proof.tests.is_empty());
    let untested = codes.iter().filter(|code| !is_proved(code)).map(|code| format!("no test for {code}"));
    let unknown = proofs.iter().filter(|proof| !codes.iter().any(|code| code == proof.code));
    untested.chain(unknown.map(|proof| format!("there is no code {}", proof.code))).collect()
}

/// Whether CI runs this case or task of a scenario, or this function of a crate. `None` if there is no such test.
fn always_runs(checkout: &Path, test: &str) -> Result<Option<bool>> {
    let Some((place, name)) = test.split_once(": ") else { return Ok(None) };
    let live = checkout.join(LIVE).join(place.replace('-', "_"));
    let (directories, ending, line) = if place.starts_with("molecule/") {
        (vec![checkout.join(place)], "yml", format!("name: {name}"))
    } else {
        let layers = std::fs::read_dir(checkout.join("crates"))?.flatten().map(|layer| layer.path());
        let parents = layers.chain([checkout.join("modules"), checkout.join("testbed")]);
        (parents.map(|parent| parent.join(place)).collect(), "rs", format!("fn {name}("))
    };
    let mut paths = Vec::from_iter(Some(live.with_extension(ending)).filter(|path| path.is_file()));
    for directory in directories.iter().chain([&live]).filter(|directory| directory.is_dir()) {
        paths.extend(files(directory, ending)?);
    }
    for path in paths {
        let text = read_to_string(&path).with_context(|| path.display().to_string())?;
        let found = |at: &str| if ending == "yml" { at.trim_start_matches("- ") == line } else { at.contains(&line) };
        // Blank lines separate the cases.
        if let Some(case) = text.split("\n\n").find(|case| case.lines().map(str::trim).any(found)) {
            let Some(scenario) = place.strip_prefix("molecule/") else { return Ok(Some(true)) };
            return Ok(Some(
                (scenario == "default" || is_journey(checkout, scenario)?) && !case.contains(" in_test_all:"),
            ));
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
        let testing = format!("## What proves each refusal\n| code | tests |\n| --- | --- |\n{rows}");
        unproved(&["gone", "used"].map(String::from), &proofs(&testing))
    }

    #[test]
    fn ci_proves_every_refusal_of_the_manual() {
        check().unwrap();
    }

    #[test]
    fn each_refusal_has_a_row_with_a_test() {
        let (gone, used) = ("| `gone` | `one: a` <br> `two: b` |\n", "| `used` | `c: d` |\n");
        assert_eq!(proofs(&format!("## What proves each refusal\n{gone}"))[0].tests, ["one: a", "two: b"]);
        assert_eq!(problems(&format!("{gone}{used}")), [""; 0]);
        assert_eq!(problems(used), ["no test for gone"]);
        assert_eq!(problems(&format!("{gone}| `used` | none |\n")), ["no test for used"]);
        let old = "there is no code former";
        assert_eq!(problems(&format!("{gone}| `former` | `e: f` |\n{used}")), [old]);
        assert_eq!(problems(&format!("{gone}{used}| `former` | `e: f` |\n")), [old]);
    }

    #[test]
    fn tests_are_found_by_their_whole_names_and_only_journeys_always_run() {
        let checkout = tempfile::tempdir().unwrap();
        for (path, text) in [
            (JOURNEYS, "# rare: takes hours\nrarely:ETCD=3.7\nplain # first\n"),
            ("molecule/plain/cases.yml", "cases:\n  - name: A case\n\n  - name: Another\n    in_test_all: a case\n"),
            ("molecule/rarely/cases.yml", "- name: A case\n"),
            ("molecule/rare/cases.yml", "- name: A case\n"),
            ("modules/one/tests/main.rs", "fn refuses() {}\n"),
            ("crates/base/two/src/lib.rs", "fn warns() {}\n"),
        ] {
            let path = checkout.path().join(path);
            std::fs::create_dir_all(path.parent().unwrap()).unwrap();
            std::fs::write(path, text).unwrap();
        }
        for (test, found) in [
            ("molecule/plain: A case", Some(true)),
            ("molecule/rarely: A case", Some(true)),
            ("molecule/rare: A case", Some(false)),
            ("molecule/plain: Another", Some(false)),
            ("molecule/plain: A", None),
            ("molecule/nowhere: A case", None),
            ("one", None),
            ("one: refuses", Some(true)),
            ("one: refuse", None),
            ("two: warns", Some(true)),
        ] {
            assert_eq!(always_runs(checkout.path(), test).unwrap(), found, "{test}");
        }
    }
}
