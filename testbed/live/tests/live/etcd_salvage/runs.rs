//! The module, the power cuts after which etcd does not start, and runs that are killed.

use crate::module::run;
use etcd_modules::{EtcdSalvage, EtcdSnapshot};
use etcd_salvage::{MemberFiles, Salvage, SalvageVerdict};
use etcd_testbed::{Cluster, Member, Options, Version, wait_for};
use etcd_trial::chance::Chance;
use etcd_trial::salvage::damage::{PAGE, frames};
use etcd_trial::salvage::image::{Content, DB, Image};
use etcd_trial::salvage::judge::restore;
use etcd_trial::stepping::walk;
use serde_json::{Value, json};
use std::io::{ErrorKind, Read, Write};
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use test_case::test_case;

/// The variable with which this executable salvages the directory `data` in another one.
const CHILD: &str = "SALVAGE_IN";

pub(super) fn directory(data_dir: PathBuf) -> MemberFiles {
    MemberFiles { data_dir, wal_dir: None, host: None }
}

pub(super) fn salvage_of(data_dir: PathBuf) -> Salvage {
    Salvage { directories: vec![directory(data_dir)], backups: Vec::new(), etcd: Version::Debian.executable("etcd") }
}

/// Writes a key, and waits until the database of the first member has it.
pub(super) fn put(cluster: &Cluster, key: &str) {
    cluster.etcdctl(&["put", key, &"v".repeat(600)]);
    let db = cluster.member(0).data_dir().join(DB);
    let has_it = |file: &std::fs::File| etcd_database::read_keys(file, key.as_bytes());
    wait_for("a commit", || etcd_database::read_file(&db, has_it).is_ok_and(|keys| !keys.is_empty()));
}

/// All keys with their values and revisions, as etcdctl reads them.
fn keys(cluster: &Cluster) -> Value {
    let answer: Value = serde_json::from_str(&cluster.etcdctl(&["get", "--prefix", "", "-w", "json"])).unwrap();
    json!([answer["header"]["revision"], answer["kvs"]])
}

/// A killed member whose log does not start with its data, an earlier version of its database, and its keys.
pub(super) fn killed() -> (Cluster, Content, Value) {
    let config = vec![("snapshot-count", "5".to_owned())];
    let cluster = Cluster::start(Version::Debian, 1, Options { config, ..Options::default() });
    let (member, backup) = (cluster.member(0), cluster.directory().join("backup.db"));
    (0..6).for_each(|number| put(&cluster, &format!("/before/{number}")));
    cluster.etcdctl(&["snapshot", "save", backup.to_str().unwrap()]);
    member.kill();
    restore(&backup, member, &cluster).unwrap();
    member.start();

    put(&cluster, "/early");
    member.freeze();
    let older = Content::read(&member.data_dir().join(DB)).unwrap();
    member.thaw();
    (0..8).for_each(|number| put(&cluster, &format!("/later/{number}")));

    // A snapshot of raft would add a transaction after that of the last key.
    member.kill();
    member.configure("snapshot-count", "10000");
    member.start();
    put(&cluster, "/next-to-last");
    put(&cluster, "/last");
    let keys = keys(&cluster);
    member.kill();
    (cluster, older, keys)
}

/// Replaces the files of a member.
pub(super) fn damage(member: &Member, change: impl FnOnce(&mut Image)) -> Image {
    let mut image = Image::read(&member.data_dir()).unwrap();
    change(&mut image);
    std::fs::remove_dir_all(member.data_dir()).unwrap();
    image.write(&member.data_dir()).unwrap();
    image
}

fn offset_of_last_key(content: &Content) -> usize {
    content.used().windows(5).rposition(|bytes| bytes == b"/last").unwrap()
}

fn older_database(image: &mut Image, older: Content) {
    *image.file(DB) = older;
}

fn zeros_in_the_last_entry(image: &mut Image, _: Content) {
    let segment = image.file(image.paths("wal").remove(0));
    let offset = offset_of_last_key(segment);
    segment.set(offset, &[0; 32]);
    // What a member writes after its last entry is no longer there after a power cut.
    let end = frames(segment).into_iter().find(|frame| frame.contains(&offset)).unwrap().end;
    segment.zero_from(end);
}

fn zeroed_last_leaf(image: &mut Image, _: Content) {
    let offset = offset_of_last_key(image.file(DB));
    image.file(DB).set(offset / PAGE * PAGE, &[0; PAGE]);
}

#[test_case(older_database, "is older than its raft snapshot", "member/snap/db and")]
#[test_case(zeros_in_the_last_entry, "was committed", "is damaged at byte")]
#[test_case(zeroed_last_leaf, "in the bucket key", "from the older meta page of")]
fn every_key_is_back_after_a_power_cut(change: fn(&mut Image, Content), cause: &str, said: &str) {
    let (cluster, older, before) = killed();
    let member = cluster.member(0);
    assert_eq!(directory(member.data_dir()).damage(), None);
    damage(member, |image| change(image, older));
    let found = directory(member.data_dir()).damage().unwrap();
    assert!(found.contains(cause), "{found}");

    let target = cluster.directory().join("salvaged.db");
    let report = salvage_of(member.data_dir()).write(&target).unwrap();
    super::is(&report, SalvageVerdict::Complete, &[said]);
    restore(&target, member, &cluster).unwrap();
    member.start();
    assert_eq!(keys(&cluster), before);
}

