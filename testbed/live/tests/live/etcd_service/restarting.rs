//! Which members may restart, and which one is the leader afterwards.

use super::{FORCE, guarded, hand_over_from, params, refused, run};
use etcd_client::{AlarmAction, AlarmOptions, AlarmType, Client};
use etcd_cluster::block_on;
use etcd_errors::ErrorKind;
use etcd_testbed::{Cluster, Options, Version, wait_for};
use serde_json::json;

#[test]
fn no_other_member_restarts_while_one_is_down() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = Cluster::start(version, 3, Options::tls());
        let always = json!({ "state": "restarted", "restart_when": "always" });
        assert_eq!(run(&cluster, 0, &always, true).unwrap().values["actions"], json!(["restart"]));
        let down = cluster.follower();
        cluster.member(down).kill();
        let leader = cluster.leader();
        let name = format!("{} (", cluster.member(down).name());
        for member in (0..3).filter(|member| *member != down) {
            refused(guarded(&cluster, member, &json!({})), &[&name, "Connection refused", "bring it back", FORCE]);
            // Check mode and a stop are refused too.
            refused(run(&cluster, member, &always, true), &[&name, FORCE]);
            refused(run(&cluster, member, &json!({ "state": "stopped" }), true), &[&name, FORCE]);
            guarded(&cluster, member, &json!({ "force": true })).unwrap();
            // Runs without a restart are not refused.
            assert!(!run(&cluster, member, &json!({}), true).unwrap().changed);
        }
        // The one that is down may be restarted.
        guarded(&cluster, down, &json!({})).unwrap();
        assert_eq!(cluster.leader(), leader, "check mode changed the leader");
    }
}

#[test]
fn no_member_restarts_if_the_cluster_does_not_answer() {
    let cluster = Cluster::start(Version::Debian, 1, Options::tls());
    let other = json!({ "endpoints": [cluster.spare("dead").client_url(), cluster.endpoints()[0]], "data_dir": "/x" });
    refused(guarded(&cluster, 0, &other), &["unknown which member", "/x contains no data", FORCE]);
    cluster.member(0).kill();
    refused(
        guarded(&cluster, 0, &json!({})),
        &["the state of the cluster's members is unknown", "Connection refused", FORCE],
    );
    guarded(&cluster, 0, &json!({ "force": true })).unwrap();
}

#[test]
fn no_member_restarts_without_a_quorum() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = Cluster::start(version, 2, Options::tls());
        cluster.member(0).kill();
        wait_for("the loss of the leader", || cluster.member(1).metric("etcd_server_has_leader") == Some(0.0));
        // On a busy machine, it may first be unknown how the members are, which is refused, too.
        wait_for("the reason", || {
            let failure = guarded(&cluster, 1, &json!({})).unwrap_err();
            assert!(failure.kind == ErrorKind::QuorumRisk && failure.msg.contains(FORCE), "{failure}");
            failure.msg.contains("etcd-1 (") && failure.msg.contains("0 of 2 voters would serve")
        });
    }
}

/// All members keep serving, but none restarts before it is known which data is right.
#[test]
fn with_the_alarm_corrupt_members_start_but_do_not_restart() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = Cluster::start(version, 3, Options::tls());
        let params = params(&cluster, 0, &json!({}));
        let mut of = AlarmOptions::new();
        of.with_member(7);
        let raise =
            async |mut etcd: Client| etcd.alarm(AlarmAction::Activate, AlarmType::Corrupt, Some(of.clone())).await;
        block_on(async {
            let session = params.session()?;
            session.connect(&session.endpoints()[0]).await?.call("raise an alarm", raise).await
        })
        .unwrap();
        let outcome = run(&cluster, 0, &json!({}), false).unwrap();
        assert_eq!(
            (&outcome.values["member"]["healthy"], &outcome.values["member"]["corrupt"]),
            (&json!(true), &json!(false))
        );
        refused(guarded(&cluster, 0, &json!({})), &["has the alarm CORRUPT, of 7", "./etcd-recover.yml", FORCE]);
        guarded(&cluster, 0, &json!({ "force": true })).unwrap();
    }
}

#[test]
fn leadership_is_transferred_to_a_serving_member_without_lost_writes_by_version() {
    let login = json!({ "login_user": "root", "login_password": "secret" });
    for version in Version::tested(&[Version::V3_4, Version::V3_6]) {
        let cluster = Cluster::start(version, 3, Options::auth("secret"));
        let before = cluster.leader();
        cluster.write_while(&cluster.endpoints(), || hand_over_from(&cluster, before, &login).unwrap());
        let after = cluster.leader();
        assert!(after != before && cluster.member(after).is_healthy(), "{version:?}");
        // A follower has no leadership to transfer.
        hand_over_from(&cluster, before, &login).unwrap();
        assert_eq!(cluster.leader(), after, "{version:?}");
    }
}

#[test]
fn a_forced_restart_of_the_leader_transfers_leadership_to_a_serving_member() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = Cluster::start(version, 3, Options::tls());
        let (leader, down) = (cluster.leader(), cluster.follower());
        cluster.member(down).kill();
        refused(hand_over_from(&cluster, leader, &json!({})), &[FORCE]);
        assert_eq!(cluster.leader(), leader, "{version:?}");
        hand_over_from(&cluster, leader, &json!({ "force": true })).unwrap();
        assert!(![leader, down].contains(&cluster.leader()), "{version:?}");
        // If no other member can be the leader, the restart continues.
        let last = cluster.leader();
        cluster.member(leader).kill();
        hand_over_from(&cluster, last, &json!({ "force": true })).unwrap();
    }
}

#[test]
fn with_two_members_the_other_one_becomes_the_leader() {
    let cluster = Cluster::start(Version::Debian, 2, Options::tls());
    let before = cluster.leader();
    hand_over_from(&cluster, before, &json!({})).unwrap();
    assert_eq!(cluster.leader(), 1 - before);
}

#[test]
fn learners_never_lead_and_do_not_prevent_a_restart() {
    let mut cluster = Cluster::start(Version::Debian, 1, Options::tls());
    let learner = cluster.spare("etcd-2");
    cluster.etcdctl(&["member", "add", "etcd-2", "--learner", "--peer-urls", &learner.peer_url()]);
    guarded(&cluster, 0, &json!({})).unwrap();
    let founder = cluster.member(0).initial_cluster();
    learner.configure("initial-cluster", &format!("{founder},{}", learner.initial_cluster()));
    learner.configure("initial-cluster-state", "existing");
    learner.spawn();
    learner.wait_up();
    cluster.adopt(learner);
    hand_over_from(&cluster, 0, &json!({})).unwrap();
    assert_eq!(cluster.leader(), 0);
}

#[test]
fn a_single_member_may_restart() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = Cluster::start(version, 1, Options::tls());
        hand_over_from(&cluster, 0, &json!({})).unwrap();
        assert_eq!(cluster.leader(), 0, "{version:?}");
    }
}
