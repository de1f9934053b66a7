//! Checks the destinations of an inventory before they are installed.
//!
//! Settings that can never work are refused, and so are those that would end copies that work. A destination that is only out of
//! reach is installed, because the members need their own snapshots meanwhile.

use crate::config::Config;
use crate::destinations::is_no_copy;
use crate::status::backup_status;
use crate::untried::{copy_in, probe};
use etcd_errors::{Failure, Findings, refusal};
use etcd_stores::{Credentials, Destination, Store, StoreAccess, read_destinations};
use serde_json::Value;
use std::path::Path;
use std::time::Duration;

/// The destinations, and their keys.
pub struct DesiredCopies {
    copy_to: Vec<Destination>,
    credentials: Vec<Credentials>,
    timeout: Duration,
}

impl DesiredCopies {
    /// Parses `etcd_backup_copy_to`, and the content of the file with the keys, as the backups will.
    ///
    /// # Errors
    ///
    /// Refuses all that cannot be used.
    pub fn read(copy_to: &[Value], credentials: &str, timeout: Duration) -> Result<Self, Failure> {
        let (copy_to, mut problems) = read_destinations("etcd_backup_copy_to", copy_to);
        problems.extend(copy_to.iter().filter_map(|destination| destination.check_recipients().err()));
        let credentials = Credentials::parse(credentials.as_bytes());
        for Destination { place, .. } in copy_to.iter().filter(|destination| destination.place.is_bucket()) {
            let keys = if place.takes_login() { credentials.as_deref().map_err(Failure::clone) } else { Ok(&[][..]) };
            let store = keys.and_then(|keys| etcd_stores::open(place, StoreAccess::new(keys, timeout)));
            problems.extend(store.err().map(|failure| failure.msg));
        }
        problems.dedup();
        refuse(problems)?;
        Ok(Self { copy_to, credentials: credentials.unwrap_or_default(), timeout })
    }

    /// Whether any of these items of `etcd_backup_copy_to` is a bucket that works only with given keys.
    #[must_use]
    pub fn need_login(copy_to: &[Value]) -> bool {
        let mut destinations = copy_to.iter().filter_map(|item| Destination::read(item).ok());
        destinations.any(|Destination { place, .. }| place.needs_login())
    }

    /// Checks the destinations before they replace those in the file `config`. Returns warnings about dropped ones, and about new
    /// directories that take no copy. With `tries_buckets`, also about new buckets that cannot be listed.
    ///
    /// # Errors
    ///
    /// Refuses a destination that is `dir`, and those of [`Self::check_against`].
    pub fn check(&self, dir: Option<&Path>, config: &Path, tries_buckets: bool) -> Result<Vec<String>, Failure> {
        dir.iter().try_for_each(|dir| self.check_apart_from(dir))?;
        let Ok(installed) = Config::read(config) else { return Ok(self.unusable(&[], tries_buckets)) };
        self.check_against(&installed)?;
        Ok([self.dropped_from(&installed), self.unusable(&installed.copy_to, tries_buckets)].concat())
    }

    /// The first backup may be days away. The mounts of installed ones are left alone, because one may hang.
    fn unusable(&self, installed: &[Destination], tries_buckets: bool) -> Vec<String> {
        let new = self.copy_to.iter().filter(|new| installed.iter().all(|old| old.place != new.place));
        let tried = new.filter(|new| new.place.directory().is_some() || tries_buckets && new.place.is_bucket());
        let failures = tried.filter_map(|new| probe(new, &self.credentials, self.timeout).err());
        failures.map(|failure| format!("backups will fail until etcd_backup_copy_to works: {failure}")).collect()
    }

    /// Refuses a destination that is this directory of the member's own snapshots.
    fn check_apart_from(&self, own: &Path) -> Result<(), Failure> {
        refuse(self.copy_to.iter().filter_map(|destination| is_no_copy(&destination.place, own)))
    }

    /// Refuses new settings of a bucket that do not work, if they replace some that do.
    ///
    /// # Errors
    ///
    /// The refusal.
    pub fn check_against(&self, installed: &Config) -> Result<(), Failure> {
        let Ok(keys) = installed.credentials() else { return Ok(()) };
        let replaced: Vec<_> = self.only_in(&installed.copy_to, &self.copy_to, &keys).collect();
        if replaced.is_empty() {
            return Ok(());
        }
        let mut new = self.only_in(&self.copy_to, &installed.copy_to, &keys);
        let Some(failure) = new.find_map(|new| self.try_copy(new, &self.credentials).err()) else {
            return Ok(());
        };
        let working = replaced.into_iter().find(|old| self.try_copy(old, &keys).is_ok());
        refuse(working.map(|old| {
            format!(
                "{} reaches {} with its installed settings, but with the new ones it {failure}",
                installed.member, old.place
            )
        }))
    }

    /// Fails unless a bucket can be listed, and accepts an upload.
    fn try_copy(&self, destination: &Destination, keys: &[Credentials]) -> Result<(), Failure> {
        probe(destination, keys, self.timeout)?;
        self.store(destination, keys)?.check_writable()
    }

