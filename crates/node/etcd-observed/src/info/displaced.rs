//! Finds a member's data after its directory was renamed, or its unit has got another path. etcd then starts an empty cluster.

use etcd_facts::{DisplacedData, Listed, clock};
use etcd_host::facts::installer::USUAL_DATA;
use etcd_os::files;
use etcd_salvage::MemberFiles;
use itertools::Itertools;
use std::fs::File;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

/// The databases near the data directory that have applied more entries than its own, or that were last written before it started empty,
/// and a log that was moved aside. The one that has the most is first.
pub(super) fn observe(data_dir: &Path) -> Vec<DisplacedData> {
    let own = describe(data_dir.join("member")).map_or(0, |own| own.applied);
    let started = started_empty(&data_dir.join("member"));
    let is_earlier = |data: &DisplacedData| modified(&data.path.join("snap/db")).is_some_and(|at| Some(at) < started);
    near(data_dir)
        .filter(|data| data.applied > own || is_earlier(data))
        .chain(displaced_log(data_dir))
        .sorted_by_key(|data| std::cmp::Reverse(data.applied))
        .collect()
}

/// All other databases near the data directory.
pub(super) fn near(data_dir: &Path) -> impl Iterator<Item = DisplacedData> {
    let trees = places(data_dir).flat_map(|place| [place.join("member"), place]);
    let trees = trees.filter(|tree| tree.join("snap").is_dir()).filter_map(|tree| tree.canonicalize().ok()).unique();
    let used = data_dir.join("member").canonicalize().ok();
    trees.filter(move |tree| Some(tree) != used.as_ref()).filter_map(describe)
}

fn displaced_log(data_dir: &Path) -> Option<DisplacedData> {
    let (path, last) = MemberFiles { data_dir: data_dir.to_owned(), wal_dir: None, host: None }.displaced_log()?;
    let written_at = shown_time(files::entries(&path).filter_map(|segment| modified(&segment.path())).max()?)?;
    Some(DisplacedData { path, is_log: true, applied: last, written_at, ..describe(data_dir.join("member"))? })
}

/// When etcd has created this directory, as long as its files show that no restore has.
fn started_empty(member: &Path) -> Option<SystemTime> {
    // The name of a raft snapshot begins with its term, which is 1 only after a restore.
    let is_restored =
        files::entries(member.join("snap")).any(|file| file.file_name().as_bytes().starts_with(b"0000000000000001-"));
    let has_first_segment = member.join("wal/0000000000000000-0000000000000000.wal").exists();
    modified(member).filter(|_| has_first_segment && !is_restored)
}

fn modified(path: &Path) -> Option<SystemTime> {
    path.metadata().ok()?.modified().ok()
}

/// The directories inside, beside and above it, those beside its parent and in root's home, and the usual ones.
fn places(data_dir: &Path) -> impl Iterator<Item = PathBuf> {
    let parent = files::parent(data_dir);
    let name = data_dir.file_name().unwrap_or_default();
    let further = directories(files::parent(parent)).chain(directories(Path::new("/root")));
    let further = further.flat_map(move |other| [other.join(name), other]);
    let usual = USUAL_DATA.into_iter().map(|path| Path::new("/").join(path));

    directories(data_dir).chain(directories(parent)).chain([parent.to_owned()]).chain(further).chain(usual)
}

fn directories(parent: &Path) -> impl Iterator<Item = PathBuf> {
    let entries = files::entries(parent).filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_dir()));
    entries.filter(|entry| !is_ours(&entry.file_name().to_string_lossy())).map(|entry| entry.path())
}

/// Whether a run has given a directory this name: to data that it has replaced, or to its temporary files.
fn is_ours(name: &str) -> bool {
    name.starts_with('.') || name.rsplit('.').next().and_then(clock::read_compact).is_some()
}

/// The files of a directory that was named `member`.
pub(super) fn files_of(path: &Path) -> MemberFiles {
    MemberFiles { data_dir: path.to_owned(), wal_dir: Some(path.join("wal")), host: None }
}

/// Without a readable database, only the log shows whose data it is.
fn describe(path: PathBuf) -> Option<DisplacedData> {
    let by_database = || {
        let db = File::open(path.join("snap/db")).ok()?;
        let members = etcd_database::read_members(&db).ok()?.iter().map(Listed::from).collect();
        Some((etcd_database::read_applied(&db).ok()??, members))
    };
    let by_log = || {
        let (owner, last) = files_of(&path).end_of_log()?;
        Some((last, vec![owner]))
    };

    let (applied, members) = by_database().or_else(by_log)?;
    let written_at = modified(&path.join("snap/db")).or_else(|| modified(&path.join("wal")))?;
    let written_at = shown_time(written_at)?;
    Some(DisplacedData { is_log: false, applied, written_at, members, path, unshared_keys: Vec::new() })
}

fn shown_time(time: SystemTime) -> Option<String> {
    Some(format!("{:.0}", jiff::Timestamp::try_from(time).ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_new_cluster_has_started_empty() {
        let member = tempfile::tempdir().unwrap();
        let create = |name: &str| {
            let path = member.path().join(name);
            std::fs::create_dir_all(files::parent(&path)).and_then(|()| File::create(path)).unwrap();
        };
        create("snap/0000000000000002-0000000000002711.snap");
        assert_eq!(started_empty(member.path()), None);

        create("wal/0000000000000000-0000000000000000.wal");
        assert!(started_empty(member.path()).is_some());

        create("snap/0000000000000001-0000000000000003.snap");
        assert_eq!(started_empty(member.path()), None);
    }
}
