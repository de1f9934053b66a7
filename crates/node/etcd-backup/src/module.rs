//! The work of the Ansible module `etcd_backup`.
//!
//! The program runs as a service, so that it comes to its end whatever becomes of the connection. What came of it is in the
//! status files, which both sides read with the types of [`etcd_facts::backup`].

use crate::config::Config;
use crate::desired::DesiredCopies;
use crate::drill::{drill_file, drill_status};
use crate::status::backup_status;
use crate::stored::list;
use crate::untried::check_destinations;
use etcd_errors::{Failure, Fault, Playbook, refused};
use etcd_facts::backup::{Backup, Status};
use etcd_facts::{Context, Outcome};
use etcd_os::systemd;
use secrecy::{ExposeSecret, SecretString};
use serde::Deserialize;
use serde_json::Value;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// What is to be done.
#[derive(Debug, Deserialize)]
pub struct Params {
    state: State,
    config: PathBuf,
    path: Option<PathBuf>,
    origin: Option<String>,
    copy_to: Vec<Value>,
    dir: Option<PathBuf>,
    credentials: Option<SecretString>,
    timeout: u64,
}

impl Params {
    fn desired(&self) -> Result<DesiredCopies, Failure> {
        // Installed keys stay if the inventory has none.
        let installed = std::fs::read_to_string(etcd_facts::BACKUP_CREDENTIALS).ok();
        let given = self.credentials.as_ref().map(ExposeSecret::expose_secret).filter(|keys| *keys != "[]");
        let credentials = given.or(installed.as_deref()).unwrap_or("[]");
        DesiredCopies::read(&self.copy_to, credentials, Duration::from_secs(self.timeout))
    }
}

#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
enum State {
    Taken,
    Drilled,
    Listed,
    Checked,
}

/// Does what the parameters ask for or, in check mode, predicts it.
pub fn run(params: Params, context: &Context) -> Result<Outcome, Failure> {
    run_with(&params, context.check_mode, systemd::systemctl)
}

fn run_with(
    params: &Params,
    check_mode: bool,
    systemctl: impl Fn(&[&str]) -> Result<String, Failure>,
) -> Result<Outcome, Failure> {
    let predicted = |message: &str| Ok::<_, Failure>(Outcome::new(false).with("message", message));
    match params.state {
        State::Taken if check_mode => {
            let warnings = params.desired()?.predict(Config::read(&params.config).ok().as_ref())?;
            let message = "one member would take a backup, unless each destination has one that is younger than etcd_backup_window";
            Ok(Outcome { warnings, ..predicted(message)? })
        }
        State::Checked => {
            let warnings = params.desired()?.check(params.dir.as_deref(), &params.config, false)?;
            Ok(Outcome { warnings, ..Outcome::new(false) })
        }
        State::Drilled if check_mode => predicted("the newest snapshot would be restored on a scratch server"),
        State::Taken => {
            let config = read(&params.config)?;
            let ended = start("etcd-backup", &systemctl, || backup_status(&config));
            let status = ended.map_err(|failure| failure.context(format_args!("no backup on {}", config.member)))?;
            // Others may have taken it, or this member an earlier one.
            let took = |last: &Backup| last.member == status.member && last.begun_at == status.last_attempt;
            let changed = status.last.as_ref().is_some_and(took);
            let warnings = if changed { Vec::new() } else { check_destinations(&config, status.last.as_ref())? };
            Ok(Outcome { warnings, ..Outcome::new(changed) }
                .with("message", status.message)
                .with("backup", status.last))
        }
        State::Drilled => {
            let config = read(&params.config)?;
            if let Some(path) = &params.path {
                let (message, drill) =
                    drill_file(&config, path, params.origin.as_deref().unwrap_or(&path.to_string_lossy()))?;
                return Ok(Outcome::new(false).with("message", message).with("drill", drill));
            }
            let ended = start("etcd-drill", &systemctl, || drill_status(&config));
            let status =
                ended.map_err(|failure| failure.context(format_args!("the drill on {} failed", config.member)))?;
            Ok(Outcome::new(false).with("message", status.message).with("drill", status.last))
        }
        State::Listed => Ok(Outcome::new(false).with("snapshots", list(&read(&params.config)?)?)),
    }
}

