//! A cluster with a past: authentication, leases, compactions, restarts and changed members. It is killed at the end.

use super::image::{Content, DB, Image};
use super::journal::{Moment, Writer, log_in};
use super::judge::restore;
use anyhow::{Context as _, Result, ensure};
use etcd_client::MemberAddOptions;
use etcd_testbed::{Cluster, Member, Options, PATIENCE, Version};
use std::collections::BTreeMap;
use std::io::Write as _;
use std::path::PathBuf;
use std::time::{Duration, Instant};
use tempfile::TempDir;

/// Where the log of a scene starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Start {
    /// With the cluster, so it has all data by itself.
    Created,
    /// The same in two segments.
    Long,
    /// With a restore.
    Restored,
    /// With its second segment.
    Purged,
}

/// The files of one member.
#[derive(Clone, Debug, Default)]
pub struct Past {
    /// After it was killed.
    pub last: Image,
    /// Earlier versions of its database, the oldest first.
    pub databases: Vec<Content>,
}

/// What a cluster has left.
#[derive(Debug)]
pub struct Scene {
    /// Its etcd.
    pub version: Version,
    /// Its last members.
    pub members: Vec<Past>,
    /// Snapshots of it, the oldest first.
    pub backups: Vec<PathBuf>,
    /// What its client was told.
    pub journal: Vec<Moment>,
    _dir: TempDir,
}

/// A scene in the making.
struct Stage {
    cluster: Cluster,
    writer: Writer,
    /// By the name of the member.
    databases: BTreeMap<String, Vec<Content>>,
    backups: Vec<PathBuf>,
    dir: TempDir,
}

impl Scene {
    /// Runs a cluster of one or three members. The seed repeats its requests, and not their timing.
    ///
    /// # Errors
    ///
    /// Errors of the cluster.
    pub fn play(version: Version, members: usize, start: Start, seed: u64) -> Result<Self> {
        let cluster = Cluster::start(version, members, Options { config: config(members), ..Options::default() });
        tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(async {
            let writer = Writer::new(&cluster.member(0).client_url(), seed).await?;
            let (databases, backups) = Default::default();
            let mut stage = Stage { cluster, writer, databases, backups, dir: tempfile::tempdir()? };
            stage.play(start).await?;
            stage.end(version, start)
        })
    }
}

/// Many small transactions of the database, and many snapshots of raft. A leader stays one on a busy machine.
fn config(members: usize) -> Vec<(&'static str, String)> {
    let mut config = vec![("backend-batch-limit", "6".to_owned()), ("snapshot-count", "50".to_owned())];
    config.extend((members > 1).then(|| ("election-timeout", "3000".to_owned())));
    config
}

impl Stage {
    async fn play(&mut self, start: Start) -> Result<()> {
        self.steps(120).await?;
        self.writer.enable_auth(&self.url()).await?;
        self.steps(120).await?;
        self.back_up().await?;
        match start {
            Start::Created => {}
            Start::Long | Start::Purged => self.fill_segment().await?,
            Start::Restored => self.restore().await?,
        }

        self.steps(60).await?;
        self.back_up().await?;
        if self.cluster.members().len() == 1 {
            self.add_and_remove_learner().await?;
        } else {
            self.replace_member().await?;
            self.isolate_leader().await?;
        }

        self.steps(80).await?;
        self.back_up().await?;
        for _ in 0..8 {
            self.steps(4).await?;
        }
        Ok(())
    }

    fn end(self, version: Version, start: Start) -> Result<Scene> {
        let running: Vec<&Member> = self.running().collect();
        running.iter().for_each(|member| member.freeze());
        let mut members = Vec::new();
        for member in running {
            member.kill();
            let mut last = Image::read(&member.data_dir())?;
            if start == Start::Purged {
                // etcd does that within 30 seconds, once it has more than five.
                let segments = last.paths("wal");
                ensure!(segments.len() == 2, "the log has the segments {segments:?}");
                last.0.remove(&segments[0]);
            }
            members.push(Past { last, databases: self.databases.get(member.name()).cloned().unwrap_or_default() });
        }
        Ok(Scene { version, members, backups: self.backups, journal: self.writer.journal, _dir: self.dir })
    }

    fn running(&self) -> impl Iterator<Item = &Member> {
        self.cluster.members().iter().filter(|member| member.pid().is_some())
    }

    fn url(&self) -> String {
        self.cluster.member(self.cluster.leader()).client_url()
    }

