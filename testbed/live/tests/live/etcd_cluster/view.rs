//! What is reported about a cluster and its members.

use super::{login, plain, run, session};
use etcd_client::{AlarmAction, AlarmOptions, AlarmType, Client};
use etcd_cluster::client::AuthState;
use etcd_cluster::guard;
use etcd_cluster::view::{ClusterView, Health};
use etcd_errors::ErrorKind;
use etcd_facts::{Alarm, AlarmKind};
use etcd_testbed::{Cluster, Options, Version};

fn observe(cluster: &Cluster) -> ClusterView {
    let session = session(cluster);
    run(async { ClusterView::observe(&session).await }).unwrap()
}

#[test]
fn all_members_serve() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = Cluster::start(version, 3, Options::tls());
        let view = observe(&cluster);
        assert_eq!(view.auth, Some(AuthState::Off));
        let names: Vec<&str> = view.members.iter().map(|member| member.name.as_str()).collect();
        assert_eq!(names, ["etcd-1", "etcd-2", "etcd-3"]);
        for member in &view.members {
            assert_eq!(member.health, Health::Healthy, "{version:?}");
            let status = member.status.as_ref().unwrap();
            assert!(status.version.starts_with(version.series()) && status.db_size > 0 && status.raft_index > 0);
            assert!(guard::may_restart(&view, member.id).is_ok());
        }
        let leader = view.member(view.leader.unwrap()).unwrap();
        assert_eq!(leader.name, cluster.member(cluster.leader()).name());
        assert_ne!(guard::successor(&view, leader.id).unwrap(), leader.id);
    }
}

#[test]
fn a_silent_member_is_not_queried() {
    let cluster = Cluster::start(Version::Debian, 3, Options::tls());
    let (session, silent) = (session(&cluster), observe(&cluster).members[2].id);
    let view = run(async { ClusterView::observe_others(&session, Some(silent)).await }).unwrap();
    let health: Vec<&Health> = view.members.iter().map(|member| &member.health).collect();
    assert_eq!(health, [&Health::Healthy, &Health::Healthy, &Health::Unstarted]);
    assert!(view.leader.is_some() && view.members[2].status.is_none(), "{view:?}");
}

#[test]
fn one_member_is_down_even_the_first_one() {
    let cluster = Cluster::start(Version::Debian, 3, Options::tls());
    cluster.member(0).kill();
    let _ = cluster.leader();
    let view = observe(&cluster);
    let Health::Unhealthy(kind, reason) = &view.members[0].health else { panic!("{:?}", view.members[0]) };
    assert_eq!(*kind, ErrorKind::Unreachable);
    assert_eq!(plain(reason), "https://HOST does not answer: Connection refused (os error 111)");
    assert!(view.members[1..].iter().all(|member| member.health.is_healthy()), "{view:?}");
    let refusal = guard::may_restart(&view, view.members[1].id).unwrap_err();
    assert_eq!(refusal.code.kind(), ErrorKind::QuorumRisk);
    assert!(guard::may_restart(&view, view.members[0].id).is_ok());
}

#[test]
fn without_quorum_no_member_is_healthy_but_all_are_listed_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let cluster = Cluster::start(version, 3, Options::tls());
        cluster.member(0).kill();
        cluster.member(1).kill();
        etcd_testbed::wait_for("the loss of the leader", || {
            cluster.member(2).metric("etcd_server_has_leader") == Some(0.0)
        });
        let view = observe(&cluster);
        assert_eq!((view.members.len(), view.leader), (3, None), "{version:?}");
        assert_eq!(view.endpoint, cluster.endpoints()[2]);
        let Health::Unhealthy(kind, reason) = &view.members[2].health else { panic!("{:?}", view.members[2]) };
        assert_eq!((*kind, plain(reason).as_str()), (ErrorKind::NoLeader, "https://HOST has no leader"));
    }
}

#[test]
fn a_hanging_member_is_detected_in_time() {
    let cluster = Cluster::start(Version::Debian, 3, Options::tls());
    let follower = cluster.follower();
    cluster.member(follower).freeze();
    let view = observe(&cluster);
    let Health::Unhealthy(kind, reason) = &view.members[follower].health else { panic!("{:?}", view.members) };
    assert!(matches!(kind, ErrorKind::Unreachable | ErrorKind::Timeout), "{kind:?} {reason}");
    cluster.member(follower).thaw();
}

#[test]
fn a_learner_that_never_started_is_unstarted() {
    let cluster = Cluster::start(Version::Debian, 1, Options::tls());
    let spare = cluster.spare("etcd-2");
    cluster.etcdctl(&["member", "add", "etcd-2", "--learner", "--peer-urls", &spare.peer_url()]);
    let view = observe(&cluster);
    let learner = view.members.iter().find(|member| member.is_learner).unwrap();
    assert_eq!(learner.health, Health::Unstarted);
    assert!(learner.label().starts_with(&spare.peer_url()));
    let founder = cluster.member(0).initial_cluster();
    spare.configure("initial-cluster", &format!("{founder},{}", spare.initial_cluster()));
    spare.configure("initial-cluster-state", "existing");
    spare.spawn();
    etcd_testbed::wait_for("the learner to serve", || {
        observe(&cluster).members.iter().any(|member| member.is_learner && member.health.is_healthy())
    });
}

