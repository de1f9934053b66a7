//! Which restores are accepted.

use super::scene::{HOSTS, NOW, Scene, agreed, cluster_id, member_id, run};
use etcd_errors::Code;
use serde_json::{Value, json};

#[test]
fn a_restored_cluster_has_a_new_token() {
    let plan = Scene::new().plan().unwrap();
    assert_eq!((&plan["moves"], &plan["rollback"]), (&json!(true), &json!(false)));
    assert_eq!(plan["token"], format!("etcd-restored-{NOW}-01234567"));
    assert_eq!(plan["cluster_id"], cluster_id(plan["token"].as_str().unwrap()));
    let note = &plan["notes"][HOSTS[1]];
    assert_eq!((&note["former_member_id"], &note["phase"]), (&json!(member_id(1, "etcd")), &json!("restoring")));
    for part in ["6, 3 keys", "10.0.0.1, 10.0.0.2, 10.0.0.3", "/data/etcd.MEMBER_ID.2026", "-t etcd_rollback"] {
        assert!(plan["prompt"].as_str().unwrap().contains(part), "{part}");
    }
    // After that, the same command is another restore.
    let again = (0..3).fold(Scene::new(), |scene, index| scene.noted(index, &plan["notes"], "restored", "new"));
    let again = again.ask("time", json!("20260103T000000Z")).plan().unwrap();
    assert_eq!((&again["moves"], again["token"] == plan["token"]), (&json!(true), false));
}

