//! Members in containers, of which only the data was found.

use super::salvage::{DAMAGED, NEWEST, after, salvaged};
use super::scene::{DOWN, LOST, Member, Scene, leaves};
use etcd_errors::Code;
use etcd_plans::hosts_of;
use serde_json::json;

fn containers(members: &[Member]) -> Scene {
    Scene::new(members).ask("unsupervised", true)
}

#[test]
fn their_data_is_salvaged_and_nothing_is_stopped_or_started() {
    let plan = containers(&[DOWN, NEWEST, LOST]).plan();
    assert_eq!(hosts_of(&plan, "salvage"), json!(["10.0.0.1", "10.0.0.2"]));
    assert_eq!([hosts_of(&plan, "stop"), hosts_of(&plan, "start")], [json!([]), json!([])]);
}

#[test]
fn the_hosts_with_data_get_new_directories_and_the_steps() {
    let plan = after(&containers(&[DAMAGED, NEWEST, LOST]), salvaged(true, &["complete through revision 9"]));
    let names: Vec<_> = plan["steps"].as_array().unwrap().iter().map(|step| &step["name"]).collect();
    assert_eq!(names, ["hand_over", "give_up"]);

    let repaired = &plan["repaired"];
    assert_eq!(
        (repaired.as_object().unwrap().len(), &repaired["10.0.0.2"]["data_dir"]),
        (2, &json!("/data/etcd.repaired"))
    );
    assert_eq!(repaired["10.0.0.1"]["initial_cluster"], "member-1=http://kv1:2380,member-2=http://kv2:2380");
    let steps = ["complete through revision 9", "mv /data/etcd.repaired/member /data/etcd/member", "has to join again"];
    leaves(&plan, Code::NotTakenOver, &steps);
}

#[test]
fn an_incomplete_result_needs_the_override_here_too() {
    let (scene, result) = (containers(&[DAMAGED, NEWEST, LOST]), salvaged(false, &["consistent at revision 9"]));
    let plan = after(&scene, result.clone());
    assert_eq!(plan["repaired"], json!({}));
    leaves(&plan, Code::SalvageIncomplete, &["-e etcd_force=salvage"]);

    assert_eq!(after(&scene.set("etcd_force", "salvage"), result)["repaired"]["10.0.0.1"]["name"], "member-1");
}

#[test]
fn a_sound_majority_only_has_to_be_started() {
    let scene = containers(&[DOWN, NEWEST, DOWN]);
    scene.refused(&[Code::NotTakenOver], &["start the containers", "10.0.0.2 is damaged", "etcdctl member remove"]);
    assert_eq!(scene.set("etcd_force", "salvage").plan()["salvage"], "10.0.0.2");
}

#[test]
fn the_programs_of_an_image_are_used_only_if_they_are_named() {
    let scene = containers(&[Member { version: None, ..DAMAGED }]);
    scene.refused(&[Code::NotTakenOver], &["docker cp", "-e etcd_binary=/root/etcd-programs/etcd"]);
}

#[test]
fn a_named_snapshot_is_not_ignored() {
    containers(&[DAMAGED]).ask("snapshot", "/b/x.db").refused(&[Code::NotTakenOver], &["etcdutl snapshot restore"]);
}
