//! What precedes every stop of a member whose cluster goes on: the lock, the check that the others are a quorum, and the transfer of
//! its leadership.

use super::local::LocalMember;
use etcd_cluster::connection::Session;
use etcd_cluster::lock::{self, Acquired, Lock, Purpose};
use etcd_cluster::view::ClusterView;
use etcd_cluster::{guard, leader};
use etcd_errors::{Failure, Force, refusal, refused};
use etcd_facts::hex;
use etcd_host::supervisor::Exit;
use std::time::Duration;
use tokio::time::Instant;

/// The permission to take a member down. With a lock, other runs wait until it is dropped.
pub struct Clearance {
    /// The cluster, if it answered.
    pub(super) view: Option<ClusterView>,
    id: Option<u64>,
    /// Whether the check has failed, and was overridden.
    is_forced: bool,
    lock: Option<Lock>,
    /// Warnings for the result.
    pub warnings: Vec<String>,
}

/// Checks whether the cluster can spare this member for a moment. With `force`, it always can.
///
/// # Errors
///
/// Kind `quorum_risk`, with the members that are down, and the override.
pub async fn check(member: &LocalMember, session: &Session) -> Result<Clearance, Failure> {
    let id = member.id(session).await;
    let observed = ClusterView::observe(session).await;
    let verdict = match (&observed, id) {
        (Ok(view), Some(id)) => guard::may_restart(view, id),
        (Ok(view), None) => Err(refusal!(RestartUnsafe, "";
            "it is unknown which member of cluster {} runs here: {} contains no data",
            hex(view.id), member.data_dir.display())),
        (Err(failure), _) => Err(refusal!(RestartUnsafe, "";
            "etcd is not restarted, because the state of the cluster's members is unknown: {}", failure.msg)),
    };

    match verdict {
        Err(refusal) if !member.force => Err(refusal.or("to restart anyway:", Force::Restart).into()),
        verdict => {
            Ok(Clearance { view: observed.ok(), id, is_forced: verdict.is_err(), lock: None, warnings: Vec::new() })
        }
    }
}

/// Waits until no other run takes a member down. The session's timeout starts again after that.
pub(super) async fn lock(
    member: &LocalMember,
    operation: &str,
    session: &mut Session,
) -> Result<Acquired<Lock>, Failure> {
    let acquired =
        lock::acquire(session, Purpose { operation, member: &member.host, avoid: &member.own_urls() }).await?;
    *session = session.with_deadline(Instant::now() + Duration::from_secs(member.connection.timeout.max(1)));
    Ok(acquired)
}

/// In this order, because the cluster may change while another run holds the lock.
pub(super) async fn lock_and_check(
    member: &LocalMember,
    operation: &str,
    session: &mut Session,
) -> Result<Clearance, Failure> {
    let acquired = lock(member, operation, session).await?;
    let clearance = check(member, session).await?;

    match acquired {
        Acquired::Held(lock) => Ok(Clearance { lock: Some(lock), ..clearance }),
        Acquired::Unavailable { reason, serves } if serves || member.force => {
            Ok(Clearance { warnings: vec![lock::unavailable_warning(&reason)], ..clearance })
        }
        Acquired::Unavailable { reason, .. } => {
            let failure = refused!(RestartUnsafe, anyway = Force::Restart;
                "{} is not taken down, because other runs cannot be prevented from doing the same to another member: \
                 {reason}; to continue anyway: {anyway}", member.host);
            Err(Failure { kind: reason.kind, ..failure })
        }
    }
}

/// All three steps. The member goes down next.
pub(super) async fn prepare_stop(member: &LocalMember, operation: &str) -> Result<Clearance, Failure> {
    let mut session = member.session()?;
    let mut clearance = lock_and_check(member, operation, &mut session).await?;
    clearance.hand_over(&session).await?;
    Ok(clearance)
}

impl Clearance {
    /// Transfers the member's leadership, if it has it, directly before it goes down.
    ///
    /// A forced stop tries that too, because a leader that exits by itself transfers to the member with the longest connection, even if
    /// that one has just died, and waits for it.
    ///
    /// # Errors
    ///
    /// Fails if the transfer does, unless the stop is forced; and if the lock may have expired.
    pub async fn hand_over(&mut self, session: &Session) -> Result<(), Failure> {
        if let (Some(view), Some(id)) = (&self.view, self.id) {
            let deadline = if self.is_forced { session.soon() } else { session.deadline() };
            match leader::hand_over(&session.with_deadline(deadline), view, id).await {
                Ok(_) => {}
                Err(failure) if self.is_forced => {
                    self.warnings.push(format!("{} went down while it was the leader: {failure}", view.label(id)));
                }
                Err(failure) => return Err(failure),
            }
        }
        self.lock.as_ref().map_or(Ok(()), Lock::check_lease)
    }

    /// How the process ends in a restart.
    pub(super) fn exit(&self) -> Exit {
        if self.is_forced { Exit::Urgent } else { Exit::Rolling }
    }
}
