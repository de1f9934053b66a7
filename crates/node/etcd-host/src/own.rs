//! The record of the host's member. It is stored next to the configuration, and shows whether the current data belongs to that member.
//!
//! etcd starts with any data. With an empty directory below a missing mount, it becomes an empty member with the old
//! name, and with an old copy, it forgets acknowledged writes. The record contains the member and the mount points of
//! its data. It is written once the member serves ([`write`]), and compared before each start ([`contradiction`]),
//! which systemd also does at boot.

use etcd_facts::{MemberRecord, hex};
use etcd_local::datadir::{self, DataDir, Identity};
use etcd_os::{files, mounts};
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// The prefix of the message with which the check rejects a start.
pub const MARK: &str = "etcd is not started: ";

/// How the current data contradicts the record.
#[derive(Clone, Debug, PartialEq, Eq, derive_more::Display)]
pub enum Contradiction {
    /// The mount point of the data is not mounted.
    #[display("{} is not mounted", _0.display())]
    Unmounted(PathBuf),
    /// The directory holds no data.
    #[display("{} holds no data", _0.display())]
    Absent(PathBuf),
    /// The directory holds the data of another member.
    #[display("{} holds the data of {_1}", _0.display())]
    Other(PathBuf, Identity),
}

/// The path of the record, next to the configuration file.
#[must_use]
pub fn path(config_file: &Path) -> PathBuf {
    config_file.with_file_name("member.json")
}

/// Reads the record. `None` if it does not exist.
///
/// # Errors
///
/// Returns the path and the cause if it cannot be read.
pub fn read(path: &Path) -> Result<Option<MemberRecord>, String> {
    files::read_parsed(path, |text| serde_json::from_str(text))
}

/// Creates the record for the observed data. `None` if there is no data of a member.
#[must_use]
pub fn of(data: &DataDir, data_dir: &Path, wal_dir: Option<&Path>) -> Option<MemberRecord> {
    let identity = data.identity()?;
    let (data_dir, wal_dir) = places(data_dir, wal_dir);
    let mount = |directory: &Path| mounts::holding(directory).unwrap_or_else(|_| "/".into());
    Some(MemberRecord {
        cluster_id: hex(identity.cluster_id),
        member_id: hex(identity.member_id),
        data_mount: mount(&data_dir),
        wal_mount: mount(&wal_dir),
        data_dir,
        wal_dir,
    })
}

/// Writes the record for the current data, with the owner and mode of the configuration file. Returns whether it
/// differed. Nothing is written if there is no configuration file.
pub fn write(config_file: &Path, data_dir: &Path, wal_dir: Option<&Path>) -> io::Result<bool> {
    let path = path(config_file);
    let Some(note) = of(&datadir::observe(data_dir, wal_dir), data_dir, wal_dir) else { return Ok(false) };
    if read(&path).is_ok_and(|found| found.as_ref() == Some(&note)) {
        return Ok(false);
    }
    let Some(config) = files::existing(std::fs::metadata(config_file))? else { return Ok(false) };
    let text = serde_json::to_string_pretty(&note)? + "\n";
    files::write_atomic(&path, text.as_bytes(), Some((config.uid(), config.gid())), config.mode() & 0o777)?;
    Ok(true)
}

/// How the observed data contradicts the record. `None` if it does not, or if only etcd can tell. The data may have
/// been moved to another directory or file system. But data below a missing mount may be an old copy.
#[must_use]
pub fn contradiction(
    note: &MemberRecord,
    data: &DataDir,
    data_dir: &Path,
    wal_dir: Option<&Path>,
) -> Option<Contradiction> {
    let (data_dir, wal_dir) = places(data_dir, wal_dir);
    let missing = [(&note.data_dir, &data_dir, &note.data_mount), (&note.wal_dir, &wal_dir, &note.wal_mount)];
    let missing = missing.into_iter().find(|(noted, now, point)| noted == now && !is_mounted(point));
    if let Some((_, _, point)) = missing {
        return Some(Contradiction::Unmounted(point.clone()));
    }
    match data {
        DataDir::Member(identity)
            if hex(identity.member_id) == note.member_id && hex(identity.cluster_id) == note.cluster_id =>
        {
            None
        }
        DataDir::Member(identity) => Some(Contradiction::Other(data_dir, *identity)),
        DataDir::Absent => Some(Contradiction::Absent(data_dir)),
        // Without a log, etcd creates a new one. It reports damage by itself.
        DataDir::Unreadable { .. } => {
            (datadir::observe_log(&wal_dir) == DataDir::Absent).then_some(Contradiction::Absent(wal_dir))
        }
    }
}

