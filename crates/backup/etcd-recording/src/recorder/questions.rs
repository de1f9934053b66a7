//! Asks the member for what a watch does not deliver. The loops end only with a failure, which ends the watch too.

use crate::recorder::dating::Probe;
use crate::recorder::hashes;
use crate::recorder::state::{Shared, Task, patiently};
use crate::segment::SegmentRecord;
use etcd_client::{GetOptions, ResponseHeader};
use etcd_cluster::client::MemberClient;
use etcd_cluster::polling;
use etcd_database::draft::ReportedHash;
use etcd_errors::{ErrorKind, Failure};
use futures_util::{StreamExt, stream};
use jiff::Timestamp;
use std::convert::Infallible;
use std::time::{Duration, Instant};
use tokio::sync::mpsc::{Receiver, UnboundedSender};
use tokio::time::sleep;

pub(crate) enum Answer {
    Probe(Probe),
    /// A lease or a hash.
    Note(SegmentRecord<'static>),
}

pub(crate) struct Questions<'a> {
    pub(crate) shared: &'a Shared,
    pub(crate) client: &'a MemberClient,
    pub(crate) answers: UnboundedSender<Answer>,
}

impl Questions<'_> {
    /// `leases` has the IDs whose TTL to ask for.
    pub(crate) async fn ask(&self, leases: Receiver<i64>) -> Failure {
        let Err(failure) = tokio::try_join!(self.statuses(), self.probes(), self.hashes(), self.ttls(leases));
        failure
    }

    /// A member that stops waits for its watches, and only a new call shows that it does.
    async fn statuses(&self) -> Result<Infallible, Failure> {
        loop {
            sleep(Duration::from_millis(500)).await;
            status(self.shared, self.client).await?;
        }
    }

    async fn probes(&self) -> Result<Infallible, Failure> {
        let mut poll = polling(Duration::from_secs(1));
        poll.reset();
        loop {
            poll.tick().await;
            let probed = probe(self.client).await;
            self.shared.report(Task::Watch, &probed);
            match probed {
                Ok(probe) => self.send(Answer::Probe(probe)),
                // The watch outlasts an election.
                Err(failure) if matches!(failure.kind, ErrorKind::NoLeader | ErrorKind::Timeout) => {}
                Err(failure) => return Err(failure),
            }
        }
    }

    async fn hashes(&self) -> Result<Infallible, Failure> {
        let mut hashed = 0;
        loop {
            sleep(self.shared.settings.grace / 3).await;
            if !hashes::is_small(self.shared) || self.shared.state().progress.revision == hashed {
                continue;
            }
            let answer =
                patiently(self.client).call("read the hash of all keys", async |mut etcd| etcd.hash_kv(0).await).await;
            if !answer.as_ref().is_err_and(Failure::is_passing) {
                self.shared.report(Task::Hash, &answer);
            }
            if let Ok(answer) = answer {
                hashed = answer.header().map_or(0, ResponseHeader::revision);
                let reported =
                    ReportedHash { revision: hashed, compacted: answer.compact_version(), hash: answer.hash() };
                self.send(Answer::Note(SegmentRecord::Hash(reported)));
            }
        }
    }

    async fn ttls(&self, mut leases: Receiver<i64>) -> Result<(), Failure> {
        stream::poll_fn(|context| leases.poll_recv(context)).for_each_concurrent(16, |id| self.ttl(id)).await;
        Ok(())
    }

    /// A lease that has ended has no TTL. A rebuild has a fallback for it.
    async fn ttl(&self, id: i64) {
        for _ in 0..3 {
            match patiently(self.client)
                .call("read a lease", async |mut etcd| etcd.lease_time_to_live(id, None).await)
                .await
            {
                Ok(lease) if lease.granted_ttl() > 0 => {
                    return self.send(Answer::Note(SegmentRecord::Lease { id, ttl: lease.granted_ttl() }));
                }
                Ok(_) => return,
                Err(_) => sleep(Duration::from_secs(1)).await,
            }
        }
    }

    fn send(&self, answer: Answer) {
        // The receiver ends together with these loops.
        let _ = self.answers.send(answer);
    }
}

/// Notes the member's role and size.
pub(crate) async fn status(shared: &Shared, client: &MemberClient) -> Result<(), Failure> {
    let status = patiently(client).status().await?;
    let mut state = shared.state();
    state.leads = status.header().is_some_and(|header| header.member_id() == status.leader());
    state.database = status.db_size().unsigned_abs();
    Ok(())
}

/// Reads the cluster's revision. Unlike a progress request, this is answered while the watch catches up, and not by a member that is cut off.
pub(crate) async fn probe(client: &MemberClient) -> Result<Probe, Failure> {
    let (began, asked, count) = (Instant::now(), Timestamp::now(), GetOptions::new().with_count_only());
    let answer = patiently(client)
        .call("read the revision", async |mut etcd| etcd.get("health", Some(count.clone())).await)
        .await?;
    let (cluster_id, revision) = answer.header().map_or((0, 0), |header| (header.cluster_id(), header.revision()));
    Ok(Probe { cluster_id, revision, began, asked, answered: Timestamp::now() })
}

/// Whether a compaction has reached this revision. It may then have lost some of its changes.
pub(crate) async fn is_compacted(client: &MemberClient, revision: i64) -> Result<bool, Failure> {
    let before = GetOptions::new().with_count_only().with_serializable().with_revision(revision - 1);
    let answer = patiently(client)
        .ask("read an earlier revision", async |mut etcd| etcd.get("health", Some(before.clone())).await)
        .await?;
    Ok(answer.is_err_and(|status| etcd_cluster::is_compacted(&status)))
}
