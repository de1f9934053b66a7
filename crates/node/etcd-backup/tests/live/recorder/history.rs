//! The changes of keys and the largest deletions, in what a real recorder has written.

use super::{reaches, record, start, timelines};
use etcd_facts::changes::{Changes, Query, Scope};
use etcd_recording::{Recording, RecordingFiles};
use etcd_sources::changes;
use etcd_sources::selector::digest;
use etcd_testbed::{Options, Version};

#[test]
fn a_deletion_is_told_from_the_end_of_a_lease_that_only_the_base_has() {
    let site = start(Version::Debian, 1, Options::default());
    let granted = site.cluster.etcdctl(&["lease", "grant", "3600"]);
    let lease = granted.split(' ').nth(1).unwrap();
    site.cluster.etcdctl(&["put", "/locks/a", "", "--lease", lease]);
    let _recorder = record(&site, 0);
    for command in ["put /app/a one", "put /app/b three", "del --prefix /app/", &format!("lease revoke {lease}")] {
        site.cluster.etcdctl(&command.split(' ').collect::<Vec<_>>());
    }
    reaches(&site.dir(0), 6);
    let (timeline, scratch) = (timelines(&site.dir(0)).remove(0), tempfile::tempdir().unwrap());
    let mut recording = Recording::open(RecordingFiles::local("main", &site.dir(0)), &timeline.id, None).unwrap();

    let query = Query { limit: 3, ..Query::default() };
    let found = changes::scan(&mut recording, 2, 6, &query, scratch.path(), 1 << 30).unwrap();
    let rows: Vec<_> = found.deletions.into_iter().map(|row| (row.scope, row.count, row.before)).collect();
    assert_eq!((rows, found.routine), (vec![(Scope::Prefix("/app/".into()), 2, 4)], 1));
    assert_eq!(scratch.path().read_dir().unwrap().count(), 0);

    let query = Query { selection: etcd_facts::KeySelection { prefix: "/app/".into(), ..Default::default() }, ..query };
    let parts = [(2, 4), (4, 6)]
        .map(|(after, last)| changes::scan(&mut recording, after, last, &query, scratch.path(), 0).unwrap());
    let found = Changes::merge(parts, query.limit);
    let rows: Vec<_> = found.events.iter().map(|row| (row.revision, row.key.as_str(), row.size)).collect();
    assert_eq!((rows, found.left_out), (vec![(4, "/app/b", Some(5)), (5, "/app/a", None), (5, "/app/b", None)], 1));
    let failure = changes::scan(&mut recording, 2, 7, &query, scratch.path(), 0).unwrap_err();
    assert!(failure.msg.contains("lacks the files for revision 7"), "{}", failure.msg);

    let mut deleted_after = |revision| {
        let query = Query { selection: Scope::Prefix("/app/".into()).selection(revision), ..Query::default() };
        let later = changes::scan(&mut recording, 2, 6, &query, scratch.path(), 0).unwrap().later.unwrap();
        (later.after, later.last, later.digests)
    };
    assert_eq!(deleted_after(4), (4, 6, [digest(b"/app/a"), digest(b"/app/b")].into()));
    assert_eq!(deleted_after(5), (5, 6, [].into()));
}
