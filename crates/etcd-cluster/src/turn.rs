//! The turn: a cluster-wide lock, with which only one member of a cluster goes down at a time, even if several runs are active.
//!
//! It is a [`claim`] in the cluster itself, so it needs a quorum, and it expires with its lease if its run is killed. A
//! thread renews the lease, preferably through other members than the one that goes down.

/// A turn that outlasts its process.
pub mod reserved;

use crate::block_on;
use crate::claim::{self, PREFIX};
use crate::client::MemberClient;
use crate::connection::Session;
use ansible_protocol::clock;
use ansible_protocol::{ErrorKind, Failure, Fault};
use etcd_advice::refused;
use etcd_client::KeyValue;
use reserved::Reservation;
use serde_json::{Value, json};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::JoinHandle;
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::Instant;

/// The duration of the lease.
const LASTS: Duration = Duration::from_secs(20);
/// The interval at which the lease is renewed.
const RENEWED: Duration = Duration::from_secs(5);
/// The interval at which waiting runs try again.
const POLL: Duration = Duration::from_millis(200);
/// How long to wait for an election before the cluster counts as one without quorum.
const ELECTION: Duration = Duration::from_secs(4);
/// The time limit for revoking the lease.
const ENDS: Duration = Duration::from_secs(3);

/// The operation that needs the turn.
#[derive(Clone, Copy, Debug)]
pub struct Purpose<'a> {
    /// The name of the operation, such as `restart`.
    pub operation: &'a str,
    /// The member or its host, for messages.
    pub member: &'a str,
    /// The client URLs of the member. Other endpoints are preferred for renewing the lease.
    pub avoid: &'a [String],
}

/// The result of [`take`].
pub enum Asked<T = Turn> {
    /// This process has the turn until the value is dropped.
    Mine(T),
    /// The cluster accepts no claims.
    Untaken {
        /// The cause.
        reason: Failure,
        /// Whether the cluster serves reads nevertheless, as with an alarm.
        serves: bool,
    },
}

/// The warning of a run that goes on after [`Asked::Untaken`].
#[must_use]
pub fn untaken_warning(reason: &Failure) -> String {
    format!("could not prevent other runs from taking a member down at the same time: {}", reason.msg)
}

/// The turn, held by this process. Dropping it revokes the lease.
pub struct Turn {
    renewed: Arc<Mutex<Instant>>,
    over: Option<oneshot::Sender<()>>,
    keeper: Option<JoinHandle<()>>,
}

impl Turn {
    /// Checks that the lease cannot have expired yet. Call this directly before the operation.
    ///
    /// # Errors
    ///
    /// Fails with kind `timeout` if the lease could not be renewed in time, because this process was stopped, or no
    /// member could be reached.
    pub fn proved(&self) -> Result<(), Failure> {
        let renewed = *self.renewed.lock().unwrap_or_else(PoisonError::into_inner);
        if renewed.elapsed() < LASTS {
            return Ok(());
        }
        let msg = "the turn expired before it was used, because its lease could not be renewed; nothing was done: run the same command again";
        Err(Failure::new(Fault::Timeout, msg))
    }
}

impl Drop for Turn {
    fn drop(&mut self) {
        drop(self.over.take());
        if let Some(keeper) = self.keeper.take() {
            // If the thread has panicked, the lease expires by itself.
            let _ = keeper.join();
        }
    }
}

/// Takes the turn of the session's cluster. Waits for it until the session's deadline.
///
/// # Errors
///
/// Fails with kind `conflict` if other runs have the turn all the time. The message describes the current one.
pub async fn take(session: &Session, purpose: Purpose<'_>) -> Result<Asked, Failure> {
    let session = session.avoiding(purpose.avoid);
    match wait_for(&session, purpose, None).await? {
        Asked::Mine((lease, asked)) => keep(session, lease, asked).map(Asked::Mine),
        Asked::Untaken { reason, serves } => Ok(Asked::Untaken { reason, serves }),
    }
}

