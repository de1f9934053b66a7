//! A running cluster: its members, their limits, and its keys, page by page.

use crate::client::MemberClient;
use crate::connection::{Connection, Session};
use crate::keyspace::keys::named;
use crate::quota::Quotas;
use crate::view::{self, ClusterView};
use etcd_client::{Client, GetOptions, GetResponse, KeyValue, ResponseHeader, Txn, TxnOp, TxnOpResponse};
use etcd_database::{Stored, StoredKeys};
use etcd_errors::{Advice, ErrorKind, Failure, Obstacle, refused};
use std::time::Duration;
use tokio::time::Instant;

/// etcd's default allows 128 operations in a transaction.
pub(crate) const MAX_TXN_OPERATIONS: usize = 100;
/// The keys of a page. Their number grows while a page has few bytes.
const PAGE: i64 = 500;
const LONGEST_PAGE: i64 = 4000;
const SMALL_PAGE: usize = 8 << 20;

/// A connection for reading the keys of a cluster. Its methods fail as the calls to etcd do.
pub struct LiveKeyspace {
    session: Session,
    client: MemberClient,
    /// The time limit of each call.
    timeout: Duration,
}

impl LiveKeyspace {
    /// Connects to the first member that serves: a learner, or one that is cut off, accepts connections too.
    pub async fn connect(connection: &Connection) -> Result<Self, Failure> {
        let (session, timeout) = (Session::new(connection)?, Duration::from_secs(connection.timeout.max(1)));
        let client = session.first_success(|endpoint| serving(&session, endpoint), |_| false).await?;
        Ok(Self { session, client, timeout })
    }

    /// The time limit of a call that begins now.
    #[must_use]
    pub fn deadline(&self) -> Instant {
        Instant::now() + self.timeout
    }

    /// The connected member.
    #[must_use]
    pub fn client(&self) -> MemberClient {
        self.client.with_deadline(self.deadline())
    }

    fn session(&self) -> Session {
        self.session.with_deadline(self.deadline())
    }

    /// The members with the sizes of their databases, and the quotas that they run with. None if the user may not know.
    pub(crate) async fn limits(&self, configured: u64) -> Result<Option<(ClusterView, Quotas)>, Failure> {
        let session = self.session();
        let view = match Box::pin(ClusterView::observe(&session)).await {
            Err(failure) if failure.kind == ErrorKind::Auth => return Ok(None),
            view => view?,
        };
        let quotas = Box::pin(Quotas::observe(&session, &view, configured)).await;
        Ok(Some((view, quotas)))
    }

    /// The quota of the connected member. A proxy reports none, and then only etcd checks it.
    pub(crate) async fn own_quota(&self) -> u64 {
        self.client().quota().await.ok().filter(|quota| *quota > 0).unwrap_or(u64::MAX)
    }

    /// The size of the connected member's database. Some releases give their status only to root.
    pub(crate) async fn database_size(&self) -> Result<u64, Failure> {
        match view::status(&self.client()).await {
            Err(failure) if failure.kind == ErrorKind::Auth => self.client().database_size().await,
            status => Ok(status?.1.db_size.unsigned_abs()),
        }
    }

    /// A client for each voter that serves, or else the one of the connection.
    pub(crate) async fn voters(&self, view: Option<&ClusterView>) -> Vec<MemberClient> {
        let mut clients = Vec::new();
        for member in view.into_iter().flat_map(ClusterView::voters).filter(|member| member.health.is_healthy()) {
            clients.extend(self.client().connect_to(&self.session(), member.reached_at()).await);
        }
        if clients.is_empty() { vec![self.client()] } else { clients }
    }

    /// The keys with the prefix at one revision; 0 stands for the current one.
    pub async fn read(&self, prefix: &[u8], revision: i64) -> Result<StoredKeys, Failure> {
        let mut keys = StoredKeys::new();
        self.visit(prefix, revision, &mut |key, stored| drop(keys.insert(key, stored))).await?;
        Ok(keys)
    }

    /// Passes on each key with the prefix at one revision, without keeping it.
    pub async fn visit(
        &self,
        prefix: &[u8],
        mut revision: i64,
        visit: &mut impl FnMut(Vec<u8>, Stored),
    ) -> Result<(), Failure> {
        let (mut limit, mut from, end) = (PAGE, prefix.to_vec(), range_end(prefix));
        if prefix.is_empty() {
            // For etcd, that range has all keys.
            from = vec![0];
        }
        loop {
            let page = self.get(&from, GetOptions::new().with_range(end.clone()).with_limit(limit), revision).await?;
            page.kvs().iter().map(entry).for_each(|(key, stored)| visit(key, stored));
            let Some(last) = page.kvs().last().filter(|_| page.more()) else { return Ok(()) };
            from = [last.key(), &[0]].concat();
            revision = read_at(&page, revision);

            // For each page, etcd counts all keys that are left.
            let is_small = page.kvs().iter().map(|found| found.value().len()).sum::<usize>() < SMALL_PAGE;
            limit = if is_small { limit * 2 } else { limit / 2 }.clamp(PAGE, LONGEST_PAGE);
        }
    }