fn read(path: &Path) -> Result<Config, Failure> {
    if path.exists() {
        return Config::read(path);
    }
    Err(refused!(BackupImpossible, backup = Playbook::Backup;
        "there is no {}: backups are not set up on this host ({backup} does that), or its member was removed, which \
         leaves its snapshots in etcd_backup_dir", path.display()))
}

/// Starts a service that runs once, waits for its end, and returns what it has written down.
fn start<T>(
    name: &str,
    systemctl: impl Fn(&[&str]) -> Result<String, Failure>,
    status: impl Fn() -> Option<Status<T>>,
) -> Result<Status<T>, Failure> {
    let before = status().map(|status| status.last_attempt);
    let ended = systemctl(&["start", &format!("{name}.service")]);
    let mut failure = match (ended, status()) {
        (Ok(_), Some(after)) => return Ok(after),
        (Ok(_), None) => Failure::new(Fault::Io, "its status file cannot be read"),
        (Err(failure), Some(Status { error: Some(error), last_attempt, .. }))
            if Some(&last_attempt) != before.as_ref() =>
        {
            Failure { msg: error, ..failure }
        }
        // Killed, or never begun: what can be read is of an earlier run.
        (Err(failure), _) => failure,
    };
    failure.msg.push_str(&format!("; more is in its journal: journalctl -u {name}"));
    Err(failure)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use std::fs;
    use tempfile::TempDir;
    use test_case::test_case;

    const EARLIER: &str = "2026-01-02T03:04:05Z";
    const NOW: &str = "2026-01-02T04:04:05Z";

    /// A host whose program is set up, and has run before.
    fn host() -> TempDir {
        let host = tempfile::tempdir().unwrap();
        let config = json!({ "cluster": "main", "member": "etcd-1", "endpoints": ["https://10.0.0.1:2379"],
            "dir": host.path().join("backups"), "status_dir": host.path() });
        fs::write(host.path().join("backup.json"), config.to_string()).unwrap();
        write(&host, EARLIER, Some("of an earlier run"), "etcd-1");
        host
    }

    /// Writes what the program would.
    fn write(host: &TempDir, begun_at: &str, error: Option<&str>, taker: &str) {
        let text = String::new;
        let last = Backup {
            cluster_version: None,
            cluster: "main".into(),
            cluster_id: "7".into(),
            member: taker.into(),
            begun_at: begun_at.into(),
            taken_at: begun_at.into(),
            finished_at: begun_at.into(),
            path: text(),
            size: 1,
            sha256: text(),
            revision: 1,
            verified: true,
            copies: Vec::new(),
            fingerprints: Vec::new(),
            warnings: Vec::new(),
            ended_copies: Vec::new(),
            deleted: Vec::new(),
        };
        let status = Status {
            destinations: Vec::new(),
            cluster: "main".into(),
            member: "etcd-1".into(),
            last_attempt: begun_at.into(),
            last_run_success: error.is_none(),
            message: error.is_none().then(|| format!("{taker} took it")),
            error: error.map(ToOwned::to_owned),
            damaged: false,
            last: Some(last),
        };
        fs::write(host.path().join("status.json"), serde_json::to_string(&status).unwrap()).unwrap();
    }

    fn params(state: State, config: &Path) -> Params {
        Params {
            state,
            config: config.into(),
            path: None,
            origin: None,
            copy_to: Vec::new(),
            dir: None,
            credentials: None,
            timeout: 60,
        }
    }

    fn call(host: &TempDir, state: State, systemctl: impl Fn() -> Result<String, Failure>) -> Result<Outcome, Failure> {
        let params = params(state, &host.path().join("backup.json"));
        run_with(&params, false, |words| {
            assert_eq!(words, ["start", "etcd-backup.service"]);
            systemctl()
        })
    }

    fn failed() -> Result<String, Failure> {
        Err(Failure::new(Fault::Io, "the job failed"))
    }

    #[test_case("etcd-1", true; "this member")]
    #[test_case("etcd-2", false; "another one")]
    fn who_took_it_has_changed_something(taker: &str, changed: bool) {
        let host = host();
        let outcome = call(&host, State::Taken, || {
            write(&host, NOW, None, taker);
            Ok(String::new())
        });
        let outcome = outcome.unwrap();
        assert_eq!((outcome.changed, &outcome.values["backup"]["member"]), (changed, &json!(taker)));
        assert_eq!(outcome.values["message"], format!("{taker} took it"));
    }

    #[test_case(false; "a new destination")]
    #[test_case(true; "one that another member reaches")]
    fn a_member_that_takes_no_backup_checks_its_destinations(copied: bool) {
        let host = host();
        let edit = |name: &str, change: &dyn Fn(&mut Value)| {
            let mut value = serde_json::from_slice(&fs::read(host.path().join(name)).unwrap()).unwrap();
            change(&mut value);
            fs::write(host.path().join(name), value.to_string()).unwrap();
        };
        edit("backup.json", &|config| config["copy_to"] = json!([host.path()]));
        write(&host, NOW, None, "etcd-2");
        edit("status.json", &|status| {
            status["last"]["copies"] = json!(Vec::from_iter(copied.then(|| host.path().join("a.db"))));
        });
        let result = call(&host, State::Taken, || Ok(String::new()));
        assert_eq!(result.is_ok(), copied);
        let told = result.map_or_else(|failure| failure.msg, |outcome| outcome.warnings.join(""));
        assert!(told.starts_with("the backups of etcd-1 will fail: nothing is mounted on "), "{told}");
    }

    #[test_case("", false, "nothing is mounted on"; "no mount")]
    #[test_case("backup.json/copies", true, "Not a directory"; "below a file")]
    fn check_mode_predicts_a_copy_that_fails_which_is_installed_nevertheless(path: &str, anywhere: bool, cause: &str) {
        let host = host();
        let copy_to = vec![json!({ "path": host.path().join(path), "anywhere": anywhere })];
        let taken = Params { copy_to, ..params(State::Taken, &host.path().join("backup.json")) };
        let failure = run_with(&taken, true, |_| panic!("nothing is started")).unwrap_err();
        assert!(failure.msg.contains(cause), "{failure}");
        assert!(run_with(&Params { state: State::Checked, ..taken }, false, |_| panic!("nothing is started")).is_ok());
    }

    #[test]
    fn a_destination_that_the_inventory_lacks_is_named() {
        let host = host();
        let path = host.path().join("backup.json");
        let mut config: Value = serde_json::from_slice(&fs::read(&path).unwrap()).unwrap();
        config["copy_to"] = json!(["/mnt/kept", "/mnt/dropped"]);
        fs::write(&path, config.to_string()).unwrap();
        let checked = Params { copy_to: vec![json!("/mnt/kept")], ..params(State::Checked, &path) };
        let warnings = run_with(&checked, false, |_| panic!("nothing is started")).unwrap().warnings;
        assert!(matches!(&warnings[..], [one] if one.starts_with("copies to /mnt/dropped end")), "{warnings:?}");
    }

    #[test]
    fn a_failure_says_why() {
        let host = host();
        let earlier = call(&host, State::Taken, failed).unwrap_err();
        let wanted = "no backup on etcd-1: the job failed; more is in its journal: journalctl -u etcd-backup";
        assert_eq!(earlier.msg, wanted, "what an earlier run has left is not told");
        let own = call(&host, State::Taken, || {
            write(&host, NOW, Some("no room"), "etcd-2");
            failed()
        });
        assert!(own.unwrap_err().msg.starts_with("no backup on etcd-1: no room; more is in "));
    }

    #[test]
    fn what_cannot_be_read_is_no_backup() {
        let host = host();
        let failure = call(&host, State::Taken, || {
            fs::write(host.path().join("status.json"), r#"{"last_run_success": true}"#).unwrap();
            Ok(String::new())
        });
        assert!(failure.unwrap_err().msg.contains("cannot be read"));
    }

    #[test]
    fn lists_what_there_is() {
        let host = host();
        let outcome = call(&host, State::Listed, || panic!("nothing is started")).unwrap();
        let listed = &outcome.values["snapshots"];
        assert_eq!((&listed["newest"], &listed["last"]["member"]), (&Value::Null, &json!("etcd-1")));
        fs::remove_file(host.path().join("backup.json")).unwrap();
        let failure = call(&host, State::Listed, || panic!("nothing is started")).unwrap_err();
        assert!(failure.msg.contains("backups are not set up on this host"), "{failure}");
    }

    #[test_case(State::Taken)]
    #[test_case(State::Drilled)]
    fn check_mode_starts_nothing_and_needs_nothing(state: State) {
        let params = params(state, Path::new("/nowhere"));
        let outcome = run_with(&params, true, |_| panic!("nothing is started")).unwrap();
        assert!(!outcome.changed && outcome.values["message"].as_str().unwrap().contains(" would "));
    }
}
