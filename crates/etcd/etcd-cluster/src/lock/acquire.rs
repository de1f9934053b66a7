//! Waits for the lock, and writes its key.

use super::holder::{Holder, KEY, LASTS, Purpose};
use crate::claim;
use crate::client::MemberClient;
use crate::connection::Session;
use etcd_errors::{Failure, Obstacle};
use etcd_os::wait::Wait;
use std::time::Duration;
use tokio::time::Instant;

/// How long to wait for an election before the cluster counts as one without quorum.
const ELECTION: Duration = Duration::from_secs(4);

/// The result of waiting for the lock.
pub enum Acquired<T> {
    /// This process holds the lock.
    Held(T),
    /// The cluster accepts no claims.
    Unavailable {
        /// The cause.
        reason: Failure,
        /// Whether the cluster serves reads nevertheless, as with an alarm.
        serves: bool,
    },
}

/// The warning of a run that goes on after [`Acquired::Unavailable`].
#[must_use]
pub fn unavailable_warning(reason: &Failure) -> String {
    format!("could not prevent other runs from taking a member down at the same time: {}", reason.msg)
}

/// What a lock is reserved with.
#[derive(Clone, Copy, Debug)]
pub struct Reservation {
    /// How long it lasts from now.
    pub lasts: Duration,
    /// The member that will go down, if its ID is known.
    pub member_id: Option<u64>,
}

pub(super) struct Lease {
    pub(super) id: i64,
    /// It lasts at least from this moment.
    pub(super) requested: Instant,
}

/// The answer of a cluster to one request for the lock.
type Answer = Result<Lease, Holder>;

/// Waits for the lock until the session's deadline.
pub(super) async fn lease(
    session: &Session,
    purpose: Purpose<'_>,
    reservation: Option<Reservation>,
) -> Result<Acquired<Lease>, Failure> {
    let begun = Instant::now();
    let request = async |session: Session| request(&session, purpose, reservation).await;

    match repeat(session, request, Answer::is_ok).await {
        Ok(Ok(lease)) => Ok(Acquired::Held(lease)),
        Ok(Err(holder)) => Err(holder.refusal(purpose, begun.elapsed())),
        Err(reason) => Ok(Acquired::Unavailable { serves: has_alarm(&reason), reason }),
    }
}

/// Waits until no run holds the lock, or until the session's deadline. Returns early if the cluster cannot be asked.
pub async fn until_free(session: &Session) {
    let is_free = async |session: Session| {
        let client = session.connect_any().await?;
        let Some(holder) = Holder::read(&client).await? else { return Ok(true) };
        holder.is_orphaned(&client).await
    };
    let _ = repeat(session, is_free, |is_free| *is_free).await;
}

/// Repeats a question until its answer is the wanted one. A failure ends that only if it outlasts an election, because the holder's
/// member may have been the leader.
async fn repeat<T>(
    session: &Session,
    ask: impl AsyncFn(Session) -> Result<T, Failure>,
    is_wanted: fn(&T) -> bool,
) -> Result<T, Failure> {
    let once = async || ask(session.with_deadline(Instant::now() + LASTS / 2)).await;
    let is_definite =
        |answer: &Result<T, Failure>| !answer.as_ref().is_err_and(|reason| reason.is_passing() && !has_alarm(reason));
    let definite = async || Wait::timeout(ELECTION).until(&once, is_definite).await;

    Wait::deadline(session.deadline()).until(definite, |answer| answer.as_ref().map_or(true, is_wanted)).await
}

/// Tries the members one by one. The first one with a quorum decides.
async fn request(session: &Session, purpose: Purpose<'_>, reservation: Option<Reservation>) -> Result<Answer, Failure> {
    let mut failures = Vec::new();
    for endpoint in session.endpoints() {
        let answer = async { request_from(&session.connect_briefly(endpoint).await?, purpose, reservation).await };
        match answer.await {
            Err(failure) if !has_alarm(&failure) => failures.push(failure),
            answer => return answer,
        }
    }

    Err(Failure::joined(failures, |_| false))
}

async fn request_from(
    client: &MemberClient,
    purpose: Purpose<'_>,
    reservation: Option<Reservation>,
) -> Result<Answer, Failure> {
    let replaced = match Holder::read(client).await? {
        Some(holder) if reservation.is_some() && holder.has_purpose(purpose) => Some(holder),
        Some(holder) if holder.is_orphaned(client).await? => Some(holder),
        Some(holder) => return Ok(Err(holder)),
        None => None,
    };

    let mut own = Holder::new(purpose);
    if let Some(Reservation { lasts, member_id }) = reservation {
        own.lasts = lasts.as_secs();
        own.member_id = member_id.map(etcd_facts::hex);
    }

    let (requested, lasts) = (Instant::now(), Duration::from_secs(own.lasts));
    let unchanged = [(KEY, replaced.as_ref().map_or(0, |holder| holder.revision))];
    let claimed =
        claim::claim(client, "acquire the lock", lasts, (KEY, serde_json::json!(own).to_string()), &unchanged).await?;
    let Some(claim) = claimed else { return Ok(Err(Holder::default())) };

    if let Some(replaced) = replaced {
        // It has no key any more, and expires by itself if this fails.
        let _ = claim::give_back(client, replaced.lease).await;
    }
    Ok(Ok(Lease { id: claim.lease, requested }))
}

/// Whether the cluster rejects writes because of an alarm, but still serves reads.
fn has_alarm(failure: &Failure) -> bool {
    matches!(failure.obstacle, Some(Obstacle::QuotaExceeded | Obstacle::CorruptAlarm))
}
