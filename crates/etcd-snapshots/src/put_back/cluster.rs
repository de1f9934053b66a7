//! Reads the keys of a cluster page by page, and writes them only if they are still as they were read.

use crate::keys::Difference;
use ansible_protocol::{ErrorKind, Failure};
use etcd_client::{Client, Compare, CompareOp, GetOptions, ResponseHeader, Txn, TxnOp, TxnOpResponse};
use etcd_cluster::client::MemberClient;
use etcd_cluster::connection::{Connection, Session};
use etcd_host::snapshot::{Keys, Stored};
use std::collections::BTreeSet;
use std::time::Duration;
use tokio::time::Instant;

const PAGE: i64 = 500;
/// etcd's defaults allow 128 operations in a transaction, the nested ones included, and 1.5 MiB in a request.
const OPERATIONS: usize = 100;
const BYTES: usize = 512 << 10;

pub(super) struct Live {
    client: MemberClient,
    /// The time limit of each call.
    timeout: Duration,
}

impl Live {
    pub(super) async fn connect(connection: &Connection) -> Result<Self, Failure> {
        Ok(Self {
            client: Session::new(connection)?.connect_any().await?,
            timeout: Duration::from_secs(connection.timeout),
        })
    }

    fn client(&self) -> MemberClient {
        self.client.with_deadline(Instant::now() + self.timeout)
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
                Failure::new(
                    ErrorKind::Conflict,
                    format!("cannot read revision {revision}, because the cluster {cause}"),
                )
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

    /// Gives the keys their earlier state. Returns those that another client has written meanwhile.
    pub(super) async fn write<'a>(&self, all: &[&Difference<'a>]) -> Result<BTreeSet<&'a [u8]>, Failure> {
        let (mut conflicting, mut rest) = (BTreeSet::new(), all);
        while !rest.is_empty() {
            let mut bytes = 0;
            let fits = |one: &&&Difference<'_>| {
                bytes += 2 * one.key.len() + one.then.map_or(0, |then| then.value.len());
                bytes <= BYTES
            };
            let done = all.len() - rest.len();
            let (batch, later) = rest.split_at(rest.iter().take(OPERATIONS).take_while(fits).count().max(1));
            let txn = Txn::new().and_then(batch.iter().map(|one| TxnOp::txn(guarded(one))).collect::<Vec<_>>());
            let answer =
                self.client().call("write the keys", async |mut etcd| etcd.txn(txn.clone()).await).await.map_err(
                    |failure| {
                        let msg = format!(
                            "{failure}; {done} of {} keys were written before, and the same command writes the rest",
                            all.len()
                        );
                        Failure::new(failure.kind, msg).with("changed", done > 0)
                    },
                )?;
            let refused = batch
                .iter()
                .zip(answer.op_responses())
                .filter(|(_, answer)| !matches!(answer, TxnOpResponse::Txn(one) if one.succeeded()));
            conflicting.extend(refused.map(|(one, _)| one.key));
            rest = later;
        }
        Ok(conflicting)
    }
}

fn guarded(one: &Difference<'_>) -> Txn {
    let unchanged = Compare::mod_revision(one.key, CompareOp::Equal, one.now.map_or(0, |now| now.mod_revision));
    let write =
        one.then.map_or_else(|| TxnOp::delete(one.key, None), |then| TxnOp::put(one.key, then.value.clone(), None));
    Txn::new().when([unchanged]).and_then([write])
}