    /// This key if it exists, and the revision at which it was read.
    pub async fn read_one(&self, key: &[u8], revision: i64) -> Result<(StoredKeys, i64), Failure> {
        let page = self.get(key, GetOptions::new(), revision).await?;
        Ok((page.kvs().iter().map(entry).collect(), read_at(&page, revision)))
    }

    /// The current revision. The user must be allowed to read this key.
    pub async fn revision(&self, key: &[u8]) -> Result<i64, Failure> {
        Ok(read_at(&self.get(key, GetOptions::new().with_count_only(), 0).await?, 0))
    }

    /// The given keys that exist, at one revision; 0 stands for the current one. It needs no permission for the keys between them.
    pub async fn read_each(&self, mut names: &[&[u8]], mut revision: i64) -> Result<StoredKeys, Failure> {
        let (mut keys, mut most) = (StoredKeys::new(), MAX_TXN_OPERATIONS);
        while !names.is_empty() {
            let (batch, rest) = names.split_at(most.min(names.len()));
            let what = &format!("read {}", named(batch.iter().copied()).unwrap_or_default());
            let gets = batch.iter().map(|name| TxnOp::get(*name, Some(GetOptions::new().with_revision(revision))));
            let (txn, client) = (Txn::new().and_then(Vec::from_iter(gets)), self.client());
            let read =
                async |etcd: Client| etcd.kv_client().max_decoding_message_size(usize::MAX).txn(txn.clone()).await;
            match Box::pin(client.ask(what, read)).await? {
                Err(status) if batch.len() > 1 && is_too_large(status.message()) => most = batch.len() / 2,
                Err(status) => return Err(client.refused(what, &status)),
                Ok(answer) => {
                    for response in answer.op_responses() {
                        if let TxnOpResponse::Get(page) = response {
                            keys.extend(page.kvs().iter().map(entry));
                            revision = read_at(&page, revision);
                        }
                    }
                    names = rest;
                }
            }
        }
        Ok(keys)
    }

    /// The first key of a range.
    pub async fn first_key(&self, from: &[u8], end: &[u8], revision: i64) -> Result<Option<Vec<u8>>, Failure> {
        let page = self.get(from, GetOptions::new().with_range(end).with_limit(1).with_keys_only(), revision).await?;
        Ok(page.kvs().first().map(|found| found.key().to_vec()))
    }

    async fn get(&self, key: &[u8], options: GetOptions, revision: i64) -> Result<GetResponse, Failure> {
        let options = options.with_revision(revision);
        let get = async |etcd: Client| {
            etcd.kv_client().max_decoding_message_size(usize::MAX).get(key, Some(options.clone())).await
        };
        let (what, client) = ("read the keys", self.client());
        Box::pin(client.ask(what, get)).await?.map_err(|status| {
            let cause = match crate::errors::obstacle_of(&status) {
                Some(Obstacle::Compacted) => &format!("has compacted it away: {}", Advice::ReadSnapshot),
                Some(Obstacle::FutureRevision) => {
                    "has not reached it: etcdctl endpoint status --write-out=fields shows the current one"
                }
                _ => return client.refused(what, &status),
            };
            refused!(KeysNotFound; "cannot read revision {revision}, because the cluster {cause}")
                .with("unavailable", true)
        })
    }
}

async fn serving(session: &Session, endpoint: &str) -> Result<MemberClient, Failure> {
    let client = session.connect(endpoint).await?;
    // The last one gets all the time, and waits for an election.
    if session.endpoints().last().is_some_and(|last| last != endpoint) {
        client.with_deadline(session.soon()).read_linearizable().await?;
    }
    Ok(client)
}

/// The first key after those with the prefix. If there is none, the zero byte, which etcd takes for the end of all keys.
#[must_use]
pub fn range_end(prefix: &[u8]) -> Vec<u8> {
    match prefix.iter().rposition(|byte| *byte < u8::MAX) {
        Some(last) => [&prefix[..last], &[prefix[last] + 1]].concat(),
        None => vec![0],
    }
}

fn read_at(page: &GetResponse, requested: i64) -> i64 {
    if requested == 0 { page.header().map_or(0, ResponseHeader::revision) } else { requested }
}

fn entry(found: &KeyValue) -> (Vec<u8>, Stored) {
    let stored = Stored {
        value: found.value().to_vec(),
        create_revision: found.create_revision(),
        mod_revision: found.mod_revision(),
        has_lease: found.lease() != 0,
    };
    (found.key().to_vec(), stored)
}

pub(crate) fn is_too_large(message: &str) -> bool {
    ["request is too large", "too many operations", "larger than max"].iter().any(|part| message.contains(part))
}
