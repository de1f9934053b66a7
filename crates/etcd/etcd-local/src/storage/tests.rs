//! Tests planning and applying on real directories.

use super::apply::apply;
use super::observe::ObservedData;
use super::plan::{Disposal, DisposalRequest, StorageStep, plan};
use super::restore::{RenamedData, restore};
use super::users::DataLock;
use crate::datadir::{DataDir, observe, observe_log};
use etcd_errors::ErrorKind;
use etcd_testbed::wait_for;
use proptest::prelude::*;
use std::fs::{self, File};
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

const SEGMENT: &str = "0000000000000000-0000000000000000.wal";

/// A WAL of member 0xa of cluster 0xc.
fn write_log(wal: &Path) {
    fs::create_dir_all(wal).unwrap();
    let _ = fs::remove_file(wal.join(SEGMENT));
    etcd_wal::WalWriter::create(wal, etcd_wal::WalMetadata { node_id: 0xa, cluster_id: 0xc })
        .unwrap()
        .finish()
        .unwrap();
    fs::write(wal.join("0.tmp"), "").unwrap();
}

/// The initial state of the directories.
#[derive(Clone, Debug)]
struct Scene {
    member: bool,
    fixtures: bool,
    leftover: bool,
    foreign: bool,
    linked: bool,
    wal: Wal,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Wal {
    Inside,
    Beside,
    BesideWithForeign,
    BesideLinked,
    InDataDir,
}

fn scenes() -> impl Strategy<Value = Scene> {
    let wal = prop_oneof![
        2 => Just(Wal::Inside),
        1 => Just(Wal::Beside),
        1 => Just(Wal::BesideWithForeign),
        1 => Just(Wal::BesideLinked),
        1 => Just(Wal::InDataDir),
    ];
    (prop::bool::weighted(0.8), any::<bool>(), any::<bool>(), any::<bool>(), any::<bool>(), wal).prop_map(
        |(member, fixtures, leftover, foreign, linked, wal)| Scene { member, fixtures, leftover, foreign, linked, wal },
    )
}

/// Creates the directories. Returns the data directory and the WAL directory.
fn make(root: &Path, scene: &Scene) -> (PathBuf, Option<PathBuf>) {
    let data = root.join("data");
    let real = if scene.linked { root.join("disk/data") } else { data.clone() };
    fs::create_dir_all(&real).unwrap();
    if scene.linked {
        symlink(&real, &data).unwrap();
    }
    let wal = match scene.wal {
        Wal::Inside => None,
        Wal::Beside | Wal::BesideWithForeign | Wal::BesideLinked => Some(root.join("wal")),
        Wal::InDataDir => Some(data.join("wal")),
    };
    if scene.member {
        fs::create_dir_all(real.join("member/snap")).unwrap();
        fs::write(real.join("member/snap/db"), "members: the data").unwrap();
        if scene.wal == Wal::BesideLinked {
            fs::create_dir_all(root.join("disk/log")).unwrap();
            symlink(root.join("disk/log"), root.join("wal")).unwrap();
        }
        write_log(wal.as_deref().unwrap_or(&real.join("member/wal")));
        if scene.wal == Wal::BesideWithForeign {
            fs::write(root.join("wal/notes"), "mine").unwrap();
        }
    }
    if scene.fixtures {
        fs::create_dir(real.join("fixtures")).unwrap();
    }
    if scene.leftover {
        fs::create_dir_all(real.join("member.removed.20260101T000000Z/snap")).unwrap();
    }
    if scene.foreign {
        fs::write(real.join("precious"), "mine").unwrap();
    }
    (data, wal)
}

fn asked(state: Disposal) -> DisposalRequest {
    DisposalRequest { state, member_id: None, cluster_id: None, force: false }
}

/// The number of files with this content below the directory.
fn with_content(root: &Path, content: &str) -> usize {
    let mut found = 0;
    for entry in fs::read_dir(root).unwrap() {
        let entry = entry.unwrap();
        if entry.file_type().unwrap().is_dir() {
            found += with_content(&entry.path(), content);
        } else if fs::read(entry.path()).is_ok_and(|bytes| bytes == content.as_bytes()) {
            found += 1;
        }
    }
    found
}

fn steps(data: &Path, wal: Option<&Path>, state: Disposal, now: &str) -> Vec<StorageStep> {
    plan(&asked(state), &ObservedData::observe(data, wal).unwrap(), now).unwrap().steps
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(200))]

    /// After an interruption, either all data is left, or nothing that looks like a member, and the next run finishes.
    /// Other files never change, renamed data is never lost, and a further run has nothing to do.
    #[test]
    fn every_interruption_can_be_continued(scene in scenes(), renaming: bool, stop in 0..12_usize) {
        let root = tempfile::tempdir().unwrap();
        let (data, wal) = make(root.path(), &scene);
        let wal = wal.as_deref();
        let state = if renaming { Disposal::Renamed } else { Disposal::Absent };
        let mine = with_content(root.path(), "mine");
        let before = observe(&data, wal);
        prop_assert_eq!(matches!(before, DataDir::Member(_)), scene.member, "{:?}", before);

        let first = steps(&data, wal, state, "20260102T000000Z");
        apply(&first[..stop.min(first.len())]).unwrap();
        let between = observe(&data, wal);
        prop_assert!(between == before || between == DataDir::Absent, "{:?}", between);
        prop_assert_eq!(with_content(root.path(), "mine"), mine);

        apply(&steps(&data, wal, state, "20260103T000000Z")).unwrap();
        prop_assert_eq!(observe(&data, wal), DataDir::Absent);
        prop_assert_eq!(wal.map_or(DataDir::Absent, observe_log), DataDir::Absent);
        prop_assert_eq!(with_content(root.path(), "mine"), mine);
        let kept = usize::from(scene.member && renaming);
        prop_assert_eq!(with_content(root.path(), "members: the data"), kept);
        if !scene.linked && !scene.foreign && !(renaming && (scene.fixtures || wal.is_some())) {
            prop_assert!(!data.exists());
        }
        prop_assert_eq!(steps(&data, wal, state, "20260104T000000Z"), vec![]);
    }

    /// Renamed data is put back unchanged, even if this run or the one that renamed it was interrupted. Data that was
    /// created in between is kept, and a further run has nothing to do.
    #[test]
    fn renamed_data_is_put_back(scene in scenes(), between: bool, first in 0..12_usize, second in 0..12_usize) {
        let scene = Scene { member: true, ..scene };
        let root = tempfile::tempdir().unwrap();
        let (data, wal) = make(root.path(), &scene);
        let wal = wal.as_deref();
        let mine = with_content(root.path(), "mine");
        let before = observe(&data, wal);
        let former = RenamedData { member_id: Some(0xa), time: "20260102T000000Z".into() };
        let steps_back = |now: &str| restore(&former, &ObservedData::observe(&data, wal).unwrap(), now).unwrap().steps;
        prop_assert_eq!(steps_back("20260102T000000Z"), vec![]);

        // A restore does not remove the directories.
        let mut renaming = steps(&data, wal, Disposal::Renamed, "20260102T000000Z");
        renaming.retain(|step| !matches!(step, StorageStep::RemoveEmpty(_)));
        let whole = first >= renaming.len();
        apply(&renaming[..first.min(renaming.len())]).unwrap();
        let real = if scene.linked { root.path().join("disk/data") } else { data.clone() };
        let restored = whole && between;
        if restored {
            fs::create_dir_all(real.join("member/snap")).unwrap();
            fs::write(real.join("member/snap/db"), "members: restored").unwrap();
            let log = wal.map_or_else(|| real.join("member/wal"), Path::to_path_buf);
            fs::create_dir_all(&log).unwrap();
            let mut frame = 10_u64.to_le_bytes().to_vec();
            frame.extend([8, 1, 16, 0, 26, 4, 8, 0xb, 16, 0xd]);
            fs::write(log.join(SEGMENT), frame).unwrap();
        }
        let planned = steps_back("20260103T000000Z");
        apply(&planned[..second.min(planned.len())]).unwrap();
        apply(&steps_back("20260104T000000Z")).unwrap();
        prop_assert_eq!(observe(&data, wal), before);
        prop_assert_eq!(with_content(root.path(), "members: the data"), 1);
        prop_assert_eq!(with_content(root.path(), "members: restored"), usize::from(restored));
        prop_assert_eq!(with_content(root.path(), "mine"), mine);
        prop_assert_eq!(steps_back("20260105T000000Z"), vec![]);
    }

    /// Data of another member than requested is left unchanged, and so is data with an unknown owner. Messages contain both IDs.
    #[test]
    fn data_of_another_member_is_never_changed(scene in scenes(), member in 1..20_u64, cluster in 1..20_u64, renaming: bool) {
        let root = tempfile::tempdir().unwrap();
        let (data, wal) = make(root.path(), &scene);
        let seen = ObservedData::observe(&data, wal.as_deref()).unwrap();
        let state = if renaming { Disposal::Renamed } else { Disposal::Absent };
        let asked = DisposalRequest { member_id: Some(member), cluster_id: Some(cluster), force: true, ..asked(state) };
        let planned = plan(&asked, &seen, "20260102T000000Z");
        prop_assert_eq!(planned.is_ok(), !scene.member || (member, cluster) == (0xa, 0xc));
        if let Err(failure) = planned {
            prop_assert_eq!(failure.kind, ErrorKind::Conflict);
            let named = if member == 0xa { format!("of cluster c, not of cluster {cluster:x}") } else { format!("of member a, not of member {member:x}") };
            prop_assert!(failure.msg.contains(&named), "{}", failure);
        }
    }
}

