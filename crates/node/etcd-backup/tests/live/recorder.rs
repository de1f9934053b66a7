//! The recorder on its member's host, with one fault at a time.

/// The proof of a large database.
mod hashes;
/// What has happened to keys.
mod history;
/// Destinations.
mod shipping;

use super::Site;
use etcd_catalog::recording::{Timeline, gaps};
use etcd_facts::recorder::{RECORDER_STATUS, RecorderStatus};
use etcd_recording::segment::SegmentRecord;
use etcd_recording::{Recording, RecordingFiles};
use etcd_testbed::{Options, Tmpfs, Version, wait_for};
use etcd_trial::chance::Chance;
use serde_json::{Value, json};
use std::fs;
use std::ops::ControlFlow;
use std::path::Path;
use std::process::{Child, Stdio};

/// A recorder, which is killed when this is dropped.
struct Running(Child);

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

fn start(version: Version, members: usize, options: Options) -> Site {
    let site = Site::start(version, members, options);
    site.configure_all(&json!({ "grace": 1 }));
    site
}

fn spawn(site: &Site, member: usize) -> Running {
    let _ = fs::remove_file(site.disk(member).join(RECORDER_STATUS));
    Running(site.command(member, &["--record"]).stderr(Stdio::inherit()).spawn().unwrap())
}

fn record(site: &Site, member: usize) -> Running {
    let running = spawn(site, member);
    wait_for("the recorder", || status(site, member).is_recording);
    running
}

fn status(site: &Site, member: usize) -> RecorderStatus {
    etcd_os::files::recorded(&site.disk(member).join(RECORDER_STATUS)).unwrap_or_default()
}

/// The revision after this command of etcdctl.
fn revision(site: &Site, words: &[&str]) -> i64 {
    let answer: Value = serde_json::from_str(&site.cluster.etcdctl(&[words, &["-w", "json"]].concat())).unwrap();
    answer["header"]["revision"].as_i64().unwrap()
}

fn put(site: &Site, key: &str) -> i64 {
    revision(site, &["put", key, "value"])
}

fn timelines(dir: &Path) -> Vec<Timeline> {
    RecordingFiles::local("main", dir).timelines().unwrap()
}

/// The first and the last revision of all that can be restored.
fn spans(timelines: &[Timeline]) -> Vec<(i64, i64)> {
    let mut spans =
        Vec::from_iter(timelines.iter().flat_map(Timeline::spans).map(|span| (span.from.revision, span.to.revision)));
    spans.sort_unstable();
    spans
}

fn reaches(dir: &Path, revision: i64) {
    wait_for(&format!("revision {revision} in {}", dir.display()), || {
        spans(&timelines(dir)).iter().any(|(_, to)| *to == revision)
    });
}

/// How many records of all timelines match.
fn count(dir: &Path, matches: impl Fn(SegmentRecord<'_>) -> bool) -> usize {
    let mut count = 0;
    for timeline in timelines(dir) {
        let mut recording = Recording::open(RecordingFiles::local("main", dir), &timeline.id, None).unwrap();
        let read = recording.read(timeline.pieces()[0].after, |record| {
            count += usize::from(matches(record));
            Ok(ControlFlow::Continue(()))
        });
        read.unwrap();
    }
    count
}

#[test]
fn it_records_through_restarts_and_writes_no_key_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let site = &start(version, 1, Options::auth("secret"));
        let (recorder, dir) = (record(site, 0), &site.dir(0));
        reaches(dir, put(site, "/a"));
        drop(recorder);
        let lease = site.cluster.etcdctl(&["lease", "grant", "777"]);
        revision(site, &["put", "/b", "", "--lease", lease.split(' ').nth(1).unwrap()]);
        let _recorder = record(site, 0);
        wait_for("the TTL", || count(dir, |record| matches!(record, SegmentRecord::Lease { ttl: 777, .. })) == 1);
        site.cluster.member(0).restart();
        reaches(dir, revision(site, &["del", "--prefix", "/"]));
        assert_eq!(spans(&timelines(dir)), [(1, 4)]);
        assert_eq!(count(dir, |record| matches!(record, SegmentRecord::Delete(b"/a" | b"/b"))), 2);
        let bases = timelines(dir)[0].bases().count();
        site.cluster.etcdctl(&["role", "add", "reader"]);
        wait_for("a base with the role", || timelines(dir)[0].bases().count() > bases);
        assert_eq!(revision(site, &["get", "/a"]), 4);
    }
}

