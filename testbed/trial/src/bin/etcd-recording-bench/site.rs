//! Three members that sync their writes, a recorder for each, and a bucket behind a gateway that counts requests.

use crate::gateway::Gateway;
use anyhow::{Context as _, Result, ensure};
use etcd_catalog::recording::{Timeline, TimelineFile};
use etcd_facts::recorder::RecorderStatus;
use etcd_testbed::{Cluster, Options, Store, Version, wait_for};
use etcd_trial::executable;
use serde_json::{Value, json};
use std::fs;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::Ordering;

pub(crate) const NAME: &str = "bench";

/// A cluster that syncs as in production. Its leader outlasts the deletion of a million keys.
pub(crate) fn cluster(members: usize) -> Cluster {
    let config = vec![("unsafe-no-fsync", "false".to_owned()), ("election-timeout", "5000".to_owned())];
    Cluster::start(Version::V3_6, members, Options { config, ..Options::default() })
}

pub(crate) struct Site {
    pub(crate) cluster: Cluster,
    pub(crate) store: Store,
    pub(crate) gateway: Arc<Gateway>,
    recorders: Vec<Child>,
}

impl Site {
    /// Returns when all record, and the bucket has a base.
    pub(crate) fn start() -> Result<Self> {
        let (cluster, store) = (cluster(3), Store::start("minio", None));
        let mut site = Self { cluster, store, gateway: Arc::default(), recorders: Vec::new() };
        let keys = site.cluster.directory().join("keys.json");
        fs::write(&keys, json!([{ "access_key_id": Store::KEY_ID, "secret_access_key": Store::SECRET }]).to_string())?;
        let recipient = Command::new("sh").args(["-c", "age-keygen | age-keygen -y"]).output()?;
        ensure!(recipient.status.success(), "age-keygen failed: run testbed/setup tests");
        let bucket = json!({
            "path": "s3://backups", "endpoint": site.gateway.clone().serve(&site.store)?, "region": "home",
            "recipients": [String::from_utf8(recipient.stdout)?.trim()],
        });
        for (index, member) in site.cluster.members().iter().enumerate() {
            let dir = site.dir(index);
            let config = json!({
                "cluster": NAME, "member": member.name(), "endpoints": [member.client_url()],
                "dir": dir.join("backups"), "status_dir": dir, "credentials_file": keys, "copy_to": [bucket],
                "etcd": Version::V3_6.executable("etcd"), "user": "root",
            });
            fs::write(dir.join("backup.json"), config.to_string())?;
        }
        site.start_recorders()?;
        site.settle()?;
        Ok(site)
    }

    pub(crate) fn start_recorders(&mut self) -> Result<()> {
        for index in 0..self.cluster.members().len() {
            self.recorders.push(self.job("backup", index)?.arg("--record").spawn()?);
        }
        Ok(())
    }

    /// The program of a job on a member's host.
    pub(crate) fn job(&self, name: &str, index: usize) -> Result<Command> {
        let mut command = Command::new("setpriv");
        command.args(["--pdeathsig", "KILL"]).arg(executable::path()?).arg(format!("etcd-{name}"));
        command.arg("--config").arg(self.dir(index).join(format!("{name}.json"))).stdout(Stdio::null());
        Ok(command)
    }

    pub(crate) fn dir(&self, index: usize) -> PathBuf {
        self.cluster.directory().join(self.cluster.member(index).name())
    }

    fn status(&self, index: usize) -> Option<RecorderStatus> {
        serde_json::from_slice(&fs::read(self.dir(index).join("recorder.json")).ok()?).ok()
    }

    /// Waits until all recorders and the bucket have the last revision. A recorder that left a gap has saved work.
    pub(crate) fn settle(&self) -> Result<()> {
        let answer = self.cluster.etcdctl(&["get", "/", "--write-out=json", "--command-timeout=60s"]);
        let revision = serde_json::from_str::<Value>(&answer)?["header"]["revision"].as_i64().context("a revision")?;
        for index in 0..self.recorders.len() {
            wait_for("a recorder", || self.status(index).is_some_and(|it| it.is_recording && it.revision >= revision));
            ensure!(self.status(index).is_some_and(|status| status.gaps.is_empty()), "a recorder left a gap");
        }
        wait_for("the upload", || self.uploaded() >= revision);
        Ok(())
    }

    /// The last revision that the files in the bucket lead to.
    pub(crate) fn uploaded(&self) -> i64 {
        let names = self.store.rclone(&["lsf", "store:backups/recording"]);
        let timelines = Timeline::group(names.lines().filter_map(|name| TimelineFile::read(NAME, name, 0)));
        timelines.iter().flat_map(Timeline::spans).map(|span| span.to.revision).max().unwrap_or(0)
    }

    /// How many requests the recorders have sent to the store.
    pub(crate) fn requests(&self) -> u64 {
        self.gateway.requests.load(Ordering::Relaxed)
    }

    /// The most resident memory that any recorder has had.
    pub(crate) fn peak_kilobytes(&self) -> Result<u64> {
        self.recorders.iter().try_fold(0, |peak: u64, recorder| {
            let status = fs::read_to_string(format!("/proc/{}/status", recorder.id()))?;
            let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:")).context("a recorder has ended")?;
            Ok(peak.max(line.trim_end_matches("kB").trim().parse()?))
        })
    }

    /// For the bucket, this is the same as a power cut of all hosts.
    pub(crate) fn kill_recorders(&mut self) {
        for mut recorder in self.recorders.drain(..) {
            let _ = recorder.kill().and_then(|()| recorder.wait());
        }
    }
}

impl Drop for Site {
    fn drop(&mut self) {
        self.kill_recorders();
    }
}