    /// Makes requests, and keeps a copy of each database now and then.
    async fn steps(&mut self, count: u32) -> Result<()> {
        for step in 0..count {
            if step % 15 == 0 {
                self.copy_databases()?;
            }
            self.writer.step().await?;
        }
        Ok(())
    }

    fn copy_databases(&mut self) -> Result<()> {
        for member in self.cluster.members().iter().filter(|member| member.pid().is_some()) {
            member.freeze();
            let copy = Content::read(&member.data_dir().join(DB));
            member.thaw();
            self.databases.entry(member.name().to_owned()).or_default().push(copy?);
        }
        Ok(())
    }

    async fn back_up(&mut self) -> Result<()> {
        let path = self.dir.path().join(format!("backup-{}.db", self.backups.len()));
        let (mut file, mut stream) = (std::fs::File::create_new(&path)?, self.writer.client().snapshot().await?);
        while let Some(part) = stream.message().await? {
            file.write_all(part.blob())?;
        }
        self.backups.push(path);
        Ok(())
    }

    async fn fill_segment(&mut self) -> Result<()> {
        self.writer.fill_segment().await?;
        self.writer.client().defragment().await?;
        // They are versions of another file.
        self.databases.clear();
        Ok(())
    }

    async fn restore(&mut self) -> Result<()> {
        let backup = self.backups.last().context("no backup")?;
        self.cluster.members().iter().for_each(Member::kill);
        self.cluster.members().iter().try_for_each(|member| restore(backup, member, &self.cluster))?;
        self.cluster.members().iter().for_each(Member::spawn);
        self.databases.clear();
        self.resume().await
    }

    async fn resume(&mut self) -> Result<()> {
        self.cluster.wait_healthy();
        self.writer.reconnect(&self.url()).await
    }

    async fn add_and_remove_learner(&mut self) -> Result<()> {
        let spare = self.cluster.spare("learner");
        let learner = Some(MemberAddOptions::new().with_is_learner());
        let added = self.writer.client().member_add([spare.peer_url()], learner).await?;
        self.steps(10).await?;
        self.writer.client().member_remove(added.member().context("no member")?.id()).await?;

        self.cluster.member(0).kill();
        self.cluster.member(0).start();
        self.resume().await
    }

    async fn replace_member(&mut self) -> Result<()> {
        let (old, new) = (self.cluster.member(self.cluster.follower()), self.cluster.spare("etcd-4"));
        let listed = self.writer.client().member_list().await?;
        let id = listed.members().iter().find(|member| member.name() == old.name()).context("no such member")?.id();
        let client = self.writer.client();
        once_connected(async || client.member_remove(id).await).await?;
        old.kill();
        once_connected(async || client.member_add([new.peer_url()], None).await).await?;

        let all: Vec<String> = self.running().chain([&new]).map(Member::initial_cluster).collect();
        new.configure("initial-cluster", &all.join(","));
        new.configure("initial-cluster-state", "existing");
        config(3).iter().for_each(|(key, value)| new.configure(key, value));
        new.start();
        self.cluster.adopt(new);
        self.steps(20).await
    }

    /// Gives the leader entries that are never committed, and that the next leader replaces.
    async fn isolate_leader(&mut self) -> Result<()> {
        let leader = self.cluster.member(self.cluster.leader());
        let followers: Vec<&Member> = self.running().filter(|member| member.name() != leader.name()).collect();
        let mut client = log_in(&leader.client_url(), Some("root")).await?;
        followers.iter().for_each(|member| member.kill());
        for key in ["/k/1", "/never"] {
            let answer = tokio::time::timeout(Duration::from_millis(200), client.put(key, "uncommitted", None)).await;
            ensure!(!matches!(answer, Ok(Ok(_))), "a leader without followers has acknowledged a write");
        }

        leader.kill();
        followers.iter().for_each(|member| member.spawn());
        followers.iter().for_each(|member| member.wait_healthy());
        leader.spawn();
        self.resume().await
    }
}

/// etcd changes its members only when they have been connected for five seconds.
async fn once_connected<T>(mut change: impl AsyncFnMut() -> Result<T, etcd_client::Error>) -> Result<T> {
    let deadline = Instant::now() + PATIENCE;
    loop {
        match change().await {
            Err(error) if error.to_string().contains("unhealthy cluster") && Instant::now() < deadline => {}
            outcome => return Ok(outcome?),
        }
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}