fn refusal(data: &Path, wal: Option<&Path>) -> String {
    let seen = ObservedData::observe(data, wal);
    seen.and_then(|seen| plan(&asked(Disposal::Absent), &seen, "20260102T000000Z")).unwrap_err().msg
}

#[test]
fn data_without_a_known_owner_needs_force() {
    let root = tempfile::tempdir().unwrap();
    let member = root.path().join("member");
    fs::create_dir_all(&member).unwrap();
    fs::write(member.join("notes"), "").unwrap();
    let refused = refusal(root.path(), None);
    for part in [
        "the owner of its data is unknown",
        "holds no write-ahead log",
        "wal-dir in etcd_config_extra",
        "etcd_rm_data=false",
    ] {
        assert!(refused.contains(part), "{part}: {refused}");
    }
    let forced = DisposalRequest { force: true, ..asked(Disposal::Renamed) };
    let planned = plan(&forced, &ObservedData::observe(root.path(), None).unwrap(), "20260102T000000Z").unwrap();
    assert!(planned.moved_to.unwrap().to_string_lossy().ends_with(".unknown.20260102T000000Z"));
    // The empty directories of a failed start can be deleted.
    fs::remove_file(member.join("notes")).unwrap();
    assert!(!steps(root.path(), None, Disposal::Absent, "20260102T000000Z").is_empty());
}