#[test]
fn the_writes_after_a_snapshot_are_counted() {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    let path = cluster.directory().join("backup.db");
    put(&cluster, "/before");
    cluster.etcdctl(&["snapshot", "save", path.to_str().unwrap()]);
    let applied =
        run::<EtcdSnapshot>(json!({ "state": "verified", "path": path })).unwrap().values["applied_index"].clone();

    for command in ["put /a 1", "get /a", "del /before", "alarm list", "role add new"] {
        cluster.etcdctl(&command.split(' ').collect::<Vec<_>>());
    }
    let options =
        json!({ "data_dir": cluster.member(0).data_dir(), "endpoints": cluster.endpoints(), "writes_after": applied });
    let facts = run::<etcd_modules::EtcdInfo>(options).unwrap().values;
    assert_eq!(facts["etcd"]["data"]["later_writes"], json!({ "count": 3, "continue_it": true }));
}

#[test]
fn keys_that_the_cluster_never_had_are_named_and_deleted_ones_are_not() {
    let cluster = Cluster::start(Version::Debian, 3, Options::default());
    let write = |member: usize, command: &str| {
        let endpoints = format!("--endpoints={}", cluster.member(member).client_url());
        let etcdctl =
            || Command::new(Version::Debian.executable("etcdctl")).arg(&endpoints).args(command.split(' ')).output();
        wait_for("a write", || etcdctl().unwrap().status.success());
    };
    let unshared = |member: usize| {
        let options = json!({ "data_dir": cluster.member(member).data_dir(), "cluster": true, "examine": true,
                              "endpoints": [cluster.member(0).client_url()] });
        run::<etcd_modules::EtcdInfo>(options).unwrap().values["etcd"]["data"]["unshared_keys"].clone()
    };

    write(0, "put /deleted x");
    cluster.member(0).stop();
    write(1, "put /later x");
    [1, 2].into_iter().for_each(|member| cluster.member(member).stop());
    cluster.member(0).configure("force-new-cluster", "true");
    cluster.member(0).start();
    assert_eq!(unshared(1), json!(["/later"]));

    write(0, "del /deleted");
    assert_eq!(unshared(1), json!(["/later"]));
    write(0, "put /later y");
    assert_eq!(unshared(1), json!(null));
}

#[test]
fn a_renamed_directory_is_found_without_its_database() {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    let (member, data_dir) = (cluster.member(0), cluster.member(0).data_dir());
    (0..5).for_each(|_| put(&cluster, "/old"));
    member.stop();
    let owner = etcd_local::datadir::observe(&data_dir, None).identity().unwrap().member_id;
    std::fs::remove_file(data_dir.join(DB)).unwrap();
    std::fs::rename(data_dir.join("member"), data_dir.join("member.bak")).unwrap();

    let facts =
        run::<etcd_modules::EtcdInfo>(json!({ "data_dir": data_dir, "endpoints": cluster.endpoints() })).unwrap();
    let found = &facts.values["etcd"]["host"]["displaced"];
    let found = found.as_array().unwrap().iter().find(|found| found["path"] == json!(data_dir.join("member.bak")));
    let listed = &found.unwrap()["members"][0];
    assert_eq!((&listed["id"], &listed["peer_urls"][0]), (&json!(etcd_facts::hex(owner)), &json!(member.peer_url())));
}

#[test]
fn a_database_that_was_moved_aside_is_found_without_a_log() {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    let (member, data_dir) = (cluster.member(0), cluster.member(0).data_dir());
    (0..5).for_each(|_| put(&cluster, "/old"));
    member.stop();
    std::fs::rename(data_dir.join("member/snap"), data_dir.join("snap.bak")).unwrap();
    std::fs::remove_dir_all(data_dir.join("member")).unwrap();

    let options = json!({ "data_dir": data_dir, "endpoints": cluster.endpoints() });
    let facts = run::<etcd_modules::EtcdInfo>(options).unwrap().values;
    let found = facts["etcd"]["host"]["displaced"].as_array().unwrap();
    assert!(found.iter().any(|found| found["database"] == json!(data_dir.join("snap.bak/db"))), "{found:?}");
}

