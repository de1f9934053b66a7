//! Finds a member's data after its directory was renamed, or its unit has got another path. etcd then starts an empty cluster.

use etcd_facts::{DisplacedData, Listed, clock};
use etcd_host::facts::installer::USUAL_DATA;
use etcd_local::datadir;
use etcd_os::files::{self, modified};
use etcd_salvage::MemberFiles;
use itertools::Itertools;
use std::cell::LazyCell;
use std::cmp::Reverse;
use std::fs::{DirEntry, File};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

/// Where an operator is when something goes wrong.
const HOME: &str = "/root";

/// The databases near the data directory that have applied more entries than its own, or that were last written before it started empty,
/// and a log that was moved aside. The one that has the most is first.
pub(super) fn observe(data_dir: &Path) -> Vec<DisplacedData> {
    let member = data_dir.join("member");
    let applied = describe_database(member.join("snap/db")).map_or(0, |own| own.applied);
    // A start that fails leaves an empty database beside the whole log.
    let logged = LazyCell::new(|| files_of(&member).end_of_log().map_or(0, |(_, last)| last));
    let is_continued =
        |index: u64| index == *logged || files_of(&member).later_writes(index).is_some_and(|later| later.continue_it);

    let by_etcd = datadir::observe(data_dir, None).identity().map(|identity| identity.by_etcd);
    let is_restored = by_etcd == Some(false) && member.join("wal/0000000000000000-0000000000000000.wal").exists();
    let started = first_start(&member);
    let is_earlier = |data: &DisplacedData| modified(&database_of(data)).is_some_and(|at| Some(at) < started);

    // A restore counts the entries anew, but goes on with the revisions.
    let found = near(data_dir).map(|data| {
        let may_fit = data.database.is_some() && data.applied > applied && !(is_restored && is_earlier(&data));
        DisplacedData { fits_log: may_fit && is_continued(data.applied), ..data }
    });
    let is_ahead = |data: &DisplacedData| {
        data.applied > applied && data.applied > *logged && (!is_restored || has_later_revision(data, &member))
    };
    let is_before_empty_start = |data: &DisplacedData| by_etcd == Some(true) && is_earlier(data);
    let found = Vec::from_iter(found.filter(|data| data.fits_log || is_ahead(data) || is_before_empty_start(data)));

    let mut all = Vec::from_iter(displaced_log(data_dir, &found));
    all.extend(found);
    all.sort_by_key(|data| Reverse(data.applied));
    all
}

/// All other databases near the data directory, with their logs or without.
pub(super) fn near(data_dir: &Path) -> impl Iterator<Item = DisplacedData> {
    let used = data_dir.join("member").canonicalize().ok();
    let trees = places(data_dir).flat_map(|place| [place.join("member"), place]);
    let trees = trees.filter(|tree| tree.join("snap").is_dir()).filter_map(|tree| tree.canonicalize().ok()).unique();
    let trees = trees.filter(move |tree| Some(tree) != used.as_ref());
    trees.filter_map(describe).chain(loose_databases(data_dir).into_iter().filter_map(describe_database))
}

/// The file that has its keys.
pub(super) fn database_of(data: &DisplacedData) -> PathBuf {
    data.database.clone().unwrap_or_else(|| data.path.join("snap/db"))
}

/// The files that may be a member's database under another name or in another directory. A snapshot has a hash after its last page.
fn loose_databases(data_dir: &Path) -> Vec<PathBuf> {
    let member = data_dir.join("member");
    let around = [&member, data_dir, files::parent(data_dir), Path::new(HOME)].map(Path::to_owned);
    let dirs = directories(&member).chain(directories(data_dir)).chain(around).unique();
    let is_database = |file: &DirEntry| {
        let name = file.file_name().to_string_lossy().into_owned();
        let is_temporary = is_ours(&name) || name.ends_with(".snap.db") || name.contains("tmp");
        name.contains("db")
            && !is_temporary
            && file.metadata().is_ok_and(|found| found.is_file() && found.len() % 512 == 0)
    };

    let found = dirs.flat_map(|dir| Vec::from_iter(files::entries(dir))).filter(is_database).map(|file| file.path());
    found.filter(|path| !path.ends_with("snap/db")).collect()
}

/// A log that was moved aside, with the furthest of these databases that it continues.
fn displaced_log(data_dir: &Path, found: &[DisplacedData]) -> Option<DisplacedData> {
    let (path, last) = MemberFiles { data_dir: data_dir.to_owned(), wal_dir: None, host: None }.displaced_log()?;
    let written_at = shown_time(files::entries(&path).filter_map(|segment| modified(&segment.path())).max()?)?;
    let own = describe(data_dir.join("member"))?;

    let loose = found.iter().filter(|data| data.database.is_some() && (own.applied + 1..=last).contains(&data.applied));
    let database = loose.max_by_key(|data| data.applied).map(database_of);
    Some(DisplacedData { path, is_log: true, database, applied: last, written_at, ..own })
}

/// A damaged database may have one. Nothing shows that the member is behind if its own is damaged.
fn has_later_revision(data: &DisplacedData, member: &Path) -> bool {
    let revision = |path: PathBuf| etcd_database::read_file(&path, etcd_database::read_revision).ok();
    revision(member.join("snap/db")).is_some_and(|own| revision(database_of(data)).is_none_or(|other| other > own))
}

/// When the log was begun. Either time may be too late: each start of etcd modifies the directory, and a move to another disk creates
/// it anew.
fn first_start(member: &Path) -> Option<SystemTime> {
    files::created(&member.join("wal")).into_iter().chain(modified(member)).min()
}

/// The directories inside, beside and above it, those beside its parent and in root's home, and the usual ones.
fn places(data_dir: &Path) -> impl Iterator<Item = PathBuf> {
    let parent = files::parent(data_dir);
    let name = data_dir.file_name().unwrap_or_default();
    let further = directories(files::parent(parent)).chain(directories(Path::new(HOME)));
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
    let by_log = || {
        let (owner, applied) = files_of(&path).end_of_log()?;
        let written_at = shown_time(modified(&path.join("snap/db")).or_else(|| modified(&path.join("wal")))?)?;
        Some(DisplacedData { applied, written_at, members: vec![owner], ..DisplacedData::default() })
    };
    let found = describe_database(path.join("snap/db")).or_else(by_log)?;
    Some(DisplacedData { path, database: None, ..found })
}

fn describe_database(path: PathBuf) -> Option<DisplacedData> {
    let file = File::open(&path).ok()?;
    Some(DisplacedData {
        applied: etcd_database::read_applied(&file).ok()??,
        members: etcd_database::read_members(&file).ok()?.iter().map(Listed::from).collect(),
        written_at: shown_time(modified(&path)?)?,
        database: Some(path.clone()),
        path,
        ..DisplacedData::default()
    })
}

fn shown_time(time: SystemTime) -> Option<String> {
    Some(format!("{:.0}", jiff::Timestamp::try_from(time).ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn neither_a_later_start_nor_a_copy_hides_the_first_start() {
        let member = tempfile::tempdir().unwrap();
        std::fs::create_dir(member.path().join("wal")).unwrap();
        let (now, day) = (SystemTime::now(), Duration::from_secs(86_400));
        let with_time = |time| {
            File::open(member.path()).unwrap().set_modified(time).unwrap();
            first_start(member.path()).unwrap()
        };

        assert!(with_time(now + day) <= now);
        assert_eq!(with_time(now - day), now - day);
    }
}
