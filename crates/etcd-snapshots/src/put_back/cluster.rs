//! The cluster that keys go back into: its members, their limits, and its keys, page by page.

use crate::database::{Keys, Stored};
use ansible_protocol::Failure;
use etcd_advice::refused;
use etcd_client::{Client, GetOptions, ResponseHeader};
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
        let (mut keys, mut from, mut end) = (Keys::new(), prefix.as_bytes().to_vec(), prefix.as_bytes().to_vec());
        // Text never has the byte 255.
        end.iter_mut().rev().take(1).for_each(|last| *last += 1);
        loop {
            let options = GetOptions::new().with_range(end.clone()).with_revision(revision).with_limit(PAGE);
            let get = async |etcd: Client| {
                etcd.kv_client().max_decoding_message_size(usize::MAX).get(from.clone(), Some(options.clone())).await
            };
            let (what, client) = ("read the keys", self.client());
            let page = client.ask(what, get).await?.map_err(|status| {
                let cause = match status.message() {
                    said if said.contains("has been compacted") => {
                        "has compacted it away: use a snapshot, such as latest"
                    }
                    said if said.contains("future revision") => {
                        "has not reached it: etcdctl endpoint status --write-out=fields shows the current one"
                    }
                    _ => return client.refused(what, &status),
                };
                refused!(KeysNotFound; "cannot read revision {revision}, because the cluster {cause}")
            })?;
            for found in page.kvs() {
                keys.insert(
                    found.key().to_vec(),
                    Stored {
                        value: found.value().to_vec(),
                        mod_revision: found.mod_revision(),
                        has_lease: found.lease() != 0,
                    },
                );
            }
            let Some(last) = page.kvs().last().filter(|_| page.more()) else { return Ok(keys) };
            from = [last.key(), &[0]].concat();
            if revision == 0 {
                revision = page.header().map_or(0, ResponseHeader::revision);
            }
        }
    }
}
