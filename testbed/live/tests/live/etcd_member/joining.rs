//! Adding members.

use super::*;

#[test]
fn members_are_added_while_clients_write_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let mut cluster = start(version, 1);
        for name in ["etcd-2", "etcd-3"] {
            let member = cluster.spare(name);
            let prediction = predicted(&cluster, &member_options("announced", &member));
            assert_eq!(prediction["member"].get("id"), Some(&Value::Null));
            let announced = cluster.write_while(&cluster.endpoints(), || {
                let announced = ok(&cluster, &member_options("announced", &member));
                for value in ["actions", "changed", "diff", "initial_cluster", "cluster_id"] {
                    assert_eq!(prediction[value], announced[value], "{value}");
                }
                announced
            });
            assert_eq!(announced["actions"], json!(["announced"]));
            assert_eq!(
                (&announced["member"]["started"], &announced["member"]["is_learner"]),
                (&json!(false), &json!(true))
            );
            let all: Vec<String> = cluster.members().iter().chain([&member]).map(Member::initial_cluster).collect();
            assert_eq!(announced["initial_cluster"], all.join(","));
            idempotent(&cluster, &member_options("announced", &member));
            assert_eq!(predicted(&cluster, &member_options("present", &member))["actions"], json!(["promoted"]));
            prepare(&member, &announced);
            let present = cluster.write_while(&cluster.endpoints(), || {
                member.spawn();
                ok(&cluster, &member_options("present", &member))
            });
            assert_eq!(present["actions"], json!(["promoted"]));
            assert_eq!((&present["member"]["name"], &present["member"]["is_learner"]), (&json!(name), &json!(false)));
            assert_eq!(present["member"]["id"], announced["member"]["id"]);
            member.wait_healthy();
            idempotent(&cluster, &member_options("present", &member));
            idempotent(&cluster, &member_options("announced", &member));
            cluster.adopt(member);
        }
        let view = view(&cluster);
        assert!(
            view.members.len() == 3
                && view.members.iter().all(|member| member.is_voter() && member.health.is_healthy())
        );
        // All of them vote: the cluster works without any one of them.
        for missing in 0..3 {
            cluster.member(missing).stop();
            let _ = cluster.leader();
            cluster.etcdctl(&["put", "still", "writable"]);
            cluster.member(missing).start();
        }
    }
}

#[test]
fn a_voter_joins_beside_a_standing_learner() {
    let cluster = start(Version::Debian, 2);
    let (learner, voter) = (cluster.spare("etcd-3"), cluster.spare("etcd-4"));
    for (member, learns) in [(&learner, true), (&voter, false)] {
        let mut options = member_options("announced", member);
        (options["learner"], options["standing_learners"]) = (json!(learns), json!([learner.peer_url()]));
        prepare(member, &ok(&cluster, &options));
        member.spawn();

        options["state"] = json!("present");
        assert_eq!(ok(&cluster, &options)["member"]["is_learner"], learns);
    }

    assert_eq!((view(&cluster).voters().count(), view(&cluster).members.len()), (3, 4));
}

#[test]
fn one_call_adds_a_member_and_waits_until_it_has_started() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = start(version, 1);
        let member = cluster.spare("etcd-2");
        let result = std::thread::scope(|scope| {
            let call = scope.spawn(|| ok(&cluster, &member_options("present", &member)));
            wait_for("the announcement", || view(&cluster).members.len() == 2);
            let all = [cluster.member(0), &member].map(Member::initial_cluster).join(",");
            prepare(&member, &json!({ "initial_cluster": all }));
            member.start();
            call.join().unwrap()
        });
        assert_eq!(result["actions"], json!(["announced", "promoted"]));
        idempotent(&cluster, &member_options("present", &member));
    }
}

