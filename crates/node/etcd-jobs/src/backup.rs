//! What backups need beyond their row of the table: keys for object stores, and destinations that can work.

use crate::installed::InstalledJobs;
use crate::settings::{Settings, Values};
use etcd_backup_program::DesiredCopies;
use etcd_errors::Failure;
use etcd_facts::{BACKUP_CREDENTIALS, File, Job, JobRun};
use serde_json::Value;
use std::time::Duration;

/// For how many seconds a store that does not answer may delay the status, or a run that is about the members.
const PATIENCE: u64 = 20;

/// The file with the keys, from `etcd_backup_credentials` as JSON. `None` if it stays as it is.
pub(crate) fn credentials(given: Option<&str>, settings: &Settings) -> Result<Option<File>, Failure> {
    let Some(given) = given else { return Ok(ends_use_of_keys(settings).then(File::no_backup_credentials)) };
    let keys: Value = serde_json::from_str(given).unwrap_or_default();
    if let Some(reason) = keys["unreadable"].as_str() {
        return Err(Failure::invalid_option(format!(
            "etcd_backup_credentials cannot be read ({reason}): correct that"
        )));
    }
    let same =
        installed_credentials().filter(|text| serde_json::from_str(text).is_ok_and(|present: Value| present == keys));
    Ok(Some(File::secret(BACKUP_CREDENTIALS, same.unwrap_or_else(|| format!("{}\n", given.trim_end())))))
}

/// Whether the run changes the destinations to some of which none needs keys.
fn ends_use_of_keys(settings: &Settings) -> bool {
    settings.changed.iter().any(|name| name == "etcd_backup_copy_to")
        && !DesiredCopies::need_login(&settings.values.copy_to)
}

fn installed_credentials() -> Option<String> {
    std::fs::read_to_string(BACKUP_CREDENTIALS).ok()
}

/// Refuses a new destination that would get unencrypted copies.
pub(crate) fn check_encryption(values: &Values, installed: &InstalledJobs) -> Result<(), Failure> {
    let settings = installed.settings(Job::Backup).unwrap_or_default();
    let copy_to = settings.get("copy_to").and_then(Value::as_array).map(Vec::as_slice).unwrap_or_default();
    etcd_backup_program::exposure::refuse_exposed_variable(&values.copy_to, copy_to)
}

/// Refuses destinations that could only fail. Returns warnings.
pub(crate) fn check(values: &Values, credentials: Option<&str>, run: JobRun) -> Result<Vec<String>, Failure> {
    let timeout = values.timeout.unwrap_or(PATIENCE);
    let timeout = if run == JobRun::OwnRole { timeout } else { timeout.min(PATIENCE) };
    let kept = installed_credentials();
    let keys = credentials.or(kept.as_deref()).unwrap_or("[]");
    let desired = DesiredCopies::read(&values.copy_to, keys, Duration::from_secs(timeout))?;
    // The job's own role tries them with its first backup.
    desired.check(values.dir.as_deref(), &Job::Backup.settings_file(), run != JobRun::OwnRole)
}
