//! Runs one member on the files of a history, with a client that writes and takes backups.

use super::ledger::{self, PREFIX, State};
use super::{History, Saved};
use crate::endpoint::{Access, connect};
use crate::salvage::image::{DB, Image};
use crate::salvage::judge::restore_with;
use anyhow::{Context as _, Result};
use etcd_client::{Client, Compare, CompareOp, GetOptions, Txn, TxnOp};
use etcd_testbed::{Cluster, Member, Options, PATIENCE, Version};
use fastrand::Rng;
use std::io::Write as _;
use std::rc::Rc;
use std::time::{Duration, Instant};
use tokio::runtime::Runtime;
use tokio::time::{sleep, timeout};

/// How many keys the client writes to.
const KEYS: u32 = 16;
/// A server skips the entries up to its database's applied index, and does not answer them. So many are tried.
const SKIPPED: u32 = 150;
/// The time for the answer to the first of them. Later ones get more, in case the machine is only busy.
const ANSWER: Duration = Duration::from_millis(4);
/// How long a server may take to serve, unless it has to.
const START: Duration = Duration::from_secs(3);

/// A member whose address stays the same, so that its token decides its IDs.
pub(super) struct Stage {
    cluster: Cluster,
    runtime: Runtime,
    /// For the names of backups and tokens.
    count: u32,
}

impl Stage {
    pub(super) fn new(version: Version) -> Result<Self> {
        let config = [("heartbeat-interval", "2"), ("election-timeout", "10"), ("backend-batch-limit", "5")];
        let config = config.map(|(key, value)| (key, value.to_owned())).to_vec();
        let cluster = Cluster::start(version, 1, Options { config, only: Some(0), ..Options::default() });
        Ok(Self { cluster, runtime: tokio::runtime::Builder::new_current_thread().enable_all().build()?, count: 0 })
    }

    /// A new cluster that has been written to.
    pub(super) fn create(&mut self, token: &str, rng: &mut Rng) -> Result<History> {
        let mut history = History { token: token.to_owned(), ..History::default() };
        self.start(&mut history, rng)?;
        Ok(history)
    }

    /// Restores a backup with etcd's own tool, with the same token or a new one, and perhaps with a bump.
    pub(super) fn restore(&mut self, history: &mut History, backup: &Saved, rng: &mut Rng) -> Result<()> {
        self.count += 1;
        if rng.u32(..4) == 0 {
            history.token = format!("token-{}", self.count);
        }
        let mut flags = vec!["--initial-cluster-token", &history.token];
        if rng.bool() && self.member().version() != Version::V3_4 {
            flags.extend(["--bump-revision", "1000", "--mark-compacted"]);
        }
        restore_with(&backup.path, self.member(), &self.cluster, &flags)?;

        history.events.push(format!("{} is restored with {flags:?}", backup.path.display()));
        history.image = Image::read(&self.member().data_dir())?;
        history.ledger = backup.ledger.restored();
        Ok(())
    }

    /// Starts etcd on the files, whatever they are. If it serves, the client writes. It is then killed or stopped.
    pub(super) fn start(&mut self, history: &mut History, rng: &mut Rng) -> Result<()> {
        self.count += 1;
        let (member, data_dir) = (self.member(), self.member().data_dir());
        etcd_os::files::existing(std::fs::remove_dir_all(&data_dir))?;
        history.image.write(&data_dir)?;
        if history.image.paths("wal").is_empty() {
            std::fs::remove_dir_all(data_dir.join("member/wal"))?;
        }

        member.configure("initial-cluster-token", &history.token);
        member.configure("snapshot-count", if rng.u32(..3) == 0 { "12" } else { "10000" });
        let before = ledger::read(&data_dir.join(DB)).ok();
        member.spawn();
        let did = self.runtime.block_on(self.serve(history, rng)).inspect_err(|_| member.kill())?;
        let is_stopped = did.is_some() && rng.bool();
        if is_stopped {
            member.stop();
        }
        member.kill();

        // A server may apply entries, and end before it answers the client.
        if let Some(state) =
            ledger::read(&data_dir.join(DB)).ok().filter(|state| did.is_none() && Some(state) != before.as_ref())
        {
            history.ledger.start(state);
        }

        std::fs::create_dir_all(data_dir.join("member/wal"))?;
        history.image = Image::read(&data_dir)?;
        history.events.push(match did {
            Some(did) => format!("etcd starts, serves {did}, and is {}", if is_stopped { "stopped" } else { "killed" }),
            None => "etcd is started, and does not serve".to_owned(),
        });
        history.copies.push(Rc::new(History { copies: Vec::new(), ..history.clone() }));
        Ok(())
    }

