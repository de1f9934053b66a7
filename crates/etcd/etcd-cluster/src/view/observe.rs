//! Observes a cluster: reads one member list, and asks each member.

use super::probe::{observe_member, shuts_out};
use super::{ClusterView, Health, MemberView, balanced, unadvertised};
use crate::client::MemberClient;
use crate::connection::Session;
use etcd_client::{MemberListResponse, ResponseHeader};
use etcd_errors::{ErrorKind, Failure, Fault};
use std::collections::BTreeMap;

const STALLED: &str = "answers reads, but completes no write, as when disks hang, or after a start with a log that was deleted or cut; in \
     that case, stop it, and salvage its data";

impl ClusterView {
    /// Reads the member list from the first endpoint that answers, then queries all members concurrently.
    ///
    /// Without a leader, the list may be old, and no member counts as healthy.
    ///
    /// # Errors
    ///
    /// Fails if no endpoint returns a member list. The message contains the cause for each endpoint.
    pub async fn observe(session: &Session) -> Result<Self, Failure> {
        // In a box, because an unoptimized upgrade would otherwise exceed the stack of a thread.
        Box::pin(Self::observe_others(session, None)).await
    }

    /// Like [`Self::observe`], but skips a member that would not answer before the timeout. It counts as unstarted.
    pub async fn observe_others(session: &Session, silent: Option<u64>) -> Result<Self, Failure> {
        let (client, list) = list_from_any(session).await?;
        let mut auth = client.with_deadline(session.soon()).auth_state().await;
        let mut id = list.header().map_or(0, ResponseHeader::cluster_id);
        let mut listed = Vec::from_iter(list.members().iter().map(MemberView::listed));
        if session.only_endpoints && listed.iter().all(|member| member.id == 0) {
            let (cluster_id, member) = Box::pin(balanced::behind_proxy(&client)).await?;
            (id, listed) = (cluster_id, vec![member]);
        }

        let mut tasks = tokio::task::JoinSet::new();
        for member in listed {
            let session = session.clone();
            tasks.spawn(async move {
                if silent == Some(member.id) { member } else { observe_member(&session, member).await }
            });
        }
        let mut members = tasks.join_all().await;
        if session.only_endpoints {
            Box::pin(balanced::find(session, &mut members)).await;
        } else {
            unadvertised::find(session, &mut members).await;
        }
        // That request goes through the log, unlike the reads. So it shows a member that takes no writes.
        let is_late =
            |auth: &Result<_, Failure>| auth.as_ref().is_err_and(|failure| failure.kind == ErrorKind::Timeout);
        let answering = list.header().map(ResponseHeader::member_id);
        if let Some(member) =
            members.iter_mut().find(|member| Some(member.id) == answering && member.health.is_healthy())
            && is_late(&auth)
            && !session.dial_timeout().is_zero()
        {
            auth = client.with_deadline(session.soon()).auth_state().await;
            if is_late(&auth) {
                member.health = Health::Unhealthy(ErrorKind::Timeout, format!("{} {STALLED}", client.endpoint()));
            }
        }

        members.sort_by(|a, b| (&a.name, a.id).cmp(&(&b.name, b.id)));
        let leader = majority_leader(&members);
        Ok(Self { id, members, leader, auth: auth.ok(), endpoint: client.endpoint().to_owned() })
    }
}

async fn list_from_any(session: &Session) -> Result<(MemberClient, MemberListResponse), Failure> {
    let mut causes = Vec::new();

    let mut stale = None;
    for endpoint in session.endpoints() {
        let attempt = async {
            let client = session.connect(endpoint).await?;
            // Members return their member list however old it is. The linearizable read fails if it may be old.
            let both = async {
                client.read_linearizable().await?;
                client.member_list().await
            };
            let listed = tokio::time::timeout(session.dial_timeout(), both).await;
            match listed.unwrap_or_else(|_| Err(Failure::new(Fault::NoLeader, format!("{endpoint} has no leader")))) {
                Ok(list) => Ok((client, list)),
                Err(failure) => {
                    // Without a leader, this member still returns its last list. Another endpoint may have a current one.
                    if let Ok(list) = client.with_deadline(session.soon()).member_list().await {
                        stale.get_or_insert((client, list));
                    }
                    Err(failure)
                }
            }
        };
        match attempt.await {
            Ok(found) => return Ok(found),
            Err(failure) => causes.push(failure),
        }
    }
    stale.ok_or_else(|| Failure::joined(causes, shuts_out))
}

/// The leader according to most of the members that answer; if there is a tie, according to the newest raft term.
///
/// A member that the others cannot reach may have a newer term than they have: etcd 3.4 starts elections that it cannot win.
fn majority_leader(members: &[MemberView]) -> Option<u64> {
    elected(members.iter().filter_map(|member| member.status.as_ref()).map(|status| (status.leader, status.raft_term)))
}

/// The leader that most members name, from each member's leader (0 without one) and term.
fn elected(answers: impl Iterator<Item = (u64, u64)>) -> Option<u64> {
    let mut votes: BTreeMap<u64, (usize, u64)> = BTreeMap::new();
    for (leader, term) in answers {
        let (count, newest) = votes.entry(leader).or_default();
        *count += 1;
        *newest = term.max(*newest);
    }
    votes.into_iter().max_by_key(|(_, vote)| *vote).map(|(leader, _)| leader).filter(|leader| *leader != 0)
}

#[cfg(test)]
mod tests {
    use super::elected;
    use test_case::test_case;

    #[test_case(&[(1, 5), (1, 5), (0, 9)], Some(1); "an isolated member campaigns")]
    #[test_case(&[(1, 5), (2, 6), (2, 6)], Some(2); "one member lags behind")]
    #[test_case(&[(1, 5), (0, 6)], None; "the leader is lost")]
    #[test_case(&[(0, 5), (0, 5)], None; "no leader")]
    #[test_case(&[], None; "no answer")]
    fn the_leader_is_the_one_of_the_majority(answers: &[(u64, u64)], wanted: Option<u64>) {
        assert_eq!(elected(answers.iter().copied()), wanted);
    }
}
