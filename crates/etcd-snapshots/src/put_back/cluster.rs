//! The cluster that keys go back into: its members, their limits, and its keys, page by page.

use crate::database::{Keys, Stored};
use ansible_protocol::Failure;
use etcd_advice::refused;
use etcd_client::{Client, GetOptions, GetResponse, KeyValue, ResponseHeader};
use etcd_cluster::client::MemberClient;
use etcd_cluster::connection::{Connection, Session};
use etcd_cluster::quota::Quotas;
use etcd_cluster::view::ClusterView;
use std::time::Duration;
use tokio::time::Instant;

const PAGE: i64 = 500;

pub(super) struct Live {
    session: Session,
    client: MemberClient,
    /// The time limit of each call.
    timeout: Duration,
}

impl Live {
    pub(super) async fn connect(connection: &Connection) -> Result<Self, Failure> {
        let session = Session::new(connection)?;
        Ok(Self { client: session.connect_any().await?, session, timeout: Duration::from_secs(connection.timeout) })
    }

    pub(super) fn client(&self) -> MemberClient {
        self.client.with_deadline(Instant::now() + self.timeout)
    }

    fn session(&self) -> Session {
        self.session.with_deadline(Instant::now() + self.timeout)
    }

    /// The members with the sizes of their databases, and the quotas that they run with.
    pub(super) async fn limits(&self, configured: u64) -> Result<(ClusterView, Quotas), Failure> {
        let session = self.session();
        let view = Box::pin(ClusterView::observe(&session)).await?;
        let quotas = Box::pin(Quotas::observe(&session, &view, configured)).await;
        Ok((view, quotas))
    }

    /// A client for each voter that serves, or else the one of the connection.
    pub(super) async fn voters(&self, view: &ClusterView) -> Vec<MemberClient> {
        let mut clients = Vec::new();
        for member in view.voters().filter(|member| member.health.is_healthy()) {
            clients.extend(self.client().connect_to(&self.session(), member.reached_at()).await);
        }
        if clients.is_empty() { vec![self.client()] } else { clients }
    }

    /// The keys with the prefix at one revision; 0 stands for the current one.
    pub(super) async fn read(&self, prefix: &str, mut revision: i64) -> Result<Keys, Failure> {
        let (mut keys, mut from, end) = (Keys::new(), prefix.as_bytes().to_vec(), range_end(prefix));
        loop {
            let page = self.get(&from, GetOptions::new().with_range(end.clone()).with_limit(PAGE), revision).await?;
            keys.extend(page.kvs().iter().map(entry));
            let Some(last) = page.kvs().last().filter(|_| page.more()) else { return Ok(keys) };
            from = [last.key(), &[0]].concat();
            revision = read_at(&page, revision);
        }
    }

    /// This key if it exists, and the revision at which it was read.
    pub(super) async fn read_one(&self, key: &str, revision: i64) -> Result<(Keys, i64), Failure> {
        let page = self.get(key.as_bytes(), GetOptions::new(), revision).await?;
        Ok((page.kvs().iter().map(entry).collect(), read_at(&page, revision)))
    }

    /// The first key of a range.
    pub(super) async fn first_key(&self, from: &[u8], end: &[u8], revision: i64) -> Result<Option<Vec<u8>>, Failure> {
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
            let cause = match status.message() {
                said if said.contains("has been compacted") => "has compacted it away: use a snapshot, such as latest",
                said if said.contains("future revision") => {
                    "has not reached it: etcdctl endpoint status --write-out=fields shows the current one"
                }
                _ => return client.refused(what, &status),
            };
            refused!(KeysNotFound; "cannot read revision {revision}, because the cluster {cause}")
                .with("unavailable", true)
        })
    }
}

/// The first key after those with the prefix.
pub(super) fn range_end(prefix: &str) -> Vec<u8> {
    let mut end = prefix.as_bytes().to_vec();
    // Text never has the byte 255.
    end.iter_mut().rev().take(1).for_each(|last| *last += 1);
    end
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
