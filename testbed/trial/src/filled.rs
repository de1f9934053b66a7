//! Fills clusters, with realistic or with much data.

use crate::chance::Chance;
use crate::endpoint::{Access, connect};
use anyhow::{Context as _, Result};
use etcd_client::{Client, CompactionOptions, DeleteOptions, PutOptions, Txn, TxnOp};
use etcd_testbed::Cluster;
use std::collections::BTreeMap;

/// The maximum number of operations in one transaction of etcd.
const OPERATIONS: usize = 128;
/// Bytes of values in one transaction; etcd's limit is 1.5 MiB.
const TRANSACTION: usize = 1 << 20;
/// The number of keys of [`varied`].
const KEYS: u64 = 1500;

/// The credentials of root.
///
/// # Errors
///
/// When its certificates cannot be read.
pub fn access(cluster: &Cluster, password: Option<&str>) -> Result<Access> {
    let login = password.map(|password| ("root".to_owned(), password.to_owned()));
    if !cluster.member(0).client_url().starts_with("https") {
        return Ok(Access { login, ..Access::default() });
    }
    let (pki, read) = (cluster.pki(), |path| std::fs::read_to_string(path));
    let client = pki.client();
    Ok(Access { authority: Some(read(pki.ca_cert())?), identity: Some((read(client.cert)?, read(client.key)?)), login })
}

async fn client(cluster: &Cluster, password: Option<&str>) -> Result<Client> {
    connect(cluster.member(0).client_url(), access(cluster, password)?).await
}

fn runtime() -> Result<tokio::runtime::Runtime> {
    Ok(tokio::runtime::Builder::new_current_thread().enable_all().build()?)
}

/// Short and long keys, values from none to a megabyte, changes, deletions, a compaction in the middle, leases, users and roles.
///
/// # Errors
///
/// Errors of the cluster.
pub fn varied(cluster: &Cluster, password: Option<&str>, chance: &mut Chance) -> Result<()> {
    runtime()?.block_on(async {
        let mut client = client(cluster, password).await?;
        put_many(&mut client, chance).await?;
        let lease = client.lease_grant(86_400, None).await?.id();
        client.put("/leased", "for a day", Some(PutOptions::new().with_lease(lease))).await?;
        client.delete("/varied/3", Some(DeleteOptions::new().with_prefix())).await?;
        let middle = client.put("/middle", "", None).await?.header().context("a header")?.revision();
        client.compact(middle - 20, Some(CompactionOptions::new().with_physical())).await?;
        for number in 0..60 {
            client.put(format!("/again/{}", number % 7), vec![b'a'; number], None).await?;
            client.delete(format!("/again/{}", number % 3), None).await?;
        }
        put_many(&mut client, chance).await?;
        client.delete("/varied/5", Some(DeleteOptions::new().with_prefix())).await?;
        anyhow::Ok(())
    })?;
    for role in ["reader", "writer"] {
        cluster.etcdctl(&["role", "add", role]);
        cluster.etcdctl(&["role", "grant-permission", role, "readwrite", "/varied/", "--prefix"]);
        cluster.etcdctl(&["user", "add", &format!("{role}-1:xyzzy")]);
        cluster.etcdctl(&["user", "grant-role", &format!("{role}-1"), role]);
    }
    Ok(())
}

async fn put_many(client: &mut Client, chance: &mut Chance) -> Result<()> {
    // Few per transaction, for many revisions.
    let mut batch = Batch::of(8);
    for number in 0..KEYS {
        let tail = "k".repeat(length(chance, 8));
        // Most are short. Some need more than one page, and a few very many.
        let size = match number % 300 {
            0 => length(chance, 20),
            1..20 => length(chance, 14),
            _ => length(chance, 8),
        };
        batch.put(client, format!("/varied/{}/{tail}", number % 1100), bytes(chance, size)).await?;
    }
    batch.send(client).await
}

/// Values of 128 bytes to 16 KiB, up to this many bytes in total.
///
/// # Errors
///
/// Errors of the cluster.
pub fn bulk(cluster: &Cluster, total: u64, chance: &mut Chance) -> Result<()> {
    let mut written = 0;
    let sizes = std::iter::from_fn(|| {
        let size = 128 + length(chance, 14);
        written += size as u64;
        (written <= total).then(|| bytes(chance, size))
    });
    put_all(cluster, None, sizes)
}

/// This many keys with small values.
///
/// # Errors
///
/// Errors of the cluster.
pub fn small(cluster: &Cluster, password: Option<&str>, count: u64, chance: &mut Chance) -> Result<()> {
    put_all(cluster, password, (0..count).map(|_| bytes(chance, 100)))
}

/// This many keys with the names of pods in 500 namespaces. Two fill a page of the database.
///
/// # Errors
///
/// Errors of the cluster.
pub fn pods(cluster: &Cluster, count: u64, chance: &mut Chance) -> Result<()> {
    runtime()?.block_on(async {
        let mut client = client(cluster, None).await?;
        let mut batch = Batch::of(OPERATIONS);
        client.put("/registry/namespaces/kube-system", "", None).await?;
        for number in 0..count {
            let key =
                format!("/registry/pods/namespace-{:03}/application-server-{:016x}", number % 500, chance.number());
            batch.put(&mut client, key, vec![b'v'; 1400]).await?;
        }
        batch.send(&mut client).await
    })
}

fn put_all(cluster: &Cluster, password: Option<&str>, values: impl Iterator<Item = Vec<u8>>) -> Result<()> {
    runtime()?.block_on(async {
        let mut client = client(cluster, password).await?;
        let mut batch = Batch::of(OPERATIONS);
        for (number, value) in (0_u64..).zip(values) {
            let key = format!("/bulk/{:016x}", number.wrapping_mul(0x9E37_79B9_7F4A_7C15));
            batch.put(&mut client, key, value).await?;
        }
        batch.send(&mut client).await
    })
}

/// A number up to two to the power of `bits`; small ones are as likely as large ones.
fn length(chance: &mut Chance, bits: u64) -> usize {
    let exponent = chance.number() % (bits + 1);
    usize::try_from(chance.number() % (1 << exponent)).unwrap_or(0)
}

/// Incompressible bytes.
fn bytes(chance: &mut Chance, count: usize) -> Vec<u8> {
    let mut bytes: Vec<u8> = (0..count.div_ceil(8)).flat_map(|_| chance.number().to_le_bytes()).collect();
    bytes.truncate(count);
    bytes
}

/// The operations of one transaction.
struct Batch {
    most: usize,
    operations: BTreeMap<String, TxnOp>,
    size: usize,
}

impl Batch {
    fn of(most: usize) -> Self {
        Self { most, operations: BTreeMap::new(), size: 0 }
    }

    async fn put(&mut self, client: &mut Client, key: String, value: Vec<u8>) -> Result<()> {
        let twice = self.operations.contains_key(&key);
        if twice || self.operations.len() == self.most || self.size + value.len() > TRANSACTION {
            self.send(client).await?;
        }
        self.size += value.len();
        self.operations.insert(key.clone(), TxnOp::put(key, value, None));
        Ok(())
    }

    async fn send(&mut self, client: &mut Client) -> Result<()> {
        let operations: Vec<TxnOp> = std::mem::take(&mut self.operations).into_values().collect();
        self.size = 0;
        client.txn(Txn::new().and_then(operations)).await?;
        Ok(())
    }
}
