//! What happens after an interrupted run, and what has to wait.

use super::scene::{HOSTS, NOW, Scene, agreed, cluster_id, member_id, run, snapshot};
use etcd_errors::Code;
use proptest::prelude::*;
use serde_json::{Value, json};

#[test]
fn another_restore_waits_for_the_interrupted_one() {
    let notes = Scene::new().plan().unwrap()["notes"].clone();
    let interrupted = Scene::new().noted(1, &notes, "restoring", "none");
    interrupted.clone().ask("snapshot", snapshot("fedcba9876543210")).refused(
        &[Code::OtherRestore],
        &["has another snapshot", "-e etcd_snapshot=/backups/it.db", "-t etcd_rollback"],
    );
    interrupted.set("etcd_peer_port", json!(3380)).refused(&[Code::OtherRestore], &["has other members"]);
    let back = Scene::new().noted(0, &notes, "returning", "new");
    back.refused(&[Code::OtherRestore], &["a rollback of cluster etcd was interrupted", "-t etcd_rollback"]);
    let other = Scene::new().ask("time", json!("20260104T000000Z")).plan().unwrap()["notes"].clone();
    let both = Scene::new().noted(0, &notes, "restoring", "old").noted(1, &other, "restoring", "old");
    both.refused(
        &[Code::OtherRestore],
        &["10.0.0.1 and 10.0.0.2 have different restores in progress", "-e etcd_force=restore"],
    );
    both.set("etcd_force", json!("restore")).plan().unwrap();
}

#[test]
fn another_restore_replaces_the_interrupted_one() {
    let notes = Scene::new().plan().unwrap()["notes"].clone();
    let interrupted = Scene::new().noted(1, &notes, "restoring", "new").noted(2, &notes, "restoring", "old");
    let other = interrupted.ask("snapshot", snapshot("fedcba9876543210")).ask("time", json!("20260109T000000Z"));
    other.refused(&[Code::OtherRestore], &["has another snapshot", "-e etcd_force=restore"]);
    let forced = other.set("etcd_force", json!("restore"));
    let plan = forced.plan().unwrap();
    assert_eq!(plan["token"], "etcd-restored-20260109T000000Z-fedcba98");
    for (index, host) in HOSTS.iter().enumerate() {
        // A rollback needs the data from before the first restore, under the name that it has.
        let note = &plan["notes"][host];
        assert_eq!((&note["former_member_id"], &note["time"]), (&json!(member_id(index, "etcd")), &json!(NOW)));
        assert_eq!(note["cluster_id"], plan["cluster_id"]);
    }
    assert!(plan["prompt"].as_str().unwrap().contains("replaces the interrupted restore"));
    assert!(plan["otherwise"].as_str().unwrap().contains("stays down"));
    // Interrupted again before all hosts had its record, it continues; and a rollback puts the first data back.
    let torn = forced.set("etcd_force", json!("")).noted(0, &plan["notes"], "restoring", "old");
    let on = torn.plan().unwrap();
    assert_eq!((&on["token"], &on["notes"]), (&plan["token"], &plan["notes"]));
    let back = torn.ask("rollback", json!(true)).plan().unwrap();
    for (index, host) in HOSTS.iter().enumerate() {
        assert_eq!(back["notes"][host]["former_member_id"], json!(member_id(index, "etcd")));
    }
}

#[test]
fn a_removed_host_does_not_block_a_restore() {
    let lost =
        (0..3).fold(Scene::new(), |scene, index| scene.on(index, |seen| seen["data"] = json!({ "state": "absent" })));
    let notes = lost.plan().unwrap()["notes"].clone();
    let mut notes = notes;
    for host in HOSTS {
        notes[host]["initial_cluster"] = json!("etcd-1=https://10.0.0.1:2380,etcd-4=https://10.0.0.4:2380");
    }
    let interrupted = (0..3).fold(lost, |scene, index| scene.noted(index, &notes, "restoring", "none"));
    interrupted.refused(&[Code::OtherRestore], &["has other members", "-e etcd_force=restore"]);
    interrupted
        .clone()
        .ask("rollback", json!(true))
        .refused(&[Code::RollbackImpossible], &["none to put back; finish the restore", "-e etcd_force=restore"]);
    assert_eq!(interrupted.set("etcd_force", json!("restore")).plan().unwrap()["moves"], true);
}

