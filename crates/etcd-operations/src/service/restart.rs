//! Restarts one member while the cluster keeps serving.

use crate::service::{Params, exit, own_id};
use ansible_protocol::Failure;
use etcd_advice::{refusal, refused};
use etcd_cluster::connection::Session;
use etcd_cluster::turn::{self, Asked, Purpose, Turn};
use etcd_cluster::view::{self, ClusterView};
use etcd_cluster::{guard, hex, leader};
use etcd_facts::Force;
use etcd_host::systemd::Unit;
use std::time::Duration;
use tokio::time::Instant;

/// A restart that passed the checks, or that is forced.
pub struct Guarded {
    /// The cluster, if it answered.
    pub(crate) view: Option<ClusterView>,
    id: Option<u64>,
    forced: bool,
    /// Prevents other runs from taking a member of the cluster down; none if that was impossible.
    turn: Option<Turn>,
    /// Warnings for the result.
    pub(crate) warnings: Vec<String>,
}

/// Waits until no other run takes a member down, and then checks whether this one may be stopped for a moment. Other
/// runs wait until the returned value is dropped. The session's timeout starts again after the wait.
///
/// # Errors
///
/// Kind `conflict` if another run does not finish in time, otherwise like [`guard`].
pub(crate) async fn prepare(params: &Params, operation: &str, session: &mut Session) -> Result<Guarded, Failure> {
    let asked = take_turn(params, operation, session).await?;
    let guarded = guard(params, session).await?;
    match asked {
        Asked::Mine(turn) => Ok(Guarded { turn: Some(turn), ..guarded }),
        Asked::Untaken { reason, serves } if serves || params.force => {
            Ok(Guarded { warnings: vec![turn::untaken_warning(&reason)], ..guarded })
        }
        Asked::Untaken { reason, .. } => {
            let failure = refused!(RestartUnsafe, anyway = Force::Restart;
                "{} is not taken down, because other runs cannot be prevented from doing the same to another member: \
                 {reason}; to continue anyway: {anyway}", params.host);
            Err(Failure { kind: reason.kind, ..failure })
        }
    }
}

/// Waits until no other run takes a member down. The session's timeout starts again after that.
///
/// # Errors
///
/// Kind `conflict` if another run does not finish in time.
pub(crate) async fn take_turn(params: &Params, operation: &str, session: &mut Session) -> Result<Asked, Failure> {
    let asked = turn::take(session, Purpose { operation, member: &params.host, avoid: &params.own_urls() }).await?;
    *session = session.with_deadline(Instant::now() + Duration::from_secs(params.connection.timeout.max(1)));
    Ok(asked)
}

impl Guarded {
    /// Checks that the turn has not expired, right before the member goes down.
    ///
    /// # Errors
    ///
    /// Kind `timeout` if it may have expired.
    pub(crate) fn proved(&self) -> Result<(), Failure> {
        self.turn.as_ref().map_or(Ok(()), Turn::proved)
    }
}

/// Checks whether this member may be stopped for a moment. With `force`, it always may.
///
/// # Errors
///
/// Kind `quorum_risk`, with the members that are down, and the override.
pub async fn guard(params: &Params, session: &Session) -> Result<Guarded, Failure> {
    let id = member_id(params, session).await;
    let observed = ClusterView::observe(session).await;
    let verdict = match (&observed, id) {
        (Ok(view), Some(id)) => guard::may_restart(view, id),
        (Ok(view), None) => Err(refusal!(RestartUnsafe, "";
                "it is unknown which member of cluster {} runs here: {} contains no data",
                hex(view.id), params.data_dir.display())),
        (Err(failure), _) => Err(refusal!(RestartUnsafe, "";
                "{} is not restarted, because the state of the cluster's members is unknown: {}",
                params.name, failure.msg)),
    };
    match verdict {
        Err(refusal) if !params.force => Err(refusal.or("to restart anyway:", Force::Restart).into()),
        verdict => Ok(Guarded { view: observed.ok(), id, forced: verdict.is_err(), turn: None, warnings: Vec::new() }),
    }
}

/// Transfers leadership and restarts the member. The caller waits until it serves.
///
/// A forced restart continues with a warning if the transfer fails. It still tries, because a leader that exits by
/// itself transfers to the member with the longest connection, even if that one has just died, and waits for it.
pub(crate) async fn restart(unit: &Unit, session: &Session, guarded: &Guarded) -> Result<Option<String>, Failure> {
    let patience = if guarded.forced { session.soon() } else { session.deadline() };
    let warning = match hand_over(&session.with_deadline(patience), guarded).await {
        Ok(()) => None,
        Err(failure) if guarded.forced => {
            Some(format!("{} was restarted while it was the leader: {}", unit.name, failure.msg))
        }
        Err(failure) => return Err(failure),
    };
    guarded.proved()?;
    exit::restart(unit, guarded.forced).await?;
    Ok(warning)
}

/// Transfers leadership to another voter, if this member is the leader.
pub async fn hand_over(session: &Session, guarded: &Guarded) -> Result<(), Failure> {
    let (Some(view), Some(id)) = (&guarded.view, guarded.id) else { return Ok(()) };
    leader::hand_over(session, view, id).await.map(drop)
}

/// The ID of this host's member, also if it is down.
pub(super) async fn member_id(params: &Params, session: &Session) -> Option<u64> {
    local_id(session).await.or_else(|| own_id(params))
}

/// The ID of the member that answers on the first endpoint, which is this host's own.
async fn local_id(session: &Session) -> Option<u64> {
    let client = session.connect(session.endpoints().first()?).await.ok()?;
    view::status(&client).await.ok().map(|(id, _)| id)
}

/// Takes the turn, checks that the cluster can spare the member, and transfers its leadership.
pub(super) async fn prepare_stop(params: &Params) -> Result<Guarded, Failure> {
    let mut session = params.session()?;
    let guarded = prepare(params, "stop", &mut session).await?;
    hand_over(&session, &guarded).await?;
    guarded.proved()?;
    Ok(guarded)
}
