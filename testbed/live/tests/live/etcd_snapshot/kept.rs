//! Expired snapshots.

use super::{names, ok};
use etcd_testbed::{Cluster, Options, Version};
use serde_json::{Value, json};

/// A cluster whose revision is above those in the names below, which would otherwise belong to a history that has ended.
fn written_cluster() -> Cluster {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    (0..8).for_each(|_| _ = cluster.etcdctl(&["put", "key", "value"]));
    cluster
}

#[test]
fn snapshots_from_before_a_loss_of_data_are_kept() {
    let (cluster, dir) = (written_cluster(), tempfile::tempdir().unwrap());
    let before_loss = "etcd-main-20200101T000000Z-12.db";
    std::fs::write(dir.path().join(before_loss), "x").unwrap();
    for _ in 0..5 {
        let done = ok(&cluster, &json!({ "dir": dir.path(), "cluster_name": "main", "keep": 1 }));
        assert!(done["warnings"].to_string().contains(before_loss), "{done}");
        cluster.etcdctl(&["put", "key", "value"]);
    }
    let revisions = Vec::from_iter(names(dir.path()).iter().map(|name| name.rsplit('-').next().unwrap().to_owned()));
    assert_eq!(revisions, ["12.db", "11.db", "13.db"]);
}

/// Only older snapshots of the same series are deleted, and check mode predicts that.
#[test]
fn the_number_of_snapshots_is_limited() {
    let cluster = written_cluster();
    let dir = tempfile::tempdir().unwrap();
    let others = [
        "db",
        "etcd-main-2-20200101T000000Z-5.db",
        "etcd-main-20200101T000000Z-5.db.old",
        "other-main-20200101T000000Z-5.db",
    ];
    let old = ["etcd-main-20200101T000000Z-5.db", "etcd-main-20200102T000000Z-6.db"];
    // Named with a wrong clock: it is not counted, and not deleted.
    let future = "etcd-main-20990101T000000Z-7.db";
    for name in others.iter().chain(&old).chain([&future]) {
        std::fs::write(dir.path().join(name), "x").unwrap();
    }
    let mut options = json!({ "dir": dir.path(), "cluster_name": "main", "keep": 2 });
    options["_ansible_check_mode"] = true.into();
    let before = names(dir.path());
    let predicted = ok(&cluster, &options);
    assert_eq!(names(dir.path()), before);
    options["_ansible_check_mode"] = false.into();
    let done = ok(&cluster, &options);
    let deleted = |done: &Value| -> Vec<String> { serde_json::from_value(done["deleted"].clone()).unwrap() };
    assert_eq!(deleted(&done), [dir.path().join(old[0]).to_str().unwrap()]);
    assert_eq!(deleted(&predicted), deleted(&done));
    let diff = |text: &Value| text.as_str().unwrap().lines().map(str::to_owned).collect::<Vec<_>>();
    let new = std::path::Path::new(done["snapshot"]["path"].as_str().unwrap()).file_name().unwrap().to_str().unwrap();
    assert_eq!(diff(&done["diff"][0]["before"]), [future, old[1], old[0]]);
    assert_eq!(diff(&done["diff"][0]["after"]), [new, future, old[1]]);

    // Several snapshots within a second have different names.
    for _ in 0..3 {
        ok(&cluster, &options);
    }
    let mine = |name: &&String| name.starts_with("etcd-main-2") && !others.contains(&name.as_str());
    let kept: Vec<String> = names(dir.path()).iter().filter(mine).cloned().collect();
    assert_eq!(kept.len(), 3, "{kept:?}");
    assert!(kept.contains(&future.to_owned()));
    assert!(others.iter().all(|other| dir.path().join(other).exists()));

    // The one that is kept is the new one, although the other one's name has a later time.
    options["keep"] = 1.into();
    let path = ok(&cluster, &options)["snapshot"]["path"].clone();
    let kept: Vec<String> = names(dir.path()).iter().filter(mine).cloned().collect();
    assert_eq!(kept.len(), 2, "{kept:?}");
    assert!(path.as_str().unwrap().ends_with(&kept[0]) && kept[1] == future);
}

/// In addition to the counted ones, recent snapshots are kept.
#[test]
fn the_age_of_snapshots_is_limited() {
    let cluster = written_cluster();
    let dir = tempfile::tempdir().unwrap();
    let [young, old] = [6, 8].map(|days| {
        let taken = etcd_facts::clock::now() - jiff::SignedDuration::from_hours(days * 24);
        format!("etcd-main-{}-5.db", etcd_facts::clock::compact(taken))
    });
    for name in [&young, &old] {
        std::fs::write(dir.path().join(name), "x").unwrap();
    }
    let done = ok(&cluster, &json!({ "dir": dir.path(), "cluster_name": "main", "keep": 1, "keep_days": 7 }));
    assert_eq!(done["deleted"], json!([dir.path().join(old)]));
    let new = std::path::Path::new(done["snapshot"]["path"].as_str().unwrap()).file_name().unwrap();
    assert_eq!(names(dir.path()), [young.as_str(), new.to_str().unwrap()]);
}
