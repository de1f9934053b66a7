//! The command line, as a person types it. etcdctl, etcdutl and kubectl say whether it is right.

mod autopilot;
mod clouds;
mod data_directories;
mod dumps;
mod earlier_changes;
mod endpoints;
mod files;
mod forms;
mod health;
mod jobs;
mod kubernetes;
mod large;
mod namespaces;
mod other_tools;
mod profiles;
mod questions;
mod recordings;
mod safe_backups;
mod sources;
mod status;
mod stores;
mod undo;
mod undo_property;

use etcd_testbed::{Cluster, Options, Version};
use serde_json::Value;
use std::path::{Path, PathBuf};
use std::process::Command;
use tempfile::TempDir;

/// A shell in a directory of its own, with the executable and Debian's etcd on its path.
struct Shell {
    directory: TempDir,
    variables: Vec<(&'static str, String)>,
}

/// What a command line has done.
#[derive(Debug)]
struct Ran {
    code: i32,
    out: String,
    err: String,
}

impl Shell {
    fn new() -> Self {
        let directory = tempfile::tempdir().unwrap();
        std::fs::create_dir(directory.path().join("tmp")).unwrap();
        Self { directory, variables: Vec::new() }
    }

    /// With the environment of etcdctl for a cluster without TLS.
    fn at(cluster: &Cluster) -> Self {
        Self { variables: vec![("ETCDCTL_ENDPOINTS", cluster.endpoints().join(","))], ..Self::new() }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    fn command(&self, line: &str) -> Command {
        let programs = [PathBuf::from(env!("CARGO_BIN_EXE_quorum-etcd")), Version::Debian.executable("etcd")];
        let path =
            programs.iter().map(|program| program.parent().unwrap()).chain([Path::new("/usr/bin"), Path::new("/bin")]);
        let mut command = Command::new("/bin/bash");
        command
            .args(["-e", "-o", "pipefail", "-c", line])
            .current_dir(&self.directory)
            .env_clear()
            .envs(self.variables.clone());
        command
            .env("PATH", std::env::join_paths(path).unwrap())
            .env("HOME", self.directory.path())
            .env("TMPDIR", self.path("tmp"));
        command
    }

    #[track_caller]
    fn run(&self, line: &str) -> Ran {
        let output = self.command(line).output().unwrap();
        assert_eq!(self.path("tmp").read_dir().unwrap().count(), 0, "{line} has left temporary files");
        let [out, err] = [output.stdout, output.stderr].map(|bytes| String::from_utf8_lossy(&bytes).into_owned());
        Ran { code: output.status.code().unwrap(), out, err }
    }

    #[track_caller]
    fn ok(&self, line: &str) -> String {
        let ran = self.run(line);
        assert_eq!(ran.code, 0, "{line}: {ran:?}");
        ran.out
    }

    #[track_caller]
    fn json(&self, line: &str) -> Value {
        serde_json::from_str(&self.ok(line)).unwrap()
    }

    /// It fails with these words, and names nothing that only Ansible has.
    #[track_caller]
    fn refuses(&self, line: &str, words: &str) -> String {
        let ran = self.run(line);
        assert!(ran.code == 1 && ran.err.contains(words) && !ran.err.contains("etcd_"), "{line}: {ran:?}");
        ran.err
    }

    /// All keys with their values, according to etcdctl.
    fn keys(&self) -> String {
        self.ok("etcdctl get '' --prefix")
    }

    fn revision(&self) -> i64 {
        self.json("etcdctl get x -w json")["header"]["revision"].as_i64().unwrap()
    }

    /// Gives the only member of a cluster the data of a snapshot.
    fn restore(&self, cluster: &Cluster, file: &str) {
        self.restore_with(&Version::Debian.executable("etcdutl"), cluster, file);
    }

    fn restore_with(&self, tool: &Path, cluster: &Cluster, file: &str) {
        let member = cluster.member(0);
        member.kill();
        std::fs::remove_dir_all(member.data_dir()).unwrap();
        let (name, peer, data) = (member.name(), member.peer_url(), member.data_dir());
        let flags = format!("--name {name} --initial-cluster {name}={peer} --initial-advertise-peer-urls {peer}");
        self.ok(&format!("{} snapshot restore {file} --data-dir {} {flags}", tool.display(), data.display()));
        member.start();
    }
}

fn single() -> (Cluster, Shell) {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    let shell = Shell::at(&cluster);
    (cluster, shell)
}

/// The commands that an output suggests, in its order.
fn undos(output: &str) -> Vec<&str> {
    output.lines().filter_map(|line| line.trim().strip_prefix("undo: ")).collect()
}
