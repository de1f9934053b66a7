//! Clusters whose members have damaged data.

use super::scene::{DOWN, LOST, MEMBER, Member, Scene, TRIED, leaves, says};
use etcd_errors::Code;
use etcd_facts::Backups;
use etcd_facts::recorder::RecorderStatus;
use etcd_plans::{acts, hosts_of};
use serde_json::{Value, json};

/// Its files show the damage, so it was not started.
pub(super) const DAMAGED: Member = Member { damage: Some("page 7 is zeroed"), ..DOWN };
pub(super) const NEWEST: Member = Member { log: (3, 20, Some(20), None), ..DAMAGED };
const FILE: &str = "10.0.0.2:/b/salvaged.db";

/// The pass after the salvage, which has returned this.
pub(super) fn after(scene: &Scene, result: Value) -> Value {
    let last = scene.outcome()["recovery"].take();
    scene.clone().ask("recovery", last).ask("salvaged", json!({ "10.0.0.2": result })).plan()
}

pub(super) fn salvaged(is_complete: bool, lines: &[&str]) -> Value {
    let members =
        [1, 2, 3].map(|n| json!({ "id": n.to_string(), "name": "", "peer_urls": [format!("http://kv{n}:2380")] }));
    json!({ "etcd": { "path": "/b/salvaged.db", "revision": 9, "members": members, "is_complete": is_complete, "lines": lines } })
}

#[test]
fn damaged_members_are_stopped_and_never_started() {
    let crashing = Member { runs: true, listed: false, ..DAMAGED };
    let plan = Scene::new(&[crashing, NEWEST, LOST]).plan();
    assert_eq!(hosts_of(&plan, "start"), json!([]));
    assert_eq!([hosts_of(&plan, "stop"), hosts_of(&plan, "salvage")], [0, 1].map(|_| json!(["10.0.0.1", "10.0.0.2"])));
    assert_eq!(plan["salvage"], "10.0.0.2");
    says(&plan, "found", &["the data of 10.0.0.1 is damaged: page 7 is zeroed"]);
    says(&plan, "intends", &["which stay as they are", "if it is complete"]);

    // Only a failed start shows some damage.
    assert_eq!(Scene::new(&[Member { tried: Some(true), ..DOWN }]).plan()["salvage"], "10.0.0.1");
}

#[test]
fn a_sound_minority_is_not_started_before_a_salvage() {
    let plan = Scene::new(&[DOWN, NEWEST, DAMAGED]).plan();
    assert_eq!((hosts_of(&plan, "start"), &plan["salvage"]), (json!([]), &json!("10.0.0.2")));
}

#[test]
fn a_sound_majority_comes_first() {
    let plan = Scene::new(&[DOWN, NEWEST, DOWN]).set("etcd_force", "salvage").plan();
    assert_eq!((hosts_of(&plan, "start"), &plan["salvage"]), (json!(["10.0.0.1", "10.0.0.3"]), &json!("")));
    assert_eq!(Scene::new(&[MEMBER, NEWEST, MEMBER]).set("etcd_force", "salvage").plan()["salvage"], "");
}

#[test]
fn only_a_complete_result_is_restored_unasked() {
    let scene = Scene::new(&[TRIED, NEWEST, DAMAGED]);
    let plan = after(&scene, salvaged(true, &["complete through revision 9"]));
    assert_eq!((&plan["restore"], &plan["salvaged"], acts(&plan)), (&json!("etcd"), &json!(FILE), false));
    says(&plan, "found", &["the salvage of cluster etcd is complete through revision 9"]);

    let incomplete = salvaged(false, &["consistent at revision 7", "missing: 2 entries"]);
    let plan = after(&scene, incomplete.clone());
    assert_eq!((&plan["restore"], acts(&plan)), (&json!(""), false));
    leaves(
        &plan,
        Code::SalvageIncomplete,
        &[FILE, "consistent at revision 7; missing: 2 entries", "-e etcd_force=salvage"],
    );

    let plan = after(&scene.set("etcd_force", "salvage"), incomplete);
    assert_eq!(plan["salvaged"], FILE);
    says(&plan, "found", &["missing: 2 entries"]);
}

#[test]
fn a_recording_with_later_revisions_stops_a_complete_result() {
    let recorded_up_to = |revision| {
        let recorder = Some(RecorderStatus { revision, ..RecorderStatus::default() });
        let mut scene = Scene::new(&[DAMAGED, NEWEST, DAMAGED]);
        scene.backups = Some(Backups { recorder, ..Backups::default() });
        after(&scene, salvaged(true, &["complete through revision 9"]))
    };

    assert_eq!(recorded_up_to(9)["salvaged"], FILE);
    leaves(&recorded_up_to(10), Code::SalvageIncomplete, &["has revisions up to 10", "-e etcd_snapshot=latest"]);
}

#[test]
fn a_salvage_that_fails_names_the_restore() {
    let plan = after(&Scene::new(&[DAMAGED, NEWEST]), json!({ "failed": true, "msg": "no key can be read" }));
    leaves(&plan, Code::NoData, &["(no key can be read)", "their data is as it was", "-e etcd_snapshot=FILE"]);
}

#[test]
fn a_named_snapshot_is_restored_as_it_is_or_continued_on_request() {
    let scene = Scene::new(&[DAMAGED, NEWEST, LOST]).ask("snapshot", "/b/x.db");
    assert_eq!((&scene.plan()["restore"], &scene.plan()["salvage"]), (&json!("etcd"), &json!("")));
    says(&scene.set("etcd_force", "salvage").plan(), "intends", &["and the snapshot /b/x.db"]);
}

#[test]
fn a_survivor_is_not_stopped_for_a_result_that_cannot_be_complete() {
    let scene = Scene::new(&[MEMBER, NEWEST, LOST, LOST, LOST]);
    scene.refused(&[Code::NoQuorum], &["-e etcd_recover_from=10.0.0.1", "./etcd-recover.yml -e etcd_force=salvage"]);
    assert_eq!(hosts_of(&scene.set("etcd_force", "salvage").plan(), "stop"), json!(["10.0.0.1", "10.0.0.2"]));
}

#[test]
fn nothing_is_stopped_while_a_host_is_away() {
    let scene = Scene::new(&[DAMAGED, NEWEST, Member { reachable: false, ..DOWN }]);
    scene.refused(&[Code::NoData], &["bring these hosts back first"]);
    scene.set("etcd_force", "salvage").refused(&[Code::RestoreHostNotReady], &["10.0.0.3 cannot be reached"]);
}

#[test]
fn one_cluster_is_salvaged_at_a_time() {
    let other = Scene::new(&[DAMAGED]).named("other", 1);
    crate::refused(
        Scene::new(&[MEMBER]).try_plan_with(&[&other]),
        &[Code::NoData],
        &["-l other -e etcd_force=salvage"],
    );
}
