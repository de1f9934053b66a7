//! Runs commands on the hosts of a bed, and Ansible with its inventory.

use crate::inventory::Member;
use anyhow::{Context, Result, ensure};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// Long enough for a busy machine.
pub(crate) const TIMEOUTS: [&str; 2] = ["--dial-timeout=30s", "--command-timeout=30s"];

/// The hosts that testbed/hosts has made under one name.
pub(crate) struct Bed {
    name: String,
    pub(crate) directory: PathBuf,
    /// For each run of Ansible.
    pub(crate) options: Vec<String>,
    /// Whether another installer has set up the members, and they have not been taken over.
    pub(crate) is_foreign: bool,
}

/// An entry of hosts.json.
#[derive(Deserialize)]
struct Host {
    name: String,
    address: String,
    flavour: String,
    etcd: String,
}

impl Bed {
    pub(crate) fn open(name: &str, options: Vec<String>, is_foreign: bool) -> Result<Self> {
        let directory = output(script("testbed/hosts").args(["dir", name]))?.trim().into();
        Ok(Self { name: name.to_owned(), directory, options, is_foreign })
    }

    fn host(&self, named: &str) -> Result<Host> {
        let hosts: Vec<Host> = serde_json::from_slice(&std::fs::read(self.directory.join("hosts.json"))?)?;
        hosts.into_iter().find(|host| host.address == named || host.name == named).context("the bed has no such host")
    }

    pub(crate) fn address(&self, named: &str) -> Result<String> {
        self.host(named).map(|host| host.address)
    }

    /// The series of etcd that the host's image has.
    pub(crate) fn series(&self, named: &str) -> Result<String> {
        let host = self.host(named)?;
        let series = match (host.etcd.as_str(), host.flavour.as_str()) {
            ("package" | "repository" | "firewalls" | "patching" | "rpm", "debian-12") => "3.4",
            ("package" | "repository" | "firewalls" | "patching" | "rpm", _) => "3.5",
            ("kubeadm", _) => "3.6",
            (series, _) => series,
        };
        Ok(series.to_owned())
    }

    /// Whether the member is a static pod of a real kubeadm.
    pub(crate) fn is_pod(&self, member: &Member) -> bool {
        self.is_foreign && self.host(&member.host).is_ok_and(|host| host.etcd == "kubeadm")
    }

    /// Runs kubectl or etcdctl on a node of kubeadm, against its own server.
    pub(crate) fn on_node(&self, host: &str, client: &str, arguments: &[&str]) -> Result<String> {
        output(script("testbed/kubeadm").args([client, &self.name, host]).args(arguments))
    }

    /// Runs a playbook, or ansible-inventory.
    pub(crate) fn ansible(&self, what: &str, arguments: &[&str]) -> Result<String> {
        output(script("molecule/shared/play").args([&self.name, what]).args(arguments).args(&self.options))
    }

    pub(crate) fn on(&self, host: &str, command: &[&str]) -> Result<String> {
        output(script("testbed/hosts").args(["exec", &self.name, host]).args(command))
    }

    /// Asks this member alone, with its certificate and without a login.
    pub(crate) fn etcdctl(&self, member: &Member, arguments: &[&str]) -> Result<String> {
        if self.is_pod(member) {
            return self.on_node(&member.host, "etcdctl", arguments);
        }
        let (url, tls) = (member.url(), member.tls_options(self.is_foreign));
        let tls: Vec<&str> = tls.iter().map(String::as_str).collect();
        self.on(&member.host, &[&["etcdctl", "--endpoints", &url][..], &tls, &TIMEOUTS, arguments].concat())
    }

    /// The same, with the root password of the inventory.
    pub(crate) fn as_root(&self, member: &Member, arguments: &[&str]) -> Result<String> {
        let login = ["--user=root", "--password", member.root_password()];
        self.etcdctl(member, &[if member.authenticates() { &login[..] } else { &[] }, arguments].concat())
            .with_context(|| format!("etcdctl {}", arguments.join(" ")))
    }

    /// The same, parsed.
    pub(crate) fn query<T: DeserializeOwned>(&self, member: &Member, arguments: &[&str]) -> Result<T> {
        let answer = self.as_root(member, &[arguments, &["--write-out=json"]].concat())?;
        serde_json::from_str(&answer).with_context(|| answer.clone())
    }
}

/// A script of the checkout whose `target/debug` has this program. Another checkout may have compiled it, in a shared build directory.
pub(crate) fn script(path: &str) -> Command {
    let program = std::env::current_exe().unwrap_or_default();
    Command::new(program.ancestors().nth(3).unwrap_or(Path::new(".")).join(path))
}

/// What a command prints. If it fails, the error has that.
pub(crate) fn output(command: &mut Command) -> Result<String> {
    let output = command.stdin(Stdio::null()).output().with_context(|| format!("{command:?}"))?;
    let printed = String::from_utf8_lossy(&output.stdout).into_owned();
    ensure!(output.status.success(), "{}: {printed}{}", output.status, String::from_utf8_lossy(&output.stderr).trim());
    Ok(printed)
}
