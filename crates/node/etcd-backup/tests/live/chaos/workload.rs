//! Writes at random, and reads each revision before it is compacted.

use super::observer::{self, State};
use etcd_client::{Client, Compare, CompareOp, DeleteOptions, Error, PutOptions, Txn, TxnOp};
use etcd_testbed::wait_for;
use fastrand::Rng;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::thread::{self, JoinHandle};
use std::time::Duration;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Operation {
    Put,
    Large,
    Delete,
    DeleteRange,
    Transaction,
    /// Deletes and puts the same key in one revision.
    Replace,
    Lease,
    Revoke,
    Compact,
}

/// How often each one is chosen.
pub(super) const WEIGHTS: [(Operation, usize); 9] = [
    (Operation::Put, 80),
    (Operation::Large, 1),
    (Operation::Delete, 25),
    (Operation::DeleteRange, 10),
    (Operation::Transaction, 45),
    (Operation::Replace, 4),
    (Operation::Lease, 25),
    (Operation::Revoke, 8),
    (Operation::Compact, 2),
];

/// What the client has seen and done.
#[derive(Default)]
pub(super) struct Log {
    pub(super) states: BTreeMap<i64, State>,
    /// With those that got no answer.
    pub(super) compactions: BTreeSet<i64>,
    pub(super) acknowledged: BTreeSet<Operation>,
}

#[derive(Default)]
struct Shared {
    log: Log,
    /// It slows down with this many states, so that a busy machine does not make the test much larger.
    wanted: usize,
    compacts: bool,
    stops: bool,
}

pub(super) struct Workload {
    shared: Arc<Mutex<Shared>>,
    thread: JoinHandle<()>,
}

struct Writer {
    shared: Arc<Mutex<Shared>>,
    rng: Rng,
    leases: Vec<i64>,
}

impl Workload {
    pub(super) fn start(endpoints: Vec<String>, rng: Rng) -> Self {
        let shared = Arc::<Mutex<Shared>>::default();
        let writer = Writer { shared: shared.clone(), rng, leases: Vec::new() };
        Self { shared, thread: thread::spawn(move || observer::block_on(writer.run(&endpoints))) }
    }

    pub(super) fn advance(&self, revisions: usize) {
        let wanted = self.shared.lock().unwrap().log.states.len() + revisions;
        self.shared.lock().unwrap().wanted = wanted;
        wait_for("more revisions", || self.shared.lock().unwrap().log.states.len() >= wanted);
    }

    pub(super) fn compact(&self) {
        self.shared.lock().unwrap().compacts = true;
        wait_for("a compaction", || !self.shared.lock().unwrap().compacts);
    }

    pub(super) fn stop(self) -> Log {
        self.shared.lock().unwrap().stops = true;
        self.thread.join().unwrap();
        std::mem::take(&mut self.shared.lock().unwrap().log)
    }
}

impl Writer {
    async fn run(mut self, endpoints: &[String]) {
        let mut endpoints = endpoints.iter().cycle();
        let mut client = observer::connect(endpoints.next().unwrap(), Duration::from_secs(2)).await;
        while let Some((operation, pause)) = self.next() {
            tokio::time::sleep(pause).await;
            if self.step(&mut client, operation).await.is_err() {
                client = observer::connect(endpoints.next().unwrap(), Duration::from_secs(2)).await;
            }
        }
    }

    fn next(&mut self) -> Option<(Operation, Duration)> {
        let shared = self.shared.lock().unwrap();
        let all: Vec<Operation> = WEIGHTS.iter().flat_map(|(one, weight)| vec![*one; *weight]).collect();
        let untried = all.iter().copied().filter(|one| !shared.log.acknowledged.contains(one)).collect::<BTreeSet<_>>();
        let operation = match self.rng.choice(untried) {
            _ if shared.compacts => Operation::Compact,
            Some(untried) if self.rng.bool() => untried,
            _ => self.rng.choice(all).unwrap(),
        };
        let pause = Duration::from_millis(if shared.log.states.len() < shared.wanted { 10 } else { 100 });
        (!shared.stops).then_some((operation, pause))
    }

