//! What backups need beyond their row of the table: keys for object stores, and destinations that can work.

use crate::values::Values;
use ansible_protocol::Failure;
use etcd_backup_program::DesiredCopies;
use etcd_facts::{BACKUP_CREDENTIALS, File, Job, JobRun};
use serde_json::Value;
use std::time::Duration;

/// For how many seconds a store that does not answer may delay the status, or a run that is about the members.
const PATIENCE: u64 = 20;

/// The file with the keys, from `etcd_backup_credentials` as JSON. `None` if it stays as it is.
pub(crate) fn credentials(given: Option<&str>, run: JobRun) -> Result<Option<File>, Failure> {
    let Some(given) = given else { return Ok((run == JobRun::OwnRole).then(File::no_backup_credentials)) };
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

fn installed_credentials() -> Option<String> {
    std::fs::read_to_string(BACKUP_CREDENTIALS).ok()
}

/// Refuses destinations that could only fail. Returns warnings.
pub(crate) fn check(values: &Values, credentials: Option<&str>, run: JobRun) -> Result<Vec<String>, Failure> {
    let timeout = values.timeout.unwrap_or(PATIENCE);
    let (kept, timeout) =
        if run == JobRun::OwnRole { (None, timeout) } else { (installed_credentials(), timeout.min(PATIENCE)) };
    let desired = DesiredCopies::read(
        &values.copy_to,
        credentials.or(kept.as_deref()).unwrap_or("[]"),
        Duration::from_secs(timeout),
    )?;
    // The job's own role tries them with its first backup.
    desired.check(values.dir.as_deref(), &Job::Backup.settings_file(), run != JobRun::OwnRole)
}
