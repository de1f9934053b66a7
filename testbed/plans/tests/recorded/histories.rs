//! Snapshots of several clusters with one name, from their real file names to the choice.

use crate::run::{Run, call, merged};
use crate::verdict::{Verdict, says};
use crate::{FIRST, SECOND, THIRD};
use etcd_errors::{Code, Failure};
use etcd_facts::Outcome;
use etcd_modules::{EtcdPlan, EtcdStorage};
use serde_json::{Value, json};
use std::fs;

const OWN: &str = "0000000a";
const OTHER: &str = "0000000f";

/// A host with a directory for its backups, and a destination that other sites may share.
struct Site {
    run: Run,
    /// What the host knows of its cluster.
    known: Value,
}

impl Site {
    fn new(cluster_id: Option<&str>) -> Self {
        Self { run: Run::on("healthy"), known: json!({ "cluster_id": cluster_id }) }
    }

    /// Creates a file with the name of a snapshot from that hour of 2 January 2020, and returns its path.
    fn save(&self, directory: &str, label: &str, hour: u8, revision: u32) -> String {
        let suffix = if directory == "encrypted" { ".zst.age" } else { "" };
        let path =
            self.run.path(directory).join(format!("etcd-etcd-{label}-20200102T{hour:02}0000Z-{revision}.db{suffix}"));
        fs::create_dir_all(self.run.path(directory)).unwrap();
        fs::write(&path, "").unwrap();
        path.display().to_string()
    }

    /// Writes the status of a backup with this path.
    fn record_backup(&self, path: &str) {
        let last = json!({ "cluster": "etcd", "cluster_id": "a", "member": "etcd-1", "begun_at": "", "taken_at": "", "finished_at": "",
            "path": path, "size": 0, "sha256": "", "revision": 1, "verified": true, "copies": [], "warnings": [] });
        let status = json!({ "cluster": "etcd", "member": "etcd-1", "last_attempt": "", "last_run_success": true, "last": last });
        fs::write(self.run.path("status.json"), status.to_string()).unwrap();
    }

    fn plan(&self, named: &str, options: Value) -> Result<Outcome, Failure> {
        let copy_to = ["shared", "encrypted"].map(|name| json!({ "path": self.run.path(name), "anywhere": true }));
        let listing = json!({ "state": "listed", "dirs": [self.run.path("own")], "copy_to": copy_to, "status_file": self.run.path("status.json") });
        let index = merged(call::<EtcdStorage>(listing).accepted()["etcd"].take(), &self.known);
        let inventory = self.run.with_snapshot(named).inventory()?.values;
        let request = json!({ "state": "catalogue", "clusters": inventory["clusters"], "file": inventory["file"], "indexed": { FIRST: { "etcd": index } } });
        call::<EtcdPlan>(merged(request, &options))
    }

    fn restore(&self) -> Result<Outcome, Failure> {
        self.plan("latest", json!({ "purpose": "restore" }))
    }
}

#[test]
fn another_sites_snapshots_are_not_taken() {
    let site = Site::new(Some(OWN));
    site.save("shared", OTHER, 9, 900);
    site.plan("latest", json!({}))
        .refused(&[Code::ForeignSnapshot], &["has the ID 0000000a", "-e etcd_snapshot_cluster_id=0000000f"]);
    let own = site.save("shared", OWN, 8, 5);
    let keys = site.plan("latest", json!({})).accepted();
    assert_eq!(keys["chosen"]["path"], own);
    says(&keys["warnings"], &["were left out: 0000000f"]);
    let lost = Site { known: json!({}), ..site };
    lost.restore()
        .refused(&[Code::SeveralHistories], &["cluster_id=0000000a", "cluster_id=0000000f", "at revision 900"]);
    lost.plan("latest", json!({ "cluster_id": "none" })).refused(&[Code::ForeignSnapshot], &["has the ID none"]);
    assert_eq!(lost.plan("latest", json!({ "cluster_id": "a12345678" })).accepted()["chosen"]["path"], own);
    let decimal = json!({ "cluster_id": 0xf000_000f_1234_5678_u64.to_string() });
    let named = lost.save("shared", "f000000f", 1, 1);
    assert_eq!(lost.plan("latest", decimal).accepted()["chosen"]["path"], named);
}

#[test]
fn a_recorded_backup_that_is_gone_is_named() {
    let site = Site::new(Some(OWN));
    let (left, gone) = (site.save("own", OWN, 1, 5), site.save("elsewhere", OWN, 3, 9));
    site.record_backup(&gone);
    let plan = site.restore().accepted();
    assert_eq!(plan["chosen"]["path"], left);
    says(&plan["warnings"], &["have recorded a later backup", &gone]);
    assert_eq!(site.plan("2020-01-02T02:00", json!({})).unwrap().warnings, [""; 0]);
}

