//! Restores a snapshot with etcd's own tool, and asks a server with that data.

use super::journal::{Key, Moment, log_in};
use anyhow::{Context as _, Result, ensure};
use etcd_client::{Client, GetOptions};
use etcd_testbed::{Cluster, Member, Options, Version};
use std::collections::HashMap;
use std::path::Path;
use std::process::Command;

/// What the snapshots so far have contained.
#[derive(Debug)]
pub struct Judge {
    version: Version,
    /// By the SHA-256 at the end of the file, which the restore has checked. Many damages give the same result.
    known: HashMap<Vec<u8>, Moment>,
}

impl Judge {
    /// For snapshots of this version.
    #[must_use]
    pub fn new(version: Version) -> Self {
        Self { version, known: HashMap::new() }
    }

    /// Serves a snapshot, and returns its state if it `asks` for that. A partial one may lack the users to log in with.
    ///
    /// # Errors
    ///
    /// When it cannot be restored, or the server does not answer.
    pub fn read(&mut self, snapshot: &Path, asks: bool) -> Result<Option<Moment>> {
        let bytes = std::fs::read(snapshot)?;
        let seal = bytes.last_chunk::<32>().context("it has no SHA-256")?.to_vec();
        if let Some(known) = self.known.get(&seal) {
            return Ok(asks.then(|| known.clone()));
        }

        let config = vec![("heartbeat-interval", "5".to_owned()), ("election-timeout", "50".to_owned())];
        let cluster = Cluster::start(self.version, 1, Options { config, only: Some(0), ..Options::default() });
        restore(snapshot, cluster.member(0), &cluster)?;
        cluster.member(0).start();
        if !asks {
            return Ok(None);
        }

        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let found = runtime.block_on(ask(&cluster.member(0).client_url()))?;
        self.known.insert(seal, found.clone());
        Ok(Some(found))
    }
}

/// Replaces the data of a stopped member with that of a new cluster.
///
/// # Errors
///
/// With the message of the tool.
pub fn restore(snapshot: &Path, member: &Member, cluster: &Cluster) -> Result<()> {
    restore_with(snapshot, member, cluster, &["--initial-cluster-token", "restored"])
}

/// Like [`restore`], with these flags for the token and the revision.
///
/// # Errors
///
/// With the message of the tool.
pub fn restore_with(snapshot: &Path, member: &Member, cluster: &Cluster, flags: &[&str]) -> Result<()> {
    etcd_os::files::existing(std::fs::remove_dir_all(member.data_dir()))?;
    let tool = member.version().executable(if member.version() == Version::V3_4 { "etcdctl" } else { "etcdutl" });
    let members: Vec<String> = cluster.members().iter().map(Member::initial_cluster).collect();

    let mut command = Command::new(tool);
    command.args(["snapshot", "restore"]).arg(snapshot).arg("--data-dir").arg(member.data_dir());
    command.args(["--name", member.name(), "--initial-advertise-peer-urls", &member.peer_url()]);
    let output = command.args(["--initial-cluster", &members.join(",")]).args(flags).output()?;
    ensure!(output.status.success(), "it cannot be restored: {}", String::from_utf8_lossy(&output.stderr));
    Ok(())
}

async fn ask(url: &str) -> Result<Moment> {
    let mut client = log_in(url, None).await?;
    let auth = client.user_list().await.is_err();
    if auth {
        client = log_in(url, Some("root")).await?;
    }

    let answer = client.get("", Some(GetOptions::new().with_all_keys())).await?;
    let mut found = Moment { revision: answer.header().context("no header")?.revision(), auth, ..Moment::default() };
    for pair in answer.kvs() {
        let numbers = [pair.create_revision(), pair.mod_revision(), pair.version(), pair.lease()];
        found.keys.insert(pair.key_str()?.to_owned(), Key { value: pair.value().into(), numbers });
    }
    found.leases.extend(client.leases().await?.leases().iter().map(etcd_client::LeaseStatus::id));
    ask_access(&mut client, &mut found).await?;
    Ok(found)
}

async fn ask_access(client: &mut Client, found: &mut Moment) -> Result<()> {
    for name in client.user_list().await?.users() {
        found.users.insert(name.clone(), client.user_get(name).await?.roles().iter().cloned().collect());
    }
    for name in client.role_list().await?.roles() {
        let permissions = client.role_get(name).await?.permissions();
        // Some releases report a permission for all keys of root, which is not stored.
        let keys = permissions
            .iter()
            .filter(|_| name != "root")
            .map(|found| String::from_utf8_lossy(found.key()).into_owned());
        found.roles.insert(name.clone(), keys.collect());
    }
    Ok(())
}