    async fn step(&mut self, client: &mut Client, operation: Operation) -> Result<(), Error> {
        Box::pin(self.write(client, operation)).await?;
        self.shared.lock().unwrap().log.acknowledged.insert(operation);
        self.observe(client).await
    }

    /// Also reads the revisions of expired leases, and of writes that got no answer.
    async fn observe(&self, client: &Client) -> Result<(), Error> {
        let (current, state) = observer::read(client, 0).await?;
        let known = self.shared.lock().unwrap().log.states.keys().next_back().copied();
        for revision in known.unwrap_or(current) + 1..current {
            let (_, state) = observer::read(client, revision).await?;
            self.shared.lock().unwrap().log.states.insert(revision, state);
        }
        let earlier = self.shared.lock().unwrap().log.states.insert(current, state.clone());
        assert!(earlier.is_none_or(|earlier| earlier == state), "etcd has two states of revision {current}");
        Ok(())
    }

    async fn write(&mut self, client: &mut Client, operation: Operation) -> Result<(), Error> {
        let (key, value) = (self.key(), self.value(0..200));
        let prefix = Some(DeleteOptions::new().with_prefix());
        match operation {
            Operation::Put => client.put(key, value, None).await.map(drop),
            Operation::Large => client.put(key, self.value(5000..1_400_000), None).await.map(drop),
            Operation::Delete => client.delete(key, None).await.map(drop),
            Operation::DeleteRange => client.delete(&key[..3], prefix).await.map(drop),
            Operation::Transaction => {
                let exists = Compare::version(key, CompareOp::Greater, 0);
                client.txn(Txn::new().when([exists]).and_then(self.changes()).or_else(self.changes())).await.map(drop)
            }
            Operation::Replace => {
                let delete = TxnOp::delete("z", Some(DeleteOptions::new().with_from_key()));
                client.txn(Txn::new().and_then([delete, TxnOp::put("z", value, None)])).await.map(drop)
            }
            Operation::Lease => {
                let lease = self.lease(client).await?;
                client.put(key, value, Some(PutOptions::new().with_lease(lease))).await?;
                self.leases.push(lease);
                Ok(())
            }
            Operation::Revoke => {
                let lease = self.lease(client).await?;
                client.lease_revoke(lease).await.map(drop)
            }
            Operation::Compact => self.compact(client).await,
        }
    }

    /// Compacts at a put of its own. etcd itself loses keys after a compaction at a [`Operation::Replace`], and the
    /// early releases lose the revision of a delete.
    async fn compact(&mut self, client: &mut Client) -> Result<(), Error> {
        let is_requested = self.shared.lock().unwrap().compacts;
        let revision = client.put("compacted", "", None).await?.header().unwrap().revision();
        self.observe(client).await?;
        self.shared.lock().unwrap().log.compactions.insert(revision);
        client.compact(revision, None).await?;
        self.shared.lock().unwrap().compacts &= !is_requested;
        Ok(())
    }

    /// A new lease or the last one, which may have expired.
    async fn lease(&mut self, client: &mut Client) -> Result<i64, Error> {
        match self.leases.pop_if(|_| self.rng.bool()) {
            Some(lease) => Ok(lease),
            None => Ok(client.lease_grant(if self.rng.bool() { 2 } else { 3600 }, None).await?.id()),
        }
    }

    fn changes(&mut self) -> Vec<TxnOp> {
        let mut keys = Vec::from_iter((0..self.rng.u8(1..8)).map(|_| self.key()).collect::<BTreeSet<_>>());
        self.rng.shuffle(&mut keys);
        let changes = keys.into_iter().map(|key| match self.rng.u8(..4) {
            0 => TxnOp::delete(key, None),
            _ => TxnOp::put(key, self.value(0..3), None),
        });
        changes.collect()
    }

    fn key(&mut self) -> Vec<u8> {
        vec![b'/', self.rng.u8(b'a'..=b'h'), b'/', self.rng.u8(..16) * 17]
    }

    fn value(&mut self, size: std::ops::Range<usize>) -> Vec<u8> {
        let mut value = vec![0; self.rng.usize(size)];
        self.rng.fill(&mut value);
        value
    }
}
