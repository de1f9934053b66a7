//! Saving a stopped member with its whole log.

use super::{names, run, verify};
use etcd_database::member::log_end;
use etcd_testbed::{Cluster, Member, Options, Version};
use serde_json::{Value, json};
use std::path::Path;

fn options(member: &Member, dir: &Path) -> Value {
    let binary = member.version().executable("etcd");
    json!({ "state": "replayed", "dir": dir, "prefix": "last", "data_dir": member.data_dir(), "binary": binary })
}

#[test]
fn the_newest_log_gives_the_writes_that_no_database_has_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_6]) {
        // Within an hour, etcd saves no put in its database. The last commit is not in the log either.
        let config = vec![("backend-batch-interval", "3600000000000".to_owned())];
        let cluster = Cluster::start(version, 3, Options { config, ..Options::default() });
        for number in 0..5 {
            cluster.etcdctl(&["put", &format!("/late/{number}"), "acknowledged"]);
        }
        cluster.members().iter().for_each(Member::kill);

        let end = |member: &&Member| log_end(&member.data_dir(), None).map(|log| (log.term, log.index));
        let (newest, dir) = (cluster.members().iter().max_by_key(end).unwrap(), cluster.directory().join("last"));
        let result = run(&options(newest, &dir)).unwrap_or_else(|failure| panic!("{version:?}: {failure}"));

        let path = Path::new(result["snapshot"]["path"].as_str().unwrap());
        let saved = &verify(path).unwrap()["snapshot"];
        assert_eq!([&saved["total_keys"], &saved["revision"]], [5, 6], "{version:?}");
        assert_eq!(saved["members"].as_array().unwrap().len(), 3);
        assert!(
            matches!(names(&dir).iter().filter(|name| *name != ".gitignore").collect::<Vec<_>>()[..], [name] if name.starts_with("last-") && name.ends_with("-6.db"))
        );
    }
}

#[test]
fn a_member_without_keys_is_saved() {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    cluster.member(0).kill();

    let result = run(&options(cluster.member(0), &cluster.directory().join("last"))).unwrap();
    let saved = &verify(Path::new(result["snapshot"]["path"].as_str().unwrap())).unwrap()["snapshot"];
    assert_eq!([&saved["total_keys"], &saved["revision"]], [0, 1]);
}
