//! Which rollbacks are accepted.

use super::scene::{Scene, agreed, run, snapshot};
use etcd_errors::Code;
use serde_json::{Value, json};

#[test]
fn a_rollback_is_recorded_until_it_is_checked() {
    let notes = Scene::new().plan().unwrap()["notes"].clone();
    let returned = (0..3).fold(Scene::new(), |scene, index| scene.noted(index, &notes, "returned", "old"));
    let back = returned.clone().ask("rollback", json!(true)).plan().unwrap();
    assert_eq!((&back["moves"], back["notes"].as_object().unwrap().len()), (&json!(false), 3));
    // It does not prevent another restore.
    assert_eq!(returned.ask("time", json!("20260109T000000Z")).plan().unwrap()["time"], "20260109T000000Z");
}

#[test]
fn an_interrupted_force_new_cluster_is_not_put_back() {
    let marked = Scene::new().on(1, |seen| {
        seen["data"]["alone"] = json!(true);
        seen["cluster"] = Value::Null;
    });
    let notes = agreed(&marked.plan().unwrap(), [Some(1009); 3]).unwrap()["notes"].clone();
    let done = (0..3).fold(marked, |scene, index| scene.noted(index, &notes, "restored", "new"));
    done.ask("rollback", json!(true)).refused(
        &[Code::ForceNewClusterInterrupted],
        &[
            "force-new-cluster was interrupted or failed on 10.0.0.2",
            "10.0.0.2:/data/etcd.1.T/member/snap/db",
            "-e etcd_force=restore,unhashed",
        ],
    );
}

#[test]
fn lost_data_cannot_be_put_back() {
    let lost = |count: usize, phase: &str| {
        let absent = |scene: Scene, index: usize| scene.on(index, |seen| seen["data"] = json!({ "state": "absent" }));
        let lost = (3 - count..3).fold(Scene::new(), absent);
        let notes = agreed(&lost.plan().unwrap(), [Some(1009); 3]).unwrap()["notes"].clone();
        let done = (0..3).fold(lost, |scene, index| scene.noted(index, &notes, phase, "new"));
        done.ask("rollback", json!(true))
    };
    lost(3, "restored").refused(&[Code::RollbackImpossible], &["none to put back; that restore is complete"]);
    lost(2, "restored")
        .refused(&[Code::RollbackImpossible], &["previous data of 10.0.0.1", "quorum-etcd salvage /data/etcd."]);
    lost(2, "restoring").refused(
        &[Code::RollbackImpossible],
        &["10.0.0.2, 10.0.0.3 had no data before", "have no quorum", "-e etcd_snapshot=/backups/it.db"],
    );
    let back = lost(1, "restored").plan().unwrap();
    assert_eq!(back["empty"], json!(["10.0.0.3"]));
    assert!(back["prompt"].as_str().unwrap().contains("10.0.0.3 had none"));
}

#[test]
fn only_a_possible_rollback_is_offered() {
    for (count, is_possible) in [(0, true), (1, true), (2, false), (3, false)] {
        let absent = |scene: Scene, index: usize| scene.on(index, |seen| seen["data"] = json!({ "state": "absent" }));
        let lost = (3 - count..3).fold(Scene::new(), absent);
        let plan = lost.plan().unwrap();
        let interrupted = (0..3).fold(lost, |scene, index| scene.noted(index, &plan["notes"], "restoring", "none"));
        assert_eq!(interrupted.clone().ask("rollback", json!(true)).plan().is_ok(), is_possible);

        let refused = |state: &str| {
            let (clusters, observed) = (interrupted.clusters(), interrupted.observed());
            let arguments = json!({ "state": state, "clusters": clusters, "observed": observed, "restore": plan });
            run(&arguments).unwrap_err().msg
        };
        let messages = [
            plan["prompt"].to_string(),
            plan["next"].to_string(),
            interrupted.plan().unwrap()["otherwise"].to_string(),
            interrupted.clone().ask("snapshot", snapshot("fedcba9876543210")).plan().unwrap_err().msg,
            refused("restored"),
        ];
        for message in messages {
            assert_eq!(message.contains("etcd_rollback"), is_possible, "{count} hosts without data: {message}");
        }
        assert_eq!(plan["prompt"].to_string().contains("their current data is kept"), count < 3);
    }
}

#[test]
fn a_refused_restore_does_not_offer_to_undo_the_one_before() {
    let refusal = agreed(&Scene::new().plan().unwrap(), [Some(1009), Some(1009), Some(6)]).unwrap_err();
    assert!(refusal.contains("different revisions") && !refusal.contains("etcd_rollback"), "{refusal}");
}
