//! Waiting until a member serves.

use super::{Watched, params, run, unit};
use etcd_cluster::block_on;
use etcd_errors::{ErrorKind, Failure};
use etcd_operations::service::wait::{self, AwaitedRun, StartFailure};
use etcd_os::systemd::Unit;
use etcd_testbed::{Cluster, Member, Options, Version};
use serde_json::{Value, json};
use std::cell::Cell;

/// Waits until the member serves, with `state` as the state of its unit.
fn until_serving(
    cluster: &Cluster,
    changes: &Value,
    run: AwaitedRun<'_>,
    state: impl Fn() -> Unit,
) -> Result<u64, Failure> {
    let params = params(cluster, 0, changes);
    block_on(async {
        let session = params.session()?;
        wait::until_serving(&params, &Watched(state), &session, run).await.map(|(_, id)| id).map_err(Failure::from)
    })
}

#[test]
fn started_means_that_the_member_serves_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_6]) {
        let cluster = Cluster::start(version, 3, Options { only: Some(1), ..Options::tls() });
        cluster.member(0).wait_up();
        let asked = Cell::new(0);
        let id = until_serving(&cluster, &json!({}), AwaitedRun::Any, || {
            asked.set(asked.get() + 1);
            if asked.get() == 1 {
                // The first member has opened its port, but there is no quorum without the others.
                cluster.members()[1..].iter().for_each(Member::spawn);
            }
            unit(cluster.member(0))
        });
        let id = format!("{:x}", id.unwrap());
        assert!(asked.get() >= 1 && cluster.member(0).is_healthy(), "{version:?}");
        assert!(cluster.etcdctl(&["member", "list"]).contains(&format!("{id}, started, etcd-1")), "{id}");
    }
}

/// A learner rejects tokens from before its start, because it does not get them from its leader.
#[test]
fn a_new_login_is_used_for_a_learner_by_version() {
    for version in [Version::V3_6, Version::V3_7] {
        let mut cluster = Cluster::start(version, 1, Options::auth("secret"));
        // After a hundred changes, 3.6 and newer send a snapshot instead of the log.
        for number in 0..120 {
            cluster.etcdctl(&["put", "changed", &number.to_string()]);
        }
        let learner = cluster.spare("etcd-2");
        cluster.etcdctl(&["member", "add", "etcd-2", "--learner", "--peer-urls", &learner.peer_url()]);
        let founder = cluster.member(0).initial_cluster();
        learner.configure("initial-cluster", &format!("{founder},{}", learner.initial_cluster()));
        learner.configure("initial-cluster-state", "existing");
        cluster.adopt(learner);
        let params = params(&cluster, 1, &json!({ "login_user": "root", "login_password": "secret" }));
        let asked = Cell::new(0);
        let serving = block_on(async {
            let session = params.session()?;
            let state = || {
                asked.set(asked.get() + 1);
                if asked.get() == 1 {
                    cluster.member(1).spawn();
                }
                unit(cluster.member(1))
            };
            wait::until_serving(&params, &Watched(state), &session, AwaitedRun::Any).await.map_err(Failure::from)
        });
        let (view, id) = serving.unwrap();
        assert!(view.member(id).is_some_and(|member| member.is_learner && member.health.is_healthy()), "{version:?}");
    }
}

#[test]
fn a_serving_member_is_not_changed() {
    let cluster = Cluster::start(Version::Debian, 3, Options::tls());
    for member in 0..3 {
        let outcome = run(&cluster, member, &json!({ "state": "restarted" }), false).unwrap();
        assert!(!outcome.changed && outcome.diff.is_empty());
        assert_eq!(outcome.values["actions"], json!([]));
        assert_eq!(outcome.values["member"]["name"], cluster.member(member).name());
        assert_eq!(outcome.values["member"]["healthy"], true);
        assert_eq!(outcome.values["is_leader"], member == cluster.leader());
    }
}

#[test]
fn waiting_ends_when_the_unit_has_failed() {
    let cluster = Cluster::start(Version::Debian, 1, Options::tls());
    cluster.member(0).kill();
    // With a timeout of an hour, waiting would block the test.
    let failure =
        until_serving(&cluster, &json!({ "timeout": 3600 }), AwaitedRun::Any, || unit(cluster.member(0))).unwrap_err();
    assert_eq!(failure.kind, ErrorKind::Io, "{failure}");
    let wanted = "quorum-etcd-testbed does not stay up (systemd: failed)";
    assert!(failure.msg.starts_with(wanted) && failure.msg.contains("journalctl -u quorum-etcd-testbed"), "{failure}");
}

#[test]
fn waiting_for_a_member_without_quorum_ends_at_the_deadline() {
    let cluster = Cluster::start(Version::Debian, 3, Options { only: Some(1), ..Options::tls() });
    cluster.member(0).wait_up();
    let failure =
        until_serving(&cluster, &json!({ "timeout": 2 }), AwaitedRun::Any, || unit(cluster.member(0))).unwrap_err();
    assert!(failure.msg.contains("is active but the member does not serve in time"), "{failure}");
    assert!(matches!(failure.kind, ErrorKind::NoLeader | ErrorKind::Timeout), "{:?} {failure}", failure.kind);
}

#[test]
fn after_a_restart_answers_of_the_old_process_are_ignored() {
    let cluster = Cluster::start(Version::Debian, 1, Options::tls());
    let asked = Cell::new(0);
    let id = until_serving(&cluster, &json!({}), AwaitedRun::Replaced("1"), || {
        asked.set(asked.get() + 1);
        // The member serves all the time, but systemd reports the new process only later.
        let run = if asked.get() < 6 { "1" } else { "2" };
        Unit { invocation_id: run.into(), ..unit(cluster.member(0)) }
    });
    assert!(id.is_ok() && asked.get() >= 6, "{id:?} after {} questions", asked.get());
}

/// An earlier process may have read a configuration that was corrected since, a later one has not.
#[test]
fn only_the_failure_of_a_later_process_is_final() {
    let cluster = Cluster::start(Version::Debian, 1, Options::tls());
    cluster.member(0).kill();
    let params = params(&cluster, 0, &json!({ "timeout": 3600 }));
    let ended = |run: &str| Unit {
        active_state: "activating".into(),
        sub_state: "auto-restart".into(),
        result: "exit-code".into(),
        invocation_id: run.into(),
        ..unit(cluster.member(0))
    };
    let wait = |run: AwaitedRun<'_>, state: &dyn Fn() -> Unit| {
        block_on(async {
            let session = params.session()?;
            Ok(wait::until_serving(&params, &Watched(state), &session, run).await.unwrap_err())
        })
        .unwrap()
    };
    let trouble = wait(AwaitedRun::Earlier("1"), &|| ended("1"));
    assert!(matches!(&trouble, StartFailure::EarlierRunEnded(_)), "{trouble:?}");
    let asked = Cell::new(0);
    for run in [AwaitedRun::Replaced("1"), AwaitedRun::Earlier("1")] {
        asked.set(0);
        let trouble = wait(run, &|| {
            asked.set(asked.get() + 1);
            let later = asked.get() > 6 || matches!(run, AwaitedRun::Earlier(_));
            ended(if later { "2" } else { "1" })
        });
        assert!(
            matches!(&trouble, StartFailure::Failed(failure) if failure.msg.contains("does not stay up")),
            "{trouble:?}"
        );
        assert_eq!(asked.get() > 6, matches!(run, AwaitedRun::Replaced(_)));
    }
}