#[test]
fn a_learner_that_does_not_start_is_removed_and_the_next_run_can_continue() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = start(version, 1);
        let member = cluster.spare("etcd-2");
        let before = fixed(&cluster);
        let hurried = json!({ "state": "present", "name": "etcd-2", "peer_urls": [member.peer_url()], "timeout": 12 });
        for announced_before in [false, true] {
            if announced_before {
                ok(&cluster, &member_options("announced", &member));
            }
            let failure = call(&cluster, &hurried).unwrap_err();
            assert_eq!(failure.kind, ErrorKind::Timeout, "{failure}");
            assert!(failure.msg.contains("has not started within"), "{failure}");
            assert!(failure.msg.contains("it was removed from the member list again"), "{failure}");
            let actions: &[&str] = if announced_before { &["removed"] } else { &["announced", "removed"] };
            assert_eq!(failure.details["actions"], json!(actions));
            assert_eq!(fixed(&cluster), before);
        }
        prepare(&member, &ok(&cluster, &member_options("announced", &member)));
        member.spawn();
        assert_eq!(ok(&cluster, &member_options("present", &member))["actions"], json!(["promoted"]));
    }
}

#[test]
fn a_learner_is_promoted_only_if_requested() {
    let cluster = start(Version::Debian, 1);
    let member = cluster.spare("etcd-2");
    prepare(&member, &ok(&cluster, &member_options("announced", &member)));
    member.spawn();
    let mut learner = member_options("present", &member);
    learner["learner"] = true.into();
    let present = ok(&cluster, &learner);
    assert_eq!((&present["changed"], &present["member"]["is_learner"]), (&json!(false), &json!(true)));
    assert_eq!((&present["member"]["started"], &present["warnings"]), (&json!(true), &Value::Null));
    wait_for("the learner to serve", || view(&cluster).members.iter().all(|member| member.health.is_healthy()));
    assert_eq!(converge(&cluster, &member_options("present", &member))["actions"], json!(["promoted"]));
    let voter = ok(&cluster, &learner);
    assert!(voter["warnings"][0].as_str().unwrap().contains("is already a voter"), "{voter}");
}

#[test]
fn a_learner_that_hangs_is_not_promoted() {
    let cluster = start(Version::Debian, 1);
    let member = cluster.spare("etcd-2");
    prepare(&member, &ok(&cluster, &member_options("announced", &member)));
    member.spawn();
    let mut learner = member_options("present", &member);
    learner["learner"] = true.into();
    ok(&cluster, &learner);
    member.freeze();
    let mut hurried = member_options("present", &member);
    hurried["timeout"] = 8.into();
    let before = fixed(&cluster);
    let failure = call(&cluster, &hurried).unwrap_err();
    assert_eq!(failure.kind, ErrorKind::Timeout, "{failure}");
    assert!(failure.msg.contains("is down") && failure.msg.contains("it stays a learner"), "{failure}");
    assert_eq!(fixed(&cluster), before);
    member.thaw();
    assert_eq!(ok(&cluster, &member_options("present", &member))["actions"], json!(["promoted"]));
}

#[test]
fn a_dead_member_is_replaced_at_the_same_address_by_version() {
    for version in Version::tested(&[Version::V3_5, Version::V3_6]) {
        let cluster = start(version, 3);
        let dead = cluster.follower();
        let member = cluster.member(dead);
        member.kill();
        std::fs::remove_dir_all(member.data_dir()).unwrap();
        let others: Vec<String> =
            (0..3).filter(|index| *index != dead).map(|index| cluster.member(index).client_url()).collect();
        let prediction = predicted(&cluster, &member_options("absent", member));
        let old = cluster.write_while(&others, || {
            let gone = ok(&cluster, &member_options("absent", member));
            assert_eq!((&gone["actions"], &prediction["actions"]), (&json!(["removed"]), &json!(["removed"])));
            prepare(member, &ok(&cluster, &member_options("announced", member)));
            member.spawn();
            ok(&cluster, &member_options("present", member));
            gone["member"]["id"].clone()
        });
        member.wait_healthy();
        let view = view(&cluster);
        let new = view.members.iter().find(|found| found.name == member.name()).unwrap();
        assert!(new.is_voter() && json!(etcd_facts::hex(new.id)) != old, "{view:?}");
        assert_eq!(view.members.len(), 3);
    }
}