#[test]
fn a_restored_cluster_that_serves_is_completed() {
    let plan = Scene::new().plan().unwrap();
    let token = plan["token"].as_str().unwrap();
    let serves = |scene: Scene, index: usize| {
        scene.noted(index, &plan["notes"], "starting", "new").on(index, |seen| {
            seen["cluster"]["id"] = json!(cluster_id(token));
            for (index, member) in seen["cluster"]["members"].as_array_mut().unwrap().iter_mut().enumerate() {
                member["id"] = json!(member_id(index, token));
            }
        })
    };
    let left = (0..3).fold(Scene::new(), serves);
    let used = |scene: Scene| {
        scene.on(0, |seen| seen["cluster"]["usage"]["clients"] = json!(["Patroni cluster pg-main in /service"]))
    };
    // With another snapshot it is another restore, with all checks.
    let other = left.clone().ask("snapshot", snapshot("fedcba9876543210")).ask("time", json!("20260109T000000Z"));
    let again = other.plan().unwrap();
    assert_eq!(again["token"], "etcd-restored-20260109T000000Z-fedcba98");
    assert_eq!(again["notes"][HOSTS[0]]["former_member_id"], json!(member_id(0, token)));
    used(other).refused(&[Code::RestoreInUse], &["is in use by Patroni"]);
    // The same is true for a rollback.
    let back = left.clone().ask("rollback", json!(true));
    assert_eq!(back.plan().unwrap()["moves"], true);
    used(back).refused(&[Code::RestoreInUse], &["is in use by Patroni"]);
    // The same restore is only completed, which does not affect clients.
    let finished = used(left.clone()).plan().unwrap();
    assert_eq!(
        (&finished["moves"], &finished["served"], &finished["token"]),
        (&json!(false), &json!(true), &plan["token"])
    );
    // A member that has lost its data since then is not created a second time.
    let lost = left.on(2, |seen| seen["data"] = json!({ "state": "absent" }));
    lost.refused(&[Code::OtherRestore], &["has started since, but 10.0.0.3 has lost its data", "./etcd-recover.yml"]);
    let again = lost.set("etcd_force", json!("restore")).ask("time", json!("20260109T000000Z")).plan().unwrap();
    assert_eq!(again["token"], "etcd-restored-20260109T000000Z-01234567");
    // The same if no member serves any more.
    let down = (0..3).fold(Scene::new(), |scene, index| scene.noted(index, &plan["notes"], "restoring", "new"));
    let down = down
        .on(0, |seen| seen["data"]["log"] = json!({ "term": 2, "index": 9 }))
        .on(1, |seen| seen["data"] = json!({ "state": "absent" }));
    down.refused(&[Code::OtherRestore], &["10.0.0.2 has lost its data"]);
}

#[test]
fn an_interrupted_restore_of_a_running_cluster_has_all_checks() {
    let notes = Scene::new().plan().unwrap()["notes"].clone();
    let noted = |scene: Scene, index: usize| scene.on(index, |seen| seen["restore"] = notes[HOSTS[index]].clone());
    let interrupted = (0..3).fold(Scene::new(), noted);
    interrupted.plan().unwrap();
    let used = interrupted.on(0, |seen| seen["cluster"]["usage"]["leases"]["count"] = json!(1));
    used.refused(&[Code::RestoreInUse], &["is in use by 1 live lease"]);
    used.ask("rollback", json!(true)).plan().unwrap();
}

fn unverified(msg: &str, kind: &str) -> Value {
    json!({ "host": "", "msg": msg, "kind": kind })
}

#[test]
fn an_unreadable_snapshot_is_reported_with_the_next_step() {
    let scene = Scene::new().ask("snapshot", Value::Null).ask("unverified", unverified("it.db: No such file", "io"));
    scene.refused(&[Code::InvalidSnapshot], &["on this machine: it.db: No such file", "etcd_snapshot=HOST:/FILE"]);
    let copy = json!({ "host": "10.0.0.2", "msg": "x.db is a copy", "kind": "conflict", "trouble": "without_hash" });
    Scene::new()
        .ask("snapshot", Value::Null)
        .ask("unverified", copy)
        .refused(&[Code::InvalidSnapshot], &["on 10.0.0.2: x.db is a copy", "-e etcd_force=unhashed"]);
    // A member's own database has been moved with its data directory.
    let mut own = snapshot("0123456789abcdef");
    (own["path"], own["sealed"]) = (json!("10.0.0.2:/data/etcd/member/snap/db"), json!(false));
    let plan = Scene::new().ask("snapshot", own).plan().unwrap();
    let notes = agreed(&plan, [Some(1009); 3]).unwrap()["notes"].clone();
    let way = "-e etcd_snapshot=10.0.0.2:/data/etcd.1.T/member/snap/db -e etcd_force=unhashed";
    scene.noted(1, &notes, "restoring", "none").refused(&[Code::InvalidSnapshot], &["No such file", way]);
    let mut mount = notes.clone();
    mount[HOSTS[1]]["asides"] = json!(["/data/etcd/member.1.T"]);
    let way = "-e etcd_snapshot=10.0.0.2:/data/etcd/member.1.T/snap/db -e etcd_force=unhashed";
    Scene::new()
        .ask("snapshot", Value::Null)
        .ask("unverified", unverified("gone", "unreachable"))
        .noted(1, &mount, "restoring", "new")
        .refused(&[Code::InvalidSnapshot], &[way]);
    let still = "-e etcd_snapshot=10.0.0.2:/data/etcd/member/snap/db";
    Scene::new()
        .ask("snapshot", Value::Null)
        .ask("unverified", unverified("gone", "unreachable"))
        .noted(1, &notes, "restoring", "old")
        .refused(&[Code::InvalidSnapshot], &[still]);
}