    fn member(&self) -> &Member {
        self.cluster.member(0)
    }

    /// Returns what the client has done. `None` if the server takes no write.
    async fn serve(&self, history: &mut History, rng: &mut Rng) -> Result<Option<String>> {
        let patience = if history.events.is_empty() { PATIENCE } else { START };
        let Some(mut client) = self.connect(patience).await else { return Ok(None) };
        let Some(state) = self.first_answer(&mut client).await else { return Ok(None) };
        history.ledger.start(state);

        let count = rng.u32(..14) + u32::from(history.events.is_empty());
        let (backup_after, mut did) = (rng.u32(..=count), format!("{count} writes"));
        for number in 0..=count {
            if number == backup_after && (history.backups.is_empty() || rng.u32(..4) > 0) {
                self.back_up(&mut client, history).await?;
                did = format!("{did}, with backup-{} after {number}", self.count);
            }
            if number < count {
                write(&mut client, history, rng).await?;
            }
        }
        Ok(Some(did))
    }

    async fn connect(&self, patience: Duration) -> Option<Client> {
        let deadline = Instant::now() + patience;
        while self.member().pid().is_some() && Instant::now() < deadline {
            if let Ok(mut client) = connect(self.member().client_url(), Access::default()).await
                && let Ok(Ok(_)) = timeout(START / 6, client.get("/", None)).await
            {
                return Some(client);
            }
            sleep(Duration::from_millis(10)).await;
        }
        None
    }

    /// Writes a key that is not judged until that is answered, and then reads the others.
    async fn first_answer(&self, client: &mut Client) -> Option<State> {
        for attempt in 1..=SKIPPED {
            let put = client.put("/unanswered", format!("{} {attempt}", self.count), None);
            if let Ok(answer) = timeout(ANSWER * attempt.div_ceil(8), put).await {
                answer.ok()?;
                let keys = client.get(PREFIX, Some(GetOptions::new().with_prefix())).await.ok()?;
                let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
                return Some(keys.kvs().iter().map(|pair| (text(pair.key()), text(pair.value()))).collect());
            }
        }
        None
    }

    async fn back_up(&self, client: &mut Client, history: &mut History) -> Result<()> {
        let path = self.cluster.directory().join(format!("backup-{}.db", self.count));
        let (mut file, mut stream) = (std::fs::File::create_new(&path)?, client.snapshot().await?);
        while let Some(part) = stream.message().await? {
            file.write_all(part.blob())?;
        }

        let member_id = client.status().await?.header().context("no header")?.member_id();
        let members =
            etcd_database::read_members(&std::fs::File::open(&path)?).map_err(|damage| anyhow::anyhow!("{damage}"))?;
        let token = members.iter().any(|member| member.id == member_id).then(|| history.token.clone());
        history.backups.push(Saved { path, token, ledger: history.ledger.clone() });
        Ok(())
    }
}

/// Puts or deletes a key, swaps its value as Kubernetes does, or compacts.
async fn write(client: &mut Client, history: &mut History, rng: &mut Rng) -> Result<()> {
    let (key, value) = (format!("{PREFIX}{}", rng.u32(..KEYS)), ledger::value(rng.u64(..)));
    let read = client.get(key.as_str(), None).await?;
    match rng.u32(..20) {
        0 => {
            // It fails if nothing was written since the last compaction.
            let _ = client.compact(read.header().context("no header")?.revision(), None).await;
        }
        1..3 => {
            client.delete(key.as_str(), None).await?;
            history.ledger.write(&key, None);
        }
        3..9 => {
            let revision = read.kvs().first().map_or(0, etcd_client::KeyValue::mod_revision);
            let txn = Txn::new().when([Compare::mod_revision(key.as_str(), CompareOp::Equal, revision)]);
            if client.txn(txn.and_then([TxnOp::put(key.as_str(), value.as_str(), None)])).await?.succeeded() {
                history.ledger.write(&key, Some(&value));
            }
        }
        _ => {
            client.put(key.as_str(), value.as_str(), None).await?;
            history.ledger.write(&key, Some(&value));
        }
    }
    Ok(())
}