#[test]
fn a_compaction_that_overtakes_it_is_a_gap() {
    let site = &start(Version::Debian, 1, Options::default());
    let (recorder, dir) = (record(site, 0), &site.dir(0));
    reaches(dir, put(site, "/a"));
    drop(recorder);
    let [.., last] = ["/b", "/c", "/d"].map(|key| put(site, key));
    site.cluster.etcdctl(&["compact", &last.to_string()]);
    let _recorder = spawn(site, 0);
    wait_for("the gap", || status(site, 0).gaps.iter().any(|gap| (gap.after_revision, gap.before_revision) == (2, 5)));
    reaches(dir, put(site, "/e"));
    assert_eq!(spans(&timelines(dir)), [(1, 2), (5, 6)]);
}

#[test]
fn a_compaction_at_its_last_revision_is_no_gap_by_version() {
    let site = &start(Version::V3_4, 1, Options::default());
    let (recorder, dir) = (record(site, 0), &site.dir(0));
    put(site, "/a");
    site.cluster.etcdctl_reading("\ndel /a\nput /b 1\n\n\n", &["txn"]).unwrap();
    reaches(dir, 3);
    drop(recorder);
    site.cluster.etcdctl(&["compact", "--physical", "3"]);
    let last = put(site, "/c");
    let _recorder = record(site, 0);
    reaches(dir, last);
    assert_eq!(spans(&timelines(dir)), [(1, 4)]);
}

#[test]
fn a_long_backlog_comes_from_a_base_and_not_from_the_watch() {
    let site = &start(Version::Debian, 1, Options::default());
    let (recorder, dir) = (record(site, 0), &site.dir(0));
    // After large revisions, the limit is a thousand.
    reaches(dir, revision(site, &["put", "/a", &"x".repeat(100_000)]));
    drop(recorder);
    tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap().block_on(async {
        let mut etcd = etcd_client::Client::connect(site.cluster.endpoints(), None).await.unwrap();
        for number in 0..1100 {
            etcd.put(format!("/{number}"), "", None).await.unwrap();
        }
    });
    let _recorder = record(site, 0);
    reaches(dir, put(site, "/b"));
    assert_eq!(spans(&timelines(dir)), [(1, 1102), (1102, 1103)]);
    assert_eq!(count(dir, |record| matches!(record, SegmentRecord::Put(_))), 1102);
    assert!(site.cluster.member(0).metric("etcd_debugging_mvcc_events_total").unwrap() < 10.0);
}

#[test]
fn it_stops_before_the_disk_is_full_and_goes_on_later() {
    let site = &start(Version::Debian, 1, Options::default());
    let dir = &site.dir(0);
    fs::create_dir(dir).unwrap();
    let _disk = Tmpfs::mount(dir, "100m");
    let _recorder = record(site, 0);
    fs::write(dir.join("other"), vec![0; 90 << 20]).unwrap();
    etcd_trial::filled::bulk(&site.cluster, 12_000_000, &mut Chance::new(1)).unwrap();
    wait_for("the error", || status(site, 0).error.is_some_and(|error| error.contains("not enough space")));
    assert!(etcd_local::space::FileSystem::of(dir).unwrap().unwrap().free > 4 << 20);
    fs::remove_file(dir.join("other")).unwrap();
    reaches(dir, put(site, "/a"));
    assert!(gaps(timelines(dir).iter().flat_map(Timeline::spans)).is_empty());
}

#[test]
fn it_waits_as_a_learner_and_ends_with_its_settings() {
    let mut site = start(Version::Debian, 1, Options::default());
    site.add_learner();
    site.configure(1, &json!({}));
    let mut recorder = spawn(&site, 1);
    wait_for("the learner", || status(&site, 1).is_learner);
    assert_eq!(status(&site, 1).error, None);
    assert!(site.run(1, &["--record"]).failed().contains("another recorder writes to"));
    site.configure(1, &json!({ "recording_keep": 3600 }));
    wait_for("its end", || recorder.0.try_wait().unwrap().is_some_and(|status| status.success()));
}

#[test]
fn it_begins_again_when_its_directory_is_deleted() {
    let site = &start(Version::Debian, 1, Options::default());
    let (_recorder, dir) = (record(site, 0), &site.dir(0));
    reaches(dir, put(site, "/a"));
    fs::rename(dir, site.disk(0).join("trash")).unwrap();
    reaches(dir, 2);
    reaches(dir, put(site, "/b"));
}