/// The normalized paths of both directories.
fn places(data_dir: &Path, wal_dir: Option<&Path>) -> (PathBuf, PathBuf) {
    (data_dir.components().collect(), datadir::wal(data_dir, wal_dir).components().collect())
}

fn is_mounted(point: &Path) -> bool {
    point == Path::new("/") || mounts::is_mount_point(point).unwrap_or(false)
}

#[cfg(test)]
mod tests {
    use super::*;

    const IDENTITY: Identity = Identity { member_id: 1, cluster_id: 2, had_leader: true, by_etcd: true };

    fn noted(data_mount: &str) -> MemberRecord {
        let note = of(&DataDir::Member(IDENTITY), Path::new("/nowhere/etcd/"), None).unwrap();
        MemberRecord { data_mount: data_mount.into(), ..note }
    }

    fn found(note: &MemberRecord, data: &DataDir) -> Option<Contradiction> {
        contradiction(note, data, Path::new("/nowhere//etcd"), None)
    }

    #[test]
    fn only_the_recorded_data_belongs_to_the_host() {
        let note = noted("/");
        assert_eq!(found(&note, &DataDir::Member(IDENTITY)), None);
        assert_eq!(found(&note, &DataDir::Absent), Some(Contradiction::Absent("/nowhere/etcd".into())));
        for other in [Identity { member_id: 3, ..IDENTITY }, Identity { cluster_id: 3, ..IDENTITY }] {
            let wanted = Contradiction::Other("/nowhere/etcd".into(), other);
            assert_eq!(found(&note, &DataDir::Member(other)), Some(wanted));
        }
    }

    #[test]
    fn an_old_copy_under_a_mount_point_is_not_the_data() {
        assert_eq!(found(&noted("/proc"), &DataDir::Member(IDENTITY)), None);
        let unmounted = found(&noted("/nowhere"), &DataDir::Member(IDENTITY));
        assert_eq!(unmounted, Some(Contradiction::Unmounted("/nowhere".into())));
        // After a move, the old mount point is no longer expected.
        let elsewhere = contradiction(&noted("/nowhere"), &DataDir::Member(IDENTITY), Path::new("/srv/etcd"), None);
        assert_eq!(elsewhere, None);
    }

    #[test]
    fn unreadable_data_is_left_to_etcd_unless_it_would_start_empty() {
        let scratch = tempfile::tempdir().unwrap();
        let wal = scratch.path().join("member/wal");
        std::fs::create_dir_all(&wal).unwrap();
        let unreadable = DataDir::Unreadable { reason: "x".into() };
        let found = |note: &MemberRecord| contradiction(note, &unreadable, scratch.path(), None);
        assert_eq!(found(&noted("/")), Some(Contradiction::Absent(wal.clone())));
        std::fs::write(wal.join("0000000000000000-0000000000000000.wal"), "garbage").unwrap();
        assert_eq!(found(&noted("/")), None);
    }

    #[test]
    fn an_unreadable_record_is_an_error() {
        let scratch = tempfile::tempdir().unwrap();
        let path = path(&scratch.path().join("etcd.conf"));
        assert_eq!(read(&path), Ok(None));
        std::fs::write(&path, "{}").unwrap();
        assert!(read(&path).unwrap_err().starts_with(path.to_str().unwrap()));
        std::fs::write(&path, serde_json::to_string(&noted("/data")).unwrap()).unwrap();
        assert_eq!(read(&path), Ok(Some(noted("/data"))));
    }
}
