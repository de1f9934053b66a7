//! Removing members.

use super::*;

#[test]
fn the_leader_is_removed_while_clients_write_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let cluster = start(version, 3);
        let leader = cluster.leader();
        let member = cluster.member(leader);
        let others: Vec<String> =
            (0..3).filter(|index| *index != leader).map(|index| cluster.member(index).client_url()).collect();
        // The only endpoint is the member to remove.
        let mut absent = member_options("absent", member);
        absent["endpoints"] = json!([member.client_url()]);
        let id = view(&cluster).leader.unwrap();
        let prediction = predicted(&cluster, &absent);
        cluster.write_while(&others, || {
            let gone = ok(&cluster, &absent);
            for value in ["actions", "diff", "initial_cluster"] {
                assert_eq!(prediction[value], gone[value]);
            }
            assert_eq!(gone["actions"], json!(["leadership_moved", "removed"]));
            assert_eq!(
                (&gone["member"]["name"], &gone["member"]["id"]),
                (&json!(member.name()), &json!(etcd_facts::hex(id)))
            );
            assert_eq!(gone["members"].as_array().unwrap().len(), 2);
        });
        // A removed member exits.
        assert!(member.wait_exit().is_some());
        absent["endpoints"] = json!(others);
        idempotent(&cluster, &absent);
        assert_eq!(ok(&cluster, &absent)["member"], Value::Null);
        assert!(!names(&cluster).contains(&member.name().to_owned()));
    }
}

#[test]
fn members_are_removed_until_one_is_left_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_6]) {
        let cluster = start(version, 3);
        // First a stopped member, by its URL and with all endpoints; then a running one, by its ID.
        let stopped = cluster.follower();
        cluster.member(stopped).stop();
        let absent = json!({ "state": "absent", "peer_urls": [cluster.member(stopped).peer_url()], "endpoints": cluster.endpoints() });
        assert_eq!(converge(&cluster, &absent)["actions"], json!(["removed"]));
        let view = view(&cluster);
        let follower = view.members.iter().find(|member| Some(member.id) != view.leader).unwrap();
        let absent =
            json!({ "state": "absent", "id": format!("0x{:X}", follower.id), "endpoints": cluster.endpoints() });
        assert_eq!(ok(&cluster, &absent)["actions"], json!(["removed"]));
        let gone = cluster.members().iter().find(|member| *member.name() == follower.name).unwrap();
        assert!(gone.wait_exit().is_some());
        idempotent(&cluster, &absent);
        let last = cluster.member(cluster.leader());
        let refusal = ["it is the only voter", "./etcd-rm.yml"];
        refused(&cluster, &member_options("absent", last), ErrorKind::QuorumRisk, &refusal);
        let mut forced = member_options("absent", last);
        forced["force"] = true.into();
        refused(&cluster, &forced, ErrorKind::QuorumRisk, &refusal);
        cluster.etcdctl(&["put", "key", "value"]);
    }
}

#[test]
fn a_learner_is_removed_before_and_after_it_has_started() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = start(version, 1);
        let member = cluster.spare("etcd-2");
        let absent = json!({ "state": "absent", "peer_urls": [member.peer_url()] });
        idempotent(&cluster, &absent);
        let announced = ok(&cluster, &member_options("announced", &member));
        assert_eq!(converge(&cluster, &absent)["actions"], json!(["removed"]));
        prepare(&member, &ok(&cluster, &member_options("announced", &member)));
        assert_eq!(
            announced["initial_cluster"],
            ok(&cluster, &member_options("announced", &member))["initial_cluster"]
        );
        member.spawn();
        wait_for("the learner to start", || names(&cluster).contains(&"etcd-2".to_owned()));
        assert_eq!(converge(&cluster, &member_options("absent", &member))["actions"], json!(["removed"]));
    }
}

#[test]
fn no_member_is_removed_without_a_quorum() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = Cluster::start(version, 3, Options::tls());
        let kept = cluster.leader();
        let down = cluster.member(cluster.follower());
        (0..3).filter(|index| *index != kept).for_each(|index| cluster.member(index).kill());
        wait_for("the loss of the leader", || cluster.member(kept).metric("etcd_server_has_leader") == Some(0.0));
        let mut forced = member_options("absent", down);
        forced["force"] = true.into();
        refused(&cluster, &forced, ErrorKind::QuorumRisk, &["the cluster has no leader", "bring them back first"]);
        let new_member = cluster.spare("etcd-4");
        refused(
            &cluster,
            &member_options("announced", &new_member),
            ErrorKind::QuorumRisk,
            &["cannot add etcd-4", "no leader"],
        );
        // The member list may be outdated, so it is unknown whether there is something to do.
        refused(
            &cluster,
            &member_options("absent", &new_member),
            ErrorKind::NoLeader,
            &["may be out of date", "bring its members back"],
        );
    }
}

