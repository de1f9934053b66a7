//! Clusters that continue with the data of one member.

use super::scene::{DOWN, LOST, MEMBER, Member, Scene, TRIED, says, texts};
use etcd_errors::Code;
use etcd_plans::hosts_of;
use serde_json::json;

/// A member on which force-new-cluster was interrupted or failed.
const INTERRUPTED: Member = Member { alone: true, ..DOWN };

#[test]
fn an_interrupted_force_new_cluster_is_not_started_with_the_others() {
    for others in [[DOWN, DOWN], [DOWN, LOST], [MEMBER, LOST], [LOST, LOST], [TRIED, LOST]] {
        let scene = Scene::new(&[INTERRUPTED, others[0], others[1]]);
        let sentence = [
            "force-new-cluster was interrupted or failed on 10.0.0.1 of cluster etcd",
            "-e etcd_recover_from=10.0.0.1",
        ];
        scene.refused(&[Code::ForceNewClusterInterrupted], &sentence);
        // It is finished, and no other member is started before that.
        let plan = scene.clone().set("etcd_force", "replace").ask("from", "10.0.0.1").plan();
        assert_eq!(
            (&hosts_of(&plan, "force_new_cluster"), &hosts_of(&plan, "start")),
            (&json!(["10.0.0.1"]), &json!([]))
        );
        assert_eq!(hosts_of(&plan, "join"), json!(["10.0.0.2", "10.0.0.3"]));
    }
    // A member that was started by hand does not count either, whatever members it lists.
    Scene::new(&[Member { alone: true, ..MEMBER }, TRIED, LOST])
        .refused(&[Code::ForceNewClusterInterrupted], &["force-new-cluster was interrupted"]);
}

#[test]
fn a_survivor_without_etcd_is_refused_before_anything_stops() {
    let scene = Scene::new(&[Member { version: None, ..TRIED }, LOST, LOST]);
    scene
        .ask("from", "10.0.0.1")
        .refused(&[Code::SurvivorUnusable], &["10.0.0.1 has no working etcd to run force-new-cluster with"]);
}

#[test]
fn another_host_can_continue_instead() {
    // Starting it has appended to its log, which does not make its data newer.
    let ahead = Member { log: (3, 14, Some(14), Some(14)), ..INTERRUPTED };
    let plan = Scene::new(&[ahead, DOWN, LOST]).ask("from", "10.0.0.2").plan();
    assert_eq!((&hosts_of(&plan, "start"), &hosts_of(&plan, "force_new_cluster")), (&json!(["10.0.0.2"]), &json!([])));
    let plan = Scene::new(&[ahead, TRIED, LOST]).ask("from", "10.0.0.2").plan();
    assert_eq!(
        (&hosts_of(&plan, "force_new_cluster"), &hosts_of(&plan, "join")),
        (&json!(["10.0.0.2"]), &json!(["10.0.0.1", "10.0.0.3"]))
    );
    assert_eq!(
        (texts(&hosts_of(&plan, "rename_data")), texts(&hosts_of(&plan, "stop")).len()),
        (vec!["10.0.0.1".to_owned()], 3)
    );
    // The refusal names the other hosts with data.
    Scene::new(&[ahead, DOWN, LOST]).refused(&[Code::ForceNewClusterInterrupted], &["use 10.0.0.2 instead"]);
    // Or a snapshot replaces both.
    let plan = Scene::new(&[ahead, TRIED, LOST]).ask("snapshot", "/b/x.db").plan();
    assert_eq!(plan["restore"], "etcd");
}

#[test]
fn it_does_not_count_for_the_quorum() {
    // Two of three have data, and one of these may belong to a cluster of its own.
    let scene = Scene::new(&[INTERRUPTED, TRIED, LOST]).ask("from", "10.0.0.2");
    assert_eq!(hosts_of(&scene.plan(), "force_new_cluster"), json!(["10.0.0.2"]));
    // The others are a quorum by themselves, which is not given up.
    for other in [DOWN, TRIED] {
        let scene = Scene::new(&[INTERRUPTED, other, other]).ask("from", "10.0.0.1");
        scene.refused(
            &[Code::QuorumOfData],
            &["10.0.0.2", "10.0.0.3", "a quorum of cluster etcd without it", "-e etcd_force=replace"],
        );
    }
    // They are started if one of them is named; this one is not.
    let plan = Scene::new(&[INTERRUPTED, DOWN, DOWN]).ask("from", "10.0.0.2").plan();
    assert_eq!(hosts_of(&plan, "start"), json!(["10.0.0.2", "10.0.0.3"]));
}

#[test]
fn with_a_quorum_it_is_replaced() {
    let plan = Scene::new(&[INTERRUPTED, MEMBER, MEMBER]).plan();
    assert_eq!((&hosts_of(&plan, "start"), &plan["leaving"][0]["id"]), (&json!([]), &json!("1")));
    assert_eq!(
        (&hosts_of(&plan, "join"), texts(&hosts_of(&plan, "rename_data"))),
        (&json!(["10.0.0.1"]), vec!["10.0.0.1".to_owned()])
    );
    says(&plan, "found", &["for etcd-1 (1) on 10.0.0.1", "a cluster of its own"]);
    // If it has left the cluster, its data is moved first, because role etcd would not do that.
    let plan = Scene::new(&[Member { listed: false, ..INTERRUPTED }, MEMBER, MEMBER]).plan();
    assert_eq!(
        (&hosts_of(&plan, "join"), texts(&hosts_of(&plan, "rename_data"))),
        (&json!(["10.0.0.1"]), vec!["10.0.0.1".to_owned()])
    );
    Scene::new(&[INTERRUPTED, MEMBER, MEMBER]).ask("from", "10.0.0.1").refused(&[Code::HasQuorum], &[]);
}

#[test]
fn a_member_that_serves_is_kept() {
    let serves = Member { alone: true, ..MEMBER };
    let gone = Member { listed: false, ..DOWN };
    // The mark on its data is no longer true, and starting it deletes the mark.
    for others in [[MEMBER, MEMBER], [gone, gone]] {
        let plan = Scene::new(&[serves, others[0], others[1]]).plan();
        assert_eq!((&hosts_of(&plan, "start"), &hosts_of(&plan, "stop")), (&json!(["10.0.0.1"]), &json!([])));
    }
}
