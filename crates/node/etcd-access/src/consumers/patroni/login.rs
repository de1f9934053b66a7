//! Whether Patroni's release can log in. Old ones read the members without a login, and do so only when they start.

use super::{file, query};
use crate::consumers::consumer::Consumer;
use etcd_config::upgrade::{newer_patroni, wants_logins};
use etcd_config::version::Version;
use etcd_os::log::Logged;
use etcd_os::programs;
use serde_json::Value;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    Stopped,
    Paused,
    Running,
}

/// A Patroni whose file gets a login.
#[derive(Debug)]
struct Patroni<'a> {
    name: &'a str,
    release: Version,
    state: State,
    /// The section `etcd3` of its file before that.
    section: Value,
}

/// Checks a Patroni whose file is about to change. `etcd` is the newest release of the members, if it is known. Returns a warning.
///
/// # Errors
///
/// Why a running one would demote PostgreSQL.
pub(crate) fn check(consumer: &Consumer, etcd: Option<Version>) -> Result<Option<String>, String> {
    let patroni = consumer.has_password().then(|| Patroni::observe(consumer)).flatten();
    patroni.map_or(Ok(None), |patroni| patroni.check(etcd))
}

impl<'a> Patroni<'a> {
    fn observe(consumer: &'a Consumer) -> Option<Self> {
        let (release, state) = match query(consumer, "/patroni") {
            Some(answer) => (
                answer["patroni"]["version"].as_str()?.parse().ok()?,
                if answer["pause"] == true { State::Paused } else { State::Running },
            ),
            // The controller's Patroni says nothing about that of another host.
            None if consumer.hosts.is_empty() => return None,
            None => (installed()?, State::Stopped),
        };
        Some(Self { name: &consumer.name, release, state, section: file(consumer)["etcd3"].take() })
    }

    fn check(&self, etcd: Option<Version>) -> Result<Option<String>, String> {
        let Self { name, release, state, section } = self;
        let Some(least) = newer_patroni(*release) else { return Ok(None) };
        // With proxies, it never reads the members.
        if let Some(etcd) = etcd.filter(|etcd| wants_logins(*etcd) && section["use_proxies"] != true) {
            let problem = format!(
                "Patroni {release} of {name} cannot use etcd {etcd} with authentication, because it reads the members without a login: upgrade it to {least} first"
            );
            return if *state == State::Stopped { Ok(Some(problem)) } else { Err(problem) };
        }
        let cause = format!("Patroni {release} of {name} may log in only when it starts");
        match state {
            _ if !section.is_object() || !section["username"].is_null() => Ok(None),
            State::Stopped => Ok(None),
            State::Paused => Ok(Some(format!(
                "{cause}: after this run, restart Patroni on each host, and only then run patronictl resume"
            ))),
            State::Running => Err(format!(
                "{cause}, and would demote PostgreSQL once a login is required: upgrade it to {least}; or run patronictl pause, this command again, restart Patroni on each host, and run patronictl resume"
            )),
        }
    }
}

/// The release of the host's Patroni, which prints `patroni 4.1.1`.
fn installed() -> Option<Version> {
    let output = programs::command("patroni").arg("--version").logged().output().ok()?;
    String::from_utf8_lossy(&output.stdout).split_whitespace().last()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use test_case::test_case;

    fn verdict(release: &str, etcd: &str, state: State, section: Value) -> String {
        let patroni = Patroni { name: "pg", release: release.parse().unwrap(), state, section };
        match patroni.check(etcd.parse().ok()) {
            Ok(None) => "fine".to_owned(),
            Ok(Some(warning)) => format!("warning: {warning}"),
            Err(problem) => format!("refused: {problem}"),
        }
    }

    #[test_case("3.0.2", "3.5.28", State::Running, "refused: Patroni 3.0.2 of pg cannot use etcd 3.5.28")]
    #[test_case("4.1.0", "3.6.9", State::Paused, "refused: Patroni 4.1.0 of pg cannot use etcd 3.6.9")]
    #[test_case("4.0.7", "3.7.0", State::Stopped, "warning: Patroni 4.0.7 of pg cannot use etcd 3.7.0")]
    #[test_case("4.0.8", "3.7.0", State::Running, "fine")]
    #[test_case("3.0.2", "3.5.27", State::Running, "refused: Patroni 3.0.2 of pg may log in only")]
    #[test_case("3.0.2", "3.5.27", State::Paused, "warning: Patroni 3.0.2 of pg may log in only")]
    #[test_case("3.0.2", "3.5.27", State::Stopped, "fine")]
    #[test_case("3.0.2", "", State::Running, "refused: Patroni 3.0.2 of pg may log in only"; "an unknown etcd")]
    fn a_first_login_depends_on_both_releases(release: &str, etcd: &str, state: State, wanted: &str) {
        let found = verdict(release, etcd, state, json!({ "hosts": ["a"] }));
        assert!(found.starts_with(wanted), "{found}");
    }

    #[test]
    fn an_old_release_that_has_a_login_needs_an_old_etcd_or_proxies() {
        let running = |etcd, section| verdict("3.0.2", etcd, State::Running, section);
        assert_eq!(running("3.5.16", json!({ "username": "pg" })), "fine");
        assert_eq!(running("3.6.9", json!({ "username": "pg", "use_proxies": true })), "fine");
        assert!(running("3.6.9", json!({ "username": "pg" })).ends_with("upgrade it to 3.3.9 first"));
    }
}
