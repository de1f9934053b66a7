//! The turn that lets one run at a time take a member down.

use super::{connection, run, session};
use etcd_client::{AlarmAction, AlarmType, Client};
use etcd_cluster::connection::{Connection, Session};
use etcd_cluster::lock::reserved::{self, Reservation};
use etcd_cluster::lock::{self, Acquired, Lock, Purpose};
use etcd_errors::{ErrorKind, Failure};
use etcd_testbed::{Cluster, Options, Version, wait_for};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;
use tokio::time::Instant;

const KEY: &str = "/quorum.etcd/turn";

fn purpose(member: &str) -> Purpose<'_> {
    Purpose { operation: "restart", member, avoid: &[] }
}

async fn take(session: &Session, member: &str) -> Result<Acquired<Lock>, Failure> {
    lock::acquire(session, purpose(member)).await
}

fn root(cluster: &Cluster, password: &str) -> Connection {
    Connection {
        login_user: Some("root".into()),
        login_password: Some(password.to_owned().into()),
        ..connection(cluster)
    }
}

#[test]
fn one_run_has_the_turn_at_a_time_and_releases_it() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = Cluster::start(version, 3, Options::auth("secret"));
        let (inside, taken) = (AtomicUsize::new(0), AtomicUsize::new(0));
        std::thread::scope(|scope| {
            for number in 0..3 {
                let (cluster, inside, taken) = (&cluster, &inside, &taken);
                scope.spawn(move || {
                    let session = Session::new(&root(cluster, "secret")).unwrap();
                    let member = format!("etcd-{number}");
                    let asked = run(async { take(&session, &member).await }).unwrap();
                    let Acquired::Held(turn) = asked else { panic!("{version:?}: the turn was not taken") };
                    assert_eq!(inside.fetch_add(1, Ordering::SeqCst), 0, "two hold the lock");
                    let held = cluster.etcdctl(&["get", "--print-value-only", KEY]);
                    assert!(held.contains(&member) && held.contains("restart"), "{held}");
                    turn.check_lease().unwrap();
                    inside.fetch_sub(1, Ordering::SeqCst);
                    taken.fetch_add(1, Ordering::SeqCst);
                });
            }
        });
        assert_eq!(taken.into_inner(), 3);
        assert_eq!(cluster.etcdctl(&["get", KEY]), "", "{version:?}");
    }
}

#[test]
fn others_can_wait_until_nobody_has_it() {
    let cluster = Cluster::start(Version::Debian, 1, Options::tls());
    let session = Session::new(&connection(&cluster)).unwrap();
    let Ok(Acquired::Held(turn)) = run(async { take(&session, "etcd-1").await }) else { panic!("it was not taken") };
    let over = AtomicBool::new(false);
    std::thread::scope(|scope| {
        let waiting = scope.spawn(|| {
            run(async {
                lock::until_free(&session).await;
                Ok(over.load(Ordering::SeqCst))
            })
        });
        let soon = session.with_deadline(Instant::now());
        run(async {
            lock::until_free(&soon).await;
            Ok(())
        })
        .unwrap();
        assert!(!waiting.is_finished(), "the turn is still taken");
        over.store(true, Ordering::SeqCst);
        drop(turn);
        assert!(waiting.join().unwrap().unwrap(), "it did not wait");
    });
}

/// It is kept alive while the member behind the first endpoint is down, and outlives a change of the leader.
#[test]
fn the_turn_is_kept_while_its_member_is_down() {
    let cluster = Cluster::start(Version::Debian, 3, Options::tls());
    let leader = cluster.leader();
    let mut connection = connection(&cluster);
    connection.endpoints.rotate_left(leader);
    let session = Session::new(&connection).unwrap();
    let asked =
        run(async { lock::acquire(&session, Purpose { avoid: &session.endpoints()[..1], ..purpose("x") }).await });
    let Acquired::Held(turn) = asked.unwrap() else { panic!("the turn was not taken") };
    cluster.member(leader).kill();
    // Right after an election every lease is renewed once, by the new leader.
    let others = || cluster.members().iter().filter(|member| member.pid().is_some());
    wait_for("another leader", || others().all(etcd_testbed::Member::is_healthy));
    let remaining = || {
        let lease = cluster.etcdctl(&["lease", "list"]).lines().last().unwrap_or_default().to_owned();
        let said = cluster.etcdctl(&["lease", "timetolive", &lease]);
        let seconds = said.split("remaining(").nth(1).and_then(|rest| rest.split('s').next()).map(str::parse::<i64>);
        seconds.and_then(Result::ok).unwrap_or_default()
    };
    let mut last = remaining();
    wait_for("a renewal", || {
        let now = remaining();
        std::mem::replace(&mut last, now) < now
    });
    turn.check_lease().unwrap();
    cluster.member(leader).spawn();
    cluster.wait_healthy();
    drop(turn);
    assert_eq!(cluster.etcdctl(&["get", KEY]), "");
}