/// Returns the lease, and when it was requested. Nobody renews one that is `reserved`.
async fn wait_for(
    session: &Session,
    purpose: Purpose<'_>,
    reserved: Option<Reservation>,
) -> Result<Asked<(i64, Instant)>, Failure> {
    let begun = Instant::now();
    let mut heard = begun;
    let mut poll = crate::polling(POLL);
    loop {
        poll.tick().await;
        let asked = Instant::now();
        match Box::pin(attempt(&session.with_deadline(asked + LASTS / 2), purpose, reserved)).await {
            Ok(Tried::Taken(lease)) => return Ok(Asked::Mine((lease, asked))),
            Ok(Tried::Held(holder, lease)) if asked >= session.deadline() => {
                return Err(waited_in_vain(purpose, &holder, lease, begun.elapsed()));
            }
            Ok(Tried::Held(..)) => heard = asked,
            Err(reason) if takes_no_claims(&reason) => return Ok(Asked::Untaken { reason, serves: true }),
            Err(reason) if !reason.is_passing() || heard.elapsed() >= ELECTION => {
                return Ok(Asked::Untaken { reason, serves: false });
            }
            Err(_) => {}
        }
    }
}

/// Waits until no run has the turn, or until the session's deadline. Returns early if the cluster cannot be asked.
pub async fn until_free(session: &Session) {
    let mut heard = Instant::now();
    let mut poll = crate::polling(POLL);
    loop {
        poll.tick().await;
        let asked = Instant::now();
        let is_free = async {
            let client = session.with_deadline(asked + LASTS / 2).connect_any().await?;
            let Some(held) = holder(&client).await? else { return Ok(true) };
            reserved::is_orphaned(&client, &held).await
        };
        match is_free.await {
            Ok(true) => return,
            Ok(false) => heard = asked,
            Err(reason) if !reason.is_passing() || heard.elapsed() >= ELECTION => return,
            Err(_) => {}
        }
        if asked >= session.deadline() {
            return;
        }
    }
}

enum Tried {
    Taken(i64),
    /// The value of the key, and its lease.
    Held(Value, i64),
}

/// Tries the members one by one. The first one with a quorum decides.
async fn attempt(session: &Session, purpose: Purpose<'_>, reserved: Option<Reservation>) -> Result<Tried, Failure> {
    let mut trouble: Option<Failure> = None;
    for endpoint in session.endpoints() {
        let answer = async {
            let client = session.connect(endpoint).await?;
            attempt_at(&client.with_deadline(session.soon()), purpose, reserved).await
        };
        match answer.await {
            Ok(tried) => return Ok(tried),
            Err(failure) if takes_no_claims(&failure) => return Err(failure),
            Err(failure) => {
                trouble = Some(match trouble {
                    Some(before) => Failure::joined(vec![before, failure], |_| false),
                    None => failure,
                });
            }
        }
    }
    Err(trouble.unwrap_or_else(|| Failure::new(Fault::Unreachable, "there is no member to query")))
}

async fn attempt_at(
    client: &MemberClient,
    purpose: Purpose<'_>,
    reserved: Option<Reservation>,
) -> Result<Tried, Failure> {
    let held = holder(client).await?;
    if let Some(other) = held.as_ref().filter(|held| reserved.is_none() || !purpose.is_that_of(held))
        && !reserved::is_orphaned(client, other).await?
    {
        return Ok(Tried::Held(described(other), other.lease()));
    }
    let lasts = reserved.map_or(LASTS, |reserved| reserved.lasts);
    let (key, revision) = (key(), held.as_ref().map_or(0, KeyValue::mod_revision));
    let value = json!({
        "host": host(), "operation": purpose.operation, "member": purpose.member, "since": clock::now().to_string(),
        "lasts": lasts.as_secs(), "member_id": reserved.and_then(|reserved| reserved.member_id).map(crate::hex),
    });
    let claimed = claim::claim(client, "take the turn", lasts, (&key, value.to_string()), &[(&key, revision)]).await?;
    if let Some(earlier) = claimed.and(held) {
        // It has no key any more, and expires by itself if this fails.
        let _ = claim::give_back(client, earlier.lease()).await;
    }
    Ok(claimed.map_or(Tried::Held(Value::Null, 0), |claim| Tried::Taken(claim.lease)))
}

/// The run that has the turn.
async fn holder(client: &MemberClient) -> Result<Option<KeyValue>, Failure> {
    let what = "find out which run has the turn";
    let found = client.call(what, async |mut etcd| etcd.get(key(), None).await).await?;
    Ok(found.kvs().first().cloned())
}

fn described(held: &KeyValue) -> Value {
    serde_json::from_slice(held.value()).unwrap_or_default()
}

fn key() -> String {
    format!("{PREFIX}turn")
}

/// The hostname of this machine.
fn host() -> String {
    std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default().trim().to_owned()
}

