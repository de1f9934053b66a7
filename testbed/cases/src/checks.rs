//! Compares what a run has printed and changed with what its case expects.

use crate::case::Case;
use anyhow::{Context, Result};
use regress::Regex;
use std::collections::BTreeSet;

/// What a run has done.
#[derive(Default)]
pub(crate) struct Observed {
    pub(crate) exit_code: i32,
    pub(crate) stdout: String,
    pub(crate) stderr: String,
    /// The oldest ansible-core prints messages in YAML's single quotes, which doubles those in them.
    pub(crate) doubles_quotes: bool,
    /// The facts of the hosts, one a line.
    pub(crate) before: String,
    pub(crate) after: String,
}

/// One line for each expectation that does not hold.
pub(crate) fn problems(case: &Case, observed: &Observed) -> Result<Vec<String>> {
    Ok([in_numbers(case, observed), in_codes(case, observed), in_text(case, observed), in_facts(case, observed)?]
        .concat())
}

pub(crate) fn regex(pattern: &str) -> Result<Regex> {
    Regex::new(pattern).with_context(|| format!("'{pattern}' is no regular expression"))
}

fn in_numbers(case: &Case, observed: &Observed) -> Vec<String> {
    let mut problems = Vec::new();
    if (observed.exit_code != 0) != case.fails {
        problems.push(format!("unexpected exit code {}", observed.exit_code));
    }

    let words = observed.stdout.split_whitespace();
    let changes: usize = words.filter_map(|word| word.strip_prefix("changed=")?.parse::<usize>().ok()).sum();
    if let Some(expected) = case.recap.filter(|expected| *expected != changes) {
        problems.push(format!("{changes} changes instead of {expected}"));
    }

    let lines = observed.stdout.lines().count() + observed.stderr.lines().count();
    if let Some(most) = case.lines.filter(|most| lines > *most) {
        problems.push(format!("{lines} lines instead of at most {most}"));
    }
    problems
}

/// Ansible's default callback prints the result of a failed task as YAML, in which each item of `refusals` has a `code`, and the `error`
/// has a `kind`.
fn in_codes(case: &Case, observed: &Observed) -> Vec<String> {
    let lines = observed.stdout.lines().chain(observed.stderr.lines());
    let fields = lines.filter_map(|line| line.trim_start_matches([' ', '-']).split_once(": "));
    let codes: BTreeSet<&str> =
        fields.filter(|(name, _)| ["code", "kind"].contains(name)).map(|(_, value)| value).collect();

    let missing = case.refuses.iter().filter(|code| !codes.contains(code.as_str()));
    missing.map(|code| format!("not refused with {code}, but with {codes:?}")).collect()
}

fn in_text(case: &Case, observed: &Observed) -> Vec<String> {
    let stdout = if observed.doubles_quotes { observed.stdout.replace("''", "'") } else { observed.stdout.clone() };
    let printed = without_white_space(&(stdout + &observed.stderr));

    // `ignore_errors` hides this from the exit code.
    let undefined = (!case.fails).then_some("' is undefined");
    let missing = case.says.iter().filter(|text| !printed.contains(&without_white_space(text)));
    let forbidden = case
        .omits
        .iter()
        .map(String::as_str)
        .chain(undefined)
        .filter(|text| printed.contains(&without_white_space(text)));
    missing
        .map(|text| format!("missing in the output: {text}"))
        .chain(forbidden.map(|text| format!("must not be in the output: {text}")))
        .collect()
}

/// Ansible wraps messages anywhere.
fn without_white_space(text: &str) -> String {
    text.split_whitespace().collect()
}

fn in_facts(case: &Case, observed: &Observed) -> Result<Vec<String>> {
    let (before, after) = (lasting_facts(&observed.before), lasting_facts(&observed.after));
    let differing = &before ^ &after;
    let allowed = case.leaves.iter().flatten().map(|pattern| regex(pattern)).collect::<Result<Vec<_>>>()?;

    let unexpected = differing.iter().filter(|fact| allowed.iter().all(|pattern| pattern.find(fact).is_none()));
    let unaltered = case.alters.iter().filter(|text| !differing.iter().any(|fact| fact.contains(*text)));
    Ok(unexpected
        .map(|fact| format!("{}: {fact}", if before.contains(fact) { "was" } else { "is" }))
        .chain(unaltered.map(|text| format!("not changed: {text}")))
        .collect())
}

