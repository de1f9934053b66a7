//! Snapshots that are chosen by their time, and requests to put keys back.

use crate::run::{Run, call, merged};
use crate::verdict::{Verdict, says};
use crate::{FIRST, SECOND};
use etcd_errors::{Code, Failure};
use etcd_facts::Outcome;
use etcd_modules::EtcdPlan;
use serde_json::{Value, json};

/// Snapshots in these places, each with its day in January 2020.
fn index(places: &[(&str, u8)], problems: &[&str]) -> Value {
    let snapshot = |(place, day): &(&str, u8)| json!({ "place": place, "taken_at": format!("2020-01-0{day}T12:00:00Z"), "revision": day, "size": 1, "cluster_id": "0123abcd" });
    json!({ "etcd": { "snapshots": places.iter().map(snapshot).collect::<Vec<_>>(), "problems": problems } })
}

fn catalogue(named: Option<&str>, problems: &[&str]) -> Result<Outcome, Failure> {
    let run = Run::on("healthy");
    let inventory = named.map_or_else(|| run.clone(), |named| run.with_snapshot(named)).inventory()?.values;
    call::<EtcdPlan>(json!({
        "state": "catalogue", "clusters": inventory["clusters"], "file": inventory["file"],
        "indexed": { FIRST: index(&[("nas:/srv/2.db", 2)], &[]), SECOND: index(&[("/b/4.db", 4), ("nas:/srv/2.db", 2)], &[]) },
        "stored": { FIRST: index(&[("s3://b/3.db.zst", 3), ("s3://b/4.db.zst", 4)], problems) },
    }))
}

#[test]
fn the_newest_snapshot_up_to_a_time_comes_from_the_nearest_place() {
    assert_eq!(
        catalogue(Some("latest"), &[]).accepted()["chosen"],
        json!({ "host": SECOND, "path": "/b/4.db", "form": "plain" })
    );
    assert_eq!(
        catalogue(Some("2020-01-04 11:59"), &[]).accepted()["chosen"],
        json!({ "host": "", "path": "s3://b/3.db.zst", "form": "packed" })
    );
    catalogue(Some("2020-01-02"), &[]).refused(&[Code::NoBackup], &["is only at nas:/srv/2.db"]);
    catalogue(Some("2020-01-01"), &[]).refused(&[Code::NoBackup], &["taken at 2020-01-02T12:00:00Z", "-t etcd_list"]);
}

#[test]
fn a_store_that_is_down_may_have_the_newest_one() {
    catalogue(Some("latest"), &["it is down"]).refused(&[Code::NoBackup], &["it is down"]);
    let listed = catalogue(None, &["it is down"]).accepted();
    says(&listed["warnings"], &["it is down"]);
    says(&listed["table"], &["192.0.2.12:/b/4.db", "s3://b/3.db.zst"]);
    assert_eq!(listed["table"].as_array().unwrap().len(), 6);
}

#[test]
fn keys_need_a_prefix_and_one_source() {
    let clusters = Run::on("healthy").set(json!({ "etcd_safeguard": true })).inventory().accepted()["clusters"].take();
    let keys = |more: Value| {
        call::<EtcdPlan>(merged(
            json!({ "state": "keys", "clusters": clusters, "key_prefix": "/app/", "revision": 7 }),
            &more,
        ))
    };
    assert_eq!(keys(json!({})).accepted()["same_history"], true);
    assert_eq!(keys(json!({ "key_prefix": "", "namespace": "shop" })).accepted()["same_history"], true);
    let latest = json!({ "snapshot": "latest", "revision": null, "file": { "host": "", "path": "", "form": "time" } });
    assert_eq!(keys(latest).accepted()["same_history"], false);
    let by_hand = json!({ "snapshot": "latest", "revision": null, "file": { "form": "time" } });
    assert_eq!(keys(by_hand).accepted()["same_history"], false);
    keys(json!({ "key_prefix": "", "snapshot": "latest" }))
        .refused(&[Code::InvalidRestore], &["etcd_restore_prefix is not set", "exactly one source"]);
    keys(json!({ "replaces": true })).refused(&[Code::RestoreSafeguard], &["-e etcd_safeguard=false"]);
}

#[test]
fn a_forgotten_tag_does_not_restore_the_whole_cluster() {
    for part in [json!({ "key_prefix": "/app/" }), json!({ "namespace": "shop" })] {
        Run::on("healthy").restore_with("good", part).refused(&[Code::InvalidRestore], &["-t etcd_keys"]);
    }
}
