//! The disks that a power cut has left, read without a boot: by e2fsck, debugfs and etcd.

use super::listing::{self, Listing};
use crate::bed::output;
use anyhow::{Result, ensure};
use etcd_testbed::{PATIENCE, Version, free_port};
use std::collections::BTreeSet;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::time::{Duration, Instant};
use tempfile::TempDir;

/// The disk of the system, and that of /data.
pub(super) const DISKS: [&str; 2] = ["root.disk", "data.disk"];

/// The arguments with which etcdctl prints the keys that the campaign has written.
pub(super) const GET_KEYS: &str = "get --prefix --keys-only /power/";

/// Reads that output.
pub(super) fn keys(text: &str) -> BTreeSet<String> {
    text.split_whitespace().map(ToOwned::to_owned).collect()
}

/// Copies of the disks. They are deleted when this is dropped.
pub(super) struct Cut(TempDir);

/// The files of a cut. They are deleted when this is dropped.
pub(super) struct Tree {
    root: TempDir,
    pub(super) listing: Listing,
}

impl Cut {
    pub(super) fn new(parent: &Path) -> Result<Self> {
        Ok(Self(tempfile::Builder::new().prefix("cut.").tempdir_in(parent)?))
    }

    pub(super) fn directory(&self) -> &Path {
        self.0.path()
    }

    /// Replays the journals, as a boot would, and copies the files out.
    pub(super) fn open(&self) -> Result<Tree> {
        let [system, data] = DISKS.map(|disk| self.directory().join(disk));
        replay(&system)?;
        replay(&data)?;
        let root = tempfile::tempdir_in(self.directory())?;
        for (sources, below) in [("/etc /opt", ""), ("/usr/local", "usr"), ("/var/backups /var/lib", "var")] {
            dump(&system, sources, &root.path().join(below))?;
        }
        dump(&data, "/", &root.path().join("data"))?;
        let text = output(Command::new("sh").args(["-ec", listing::SCRIPT]).current_dir(&root))?;
        Ok(Tree { root, listing: Listing::parse(&text)? })
    }
}

fn replay(disk: &Path) -> Result<()> {
    let checked = Command::new("e2fsck").args(["-p", "-E", "journal_only"]).arg(disk).output()?;
    // With 1, it has changed the disk.
    ensure!(matches!(checked.status.code(), Some(0 | 1)), "e2fsck {}: {checked:?}", disk.display());
    Ok(())
}

fn dump(disk: &Path, sources: &str, into: &Path) -> Result<()> {
    fs::create_dir_all(into)?;
    output(Command::new("debugfs").args(["-R", &format!("rdump {sources} .")]).arg(disk).current_dir(into)).map(drop)
}

impl Tree {
    /// Where a path of the machine is here.
    pub(super) fn path(&self, path: &str) -> PathBuf {
        self.root.path().join(path.trim_start_matches('/'))
    }

    /// The keys that an etcd on loopback finds in this data directory.
    pub(super) fn keys(&self, data_dir: &str) -> Result<BTreeSet<String>> {
        let [client, peer] = [free_port(), free_port()].map(|port| format!("http://127.0.0.1:{port}"));
        let log = self.path("etcd.log");
        let mut etcd = Command::new(Version::V3_6.executable("etcd"));
        etcd.args(["--listen-client-urls", &client, "--advertise-client-urls", &client, "--listen-peer-urls", &peer]);
        etcd.args(["--unsafe-no-fsync", "--data-dir"]).arg(self.path(data_dir)).stderr(File::create(&log)?);
        let mut etcd = etcd.spawn()?;
        let found = read_keys(&mut etcd, &client);
        etcd.kill()?;
        etcd.wait()?;
        found.map_err(|error| {
            error.context(format!("etcd on {data_dir}:\n{}", fs::read_to_string(log).unwrap_or_default()))
        })
    }
}

/// Waits until the server answers.
fn read_keys(etcd: &mut Child, url: &str) -> Result<BTreeSet<String>> {
    let start = Instant::now();
    let mut etcdctl = Command::new(Version::V3_6.executable("etcdctl"));
    etcdctl.args(["--endpoints", url, "--user", "root:Etcd.Root"]).args(GET_KEYS.split(' '));
    loop {
        let answer = output(&mut etcdctl);
        if answer.is_ok() || etcd.try_wait()?.is_some() || start.elapsed() > PATIENCE {
            return answer.map(|text| keys(&text));
        }
        std::thread::sleep(Duration::from_millis(200));
    }
}