#[test]
fn paths_that_lead_elsewhere_are_refused() {
    let root = tempfile::tempdir().unwrap();
    let path = |name: &str| root.path().join(name);
    for name in ["/", "data", "/data/../etc", ""] {
        assert!(refusal(Path::new(name), None).starts_with("data_dir must be an absolute path"), "{name:?}");
    }
    symlink(path("loop"), path("loop")).unwrap();
    assert!(refusal(&path("loop"), None).contains("Too many levels of symbolic links"));
    symlink("/", path("top")).unwrap();
    assert!(refusal(&path("top"), None).contains("is a symbolic link to /"));
    symlink(path("nothing"), path("dangling")).unwrap();
    assert!(refusal(&path("dangling"), None).contains("leads nowhere"));
    fs::write(path("file"), "").unwrap();
    assert!(refusal(&path("file"), None).contains("is not a directory"));
    fs::create_dir_all(path("wal/data")).unwrap();
    assert!(refusal(&path("wal/data"), Some(&path("wal"))).contains("must not lie in wal_dir"));
    write_log(&path("other/wal"));
    fs::create_dir(path("real")).unwrap();
    symlink(path("other"), path("real/member")).unwrap();
    assert!(refusal(&path("real"), None).contains("real/member is a symbolic link"));
    assert!(path("other/wal").join(SEGMENT).exists());
}

