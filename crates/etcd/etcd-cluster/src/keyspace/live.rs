//! A running cluster: its members, their limits, and its keys, page by page.

use crate::client::MemberClient;
use crate::connection::{Connection, Session};
use crate::keyspace::keys::named;
use crate::keyspace::ranges::KeyRange;
use crate::quota::Quotas;
use crate::view::{self, ClusterView};
use etcd_client::{Client, GetOptions, GetResponse, KeyValue, ResponseHeader, Txn, TxnOp, TxnOpResponse};
use etcd_database::{Stored, StoredKeys};
use etcd_errors::{Advice, ErrorKind, Failure, Obstacle, refused};
use futures_util::future::try_join_all;
use std::collections::VecDeque;
use std::ops::Range;
use std::time::Duration;
use tokio::time::Instant;

/// etcd's default allows 128 operations in a transaction.
pub(crate) const MAX_TXN_OPERATIONS: usize = 100;
/// The keys of a page. Their number grows while a page has few bytes.
const PAGE: i64 = 500;
const LONGEST_PAGE: i64 = 4000;
const SMALL_PAGE: usize = 8 << 20;
/// How many pages are requested together.
const PAGES_AT_ONCE: usize = 4;
/// How many parts may be read before the first one is passed on.
const PARTS_AHEAD: usize = 8;

/// A part of the keys with a prefix.
enum Part {
    Unread(KeyRange),
    Read(GetResponse),
}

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
        let mut keys = Vec::new();
        self.visit(prefix, revision, &mut |key, stored| {
            keys.push((key, stored));
            Ok(())
        })
        .await?;
        Ok(keys.into_iter().collect())
    }

    /// Passes on each key with the prefix at one revision, in their order, without keeping it.
    pub async fn visit(
        &self,
        prefix: &[u8],
        mut revision: i64,
        visit: &mut impl FnMut(Vec<u8>, Stored) -> Result<(), Failure>,
    ) -> Result<(), Failure> {
        let (mut parts, mut limit) = (VecDeque::from([Part::Unread(KeyRange::of_prefix(prefix))]), PAGE);
        while !parts.is_empty() {
            // Pages with large values are read one by one.
            let at_once = if limit > PAGE { PAGES_AT_ONCE } else { 1 };
            let unread = parts.iter().take(PARTS_AHEAD).enumerate().filter_map(|(position, part)| match part {
                Part::Unread(range) => Some((position, range.clone())),
                Part::Read(_) => None,
            });
            let unread = Vec::from_iter(unread.take(at_once));
            let pages = try_join_all(unread.iter().map(|(_, range)| self.page(range, limit, revision))).await?;

            limit = next_limit(limit, &pages);
            for ((position, range), page) in unread.into_iter().zip(pages).rev() {
                revision = read_at(&page, revision);
                if let Some((first, last)) = page.kvs().first().zip(page.kvs().last()).filter(|_| page.more()) {
                    let rest = range.rest_after(first.key(), last.key(), page.count() - page.kvs().len() as i64);
                    rest.into_iter().rev().for_each(|range| parts.insert(position + 1, Part::Unread(range)));
                }
                parts[position] = Part::Read(page);
            }

            while let Some(Part::Read(page)) = parts.front() {
                page.kvs().iter().map(entry).try_for_each(|(key, stored)| visit(key, stored))?;
                parts.pop_front();
            }
        }
        Ok(())
    }

    async fn page(&self, range: &KeyRange, limit: i64, revision: i64) -> Result<GetResponse, Failure> {
        self.get(&range.from, GetOptions::new().with_range(range.end.clone()).with_limit(limit), revision).await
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

    /// The last of these revisions in which the key exists. They are read in one transaction.
    pub async fn last_revision_with(&self, key: &[u8], revisions: Range<i64>) -> Result<Option<i64>, Failure> {
        let count = |revision| TxnOp::get(key, Some(GetOptions::new().with_count_only().with_revision(revision)));
        let txn = Txn::new().and_then(Vec::from_iter(revisions.clone().map(count)));
        let answer = self.client().call("read a key", async |mut etcd: Client| etcd.txn(txn.clone()).await).await?;

        let has_key = |response: &TxnOpResponse| matches!(response, TxnOpResponse::Get(page) if page.count() > 0);
        Ok(revisions
            .zip(answer.op_responses())
            .filter(|(_, response)| has_key(response))
            .map(|(revision, _)| revision)
            .last())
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

fn next_limit(limit: i64, pages: &[GetResponse]) -> i64 {
    let bytes: usize = pages.iter().flat_map(GetResponse::kvs).map(|found| found.value().len()).sum();
    if bytes < SMALL_PAGE { limit * 2 } else { limit / 2 }.clamp(PAGE, LONGEST_PAGE)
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
