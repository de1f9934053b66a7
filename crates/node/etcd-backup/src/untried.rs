//! Checks destinations without copying a snapshot there, as on a member that has not taken the backup.

use crate::config::Config;
use etcd_errors::Failure;
use etcd_facts::backup::Backup;
use etcd_stores::{Credentials, Destination, StoreAccess};
use std::time::Duration;

/// Checks that this member could copy a snapshot. Returns warnings about destinations that only other members reach.
///
/// # Errors
///
/// Fails for a destination that the `last` backup was not copied to either.
pub(crate) fn check_destinations(config: &Config, last: Option<&Backup>) -> Result<Vec<String>, Failure> {
    let mut warnings = Vec::new();
    for destination in &config.copy_to {
        let copy = last.and_then(|last| copy_in(last, destination));
        let checked = config.credentials_for(destination).and_then(|keys| probe(destination, &keys, config.timeout));
        match (checked, copy) {
            (Ok(Some(names)), Some(copy)) if !names.iter().any(|name| copy.ends_with(&format!("/{name}"))) => {
                warnings.push(format!(
                    "{} does not find the last backup, {copy}, in the store: check what has deleted it",
                    config.member
                ));
            }
            (Ok(_), _) => {}
            (Err(failure), _) => {
                let failure = failure.context(format_args!("the backups of {} will fail", config.member));
                if copy.is_none() {
                    return Err(failure);
                }
                warnings.push(failure.msg);
            }
        }
    }
    Ok(warnings)
}

/// The backup's copy in the destination. Earlier releases have recorded only its address.
pub(crate) fn copy_in<'a>(backup: &'a Backup, destination: &Destination) -> Option<&'a String> {
    let is_same = backup.fingerprints.is_empty() || backup.fingerprints.contains(&destination.fingerprint());
    backup.copies.iter().find(|copy| is_same && destination.place.has(copy))
}

/// Fails for what would keep a copy from the destination, as far as that shows without writing. Returns the names in a bucket.
pub(crate) fn probe(
    destination: &Destination,
    keys: &[Credentials],
    timeout: Duration,
) -> Result<Option<Vec<String>>, Failure> {
    destination.check_recipients().map_err(Failure::invalid_option)?;
    let store = etcd_stores::open(&destination.place, StoreAccess::new(keys, timeout))?;
    // The trial of an upload would be a write.
    if destination.place.is_bucket() {
        return Ok(Some(store.list()?.into_keys().collect()));
    }
    store.check_writable().map(|()| None)
}
