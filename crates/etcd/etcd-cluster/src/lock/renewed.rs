//! A lock whose lease a thread of this process renews, preferably through other members than the one that goes down.

use super::acquire::{self, Acquired, Lease};
use super::holder::{LASTS, Purpose};
use crate::client::MemberClient;
use crate::connection::Session;
use crate::{block_on, claim};
use etcd_errors::{ErrorKind, Failure, Fault};
use futures_util::FutureExt;
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::JoinHandle;
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::Instant;

/// The interval at which the lease is renewed.
const RENEWED: Duration = Duration::from_secs(5);

/// The time limit for revoking the lease.
const ENDS: Duration = Duration::from_secs(3);

/// The lock, held by this process. Dropping it revokes the lease.
pub struct Lock {
    renewed: Arc<Mutex<Instant>>,
    over: Option<oneshot::Sender<()>>,
    keeper: Option<JoinHandle<()>>,
}

impl Lock {
    /// Checks that the lease cannot have expired yet. Call this directly before the operation.
    ///
    /// # Errors
    ///
    /// Fails with kind `timeout` if the lease could not be renewed in time, because this process was stopped, or no
    /// member could be reached.
    pub fn check_lease(&self) -> Result<(), Failure> {
        let renewed = *self.renewed.lock().unwrap_or_else(PoisonError::into_inner);
        if renewed.elapsed() < LASTS {
            return Ok(());
        }
        let msg = "the lock expired before it was used, because its lease could not be renewed; nothing was done: run the same command again";
        Err(Failure::new(Fault::Timeout, msg))
    }
}

impl Drop for Lock {
    fn drop(&mut self) {
        drop(self.over.take());
        if let Some(keeper) = self.keeper.take() {
            // If the thread has panicked, the lease expires by itself.
            let _ = keeper.join();
        }
    }
}

/// Acquires the lock of the session's cluster. Waits for it until the session's deadline.
///
/// # Errors
///
/// Fails with kind `conflict` if other runs hold it all the time. The message describes the current one.
pub async fn acquire(session: &Session, purpose: Purpose<'_>) -> Result<Acquired<Lock>, Failure> {
    let session = session.avoiding(purpose.avoid);
    match acquire::lease(&session, purpose, None).await? {
        Acquired::Held(Lease { id, requested }) => keep(session, id, requested).map(Acquired::Held),
        Acquired::Unavailable { reason, serves } => Ok(Acquired::Unavailable { reason, serves }),
    }
}

/// Starts the thread that renews the lease.
fn keep(session: Session, lease: i64, asked: Instant) -> Result<Lock, Failure> {
    let renewed = Arc::new(Mutex::new(asked));
    let (over, ended) = oneshot::channel();
    let shared = Arc::clone(&renewed);
    let work = move || drop(block_on(keep_alive(&session, lease, &shared, ended).map(Ok)));
    let keeper = std::thread::Builder::new().name("lock".into()).spawn(work);
    let keeper = keeper.map_err(|error| Failure::io("start a thread that keeps the lock alive", error))?;
    Ok(Lock { renewed, over: Some(over), keeper: Some(keeper) })
}

/// Renews the lease until the lock is dropped, then revokes it.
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
pub(super) async fn anywhere(
    session: &Session,
    time: Duration,
    ask: impl AsyncFn(MemberClient) -> Result<(), Failure>,
) -> bool {
    let session = session.with_deadline(Instant::now() + time);
    for endpoint in session.endpoints() {
        let done = async { ask(session.connect_briefly(endpoint).await?).await };
        match done.await {
            Ok(()) => return true,
            // The lease has expired, which is the same on all members.
            Err(failure) if failure.kind == ErrorKind::Conflict => return false,
            Err(_) => {}
        }
    }
    false
}