#[test]
fn unsafe_restores_are_refused() {
    let scene = Scene::new;
    scene()
        .set("etcd_safeguard", json!(true))
        .refused(&[Code::RestoreSafeguard], &["etcd_safeguard is true on 10.0.0.1, ", "-e etcd_safeguard=false"]);
    scene()
        .ask("snapshot", Value::Null)
        .refused(&[Code::InvalidRestore], &["etcd_snapshot is not set", "HOST:/FILE", "-t etcd_rollback"]);
    // Data under a mount point would be hidden by the old data after the next boot.
    let unmounted = scene().on(1, |seen| seen["data"] = json!({ "state": "absent", "unmounted": "/data" }));
    unmounted.refused(&[Code::DiskNotMounted], &["/data of 10.0.0.2 should be mounted and is not", "mount /data"]);
    scene()
        .ask("hosts", json!(["10.0.0.1"]))
        .on(1, |seen| *seen = Value::Null)
        .refused(&[Code::RestoreHostNotReady], &["10.0.0.2 of cluster etcd is left out of the run"]);
    scene()
        .on(2, |seen| *seen = Value::Null)
        .refused(&[Code::RestoreHostNotReady], &["10.0.0.3 cannot be reached", "remove it from the inventory first"]);
    scene().on(0, |seen| seen["unit"] = json!({ "active_state": "inactive" })).refused(
        &[Code::RestoreHostNotReady],
        &["10.0.0.1 has no unit etcd", "./etcd.yml -t etcd_install,etcd_config"],
    );
    scene()
        .on(1, |seen| seen["configured"] = Value::Null)
        .refused(&[Code::RestoreHostNotReady], &["10.0.0.2 has no configuration", "-t etcd_install,etcd_config"]);
    scene()
        .on(1, |seen| seen["version"] = Value::Null)
        .refused(&[Code::RestoreHostNotReady], &["10.0.0.2 has no working etcd", "etcd_install"]);
    scene()
        .on(2, |seen| seen["unit"]["unit_file_state"] = json!("masked"))
        .refused(&[Code::RestoreHostNotReady], &["etcd is masked on 10.0.0.3", "systemctl unmask etcd"]);
    scene()
        .on(1, |seen| seen["version"] = json!("3.5.16"))
        .refused(&[Code::SnapshotTooNew], &["/backups/it.db was taken with etcd 3.6", "10.0.0.2 (3.5.16)"]);
    for bump in [json!(-1), json!("many"), json!(false)] {
        scene()
            .ask("bump", bump)
            .refused(&[Code::InvalidRestore], &["etcd_restore_bump is ", "a whole number from 0 to"]);
    }
    scene()
        .on(0, |seen| seen["unit"]["error"] = json!("no systemd"))
        .refused(&[Code::NoSystemd], &["10.0.0.1 cannot run a member"]);
    scene()
        .on(0, |seen| seen["restore"] = json!({ "error": "torn" }))
        .refused(&[Code::RestoreRecordUnreadable], &["cannot read the record of a restore on 10.0.0.1 (torn)"]);
    scene()
        .on(0, |seen| seen["restore"] = json!({ "phase": "odd" }))
        .refused(&[Code::RestoreRecordUnreadable], &["cannot read the record of a restore on 10.0.0.1"]);
    let used =
        scene().on(0, |seen| seen["cluster"]["usage"]["clients"] = json!(["Patroni cluster pg-main in /service"]));
    used.refused(
        &[Code::RestoreInUse],
        &["cluster etcd is in use by Patroni", "to restore it anyway: -e etcd_force=in_use"],
    );
    used.clone().set("etcd_force", json!("in_use")).plan().unwrap();
    let leaderless = |scene: Scene, index: usize| {
        scene.on(index, |seen| {
            seen["cluster"] = Value::Null;
            seen["cluster_error"] = json!({ "kind": "no_leader", "reason": "no leader" });
        })
    };
    let survivor = (0..3).fold(scene(), leaderless);
    survivor.refused(
        &[Code::RestoreInUse],
        &["etcd runs on 10.0.0.1, but the clients of cluster etcd are unknown", "-e etcd_force=in_use"],
    );
    // A recovery has waited for a leader in vain.
    survivor.clone().ask("recovers", json!(true)).plan().unwrap();
    let meanwhile = survivor.on(2, |seen| {
        *seen = Scene::new().seen[2].clone();
        seen["cluster"]["usage"] = Value::Null;
    });
    meanwhile.ask("recovers", json!(true)).refused(&[Code::RestoreInUse], &["the clients of cluster etcd are unknown"]);
    used.clone().ask("recovers", json!(true)).refused(&[Code::RestoreInUse], &["cluster etcd is in use by Patroni"]);
    used.ask("rollback", json!(true))
        .refused(&[Code::RollbackImpossible], &["the hosts of cluster etcd have no record of a restore"]);
    let stranger = json!({ "id": "abc", "name": "etcd-9", "peer_urls": ["https://10.0.0.9:2380"], "started": true });
    scene()
        .on(0, |seen| seen["cluster"]["members"].as_array_mut().unwrap().push(stranger.clone()))
        .refused(&[Code::UnknownMembers], &["etcd-9 (abc) at https://10.0.0.9:2380", "./etcd-rm.yml"]);
    scene().ask("rollback", json!(true)).refused(&[Code::RollbackImpossible], &["nothing to roll back"]);
}

#[test]
fn a_snapshot_of_another_cluster_is_refused() {
    let other = json!([{ "id": "abc", "name": "etcd-b-1", "peer_urls": ["https://10.9.9.9:2380"] }]);
    let mut scene = Scene::new();
    scene.request["snapshot"]["members"] = other;
    scene.refused(
        &[Code::ForeignSnapshot],
        &["belongs to another cluster than etcd", "etcd-b-1 at https://10.9.9.9:2380", "-e etcd_force=other_cluster"],
    );
    let forced = scene.clone().set("etcd_force", json!("other_cluster")).plan().unwrap();
    assert!(
        forced["prompt"].as_str().unwrap().contains("of a cluster with the members etcd-b-1 at https://10.9.9.9:2380")
    );
    // Without any data, nothing can be replaced.
    let bare = |scene: Scene, index| {
        scene.on(index, |seen| {
            seen["data"] = json!({ "state": "absent" });
            seen["unit"]["active_state"] = json!("inactive");
            seen["cluster"] = Value::Null;
        })
    };
    (0..3).fold(scene.clone(), bare).plan().unwrap();
    // One that was chosen by its history may be from other addresses, and the hosts record that history.
    let chosen = scene.clone().ask("history", json!(["0000000b", "0000000a"])).plan().unwrap();
    assert_eq!(chosen["notes"][HOSTS[0]]["restored_from"], json!(["0000000b", "0000000a"]));
    // A member is recognized by its ID or by its address.
    for (id, url) in [(member_id(2, "etcd"), "https://10.9.9.9:2380"), ("abc".into(), "https://10.0.0.2:2380")] {
        scene.request["snapshot"]["members"] = json!([{ "id": id, "name": "", "peer_urls": [url] }]);
        scene.plan().unwrap();
    }
}