/// Starts the thread that renews the lease.
fn keep(session: Session, lease: i64, asked: Instant) -> Result<Turn, Failure> {
    let renewed = Arc::new(Mutex::new(asked));
    let (over, ended) = oneshot::channel();
    let keeper = {
        let renewed = Arc::clone(&renewed);
        let work = move || {
            drop(block_on(async {
                keep_alive(&session, lease, &renewed, ended).await;
                Ok(())
            }));
        };
        std::thread::Builder::new().name("turn".into()).spawn(work)
    };
    let keeper = keeper.map_err(|error| Failure::io("start a thread that keeps the turn alive", error))?;
    Ok(Turn { renewed, over: Some(over), keeper: Some(keeper) })
}

/// Renews the lease until the turn is over, then revokes it.
async fn keep_alive(session: &Session, lease: i64, renewed: &Mutex<Instant>, mut over: oneshot::Receiver<()>) {
    while tokio::time::timeout(RENEWED, &mut over).await.is_err() {
        let asked = Instant::now();
        tokio::select! {
            _ = &mut over => break,
            done = anywhere(session, LASTS / 2, async |client| claim::keep_alive(&client, lease).await) => {
                if done {
                    *renewed.lock().unwrap_or_else(PoisonError::into_inner) = asked;
                }
            }
        }
    }
    anywhere(session, ENDS, async |client| claim::give_back(&client, lease).await).await;
}

/// Makes a call through the first member that accepts it. Returns `false` if none does in time.
async fn anywhere(session: &Session, time: Duration, ask: impl AsyncFn(MemberClient) -> Result<(), Failure>) -> bool {
    let session = session.with_deadline(Instant::now() + time);
    for endpoint in session.endpoints() {
        let done = async {
            let client = session.connect(endpoint).await?;
            ask(client.with_deadline(session.soon())).await
        };
        match done.await {
            Ok(()) => return true,
            // The lease has expired, which is the same on all members.
            Err(failure) if failure.kind == ErrorKind::Conflict => return false,
            Err(_) => {}
        }
    }
    false
}

/// Whether the cluster rejects writes because of an alarm, but still serves reads.
fn takes_no_claims(failure: &Failure) -> bool {
    ["space exceeded", "corrupt cluster"].iter().any(|part| failure.msg.contains(part))
}

fn waited_in_vain(purpose: Purpose<'_>, holder: &Value, lease: i64, waited: Duration) -> Failure {
    let text = |name: &str, otherwise: &'static str| match holder[name].as_str() {
        Some(text) if !text.is_empty() => text.to_owned(),
        _ => otherwise.to_owned(),
    };
    let lasts = holder["lasts"].as_u64().unwrap_or(LASTS.as_secs());
    let sooner = if lasts > LASTS.as_secs() {
        format!(
            ", and that time begins again with a new leader; if the run has died, end its turn now: etcdctl lease revoke {lease:x}"
        )
    } else {
        String::new()
    };
    refused!(TurnTaken;
        "the {} of {} has waited {} s for its turn, because one member of a cluster goes down at a time, and since \
         {} a run on {} has been doing the {} of {}: the member was not changed; run the same command again once \
         that run has ended; the turn of a run that died expires within {lasts} s (key {}){sooner}",
        purpose.operation, purpose.member, waited.as_secs(), text("since", "an unknown time"), text("host", "an unknown host"), text("operation", "change"), text("member", "another member"), key()).with("holder", holder)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_refusal_names_the_run_that_has_it() {
        let purpose = Purpose { operation: "restart", member: "10.0.0.1", avoid: &[] };
        let holder = json!({
            "host": "etcd-2", "operation": "removal", "member": "etcd-3 (abc)", "since": "2026-11-21T01:04:47Z",
        });
        let failure = waited_in_vain(purpose, &holder, 1, Duration::from_secs(60));
        assert_eq!(failure.kind, ErrorKind::Conflict);
        assert_eq!(
            failure.msg,
            "the restart of 10.0.0.1 has waited 60 s for its turn, because one member of a cluster goes down at a time, and since \
             2026-11-21T01:04:47Z a run on etcd-2 has been doing the removal of etcd-3 (abc): the member was not changed; run the same command \
             again once that run has ended; the turn of a run that died expires within 20 s (key /quorum.etcd/turn)"
        );
        // Unexpected content of the key must not cause another error.
        assert!(waited_in_vain(purpose, &Value::Null, 0, Duration::ZERO).msg.contains("the change of another member"));
    }
}