#[test]
fn the_data_and_the_backup_of_other_hosts_are_used_and_no_peer_is_called() {
    let cluster = Cluster::start(Version::Debian, 3, Options::default());
    let (dir, backups) = (cluster.directory(), cluster.directory().join("backups"));
    put(&cluster, "/before");
    run::<EtcdSnapshot>(json!({ "endpoints": cluster.endpoints(), "dir": backups })).unwrap();
    put(&cluster, "/after");
    let before = keys(&cluster);
    cluster.members().iter().for_each(Member::kill);
    let peer = |member: &Member| TcpListener::bind(member.peer_url().trim_start_matches("http://")).unwrap();
    let peers: Vec<TcpListener> = cluster.members().iter().map(peer).collect();

    let mut archives = json!({});
    for member in cluster.members() {
        damage(member, |image| image.file(DB).truncate(0));
        let dest = dir.join(format!("{}.tar", member.name()));
        run::<EtcdSalvage>(
            json!({ "state": "exported", "data_dir": member.data_dir(), "backup_dir": backups, "dest": dest }),
        )
        .unwrap();
        archives[member.name()] = json!(dest);
    }
    archives.as_object_mut().unwrap().remove("etcd-1");
    let (data_dir, binary) = (cluster.member(0).data_dir(), Version::Debian.executable("etcd"));
    let options =
        json!({ "data_dir": data_dir, "host": "one", "archives": archives, "dest": dir.join("out"), "binary": binary });
    run::<EtcdSalvage>(options.clone()).unwrap();
    let result = run::<EtcdSalvage>(options).unwrap().values;

    let (report, path) = (&result["salvage"], Path::new(result["etcd"]["path"].as_str().unwrap()));
    assert!(report["verdict"] == "complete" && report["base"].as_str().unwrap().ends_with(".db of etcd-2"), "{report}");
    assert!(report["damage"][0].as_str().unwrap().starts_with("member/snap/db of one cannot be used"), "{report}");
    assert_eq!(std::fs::read_dir(dir.join("out")).unwrap().count(), 1, "the first result has stayed");
    for peer in peers {
        peer.set_nonblocking(true).unwrap();
        assert_eq!(peer.accept().unwrap_err().kind(), ErrorKind::WouldBlock);
    }

    cluster.members().iter().for_each(|member| restore(path, member, &cluster).unwrap());
    cluster.members().iter().for_each(Member::spawn);
    cluster.wait_healthy();
    assert_eq!(keys(&cluster), before);
}

/// This executable, which salvages once it gets a byte.
fn child(dir: &Path) -> Child {
    let mut command = Command::new(std::env::current_exe().unwrap());
    command.args(["--exact", "etcd_salvage::runs::a_killed_salvage_is_repeated"]).env(CHILD, dir);
    command.stdin(Stdio::piped()).stdout(Stdio::null()).spawn().unwrap()
}

fn begin(child: &mut Child) -> std::io::Result<()> {
    child.stdin.take().unwrap().write_all(b"!")
}

/// Whether a process runs in this directory or below it.
fn is_in_use(dir: &Path) -> bool {
    let mut processes = std::fs::read_dir("/proc").unwrap().flatten();
    processes.any(|process| process.path().join("cwd").read_link().is_ok_and(|cwd| cwd.starts_with(dir)))
}

#[test]
fn a_killed_salvage_is_repeated() {
    if let Some(dir) = std::env::var_os(CHILD).map(PathBuf::from) {
        std::io::stdin().read_exact(&mut [0]).unwrap();
        salvage_of(dir.join("data")).write(&dir.join("out/salvaged.db")).unwrap();
        return;
    }
    let (cluster, older, before) = killed();
    let (member, mut chance) = (cluster.member(0), Chance::new(1));
    let image = damage(member, |image| older_database(image, older));
    let dir = member.data_dir().parent().unwrap().to_owned();
    let (out, target) = (dir.join("out"), dir.join("out/salvaged.db"));
    // The last steps remove the files of the scratch server, whose number varies.
    let steps = walk(&mut child(&dir), |child| Ok(begin(child)?), None).unwrap().steps - 8;

    for kill in 0..11 {
        std::fs::remove_dir_all(&out).unwrap();
        let mut child = child(&dir);
        if kill < 10 {
            let step = 1 + (kill * steps + chance.number() % steps) / 10;
            assert_eq!(walk(&mut child, |child| Ok(begin(child)?), Some(step)).unwrap().code, None);
        } else {
            begin(&mut child).unwrap();
            wait_for("the scratch server", || is_in_use(&out) || target.exists());
            child.kill().and_then(|()| child.wait()).unwrap();
        }
        wait_for("the end of the scratch server", || !is_in_use(&out));

        // A file that has its name is whole.
        if target.exists() {
            etcd_database::verify(&target, false).unwrap();
            std::fs::remove_file(&target).unwrap();
        }
        assert_eq!(salvage_of(member.data_dir()).write(&target).unwrap().verdict, SalvageVerdict::Complete);
        assert_eq!(std::fs::read_dir(&out).unwrap().count(), 1, "kill {kill} has left files");
        assert_eq!(Image::read(&member.data_dir()).unwrap(), image);
    }

    restore(&target, member, &cluster).unwrap();
    member.start();
    assert_eq!(keys(&cluster), before);
}