#[test]
fn revisions_start_above_all_known_ones() {
    let first = Scene::new().plan().unwrap();
    assert_eq!((&first["bump"], &first["revision"]), (&json!(1003), &json!(1009)), "the cluster is at 9");
    let again = (0..3).fold(Scene::new(), |scene, index| scene.noted(index, &first["notes"], "restored", "new"));
    let again = again.ask("time", json!("20260103T000000Z"));
    assert_eq!(again.plan().unwrap()["revision"], json!(2009), "and an earlier restore began at 1009");
    let seen = again.clone().on(0, |seen| {
        seen["cluster"] = Scene::new().seen[0]["cluster"].clone();
        seen["cluster"]["usage"]["revision"] = json!(5000);
    });
    assert_eq!(seen.plan().unwrap()["revision"], json!(6000));
    let none = again.ask("bump", json!(0)).plan().unwrap();
    assert_eq!((&none["bump"], &none["revision"]), (&json!(0), &json!(6)));
    // An interrupted restore continues with its revision, whatever the request is now.
    let cut = Scene::new().noted(1, &first["notes"], "restoring", "new").ask("bump", json!(7)).plan().unwrap();
    assert_eq!((&cut["bump"], &cut["notes"][HOSTS[2]]["bump"]), (&json!(1003), &json!(1003)));
}

#[test]
fn all_members_start_with_the_same_revision() {
    let plan = Scene::new().plan().unwrap();
    let whole = agreed(&plan, [Some(1009); 3]).unwrap();
    assert_eq!((&whole["revision"], &whole["bump"]), (&json!(1009), &json!(1003)));
    assert_eq!(whole["asides"][1], "10.0.0.2:/data/etcd.1.T");
    assert_eq!(whole["notes"][HOSTS[1]]["asides"], json!(["/data/etcd.1.T"]));
    // Tools before 3.5.10 cannot raise revisions. The record says so.
    let flat = agreed(&plan, [Some(6); 3]).unwrap();
    assert_eq!((&flat["revision"], &flat["notes"][HOSTS[0]]["bump"]), (&json!(6), &json!(0)));
    let refused = agreed(&plan, [Some(1009), Some(6), Some(1009)]).unwrap_err();
    for part in ["different revisions", "10.0.0.2: 6 by /usr/bin/etcdutl 3.6.14", "install the same etcdutl"] {
        assert!(refused.contains(part), "{part}: {refused}");
    }
    assert!(agreed(&plan, [Some(1009), None, Some(1009)]).unwrap_err().contains("10.0.0.2: unknown"));
    // The next run also reports what an earlier one has moved.
    let cut = Scene::new().noted(0, &whole["notes"], "restoring", "new").plan().unwrap();
    assert_eq!(cut["asides"], json!(["10.0.0.1:/data/etcd.1.T"]));
}

#[test]
fn several_clusters_are_refused() {
    let scene = Scene::new();
    let mut arguments = scene.arguments();
    arguments["clusters"]["other"] = arguments["clusters"]["etcd"].clone();
    arguments["clusters"]["other"]["name"] = json!("other");
    crate::refused(
        run(&arguments),
        &[Code::InvalidRestore],
        &["clusters etcd and other, and a snapshot can restore only one: select it with -l"],
    );
}
