//! All refusals of etcd, without the checks of the module.

use super::*;
use etcd_cluster::client::MemberClient;
use etcd_operations::member::calls;
use etcd_operations::member::rejection::Rejection;

/// The answer of etcd.
#[track_caller]
fn answer(cluster: &Cluster, talk: impl AsyncFn(&MemberClient) -> calls::MembershipAnswer) -> Result<(), Rejection> {
    led(cluster, async |led| {
        let client = led.client.as_ref().unwrap();
        talk(client).await
    })
}

#[track_caller]
fn refuses(cluster: &Cluster, wanted: Rejection, talk: impl AsyncFn(&MemberClient) -> calls::MembershipAnswer) {
    let before = fixed(cluster);
    assert_eq!(answer(cluster, talk), Err(wanted), "{:?}", cluster.member(0).version());
    assert_eq!(fixed(cluster), before, "a refusal changed something");
}

const URL: &str = "https://127.0.0.1:19";

fn urls(urls: &[&str]) -> Vec<String> {
    urls.iter().map(ToString::to_string).collect()
}

#[test]
fn refusals_for_learners_by_version() {
    for version in Version::ALL {
        let cluster = start(version, 1);
        let founder = view(&cluster).members[0].id;
        refuses(&cluster, Rejection::NotLearner, async |client| calls::promote(client, "promote", founder).await);
        refuses(&cluster, Rejection::NotFound, async |client| calls::remove(client, "remove", 0xabc).await);
        answer(&cluster, async |client| calls::add(client, "add", &urls(&[URL]), true).await).unwrap();
        let learner = view(&cluster).members.into_iter().find(|member| member.is_learner).unwrap().id;
        refuses(&cluster, Rejection::NotInSync, async |client| calls::promote(client, "promote", learner).await);
        refuses(&cluster, Rejection::PeerUrlExists, async |client| {
            calls::add(client, "add", &urls(&["https://127.0.0.1:17", URL]), true).await
        });
        refuses(&cluster, Rejection::TooManyLearners, async |client| {
            calls::add(client, "add", &urls(&["https://127.0.0.1:18"]), true).await
        });
        answer(&cluster, async |client| calls::remove(client, "remove", learner).await).unwrap();
        // For removed members, etcd answers the same.
        for _ in 0..2 {
            refuses(&cluster, Rejection::NotFound, async |client| calls::remove(client, "remove", learner).await);
        }
    }
}

#[test]
fn refusals_for_the_same_member_in_the_same_second_by_version() {
    for version in Version::tested(&[Version::V3_5, Version::V3_6]) {
        let cluster = start(version, 1);
        let add = async |client: &MemberClient| calls::add(client, "add", &urls(&[URL]), true).await;
        let mut seen = Vec::new();
        wait_for("two attempts within a second", || {
            seen.extend(led(&cluster, async |led| {
                let client = led.client.as_ref().unwrap();
                Ok([add(client).await?, add(client).await?])
            }));
            for member in view(&cluster).members.into_iter().filter(|member| member.is_learner) {
                answer(&cluster, async |client| calls::remove(client, "remove", member.id).await).unwrap();
            }
            seen.contains(&Err(Rejection::IdExists))
        });
        let known = [Ok(()), Err(Rejection::IdExists), Err(Rejection::PeerUrlExists), Err(Rejection::NotFound)];
        assert!(seen.iter().all(|answer| known.contains(answer)), "{seen:?}");
    }
}

#[test]
fn refusals_of_a_cluster_with_unstarted_voters_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let cluster = start(version, 1);
        // After the first one, the quorum is two, and only one member has started.
        let answers = block_on(async {
            let session = session(&cluster);
            let client = leader::find(&session).await?.client.unwrap();
            let first = calls::add(&client, "add", &urls(&[URL]), false).await?;
            Ok([first, calls::add(&client, "add", &urls(&["https://127.0.0.1:18"]), false).await?])
        });
        assert_eq!(answers.unwrap(), [Ok(()), Err(Rejection::NotEnoughStarted)], "{version:?}");
    }
}

#[test]
fn refusals_of_a_cluster_with_disconnected_members_by_version() {
    for version in Version::tested(&[Version::V3_5, Version::V3_6]) {
        let cluster = start(version, 3);
        let down = cluster.follower();
        let before = view(&cluster);
        let id =
            |place: usize| before.members.iter().find(|found| found.name == cluster.member(place).name()).unwrap().id;
        cluster.member(down).kill();
        let leader = cluster.leader();
        let metric = format!("etcd_network_active_peers{{Local=\"{:x}\",Remote=\"{:x}\"}}", id(leader), id(down));
        wait_for("the leader to notice", || cluster.member(leader).metric(&metric) == Some(0.0));
        refuses(&cluster, Rejection::Unhealthy, async |client| calls::add(client, "add", &urls(&[URL]), true).await);
        let other = (0..3).find(|place| *place != down && *place != leader).unwrap();
        refuses(&cluster, Rejection::Unhealthy, async |client| calls::remove(client, "remove", id(other)).await);
    }
}