/// Members may elect another leader at any time.
fn lasting_facts(facts: &str) -> BTreeSet<&str> {
    facts.lines().filter(|fact| !matches!(fact.split_once(' '), Some((_, "leader")))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    fn observed() -> Observed {
        Observed {
            stdout: "msg: the member''s\n  data is kept\na : ok=3 changed=2\nb : ok=3 changed=10\n".into(),
            stderr: "[WARNING]: slow\n".into(),
            before: "a leader\na process 1\na file /etc/mine\n".into(),
            after: "b leader\na process 2\na file /etc/mine\n".into(),
            ..Observed::default()
        }
    }

    fn found(keys: &str, observed: &Observed) -> Vec<String> {
        problems(&Case::parse(&format!(r#"{{"name": "it", "leaves": ["."], {keys}}}"#), &[]).unwrap(), observed)
            .unwrap()
    }

    #[test_case(r#""recap": 12, "lines": 5, "says": ["s data is", "slow"], "omits": ["lost"]"#, &[]; "all holds")]
    #[test_case(r#""fails": true"#, &["unexpected exit code 0"]; "a green run that has to fail")]
    #[test_case(r#""recap": 0"#, &["12 changes instead of 0"]; "changes")]
    #[test_case(r#""lines": 4"#, &["5 lines instead of at most 4"]; "lines of both streams")]
    #[test_case(r#""says": ["member's"]"#, &["missing in the output: member's"]; "missing text")]
    #[test_case(r#""omits": ["s data"]"#, &["must not be in the output: s data"]; "wrapped text")]
    #[test_case(r#""leaves": []"#, &["was: a process 1", "is: a process 2"]; "no fact may change")]
    #[test_case(r#""leaves": ["^a (?!process 2)"]"#, &["is: a process 2"]; "patterns")]
    #[test_case(r#""alters": ["a process", "a file"]"#, &["not changed: a file"]; "a fact stays")]
    fn each_expectation_is_checked(keys: &str, expected: &[&str]) {
        assert_eq!(found(keys, &observed()), expected);
    }

    #[test]
    fn a_run_fails_only_where_it_has_to() {
        let failed = Observed { exit_code: 2, doubles_quotes: true, ..observed() };
        assert_eq!(found(r#""fails": false"#, &failed), ["unexpected exit code 2"]);
        assert_eq!(found(r#""fails": true, "says": ["member's"]"#, &failed), [""; 0]);
    }

    #[test]
    fn a_refusal_is_found_by_its_whole_code() {
        let stdout = "    refusals:\n    -   code: data_lost\n        message: no_leader\n    - code: weakens\n".into();
        let refused = Observed { exit_code: 2, stdout, ..observed() };
        assert_eq!(found(r#""fails": true, "refuses": ["data_lost", "weakens"]"#, &refused), [""; 0]);
        assert_eq!(
            found(r#""fails": true, "refuses": ["data"]"#, &refused),
            [r#"not refused with data, but with {"data_lost", "weakens"}"#]
        );
    }

    #[test]
    fn another_failure_is_found_by_its_kind() {
        let failed = Observed { exit_code: 2, stdout: "    error:\n        kind: auth\n".into(), ..observed() };
        assert_eq!(found(r#""fails": true, "refuses": ["auth"]"#, &failed), [""; 0]);
        assert_eq!(
            found(r#""fails": true, "refuses": ["io"]"#, &failed),
            [r#"not refused with io, but with {"auth"}"#]
        );
    }

    #[test]
    fn a_green_run_has_no_undefined_variable() {
        let ignored = Observed { stdout: "'_etcd_a' is undefined\n...ignoring".into(), ..observed() };
        assert_eq!(found(r#""fails": false"#, &ignored), ["must not be in the output: ' is undefined"]);
    }
}