#[test]
fn a_recreated_cluster_does_not_hide_the_lost_one() {
    let site = Site::new(Some(OWN));
    let lost = site.save("shared", OTHER, 1, 900);
    site.save("shared", OWN, 2, 3);
    site.restore().refused(
        &[Code::SeveralHistories],
        &["0000000a, which the hosts have", "-e etcd_snapshot_cluster_id=0000000f"],
    );
    let chosen = site.plan("latest", json!({ "purpose": "restore", "cluster_id": OTHER })).accepted();
    assert_eq!((&chosen["chosen"]["path"], &chosen["history"]), (&json!(lost), &json!([OTHER])));
    // The restored cluster needs no variable, neither before its first backup nor after it.
    let site = Site { known: json!({ "cluster_id": "0000000b", "restored": ["0000000b", OTHER] }), ..site };
    assert_eq!(site.restore().accepted()["chosen"]["path"], lost);
    let site = Site { known: json!({ "cluster_id": "0000000b" }), ..site };
    let next = site.save("shared", "0000000b-from-0000000f", 4, 1_000_000_903);
    assert_eq!(site.restore().accepted()["chosen"]["path"], next);
    assert_eq!(site.plan("2020-01-02T03:00", json!({})).accepted()["chosen"]["path"], lost);
}

#[test]
fn revisions_give_the_order_and_the_clock_is_named() {
    let site = Site::new(Some(OWN));
    let (ahead, real) = (site.save("shared", OWN, 9, 3), site.save("shared", OWN, 1, 11));
    let plan = site.plan("2020-01-02", json!({})).accepted();
    assert_eq!(plan["chosen"]["path"], real);
    says(&plan["warnings"], &[&ahead, "a clock was wrong"]);
    says(&plan["table"], &[&real, "up to 2020-01-02T23:59:59Z"]);
}

#[test]
fn revisions_that_went_back_are_refused() {
    let site = Site::new(Some(OWN));
    let (earlier, own) = (site.save("own", OWN, 1, 900), site.save("own", OWN, 2, 3));
    site.record_backup(&own);
    let [first, second] = [&earlier, &own].map(|path| format!("-e etcd_snapshot={FIRST}:{path}"));
    site.restore().refused(&[Code::SeveralHistories], &["have only reached 3", &first, &second]);
    // A backup whose copies have failed is not the last one.
    fs::remove_file(earlier).unwrap();
    let uncopied = site.save("own", OWN, 3, 5);
    assert_eq!(site.restore().accepted()["chosen"]["path"], uncopied);
}

#[test]
fn a_drill_includes_each_destination() {
    let site = Site::new(Some(OWN));
    let (own, encrypted) = (site.save("own", OWN, 2, 7), site.save("encrypted", OWN, 1, 5));
    site.save("shared", OTHER, 3, 9);
    let plan = site.plan("latest", json!({ "purpose": "drill" })).accepted();
    assert_eq!(plan["drills"], json!([plan["chosen"]]));
    says(&plan["warnings"], &["set etcd_backup_identity", "/encrypted has no copy of", "at revision 5"]);
    says(&plan["unproved"], &["no copy of a snapshot", "/shared"]);
    let shared = site.save("shared", OWN, 2, 7);
    let plan = site.plan("latest", json!({ "purpose": "drill", "decrypts": true })).accepted();
    let paths: Vec<&Value> = plan["drills"].as_array().unwrap().iter().map(|drill| &drill["path"]).collect();
    assert_eq!((json!(paths), &plan["unproved"]), (json!([own, encrypted, shared]), &json!([])));
    says(&plan["table"], &[&format!("set etcd_snapshot to a copy: {FIRST}:{shared}")]);
}

#[test]
fn without_hosts_the_cluster_before_a_restore_is_named() {
    let site = Site::new(None);
    site.save("shared", OWN, 1, 5);
    site.save("shared", "0000000b-from-0000000a", 2, 1_000_000_007);
    let last = site.save("shared", "0000000c-from-0000000a", 3, 2_000_000_007);
    let plan = site.restore().accepted();
    assert_eq!(plan["chosen"]["path"], last);
    says(&plan["warnings"], &["-e etcd_snapshot_cluster_id=0000000b"]);
}

