//! Starts the program's services for a playbook, and reads their status.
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
use etcd_facts::Outcome;
use etcd_facts::backup::{Backup, JobStatus, Listing};
use etcd_os::systemd;
use secrecy::{ExposeSecret, SecretString};
use serde::Deserialize;
use serde_json::Value;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// The settings file of the job, the destinations of the inventory, and the file for a drill.
#[derive(Debug, Deserialize)]
pub struct BackupRequest {
    config: PathBuf,
    path: Option<PathBuf>,
    origin: Option<String>,
    copy_to: Vec<Value>,
    credentials: Option<SecretString>,
    timeout: u64,
}

impl BackupRequest {
    /// Has one member take a backup or, in check mode, predicts whether its copies would fail. Returns a sentence for the user.
    pub fn take(&self, check_mode: bool) -> Result<Outcome<Option<String>>, Failure> {
        self.take_with(check_mode, systemd::systemctl)
    }

    fn take_with(
        &self,
        check_mode: bool,
        systemctl: impl Fn(&[&str]) -> Result<String, Failure>,
    ) -> Result<Outcome<Option<String>>, Failure> {
        if check_mode {
            let warnings = self.desired()?.predict(Config::read(&self.config).ok().as_ref())?;
            let message = "one member would take a backup, unless each destination has one that is younger than etcd_backup_window";
            return Ok(Outcome { warnings, ..Outcome::of(false, Some(message.to_owned())) });
        }

        let config = read(&self.config)?;
        let ended = start("etcd-backup", &systemctl, || backup_status(&config));
        let status = ended.map_err(|failure| failure.context(format_args!("no backup on {}", config.member)))?;

        // Others may have taken it, or this member an earlier one.
        let took = |last: &Backup| last.member == status.member && last.begun_at == status.last_attempt;
        let changed = status.last.as_ref().is_some_and(took);
        let warnings = if changed { Vec::new() } else { check_destinations(&config, status.last.as_ref())? };
        Ok(Outcome { warnings, ..Outcome::of(changed, status.message) })
    }

    /// Restores the file of the request, or else the newest snapshot, on a scratch server. Returns a sentence for the user.
    pub fn drill(&self, check_mode: bool) -> Result<Option<String>, Failure> {
        if check_mode {
            return Ok(Some("the newest snapshot would be restored on a scratch server".to_owned()));
        }

        let config = read(&self.config)?;
        if let Some(path) = &self.path {
            let (message, _) = drill_file(&config, path, self.origin.as_deref().unwrap_or(&path.to_string_lossy()))?;
            return Ok(Some(message));
        }
        let ended = start("etcd-drill", systemd::systemctl, || drill_status(&config));
        let status = ended.map_err(|failure| failure.context(format_args!("the drill on {} failed", config.member)))?;
        Ok(status.message)
    }

    /// The newest undamaged snapshot on this host.
    pub fn list(&self) -> Result<Listing, Failure> {
        list(&read(&self.config)?)
    }