#[test]
fn links_inside_of_the_data_are_removed_and_not_followed() {
    let root = tempfile::tempdir().unwrap();
    let path = |name: &str| root.path().join(name);
    write_log(&path("data/member/wal"));
    fs::create_dir_all(path("elsewhere")).unwrap();
    fs::write(path("elsewhere/precious"), "mine").unwrap();
    symlink(path("elsewhere"), path("data/member/more")).unwrap();
    apply(&steps(&path("data"), None, Disposal::Absent, "20260102T000000Z")).unwrap();
    assert!(!path("data").exists());
    assert_eq!(fs::read_to_string(path("elsewhere/precious")).unwrap(), "mine");
}

#[test]
fn an_existing_name_is_not_overwritten() {
    let root = tempfile::tempdir().unwrap();
    let path = |name: &str| root.path().join(name);
    write_log(&path("data/member/wal"));
    fs::create_dir(path("data.a.20260102T000000Z")).unwrap();
    fs::write(path("data.a.20260102T000000Z/older"), "mine").unwrap();
    apply(&steps(&path("data"), None, Disposal::Renamed, "20260102T000000Z")).unwrap();
    assert!(path("data.a.20260102T000000Z.1/member/wal").join(SEGMENT).exists());
    assert!(path("data.a.20260102T000000Z/older").exists());
    // This also applies if the name is taken after planning.
    let late = StorageStep::Move { from: path("data.a.20260102T000000Z.1"), to: path("data.a.20260102T000000Z") };
    let failure = apply(&[late]).unwrap_err();
    assert!(failure.msg.contains("already exists; before that: nothing was changed"), "{failure}");
}

#[test]
fn processes_with_open_files_are_named() {
    let root = tempfile::tempdir().unwrap();
    write_log(&root.path().join("member/wal"));
    let seen = ObservedData::observe(root.path(), None).unwrap();
    // A child process that another test is starting briefly has all files of this process open.
    let is_free = || DataLock::take(&seen).is_ok();
    wait_for("nobody has it open", is_free);
    let open = File::open(root.path().join("member/wal").join(SEGMENT)).unwrap();
    let failure = DataLock::take(&seen).err().unwrap();
    assert_eq!(failure.kind, ErrorKind::Conflict);
    assert!(failure.msg.contains(&format!("(process {})", std::process::id())), "{failure}");
    drop(open);
    wait_for("nobody has it open any more", is_free);
}

/// Ansible runs modules from a file that is named after its digest.
#[test]
fn a_module_is_named_and_not_its_digest() {
    let root = tempfile::tempdir().unwrap();
    write_log(&root.path().join("data/member/wal"));
    let seen = ObservedData::observe(&root.path().join("data"), None).unwrap();
    let digest = root.path().join("0123456789abcdef0123456789abcdef");
    symlink("/bin/sh", &digest).unwrap();
    let script = root.path().join("etcd_snapshot");
    fs::write(&script, "read line\n").unwrap();
    let log = File::open(root.path().join("data/member/wal").join(SEGMENT)).unwrap();
    let command = &mut std::process::Command::new(&digest);
    // Its standard output keeps the WAL open.
    command.current_dir(root.path()).arg("etcd_snapshot").stdin(std::process::Stdio::piped()).stdout(log);
    let mut child = command.spawn().unwrap();
    // Until the exec, the child has the name of this process.
    let words = || fs::read(format!("/proc/{}/cmdline", child.id())).unwrap();
    wait_for("its own name", || words().ends_with(b"etcd_snapshot\0"));
    let failure = DataLock::take(&seen).err().unwrap();
    child.kill().unwrap();
    child.wait().unwrap();
    assert!(failure.msg.contains(&format!("etcd_snapshot (process {})", child.id())), "{failure}");
}