/// Right after its start, etcd counts no peer as connected, and refuses changes.
#[test]
fn the_module_waits_for_a_cluster_that_has_just_started_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let cluster = start(version, 3);
        let follower = cluster.member(cluster.follower());
        follower.restart();
        let member = cluster.spare("etcd-4");
        assert_eq!(ok(&cluster, &member_options("announced", &member))["actions"], json!(["announced"]));
    }
}

/// An ID is a hash of the URLs and the current second, and a removed one cannot be used again.
#[test]
fn a_member_can_join_again_right_after_its_removal() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = start(version, 1);
        let member = cluster.spare("etcd-2");
        for _ in 0..3 {
            ok(&cluster, &member_options("announced", &member));
            ok(&cluster, &json!({ "state": "absent", "peer_urls": [member.peer_url()] }));
        }
        assert_eq!(ok(&cluster, &member_options("announced", &member))["changed"], true);
    }
}

#[test]
fn concurrent_runs_add_one_member() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = start(version, 1);
        let member = cluster.spare("etcd-2");
        let results = std::thread::scope(|scope| {
            let run = || scope.spawn(|| ok(&cluster, &member_options("announced", &member)));
            [run(), run(), run()].map(|run| run.join().unwrap())
        });
        // A run whose request got no answer cannot know which one added the member.
        assert!(results.iter().any(|result| result["changed"] == true), "{results:?}");
        assert!(results.iter().all(|result| result["initial_cluster"] == results[0]["initial_cluster"]), "{results:?}");
        assert_eq!(view(&cluster).members.len(), 2);
    }
}

#[test]
fn only_one_of_two_members_can_join_at_a_time() {
    let cluster = start(Version::Debian, 1);
    let members = [cluster.spare("etcd-2"), cluster.spare("etcd-3")];
    let results = std::thread::scope(|scope| {
        let cluster = &cluster;
        let run = |member| scope.spawn(move || call(cluster, &member_options("announced", member)));
        members.each_ref().map(run).map(|run| run.join().unwrap())
    });
    let failures: Vec<&Failure> = results.iter().filter_map(|result| result.as_ref().err()).collect();
    let [failure] = failures.as_slice() else { panic!("{results:?}") };
    assert_eq!(failure.kind, ErrorKind::Conflict, "{failure}");
    assert!(failure.msg.contains("etcd allows one learner at a time"), "{failure}");
    assert_eq!(view(&cluster).members.len(), 2);
}

#[test]
fn peer_urls_are_updated() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = start(version, 3);
        let member = cluster.member(cluster.follower());
        let more = json!({ "state": "present", "name": member.name(), "peer_urls": [member.peer_url(), "https://127.0.0.1:19"] });
        assert_eq!(converge(&cluster, &more)["actions"], json!(["updated"]), "{version:?}");
        assert_eq!(converge(&cluster, &member_options("present", member))["actions"], json!(["updated"]));
        // If the member serves at other URLs, it may belong to another host.
        let elsewhere = json!({ "state": "present", "name": member.name(), "peer_urls": ["https://127.0.0.1:19"] });
        refused(&cluster, &elsewhere, ErrorKind::Conflict, &[", not at https://127.0.0.1:19", "set id"]);
        let id = view(&cluster).members.into_iter().find(|found| found.name == member.name()).unwrap().id;
        let mut certain = elsewhere.clone();
        certain["id"] = etcd_facts::hex(id).into();
        assert_eq!(converge(&cluster, &certain)["actions"], json!(["updated"]));
    }
}

#[test]
fn new_urls_do_not_promote_a_learner_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let cluster = start(version, 1);
        let member = cluster.spare("etcd-2");
        ok(&cluster, &member_options("announced", &member));
        let more =
            json!({ "state": "announced", "name": "etcd-2", "peer_urls": [member.peer_url(), "https://127.0.0.1:19"] });
        if version == Version::V3_4 {
            refused(&cluster, &more, ErrorKind::VersionGate, &["it is a learner, and etcd 3.4."]);
        } else {
            assert_eq!(converge(&cluster, &more)["member"]["is_learner"], true, "{version:?}");
        }
    }
}