#[test]
fn backups_under_an_earlier_name_are_named() {
    let site = Site::new(Some(OWN));
    let save_as = |name: &str, id: &str, hour: u8| {
        let path = site.save("shared", id, hour, hour.into());
        let renamed = path.replace("/etcd-etcd-", &format!("/etcd-{name}-"));
        fs::rename(path, &renamed).unwrap();
        renamed
    };
    let (_, newest, foreign) = (save_as("old", OWN, 1), save_as("old", OWN, 2), save_as("pg", OTHER, 3));
    let lost = Site { run: site.run.clone(), known: json!({}) };
    lost.restore().refused(&[Code::NoBackup], &["there are backups under the name old", &newest, &foreign]);
    site.save("shared", OWN, 8, 8);
    let early = site.plan("2020-01-02T05:00", json!({}));
    let message = early.refused(&[Code::NoBackup], &["its history also has backups", &newest, "-e etcd_cluster=old"]);
    assert!(!message.contains(&foreign), "{message}");
    says(&site.plan("latest", json!({ "file": null })).accepted()["table"], &[&newest]);
}

#[test]
fn a_copy_behind_a_delete_marker_is_marked_in_the_table() {
    let deleted = json!({
        "place": "s3://b/etcd-etcd-0000000a-20200102T010000Z-5.db", "taken_at": "2020-01-02T01:00:00Z", "revision": 5, "size": 1,
        "cluster_id": OWN, "deleted": true,
    });
    let stored = json!({ "file": null, "stored": { FIRST: { "etcd": { "snapshots": [deleted], "problems": [] } } } });
    says(&Site::new(Some(OWN)).plan("latest", stored).accepted()["table"], &["-5.db  (deleted; a version is left)"]);
}

#[test]
fn a_descendant_is_passed_over_only_after_a_recorded_rollback() {
    let site = Site::new(Some(OWN));
    site.save("shared", OWN, 1, 5);
    site.save("shared", "0000000b-from-0000000a", 2, 1_000_000_007);
    let choices = ["no rollback is recorded", "cluster_id=0000000b", "cluster_id=0000000a"];
    site.restore().refused(&[Code::SeveralHistories], &choices);
    says(&site.plan("latest", json!({ "purpose": "compare" })).accepted()["warnings"], &choices);

    // The cluster that kubeadm has created again takes a backup.
    let own = site.save("shared", OWN, 3, 6);
    site.restore().refused(&[Code::SeveralHistories], &choices);

    let rolled_back = Site { known: json!({ "cluster_id": OWN, "rolled_back": "0000000b" }), ..site };
    assert_eq!(rolled_back.restore().accepted()["chosen"]["path"], own);
}

#[test]
fn a_long_outage_does_not_make_an_empty_replacement_the_cluster() {
    let site = Site::new(Some(OWN));
    let lost = site.save("shared", "0000000b-from-0000000a", 2, 1_000_000_007);
    fs::rename(&lost, lost.replace("20200102", "20191202")).unwrap();
    site.save("shared", OWN, 1, 6);
    site.restore().refused(&[Code::SeveralHistories], &["no rollback is recorded"]);

    let in_use = site.save("shared", OWN, 23, 900);
    assert_eq!(site.restore().accepted()["chosen"]["path"], in_use);
}

#[test]
fn the_worker_is_a_host_that_answers_and_has_room() {
    let clusters = Run::on("healthy").inventory().accepted()["clusters"].take();
    let index = |room: u64| json!({ "etcd": { "snapshots": [], "problems": [], "room": room } });
    let indexed = json!({ FIRST: { "unreachable": true, "msg": "no route" }, SECOND: index(2), THIRD: index(90) });

    let plan = call::<EtcdPlan>(json!({ "state": "worker", "clusters": clusters, "indexed": indexed })).accepted();
    assert_eq!(plan["host"], THIRD);
}

#[test]
fn a_copy_with_its_own_backups_is_not_silently_restored_onto_itself() {
    let site = Site::new(None);
    let site = Site {
        known: json!({ "cluster_id": OWN, "restored": [OWN, OTHER], "read_only": [site.run.path("shared")] }),
        ..site
    };
    let production = site.save("shared", OTHER, 3, 9);
    assert_eq!(site.restore().accepted()["chosen"]["path"], production);

    site.save("own", "0000000a-from-0000000f", 2, 1_000_000_007);
    site.restore()
        .refused(&[Code::SeveralHistories], &["a source with read_only", "cluster_id=0000000f", "cluster_id=0000000a"]);
    assert_eq!(
        site.plan("latest", json!({ "purpose": "restore", "cluster_id": OTHER })).accepted()["chosen"]["path"],
        production
    );
}