#[test]
fn the_timeout_names_the_run_with_the_turn_and_turns_of_dead_runs_expire() {
    let cluster = Cluster::start(Version::Debian, 1, Options::tls());
    // Written by a run that has died, so its lease is not renewed.
    let lease = cluster.etcdctl(&["lease", "grant", "5"]);
    let id = lease.split_whitespace().nth(1).unwrap();
    let value = r#"{"host":"db-7","operation":"restart","member":"10.0.0.7","since":"2026-11-21T01:04:47Z"}"#;
    cluster.etcdctl(&["put", KEY, value, "--lease", id]);
    let soon = session(&cluster).with_deadline(Instant::now() + Duration::from_secs(1));
    let failure = run(async { take(&soon, "etcd-1").await.map(drop) }).unwrap_err();
    assert_eq!(failure.kind, ErrorKind::Conflict);
    assert!(
        failure.msg.contains("since 2026-11-21T01:04:47Z a run on db-7 has been doing the restart of 10.0.0.7"),
        "{failure}"
    );
    let asked = run(async { take(&session(&cluster), "etcd-1").await });
    assert!(matches!(asked, Ok(Acquired::Held(_))));
}

#[test]
fn without_quorum_or_space_there_is_no_turn() {
    let cluster = Cluster::start(Version::Debian, 2, Options::tls());
    let session = session(&cluster);
    let raise = async |mut etcd: Client| etcd.alarm(AlarmAction::Activate, AlarmType::Nospace, None).await;
    let asked = run(async {
        session.connect(&session.endpoints()[0]).await?.call("raise an alarm", raise).await?;
        take(&session, "etcd-1").await
    });
    assert!(matches!(asked, Ok(Acquired::Unavailable { serves: true, .. })));
    cluster.member(0).kill();
    let asked = run(async { take(&session, "etcd-2").await });
    assert!(matches!(asked, Ok(Acquired::Unavailable { serves: false, .. })));
}

#[test]
fn a_reserved_turn_counts_until_its_member_is_gone_or_it_is_ended() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = Cluster::start(version, 1, Options::tls());
        let id = u64::from_str_radix(cluster.etcdctl(&["member", "list"]).split(',').next().unwrap(), 16).unwrap();
        let reserve = |id| {
            let reservation = Reservation { lasts: Duration::from_secs(900), member_id: Some(id) };
            run(reserved::reserve(&session(&cluster), purpose("rebooted"), reservation)).unwrap();
        };
        let cancel = |id| {
            run(async {
                reserved::cancel(&session(&cluster), id, &[]).await;
                Ok(())
            })
        };
        let take_now = || run(take(&session(&cluster).with_deadline(Instant::now()), "other"));

        reserve(id);
        cancel(id + 1).unwrap();
        let refusal = take_now().map(drop).unwrap_err().msg;
        cluster.etcdctl(&Vec::from_iter(refusal.split_once("etcdctl ").unwrap().1.split(' ')));
        assert!(matches!(take_now(), Ok(Acquired::Held(_))), "after the suggested command");
        reserve(id);
        cancel(id).unwrap();
        assert!(matches!(take_now(), Ok(Acquired::Held(_))), "after it was cancelled");
        reserve(id + 1);
        assert!(matches!(take_now(), Ok(Acquired::Held(_))), "for a member of another cluster");
    }
}

#[test]
fn a_release_under_nospace_reaches_a_member_that_has_restarted() {
    let cluster = Cluster::start(Version::Debian, 3, Options::auth("secret"));
    let session = Session::new(&root(&cluster, "secret")).unwrap();
    let Acquired::Held(turn) = run(take(&session, "a")).unwrap() else { panic!("the turn was not taken") };
    run(async {
        let raise = async |mut etcd: Client| etcd.alarm(AlarmAction::Activate, AlarmType::Nospace, None).await;
        session.connect_any().await?.call("raise the alarm", raise).await
    })
    .unwrap();
    let restarted = cluster.member(cluster.follower());
    restarted.stop();
    restarted.spawn();
    wait_for("the member", || restarted.metric("etcd_server_has_leader") == Some(1.0));

    drop(turn);
    for member in cluster.members() {
        wait_for("the release on each member", || member.metric("etcd_debugging_lease_revoked_total") == Some(1.0));
    }
}