/// Raises the alarm CORRUPT for this member, or for none. etcdctl cannot do that.
fn raise_corrupt(cluster: &Cluster, member_id: u64) {
    let mut of = AlarmOptions::new();
    of.with_member(member_id);
    let raise = async |mut etcd: Client| etcd.alarm(AlarmAction::Activate, AlarmType::Corrupt, Some(of.clone())).await;
    let session = session(cluster);
    let endpoint = cluster.endpoints()[0].clone();
    run(async { session.connect(&endpoint).await?.call("raise an alarm", raise).await }).unwrap();
}

#[test]
fn with_the_alarm_corrupt_each_member_is_checked_by_itself_by_version() {
    for version in Version::tested(&[Version::V3_5, Version::V3_6]) {
        let cluster = Cluster::start(version, 3, Options::tls());
        let before = observe(&cluster);
        let odd = before.members[2].id;
        raise_corrupt(&cluster, odd);
        let all_know =
            || observe(&cluster).members.iter().all(|member| !member.status.as_ref().unwrap().errors.is_empty());
        etcd_testbed::wait_for("the alarm at all members", all_know);
        let view = observe(&cluster);
        let facts = view.facts();
        for (index, member) in view.members.iter().enumerate() {
            assert_eq!(member.health, Health::Healthy, "{version:?}");
            assert_eq!(view.is_corrupt(member.id), index == 2, "{version:?}");
            assert_eq!(facts.members[index].corrupt, index == 2, "{version:?}");
        }
        let wanted = Alarm { kind: AlarmKind::Corrupt, member_id: Some(etcd_facts::hex(odd)) };
        assert_eq!(facts.alarms, [wanted], "{version:?}");
        assert_ne!(guard::successor(&view, view.members[0].id), Some(odd), "{version:?}");
        assert!(guard::may_restart(&view, odd).is_err());
        // The alarm does not hide members that are down, and does not name the member that reports it.
        cluster.member(1).kill();
        let view = observe(&cluster);
        assert!(matches!(view.members[1].health, Health::Unhealthy(ErrorKind::Unreachable, _)), "{version:?}");
        cluster.member(0).kill();
        etcd_testbed::wait_for("the loss of the leader", || {
            cluster.member(2).metric("etcd_server_has_leader") == Some(0.0)
        });
        let view = observe(&cluster);
        assert!(matches!(view.members[2].health, Health::Unhealthy(ErrorKind::NoLeader, _)), "{version:?}");
        assert!(view.is_corrupt(odd), "{version:?}");
    }
}

#[test]
fn an_alarm_without_a_member_is_reported_as_such() {
    let cluster = Cluster::start(Version::Debian, 1, Options::tls());
    raise_corrupt(&cluster, 0);
    let view = observe(&cluster);
    assert_eq!(view.facts().alarms, [Alarm { kind: AlarmKind::Corrupt, member_id: None }]);
    assert!(!view.is_corrupt(view.members[0].id) && view.corruption().unwrap().ends_with("which names no member"));
}

#[test]
fn a_refused_login_is_reported_even_if_a_member_is_down_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let cluster = Cluster::start(version, 3, Options::auth("secret"));
        cluster.member(2).kill();
        let look = |password| {
            let session = session(&cluster).with_login(login("root", password));
            run(async { ClusterView::observe(&session).await })
        };
        match look("wrong") {
            Err(failure) => assert_eq!(failure.kind, ErrorKind::Auth, "{version:?} {failure}"),
            // 3.4 returns all of this without a login.
            Ok(view) => {
                let up = view.members.iter().filter(|member| member.health == Health::Healthy).count();
                assert_eq!((version, up), (Version::V3_4, 2), "{view:?}");
            }
        }
        assert_eq!(look("secret").unwrap().members.len(), 3, "{version:?}");
    }
}

#[test]
fn a_member_that_skips_all_writes_is_not_healthy() {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    (0..30).for_each(|_| _ = cluster.etcdctl(&["put", "key", "value"]));
    cluster.member(0).stop();
    std::fs::remove_dir_all(cluster.member(0).data_dir().join("member/wal")).unwrap();
    cluster.member(0).spawn();
    etcd_testbed::wait_for("a read", || cluster.try_etcdctl(&["get", "key"]).is_ok());

    let member = observe(&cluster).members.remove(0);
    assert!(member.trouble().contains("completes no write"), "{member:?}");
}
