//! Full databases and full disks.

use crate::run::Run;
use crate::verdict::{Verdict, says};
use crate::{FIRST, SECOND, THIRD};
use etcd_plans::hosts_of;
use serde_json::json;
use test_case::test_case;

const MB: u64 = 1_000_000;

/// A cluster with the alarm NOSPACE, and 90 of 100 MB in use. Each host has this room in `/backups`, and on its data disk.
fn out_of_space(room: [(u64, u64); 3]) -> Run {
    crate::advice::situation("healthy").edit(|host, facts| {
        let (backups, data) = room[[FIRST, SECOND, THIRD].iter().position(|other| *other == host).unwrap()];
        facts["host"]["snapshot_room"] = json!([
            { "dir": "/backups", "bytes": backups * MB, "shares_data_disk": false },
            { "dir": "/data/etcd/snapshots", "bytes": data * MB, "shares_data_disk": true },
        ]);
        let Some(cluster) = facts.get_mut("cluster").filter(|cluster| cluster.is_object()) else { return };
        cluster["alarms"] = json!([{ "kind": "NOSPACE", "member_id": null }]);
        for member in cluster["members"].as_array_mut().unwrap() {
            (member["status"]["db_size"], member["status"]["db_size_in_use"]) = (json!(100 * MB), json!(90 * MB));
        }
    })
}

#[test_case([(99, 900), (150, 0), (101, 0)], SECOND, "/backups"; "the directory of backups with most room")]
#[test_case([(0, 199), (99, 0), (0, 200)], THIRD, "/data/etcd/snapshots"; "a data disk that keeps room to defragment")]
fn the_history_is_saved_before_it_is_compacted(room: [(u64, u64); 3], host: &str, dir: &str) {
    let plan = out_of_space(room).recover().accepted();

    let names = plan["steps"].as_array().unwrap().iter().map(|step| &step["name"]);
    assert_eq!(Vec::from_iter(names), ["pause", "show", "snapshot", "free_space", "plan_again"]);
    assert_eq!(hosts_of(&plan, "snapshot"), json!([host]));
    assert_eq!(plan["recovery"]["snapshot_dirs"], json!({ host: dir }));
}

#[test]
fn without_room_for_a_snapshot_space_is_still_freed() {
    let plan = out_of_space([(99, 199); 3]).recover().accepted();

    assert_eq!([hosts_of(&plan, "snapshot"), hosts_of(&plan, "free_space")], [json!([]), json!([FIRST])]);
    says(&plan["report"], &["no host of cluster etcd has room for a snapshot"]);
}

#[test]
fn a_wal_that_fills_its_disk_is_named() {
    let run = Run::on("healthy").edit(|_, facts| {
        facts["space"]["data"] = json!(MB);
        facts["host"]["large_wal"] = json!({ "files": 30, "bytes": 1920 * MB });
    });
    says(&run.status().accepted()["report"], &["its 30 WAL files take 1920 MB", "snapshot-count"]);
}