    fn desired(&self) -> Result<DesiredCopies, Failure> {
        // Installed keys stay if the inventory has none.
        let installed = std::fs::read_to_string(etcd_facts::BACKUP_CREDENTIALS).ok();
        let given = self.credentials.as_ref().map(ExposeSecret::expose_secret).filter(|keys| *keys != "[]");
        let credentials = given.or(installed.as_deref()).unwrap_or("[]");
        DesiredCopies::read(&self.copy_to, credentials, Duration::from_secs(self.timeout))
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
    status: impl Fn() -> Option<JobStatus<T>>,
) -> Result<JobStatus<T>, Failure> {
    let before = status().map(|status| status.last_attempt);
    let ended = systemctl(&["start", &format!("{name}.service")]);
    let mut failure = match (ended, status()) {
        (Ok(_), Some(after)) => return Ok(after),
        (Ok(_), None) => Failure::new(Fault::Io, "its status file cannot be read"),
        (Err(failure), Some(JobStatus { error: Some(error), last_attempt, .. }))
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
        let status = JobStatus {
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

    fn request(config: &Path) -> BackupRequest {
        BackupRequest {
            config: config.into(),
            path: None,
            origin: None,
            copy_to: Vec::new(),
            credentials: None,
            timeout: 60,
        }
    }

    fn take(
        host: &TempDir,
        systemctl: impl Fn() -> Result<String, Failure>,
    ) -> Result<Outcome<Option<String>>, Failure> {
        request(&host.path().join("backup.json")).take_with(false, |words| {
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
        let outcome = take(&host, || {
            write(&host, NOW, None, taker);
            Ok(String::new())
        });
        let outcome = outcome.unwrap();
        assert_eq!(outcome.changed, changed);
        assert_eq!(outcome.values.unwrap(), format!("{taker} took it"));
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
        let result = take(&host, || Ok(String::new()));
        assert_eq!(result.is_ok(), copied);
        let told = result.map_or_else(|failure| failure.msg, |outcome| outcome.warnings.join(""));
        assert!(told.starts_with("the backups of etcd-1 will fail: nothing is mounted on "), "{told}");
    }

    #[test_case("", false, "nothing is mounted on"; "no mount")]
    #[test_case("backup.json/copies", true, "Not a directory"; "below a file")]
    fn check_mode_predicts_a_copy_that_fails_which_is_installed_nevertheless(path: &str, anywhere: bool, cause: &str) {
        let host = host();
        let copy_to = vec![json!({ "path": host.path().join(path), "anywhere": anywhere })];
        let taken = BackupRequest { copy_to, ..request(&host.path().join("backup.json")) };
        let failure = taken.take_with(true, |_| panic!("nothing is started")).unwrap_err();
        assert!(failure.msg.contains(cause), "{failure}");
        assert!(taken.desired().unwrap().check(None, &taken.config, false).is_ok());
    }

    #[test]
    fn a_destination_that_the_inventory_lacks_is_named() {
        let host = host();
        let path = host.path().join("backup.json");
        let mut config: Value = serde_json::from_slice(&fs::read(&path).unwrap()).unwrap();
        config["copy_to"] = json!(["/mnt/kept", "/mnt/dropped"]);
        fs::write(&path, config.to_string()).unwrap();
        let checked = BackupRequest { copy_to: vec![json!("/mnt/kept")], ..request(&path) };
        let warnings = checked.desired().unwrap().check(None, &path, false).unwrap();
        assert!(matches!(&warnings[..], [one] if one.starts_with("copies to /mnt/dropped end")), "{warnings:?}");
    }

    #[test]
    fn a_failure_says_why() {
        let host = host();
        let earlier = take(&host, failed).unwrap_err();
        let wanted = "no backup on etcd-1: the job failed; more is in its journal: journalctl -u etcd-backup";
        assert_eq!(earlier.msg, wanted, "what an earlier run has left is not told");
        let own = take(&host, || {
            write(&host, NOW, Some("no room"), "etcd-2");
            failed()
        });
        assert!(own.unwrap_err().msg.starts_with("no backup on etcd-1: no room; more is in "));
    }

    #[test]
    fn what_cannot_be_read_is_no_backup() {
        let host = host();
        let failure = take(&host, || {
            fs::write(host.path().join("status.json"), r#"{"last_run_success": true}"#).unwrap();
            Ok(String::new())
        });
        assert!(failure.unwrap_err().msg.contains("cannot be read"));
    }

    #[test]
    fn lists_what_there_is() {
        let host = host();
        let request = request(&host.path().join("backup.json"));
        let listed = json!(request.list().unwrap());
        assert_eq!((&listed["newest"], &listed["last"]["member"]), (&Value::Null, &json!("etcd-1")));
        fs::remove_file(host.path().join("backup.json")).unwrap();
        let failure = request.list().unwrap_err();
        assert!(failure.msg.contains("backups are not set up on this host"), "{failure}");
    }

    #[test]
    fn check_mode_starts_nothing_and_needs_nothing() {
        let request = request(Path::new("/nowhere"));
        let taken = request.take_with(true, |_| panic!("nothing is started")).unwrap();
        assert!(!taken.changed && taken.values.unwrap().contains(" would "));
        assert!(request.drill(true).unwrap().unwrap().contains(" would "));
    }
}
