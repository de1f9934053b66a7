//! Checks whether `force-new-cluster` would lose data, which etcd does not report.

use crate::service::params::ServiceParams;
use etcd_config::version::Version;
use etcd_database::member;
use etcd_errors::{Failure, Force, Playbook, refused};
use etcd_facts::Log;
use etcd_os::systemd::UNITS;
use std::path::{Path, PathBuf};

/// Refuses during a restore. Its drop-in keeps the unit from starting, but would not affect a start outside of systemd.
///
/// # Errors
///
/// Kind `conflict`, with the next step.
pub(super) fn no_restore(unit: &str) -> Result<(), Failure> {
    fenced_in(Path::new(UNITS), unit).map_or(Ok(()), |fence| {
        let rollback = Playbook::Restore.run().tag("etcd_rollback");
        Err(refused!(RestoreInterrupted, restore = Playbook::Restore, rollback = rollback;
            "a restore is in progress on this host, and {} keeps {unit} from starting: first finish it with \
             {restore}, or undo it with {rollback}", fence.display()))
    })
}

fn fenced_in(units: &Path, unit: &str) -> Option<PathBuf> {
    let name = if unit.contains('.') { unit.to_owned() } else { format!("{unit}.service") };
    let fence = units.join(format!("{name}.d")).join("restore.conf");
    // If the check fails, the file may exist.
    fence.try_exists().unwrap_or(true).then_some(fence)
}

/// Refuses data of a stopped member whose database has applied more entries than `force-new-cluster` keeps.
///
/// # Errors
///
/// Kind `conflict`, with another way that loses nothing.
pub(super) fn no_loss(params: &ServiceParams, etcd: &Path) -> Result<(), Failure> {
    let end = member::log_end(&params.data_dir, params.wal_dir.as_deref());
    let version = etcd_local::executable::etcd_version(etcd);
    let Some(loss) = end.and_then(|end| loss(end, version)) else { return Ok(()) };
    let (host, data_dir) = (&params.host, params.data_dir.display());
    let restore = Playbook::Recover.run().set("etcd_snapshot", format!("{host}:{data_dir}/member/snap/db"));
    Err(refused!(AppliedEntriesLost, recover = restore.force(Force::Unhashed);
        "cannot use force-new-cluster on {data_dir}: {loss}; restore its database instead, which is complete: \
         {recover}"))
}

/// Describes the loss; none if nothing would be lost, or the database does not report its last applied entry.
fn loss(end: Log, version: Option<Version>) -> Option<String> {
    let Log { index, applied, .. } = end;
    let applied = applied?;
    let commit = end.commit.unwrap_or(0);
    if applied > index {
        return Some(format!(
            "its database has applied entry {applied}, but its log ends at {index}, so etcd would not start"
        ));
    }
    if applied <= commit || version.is_some_and(Version::forces_all_applied) {
        return None;
    }
    let etcd = version.map_or_else(|| "etcd".to_owned(), |version| format!("etcd {version}"));
    Some(format!(
        "the member or its host was killed, so its log has commits only up to entry {commit}, while its database has applied \
         {applied}, and {etcd} would drop the entries in between and lose as many later writes"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    const OLD: Option<Version> = Some(Version::new(3, 4, 23));
    const NEW: Option<Version> = Some(Version::new(3, 6, 16));

    #[test_case(Some(100), Some(100), OLD, false; "stopped")]
    #[test_case(Some(100), Some(90), OLD, false; "more committed than applied")]
    #[test_case(Some(90), Some(100), OLD, true; "killed, with an old etcd")]
    #[test_case(Some(90), Some(100), None, true; "killed, with an unknown version")]
    #[test_case(None, Some(1), OLD, true; "no commit at all")]
    #[test_case(Some(90), Some(100), NEW, false; "killed, with a newer etcd")]
    #[test_case(Some(90), Some(101), NEW, true; "log too short for any version")]
    #[test_case(Some(90), None, OLD, false; "database without an applied entry")]
    fn a_loss_of_applied_entries_is_refused(
        commit: Option<u64>,
        applied: Option<u64>,
        version: Option<Version>,
        wanted: bool,
    ) {
        let end = Log { term: 2, index: 100, commit, applied };
        assert_eq!(loss(end, version).is_some(), wanted);
    }

    #[test]
    fn a_restore_is_detected() {
        let units = tempfile::tempdir().unwrap();
        let fence = units.path().join("etcd.service.d/restore.conf");
        assert_eq!(fenced_in(units.path(), "etcd.service"), None);
        std::fs::create_dir(units.path().join("etcd.service.d")).unwrap();
        std::fs::write(&fence, "").unwrap();
        for unit in ["etcd", "etcd.service"] {
            assert_eq!(fenced_in(units.path(), unit), Some(fence.clone()));
        }
        assert_eq!(fenced_in(units.path(), "other.service"), None);
    }
}
