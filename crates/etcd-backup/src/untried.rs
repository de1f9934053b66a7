//! The destinations of copies on a member that has not taken the backup.

use crate::config::Config;
use crate::{copy, remote};
use ansible_protocol::Failure;
use etcd_facts::backup::Backup;
use etcd_stores::Client;
use etcd_variables::Place;
use std::time::Instant;

/// Checks that this member could copy a snapshot. Returns warnings about destinations that only other members reach.
///
/// # Errors
///
/// Fails for a destination that the `last` backup was not copied to either.
pub fn check_destinations(config: &Config, last: Option<&Backup>) -> Result<Vec<String>, Failure> {
    let mut warnings = Vec::new();
    for destination in &config.copy_to {
        let checked = match &destination.place {
            Place::Directory { anywhere: true, .. } => continue,
            Place::Directory { path, .. } => copy::check_mounted(path),
            Place::Host { host, path } => remote::check(config, host, path),
            Place::Bucket(bucket) => config
                .credentials()
                .and_then(|keys| Client::new(bucket, &keys, Instant::now() + config.timeout)?.list().map(drop)),
        };
        let Err(failure) = checked else { continue };
        let failure = failure.context(format_args!("the backups of {} will fail", config.member));
        if !last.is_some_and(|last| last.copies.iter().any(|copy| destination.place.has(copy))) {
            return Err(failure);
        }
        warnings.push(failure.msg);
    }
    Ok(warnings)
}