#[test]
fn no_other_run_starts_members_during_a_restore() {
    let mut own = snapshot("0123456789abcdef");
    (own["path"], own["sealed"]) = (json!("10.0.0.2:/data/etcd/member/snap/db"), json!(false));
    let restored = Scene::new().plan().unwrap()["notes"].clone();
    let unhashed = Scene::new().ask("snapshot", own).plan().unwrap();
    let unhashed = agreed(&unhashed, [Some(1009); 3]).unwrap()["notes"].clone();
    let back = "./etcd-restore.yml -t etcd_rollback";
    let moved = "-e etcd_snapshot=10.0.0.2:/data/etcd.1.T/member/snap/db -e etcd_force=unhashed";
    for (notes, phase, data, says) in [
        (
            &restored,
            "restoring",
            "none",
            ["a restore of cluster etcd was interrupted on 10.0.0.2", "-e etcd_snapshot=/backups/it.db", back],
        ),
        (&restored, "returning", "old", ["a rollback of cluster etcd was interrupted", "10.0.0.2", back]),
        (&unhashed, "restoring", "none", ["a restore of cluster etcd was interrupted on 10.0.0.2", moved, back]),
    ] {
        let cut = Scene::new().noted(1, notes, phase, data);
        let failure =
            run(&json!({ "state": "start", "steps": crate::steps(&["all"]), "clusters": cut.clusters(), "observed": cut.observed(), "starts": true })).unwrap_err();
        let codes = [Code::RestoreInterrupted, Code::CaMissing, Code::DataLost];
        etcd_plans::assert_refused(&failure, &codes[..if data == "none" { 3 } else { 2 }], &says);
        // The role accepts the snapshot that the message names.
        assert_eq!(failure.msg.contains("etcd_snapshot"), phase == "restoring", "{failure}");
    }
}

const PHASES: [(&str, &str); 5] =
    [("", "old"), ("restoring", "old"), ("restoring", "none"), ("restoring", "new"), ("starting", "new")];

proptest! {
    /// Wherever a restore was interrupted on each host, the next run has the same token, time and previous owners, and moves data unless
    /// all of it is restored and stays. A rollback knows whose data it needs.
    #[test]
    fn an_interrupted_restore_continues(stages in prop::array::uniform3(0..PHASES.len())) {
        let first = Scene::new().plan().unwrap();
        let mut scene = Scene::new();
        for (index, stage) in stages.iter().enumerate() {
            let (phase, data) = PHASES[*stage];
            if !phase.is_empty() {
                scene = scene.noted(index, &first["notes"], phase, data);
            }
        }
        let begun = stages.iter().any(|stage| *stage > 0);
        let plan = scene.clone().ask("time", json!("20260109T000000Z")).plan().unwrap();
        if begun {
            prop_assert_eq!(&plan["token"], &first["token"]);
            prop_assert_eq!(&plan["time"], &first["time"]);
            prop_assert_eq!(&plan["notes"], &first["notes"]);
        }
        let whole = stages.iter().all(|stage| PHASES[*stage].1 == "new");
        // An interrupted run may still be working while no member serves.
        let goes_on = stages.iter().all(|stage| (1..4).contains(stage));
        prop_assert_eq!(plan["moves"].as_bool().unwrap(), goes_on || !whole);

        let back = scene.ask("rollback", json!(true)).plan();
        prop_assert_eq!(back.is_ok(), begun);
        if let Ok(back) = back {
            let moved = stages.iter().any(|stage| PHASES[*stage].1 != "old");
            prop_assert_eq!(back["moves"].as_bool().unwrap(), goes_on || moved);
            for (index, stage) in stages.iter().enumerate() {
                let note = &back["notes"][HOSTS[index]];
                prop_assert_eq!(note.is_null(), *stage == 0);
                if !note.is_null() {
                    prop_assert_eq!(&note["former_member_id"], &json!(member_id(index, "etcd")));
                    prop_assert_eq!(&note["phase"], "returning");
                }
            }
        }
    }
}