    fn store(&self, destination: &Destination, keys: &[Credentials]) -> Result<Box<dyn Store>, Failure> {
        etcd_stores::open(&destination.place, StoreAccess::new(keys, self.timeout))
    }

    /// Warns of each installed destination that gets no more copies.
    fn dropped_from(&self, installed: &Config) -> Vec<String> {
        let desired: Vec<String> = self.copy_to.iter().map(|destination| destination.place.to_string()).collect();
        let places = installed.copy_to.iter().map(|destination| destination.place.to_string());
        let warning = |place| {
            format!(
                "copies to {place} end, because etcd_backup_copy_to no longer has it, or only with read_only; if they should go on, correct that and run this again"
            )
        };
        places.filter(|place| !desired.contains(place)).map(warning).collect()
    }

    /// The buckets of one list that the other does not have with the same settings and keys.
    fn only_in<'a>(
        &'a self,
        some: &'a [Destination],
        others: &'a [Destination],
        installed_keys: &'a [Credentials],
    ) -> impl Iterator<Item = &'a Destination> {
        some.iter().filter(|one| one.place.is_bucket()).filter(move |one| {
            !others.iter().any(|other| other.place == one.place)
                || !Credentials::are_same(&self.credentials, installed_keys, &one.place)
        })
    }

    /// Predicts the copies of a backup. Returns warnings.
    ///
    /// # Errors
    ///
    /// Fails for a destination that this host does not reach, unless the last backup shows that another member does.
    pub fn predict(&self, installed: Option<&Config>) -> Result<Vec<String>, Failure> {
        let status = installed.and_then(backup_status);
        let by_other = status.and_then(|status| status.last.filter(|last| last.member != status.member));
        let mut warnings = Vec::new();
        for destination in &self.copy_to {
            match probe(destination, &self.credentials, self.timeout) {
                Ok(_) => warnings.extend(self.store(destination, &self.credentials)?.retention_warning()),
                Err(failure) => {
                    let failure = failure.context("this host would not copy its snapshots");
                    if by_other.as_ref().and_then(|last| copy_in(last, destination)).is_none() {
                        return Err(failure);
                    }
                    warnings.push(failure.msg);
                }
            }
        }
        Ok(warnings)
    }
}

fn refuse(problems: impl IntoIterator<Item = String>) -> Result<(), Failure> {
    let problems = problems.into_iter().map(|problem| refusal!(InvalidVariable, ""; "{problem}")).collect();
    Findings { problems, ..Findings::default() }.report()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use test_case::test_case;

    const RECIPIENT: &str = "age1t84tanswr9sv7m5tp8lru6v03xs5lpllucmpj6g6c52x7lutrggs0cyrvq";
    const KEYS: &str = r#"[{"access_key_id": "id", "secret_access_key": "SECRET"}]"#;

    /// Nothing connects to it.
    fn read(more: Value, keys: &str) -> Result<DesiredCopies, Failure> {
        let mut item = json!({ "path": "s3://b", "endpoint": "http://127.0.0.1:1", "recipients": RECIPIENT });
        item.as_object_mut().unwrap().extend(more.as_object().cloned().unwrap());
        DesiredCopies::read(&[item], keys, Duration::from_secs(1))
    }

    #[test_case(json!({ "recipients": RECIPIENT.replace('q', "p") }), KEYS, "is no public key of age"; "a wrong letter")]
    #[test_case(json!({ "recipients": [RECIPIENT, &RECIPIENT[..61]] }), KEYS, "is no public key of age"; "a missing letter")]
    #[test_case(json!({ "ca": "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----" }), KEYS, "its ca is not valid"; "no certificate")]
    #[test_case(json!({ "path_style": false }), KEYS, "needs path_style: true"; "a bucket before an address")]
    #[test_case(json!({ "region": "eu central" }), KEYS, "endpoint and region"; "a region of two words")]
    #[test_case(json!({}), "[]", "there are no keys for s3://b"; "no keys")]
    #[test_case(json!({}), &KEYS.replace("\"id\"", "7"), "in quotes"; "a number for a key")]
    #[test_case(json!({}), &KEYS.replace("\"id\"", "\"\""), "is empty"; "an empty key")]
    #[test_case(json!({}), &KEYS.replace("\"id\"", "\"a\\nb\""), "several lines"; "a key of two lines")]
    fn what_can_never_work_is_refused(more: Value, keys: &str, cause: &str) {
        assert!(read(json!({}), KEYS).is_ok());
        let msg = read(more, keys).err().unwrap().msg;
        assert!(msg.contains(cause) && msg.contains("Nothing was changed") && !msg.contains("SECRET"), "{msg}");
    }

    #[test]
    fn the_directory_of_the_snapshots_is_no_destination() {
        let own = tempfile::tempdir().unwrap();
        std::os::unix::fs::symlink(own.path(), own.path().join("link")).unwrap();
        for (name, is_own) in [("", true), ("link", true), ("below", false)] {
            let item = json!({ "path": own.path().join(name), "anywhere": true });
            let checked = DesiredCopies::read(&[item], "[]", Duration::ZERO).unwrap().check_apart_from(own.path());
            assert_eq!(checked.is_err_and(|failure| failure.msg.contains("is etcd_backup_dir")), is_own, "{name}");
        }
    }
}