/// Without a leader, logging in is impossible, and since 3.5.28 and 3.6.9 the member list requires a login.
#[test]
fn nothing_is_done_without_a_leader_if_authentication_is_enabled_by_version() {
    let cluster = start(Version::V3_6, 3);
    let kept = cluster.leader();
    (0..3).filter(|index| *index != kept).for_each(|index| cluster.member(index).kill());
    wait_for("the loss of the leader", || cluster.member(kept).metric("etcd_server_has_leader") == Some(0.0));
    let failure = call(&cluster, &member_options("absent", &cluster.spare("etcd-4"))).unwrap_err();
    assert_eq!(failure.kind, ErrorKind::NoLeader, "{failure}");
    let parts =
        ["etcd-4 was not changed, because the member list is unknown", "has no leader", "bring its members back"];
    assert!(parts.iter().all(|part| failure.msg.contains(part)), "{failure}");
}

#[test]
fn a_serving_member_is_not_removed_while_another_one_is_down() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = start(version, 3);
        let down = cluster.member(cluster.follower());
        down.kill();
        let leader = cluster.member(cluster.leader());
        for force in [false, true] {
            let mut absent = member_options("absent", leader);
            absent["force"] = force.into();
            let parts = ["1 of 2 remaining voters would be below the quorum of 2", down.name(), "Connection refused"];
            refused(&cluster, &absent, ErrorKind::QuorumRisk, &parts);
        }
        assert!(leader.is_leader(), "a refusal moved leadership");
        let new_member = cluster.spare("etcd-4");
        refused(
            &cluster,
            &member_options("announced", &new_member),
            ErrorKind::QuorumRisk,
            &["a member cannot be added", down.name()],
        );
    }
}

#[test]
fn with_two_of_five_members_down_one_is_removed_only_with_force() {
    let cluster = start(Version::Debian, 5);
    let leader = cluster.leader();
    let down: Vec<&Member> =
        (0..5).filter(|index| *index != leader).take(2).map(|index| cluster.member(index)).collect();
    down.iter().for_each(|member| member.kill());
    let mut absent = member_options("absent", down[0]);
    refused(
        &cluster,
        &absent,
        ErrorKind::QuorumRisk,
        &[down[1].name(), "could not lose another member during the removal", "-e etcd_force=remove"],
    );
    absent["force"] = true.into();
    assert_eq!(converge(&cluster, &absent)["actions"], json!(["removed"]));
    // Now only one member is down, and it can be removed without force.
    assert_eq!(converge(&cluster, &member_options("absent", down[1]))["actions"], json!(["removed"]));
}

#[test]
fn members_of_another_cluster_are_not_changed() {
    let cluster = start(Version::Debian, 1);
    let id = etcd_facts::hex(view(&cluster).id);
    let member = cluster.spare("etcd-2");
    for state in ["announced", "present", "absent"] {
        let mut other = member_options(state, &member);
        other["cluster_id"] = "abcdef".into();
        refused(&cluster, &other, ErrorKind::Conflict, &[&format!("belongs to cluster {id}, not to abcdef")]);
    }
    let mut matching = member_options("absent", &member);
    matching["cluster_id"] = id.into();
    idempotent(&cluster, &matching);
}

#[test]
fn all_invalid_options_are_reported_together() {
    let cluster = start(Version::Debian, 1);
    let wanted = json!({ "name": "a,b", "peer_urls": ["https://10.0.0.1"], "id": "xyz", "cluster_id": "" });
    let parts = ["\"a,b\" is not a valid", "has no port", "id \"xyz\" is not an ID", "cluster_id \"\" is not an ID"];
    refused(&cluster, &wanted, ErrorKind::InvalidOption, &parts);
    refused(&cluster, &json!({ "state": "absent" }), ErrorKind::InvalidOption, &["name, peer_urls or id is required"]);
}
