//! The destinations of copies on a member that has not taken the backup.

use crate::config::Config;
use crate::{copy, remote};
use ansible_protocol::Failure;
use etcd_facts::backup::Backup;
use etcd_variables::Destination;

/// Checks that this member could copy a snapshot. Returns warnings about destinations that only other members reach.
///
/// # Errors
///
/// Fails for a destination that the `last` backup was not copied to either.
pub fn check_destinations(config: &Config, last: Option<&Backup>) -> Result<Vec<String>, Failure> {
    let mut warnings = Vec::new();
    for destination in &config.copy_to {
        let (checked, place) = match destination {
            Destination::Directory { anywhere: true, .. } => continue,
            Destination::Directory { path, .. } => (copy::check_mounted(path), path.join("").display().to_string()),
            Destination::Host { host, path } => {
                (remote::check(config, host, path), format!("{host}:{}", path.join("").display()))
            }
        };
        let Err(failure) = checked else { continue };
        let failure = failure.context(format_args!("the backups of {} will fail", config.member));
        if !last.is_some_and(|last| last.copies.iter().any(|copy| copy.starts_with(&place))) {
            return Err(failure);
        }
        warnings.push(failure.msg);
    }
    Ok(warnings)
}
