//! Free space: what the status reports, and the steps that are refused without it.

use crate::upgrade::scene::Scene;
use etcd_errors::Code;
use serde_json::{Value, json};
use test_case::test_case;

const MB: i64 = 1_000_000;

/// The arguments for databases with 65 MB in use and 300 MB unused. The second host has this much space.
fn with_space(scene: Scene, data: i64, wal: Option<i64>) -> Value {
    let scene = scene.sizes(365 * MB, 65 * MB);
    let mut arguments = scene.arguments(&[]);
    arguments["observed"][scene.host(1)]["space"] = json!({ "data": data, "wal": wal });
    arguments
}

fn cluster(state: &str) -> Scene {
    Scene::new(&["3.6.17"; 3], "3.6").ask("state", state)
}

#[test_case(10 * MB, None, "CRITICAL: the disk of /data/etcd on 10.0.0.2 has only 10 MB free"; "no room for a WAL file")]
#[test_case(100 * MB, None, "WARNING: the disk of /data/etcd on 10.0.0.2 has only 100 MB free"; "room for one")]
#[test_case(150 * MB, None, "WARNING: /data/etcd on 10.0.0.2 has 150 MB free, too little to defragment etcd-2"; "no room for a copy")]
#[test_case(10 * MB, None, "unused: first free 191 MB in /data/etcd on 10.0.0.2, then defragment it"; "the advice")]
#[test_case(900 * MB, Some(MB), "has only 1 MB free, and etcd-2 exits when it has no space for its next WAL file"; "a WAL on another disk")]
#[test_case(MB, Some(900 * MB), "has only 1 MB free, and etcd-2 exits when it has no space for its database"; "room only for the WAL")]
#[test_case(900 * MB, None, "is unused: defragment it"; "enough")]
fn the_status_names_disks_that_are_too_full(data: i64, wal: Option<i64>, line: &str) {
    let plan = crate::run(with_space(cluster("status"), data, wal)).unwrap();
    assert!(plan.values["report"].to_string().contains(line), "{:#}", plan.values["report"]);
}

#[test]
fn no_defragmentation_without_room_for_the_copy() {
    crate::refused(
        crate::run(with_space(cluster("maintain"), 150 * MB, None)),
        &[Code::NoSpace],
        &["too little to defragment etcd-2", "free at least 51 MB"],
    );
    // The module checks it after the compaction.
    let compacts = cluster("maintain").ask("tags", json!(["etcd_compact", "etcd_defrag"]));
    let plan = crate::run(with_space(compacts, 150 * MB, None)).unwrap();
    assert_eq!(plan.values["turns"][0]["space"]["2"]["data"], 150 * MB);
}

#[test]
fn a_member_whose_disk_is_unknown_is_not_defragmented() {
    let plan =
        cluster("maintain").sizes(365 * MB, 65 * MB).with(2, |member| member.reachable = false).try_plan().unwrap();
    assert_eq!(plan.values["turns"][0]["space"], json!({ "1": null, "2": null }));
    assert!(
        plan.warnings.iter().any(|warning| warning.starts_with("etcd-3 is not defragmented")),
        "{:?}",
        plan.warnings
    );
}
