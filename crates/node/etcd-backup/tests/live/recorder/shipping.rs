//! What recorders bring to destinations.

use super::*;
use crate::buckets::request;
use crate::stores::{Offsite, keys};
use etcd_catalog::recording::{RestorePoint, TimelineFile};
use etcd_recording::rebuild::rebuild;
use etcd_stores::{Credentials, Destination};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::io::{self, Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::Ordering::SeqCst;
use std::sync::atomic::{AtomicBool, AtomicUsize};
use std::thread;
use std::time::Duration;
use test_case::test_case;

/// Gives all members one directory as their destination.
fn share(site: &Site, keep: u32) -> PathBuf {
    let path = site.disks.path().join("shared");
    site.configure_all(&json!({ "grace": 1, "recording_keep": keep, "copy_to": [{ "path": path, "anywhere": true }] }));
    path
}

/// What is between the recorder and a store.
#[derive(Default)]
struct Gateway {
    is_down: AtomicBool,
    sent: AtomicUsize,
}

impl Gateway {
    /// Returns its URL.
    fn serve(self: Arc<Self>, store: &etcd_testbed::Store) -> String {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let (url, behind) =
            (format!("http://{}", listener.local_addr().unwrap()), store.endpoint().replace("http://", ""));
        thread::spawn(move || {
            for mut client in listener.incoming().map(Result::unwrap) {
                let mut server = TcpStream::connect(&behind).unwrap();
                let (gateway, from, to) = (self.clone(), client.try_clone().unwrap(), server.try_clone().unwrap());
                thread::spawn(move || gateway.forward(from, to));
                thread::spawn(move || io::copy(&mut server, &mut client));
            }
        });
        url
    }

    fn forward(&self, mut from: TcpStream, mut to: TcpStream) -> io::Result<()> {
        let mut buffer = [0; 4096];
        while let count @ 1.. = from.read(&mut buffer)? {
            self.sent.fetch_add(count, SeqCst);
            if self.is_down.load(SeqCst) {
                break;
            }
            to.write_all(&buffer[..count])?;
        }
        to.shutdown(Shutdown::Both)
    }
}

#[test]
fn a_store_that_was_down_gets_all_and_an_idle_cluster_leaves_it_alone_with_s3() {
    let (site, store) = (&start(Version::V3_6, 1, Options::default()), etcd_testbed::Store::start("garage", None));
    let (gateway, credentials) = (Arc::new(Gateway::default()), site.disk(0).join("keys.json"));
    fs::write(&credentials, keys(etcd_testbed::Store::SECRET).to_string()).unwrap();
    let bucket = json!({ "path": "s3://backups", "endpoint": gateway.clone().serve(&store), "region": "home" });
    site.configure(0, &json!({ "grace": 1, "copy_to": [bucket], "credentials_file": credentials }));
    gateway.is_down.store(true, SeqCst);
    let _recorder = record(site, 0);
    let [.., last] = ["/a", "/b", "/c"].map(|key| put(site, key));
    wait_for("the error", || status(site, 0).destinations[0].error.is_some());
    site.cluster.etcdctl(&["compact", &last.to_string()]);
    gateway.is_down.store(false, SeqCst);
    wait_for("the upload", || status(site, 0).destinations[0].revision == last);
    let names = store.rclone(&["lsf", "store:backups/recording"]);
    assert_eq!(
        spans(&Timeline::group(names.lines().map(|name| TimelineFile::read("main", name, 0).unwrap()))),
        [(1, last)]
    );
    // The last hash may still follow.
    wait_for("several rounds without a request", || {
        let before = gateway.sent.load(SeqCst);
        thread::sleep(Duration::from_secs(7));
        gateway.sent.load(SeqCst) == before
    });
}

#[test]
fn a_bucket_with_versions_gives_back_what_was_overwritten_or_deleted_with_s3() {
    let (offsite, keys) = (Offsite::start("minio", 0, false), keys(etcd_testbed::Store::SECRET));
    offsite.store.rclone(&["backend", "versioning", "store:backups", "Enabled"]);
    let (site, destination) = (&offsite.site, offsite.destination(&json!({})));
    offsite.configure(std::slice::from_ref(&destination), &keys);
    let recorder = record(site, 0);
    let last = put(site, "/a");
    wait_for("the upload", || status(site, 0).destinations[0].revision == last);
    drop(recorder);
    for name in offsite.objects() {
        let (method, body) = if name.contains(".seg") { ("PUT", "junk") } else { ("DELETE", "") };
        request(&offsite.store, method, &format!("backups/site/etcd/{name}"), body, "Content-Type: text/plain");
    }
    let (place, keys) =
        (Destination::read(&destination).unwrap().place, Credentials::parse(keys.to_string().as_bytes()).unwrap());
    let mut store = etcd_recording::RecordingFiles::new(
        "main",
        &place,
        etcd_stores::StoreAccess::new(&keys, Duration::from_secs(60)),
    )
    .unwrap();
    let (timeline, identity) =
        (store.timelines().unwrap().remove(0), fs::read_to_string(offsite.path("identity")).unwrap());
    let mut recording = Recording::open(store, &timeline.id, Some(identity.into())).unwrap();
    assert_eq!(
        rebuild(&mut recording, RestorePoint::Latest, &offsite.path("rebuilt.db"), 1 << 30).unwrap().revision,
        last
    );
    assert!(recording.files().recovered().unwrap().contains("deleted or overwritten"));
}

#[test]
fn a_follower_continues_the_timeline_of_the_leader_and_replaces_lost_segments() {
    let site = &start(Version::Debian, 3, Options::default());
    let shared = &share(site, 3600);
    let first = record(site, site.cluster.leader());
    reaches(shared, 1);
    let _second = record(site, site.cluster.follower());
    reaches(shared, put(site, "/a"));
    reaches(shared, put(site, "/b"));
    drop(first);
    let timeline = timelines(shared).remove(0);
    etcd_recording::RecordingFiles::local("main", shared)
        .delete(&Vec::from_iter(timeline.segments().filter(|segment| segment.after == 1)))
        .unwrap();
    reaches(shared, put(site, "/c"));
    assert_eq!(spans(&timelines(shared)), [(1, 4)]);
    assert_eq!(count(shared, |record| matches!(record, SegmentRecord::Put(_))), 3);
}

#[test_case(1; "compacted before the end of the other one")]
#[test_case(0; "compacted at that end")]
fn a_base_closes_the_gap_after_what_another_member_uploads_later(retained: i64) {
    let site = &start(Version::Debian, 3, Options::default());
    let (shared, leader, follower) = (&share(site, 3600), site.cluster.leader(), site.cluster.follower());
    site.configure(follower, &json!({ "grace": 1 }));
    let recorders = [leader, follower].map(|member| record(site, member));
    let first = put(site, "/a");
    [shared, &site.dir(follower)].iter().for_each(|dir| reaches(dir, first));

    let [early, late] = recorders;
    drop(early);
    let [.., end] = ["/b", "/c", "/d"].map(|key| put(site, key));
    reaches(&site.dir(follower), end);
    drop(late);
    let deleted = revision(site, &["del", "/a"]);
    let [.., last] = ["/e", "/f"].map(|key| put(site, key));
    site.cluster.etcdctl(&["compact", "--physical", &(end - retained).to_string()]);
    let _early = record(site, leader);
    wait_for("a gap", || spans(&timelines(shared)) == [(1, first), (last, last)]);

    // Without its member, the other one only uploads what it has.
    site.cluster.member(follower).kill();
    share(site, 3600);
    let _late = spawn(site, follower);
    wait_for("the end of the gap", || spans(&timelines(shared)) == [(1, last), (last, last)]);
    let timeline = timelines(shared).into_iter().find(|timeline| timeline.spans()[0].from.revision == 1).unwrap();
    let mut recording = Recording::open(RecordingFiles::local("main", shared), &timeline.id, None).unwrap();
    let file = site.disks.path().join("rebuilt.db");
    assert_eq!(rebuild(&mut recording, RestorePoint::Revision(deleted), &file, 1 << 30).unwrap().revision, deleted);
    assert_eq!(etcd_database::verify(&file, false).unwrap().contents.total_keys, 3);
}

#[test]
fn a_base_with_other_data_closes_no_gap() {
    let site = &start(Version::Debian, 1, Options::default());
    let (shared, member) = (&share(site, 3600), site.cluster.member(0));
    let recorder = record(site, 0);
    reaches(shared, put(site, "/a"));
    drop(recorder);
    member.kill();
    fs::remove_dir_all(member.data_dir()).unwrap();
    member.start();
    let [.., last] = ["/x", "/y", "/z"].map(|key| put(site, key));
    let _recorder = record(site, 0);
    wait_for("the end of a round", || status(site, 0).destinations[0].revision == last);
    assert_eq!(spans(&timelines(shared)), [(1, 2), (last, last)]);
}

#[test]
fn other_data_under_the_same_cluster_id_gets_its_own_timelines() {
    let site = &start(Version::Debian, 1, Options::default());
    let (shared, member) = (&share(site, 3600), site.cluster.member(0));
    let recorder = record(site, 0);
    put(site, "/a");
    reaches(shared, put(site, "/b"));
    drop(recorder);
    member.kill();
    fs::remove_dir_all(member.data_dir()).unwrap();
    member.start();
    let [.., last] = ["/x", "/y"].map(|key| put(site, key));
    let _recorder = spawn(site, 0);
    wait_for("a second base", || spans(&timelines(shared)) == [(1, last), (last, last)]);
    reaches(shared, put(site, "/z"));
    for dir in [shared, &site.dir(0)] {
        assert_eq!(spans(&timelines(dir)), [(1, 3), (3, 4)]);
    }
}

#[test]
fn small_segments_are_merged_and_old_ones_expire() {
    let site = &start(Version::Debian, 1, Options::default());
    let shared = &share(site, 12);
    let _recorder = record(site, 0);
    let (mut seen, mut is_merged) = (Vec::<TimelineFile>::new(), false);
    wait_for("a merge, and the window to move", || {
        reaches(shared, put(site, "/a"));
        let now = Vec::from_iter(timelines(shared)[0].segments().cloned());
        let mut gone = seen.iter().filter(|old| !now.contains(old));
        is_merged |= gone.any(|old| now.iter().any(|new| new.after <= old.after && old.last < new.last));
        seen.extend(now);
        is_merged && [shared, &site.dir(0)].iter().all(|dir| spans(&timelines(dir))[0].0 > 1)
    });
    assert_eq!(spans(&timelines(shared)).len(), 1);
}

#[test]
fn a_recorder_that_is_stopped_uploads_what_it_has() {
    let site = &start(Version::Debian, 3, Options::default());
    let (shared, follower) = (&site.disks.path().join("shared"), site.cluster.follower());
    site.configure(follower, &json!({ "grace": 300, "copy_to": [{ "path": shared, "anywhere": true }] }));
    let mut recorder = record(site, follower);
    let last = put(site, "/a");
    reaches(&site.dir(follower), last);
    kill(Pid::from_raw(recorder.0.id().cast_signed()), Signal::SIGTERM).unwrap();
    assert!(recorder.0.wait().unwrap().success());
    assert_eq!(spans(&timelines(shared)), [(1, last)]);

    site.cluster.member(follower).kill();
    let _recorder = spawn(site, follower);
    wait_for("the last revision in the status, without the member", || status(site, follower).revision == last);
}

#[test]
fn a_destination_gets_an_emptied_segment_and_a_lost_base_again() {
    let site = &start(Version::Debian, 1, Options::default());
    let shared = &share(site, 3600);
    let _recorder = record(site, 0);
    reaches(shared, put(site, "/a"));
    for is_base in [false, true] {
        for piece in timelines(shared)[0].pieces().iter().filter(|piece| piece.is_base() == is_base) {
            fs::write(shared.join("recording").join(&piece.name), "").unwrap();
        }
        // Only a change causes a round, and that lists the destination only if the last listing is old.
        let next = put(site, "/b");
        wait_for("the repair", || {
            put(site, "/c");
            matches!(spans(&timelines(shared))[..], [(1, last)] if last >= next)
        });
        let last = put(site, "/d");
        wait_for("all revisions", || spans(&timelines(shared)) == [(1, last)]);
        assert_eq!(timelines(shared).len(), 1);
    }
}

#[test]
fn keys_that_list_only_snapshots_get_a_warning_and_another_name_is_noticed_with_s3() {
    let offsite = Offsite::start("minio", 0, false);
    let (destination, all) = ([offsite.destination(&json!({}))], keys(etcd_testbed::Store::SECRET));
    offsite.configure(&destination, &all);
    let _recorder = record(&offsite.site, 0);
    wait_for("the base", || !offsite.objects().is_empty());
    let list = |keys: Value| {
        let options = json!({
            "cluster": "renamed", "dirs": [], "damaged": [], "copy_to": destination,
            "credentials": keys, "timeout": 60, "max_size": 1 << 30, "without_hash": false,
        });
        serde_json::from_value::<etcd_sources::Search>(options).unwrap().in_buckets().unwrap()
    };
    let id = timelines(&offsite.site.dir(0))[0].lineage.label();
    assert_eq!(json!(list(all).values.other_recordings), json!({ "main": [id] }));
    let limited = list(offsite.limited_keys(&json!({
        "Effect": "Allow", "Action": ["s3:ListBucket"], "Resource": ["arn:aws:s3:::*"],
        "Condition": { "StringEquals": { "s3:prefix": "site/etcd/" } },
    })));
    assert_eq!(json!(limited.values.problems), json!([]));
    assert!(limited.warnings.concat().contains("recording: AccessDenied"), "{:?}", limited.warnings);
}
