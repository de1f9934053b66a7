//! Removals that would lose a quorum, data, or the cluster of a client.

use crate::run::{Run, merged};
use crate::verdict::Verdict;
use crate::{FIRST, HOSTS, SECOND, THIRD};
use etcd_errors::Code;
use etcd_plans::has_step;
use serde_json::{Value, json};
use test_case::test_case;

#[test]
fn members_and_unused_clusters_are_removed() {
    let run = Run::on("healthy");
    assert_eq!(deleted(&run), HOSTS);
    assert_eq!(deleted(&run.limit(&[SECOND])), [SECOND]);
}

#[test]
fn a_protected_cluster_is_not_removed() {
    let run = Run::on("healthy").set_on(FIRST, json!({ "etcd_safeguard": "true" }));
    for tag in ["all", "etcd_clean"] {
        run.tags(&[tag])
            .remove()
            .refused(&[Code::RemoveSafeguard], &["etcd_safeguard is true on 192.0.2.11", "-e etcd_safeguard=false"]);
    }
    assert_eq!(deleted(&run.set(json!({ "etcd_safeguard": "false" }))), HOSTS);
}

#[test]
fn a_cluster_in_use_is_removed_only_by_force() {
    let run = Run::on("in_use");
    run.remove()
        .refused(&[Code::RemoveInUse], &["cluster etcd is in use", "pg-main", "1 live lease", "-e etcd_force=in_use"]);
    assert_eq!(deleted(&run.force("in_use")), HOSTS);
}

#[test]
fn a_cluster_with_a_running_member_on_an_unreachable_host() {
    let run = Run::on("healthy").without_ssh(THIRD);
    run.remove().refused(
        &[Code::MembersLeftBehind],
        &["192.0.2.13 cannot be reached over SSH, and may still serve cluster etcd", "-e etcd_force=unreachable"],
    );
    assert_eq!(deleted(&run.force("unreachable")), [FIRST, SECOND]);
}

#[test]
fn a_stopped_cluster_is_saved_from_its_data() {
    let plan = Run::on("stopped").remove().accepted();
    let steps = crate::steps::in_role("etcd_remove", &plan["steps"], FIRST);
    assert_eq!(steps, ["stop", "complete_snapshot", "delete_data", "clean"]);
}

#[test]
fn several_clusters_are_removed_only_with_a_limit() {
    let names = HOSTS.into_iter().zip(["red", "green", "blue"]);
    let run = names
        .fold(crate::advice::situation("fresh"), |run, (host, name)| run.set_on(host, json!({ "etcd_cluster": name })));

    run.remove().refused(&[Code::SeveralClusters], &["the clusters blue and green and red", "-l blue", "-l all"]);
    run.limit(&HOSTS).remove().accepted();
    run.tags(&["etcd_deregister"]).remove().accepted();
}

#[test]
fn a_minority_of_stopped_members_has_no_last_snapshot() {
    let run = Run::on("stopped").edit(|host, facts| {
        if host != FIRST {
            let data = &mut facts["data"];
            (data["state"], data["member_id"], data["cluster_id"]) = (json!("absent"), json!(null), json!(null));
        }
    });
    run.remove().refused(&[Code::NoLastSnapshot], &["no member of cluster etcd serves", "-e etcd_rm_snapshot=false"]);
    assert_eq!(deleted(&run.set(json!({ "etcd_rm_snapshot": "false" }))), HOSTS);
}

#[test]
fn the_data_of_a_remaining_member_is_not_deleted() {
    Run::on("healthy").limit(&[SECOND]).tags(&["etcd_data"]).remove().refused(
        &[Code::StillMember],
        &["192.0.2.12 is still a member of cluster etcd", "./etcd-rm.yml -l 192.0.2.12"],
    );
}

#[test_case("other_data", &[THIRD], "/data/etcd of 192.0.2.13 holds the data of another cluster"; "foreign")]
#[test_case("unreadable_data", &HOSTS, "/data/etcd of 192.0.2.12 holds no readable etcd data"; "unreadable")]
fn foreign_and_unreadable_data_is_not_deleted(situation: &str, hosts: &[&str], cause: &str) {
    let run = Run::on(situation).limit(hosts);
    run.remove().refused(&[Code::ForeignDataKept], &[cause, "-e etcd_rm_data=false"]);
    assert!(deleted(&run.set(json!({ "etcd_rm_data": "false" }))).is_empty());
}

#[test]
fn no_removal_loses_the_quorum_even_by_force() {
    let run = Run::on("member_down");
    for force in ["", "remove"] {
        run.limit(&[SECOND]).force(force).remove().refused(
            &[Code::QuorumLoss],
            &["cannot remove member etcd-2", "1 of 2 remaining voters would be below the quorum of 2", "bring etcd-3"],
        );
    }
    assert_eq!(deleted(&run.limit(&[THIRD])), [THIRD]);
}

#[test]
fn a_member_leaves_only_by_force_while_another_one_is_down() {
    // Three members would lose their quorum, so the list gets two more that are like the first.
    let five = Run::on("member_down").edit(|_, facts| {
        let Some(Value::Array(members)) = facts.pointer_mut("/cluster/members") else { return };
        for seq in ["4", "5"] {
            let urls = [format!("https://192.0.2.1{seq}:2380")];
            let own = json!({ "id": seq, "name": format!("etcd-{seq}"), "peer_urls": urls });
            members.push(merged(members[0].clone(), &own));
        }
    });
    let run = five.limit(&[SECOND]);
    run.remove().refused(
        &[Code::VoterDown],
        &["cannot remove member etcd-2", "etcd-3", "bin/etcd-rm 192.0.2.13", "-e etcd_force=remove"],
    );
    assert_eq!(deleted(&run.force("remove")), [SECOND]);
}

#[test]
fn the_last_running_member_is_not_removed() {
    Run::on("no_quorum").without_ssh(SECOND).limit(&[FIRST]).remove().refused(
        &[Code::NoLeader],
        &["cannot find out who leads cluster etcd", "without a quorum no member can be removed"],
    );
}

#[test]
fn the_beginning_of_an_address_is_not_a_member() {
    Run::on("healthy")
        .set(json!({ "etcd_rm_members": ["192.0.2.1"] }))
        .remove()
        .refused(&[Code::NoSuchMember], &["192.0.2.1 is not a member, so there is nothing to remove"]);
}

/// The hosts whose data an accepted removal deletes.
fn deleted(run: &Run) -> Vec<&'static str> {
    let plan = run.remove().accepted();
    HOSTS.into_iter().filter(|host| has_step(&plan, "delete_data", host)).collect()
}
