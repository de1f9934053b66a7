//! Clusters of several members.

use crate::{CertFiles, Leaf, Member, Pki, Version, wait_for};
use std::path::Path;
use std::process::{Command, Stdio};
use tempfile::TempDir;

/// The properties of a cluster.
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// Whether clients and peers need certificates.
    pub tls: bool,
    /// Root's password; with one, authentication is on.
    pub root_password: Option<&'static str>,
    /// Keys of the configuration file, in YAML.
    pub config: Vec<(&'static str, String)>,
    /// How many members to start; all by default. With fewer, nothing waits for them to serve.
    pub only: Option<usize>,
}

impl Options {
    /// With certificates.
    #[must_use]
    pub fn tls() -> Self {
        Self { tls: true, ..Self::default() }
    }

    /// With certificates and authentication.
    #[must_use]
    pub fn auth(root_password: &'static str) -> Self {
        Self { tls: true, root_password: Some(root_password), ..Self::default() }
    }
}

/// A cluster on loopback, in a temporary directory. The members are called `etcd-1` and so on.
pub struct Cluster {
    // Dropped first, before its directory.
    members: Vec<Member>,
    pki: Option<Pki>,
    root_password: Option<&'static str>,
    version: Version,
    directory: TempDir,
}

impl Cluster {
    /// Starts a cluster and waits until every member serves.
    ///
    /// # Panics
    ///
    /// When that fails, with the reason.
    #[must_use]
    pub fn start(version: Version, members: usize, options: Options) -> Self {
        let directory = tempfile::Builder::new().prefix("etcd-testbed-").tempdir().expect("make a directory");
        let pki = options.tls.then(|| Pki::create(&directory.path().join("pki"), "testbed"));
        let mut cluster = Self { members: Vec::new(), pki, root_password: options.root_password, version, directory };
        cluster.members = (1..=members).map(|number| cluster.spare(&format!("etcd-{number}"))).collect();
        let all: Vec<String> = cluster.members.iter().map(Member::initial_cluster).collect();
        for member in &cluster.members {
            member.configure("initial-cluster", &all.join(","));
            if members > 1 {
                // A leader that has to wait for a processor must stay the leader.
                member.configure("heartbeat-interval", "100");
                member.configure("election-timeout", "1000");
            }
            for (key, value) in &options.config {
                member.configure(key, value);
            }
        }
        let started = options.only.unwrap_or(members);
        cluster.spawn(started);
        if started == members {
            cluster.wait_healthy();
            // Tests save and compare the data of single members. With several, the leader may take seconds for this.
            if let [only] = cluster.members() {
                only.wait_cluster_version();
            }
            cluster.enable_auth();
        }
        cluster
    }

    /// Starts the first members. A new member asks the others, in the order of their URLs, whether it was in their cluster, and waits a second for
    /// each that listens without answering yet. So one starts before the others, and answers them.
    fn spawn(&self, count: usize) {
        let members = || self.members.iter().take(count);
        let Some(first) = members().min_by_key(|member| member.peer_url()) else { return };
        first.spawn();
        wait_for("a listening member", || {
            first.log().contains("configuring client listeners") || first.pid().is_none()
        });
        members().filter(|member| !std::ptr::eq(*member, first)).for_each(Member::spawn);
    }

    fn enable_auth(&self) {
        let Some(password) = self.root_password else { return };
        for arguments in [
            &["user", "add", &format!("root:{password}")] as &[&str],
            &["role", "add", "root"],
            &["user", "grant-role", "root", "root"],
            &["auth", "enable"],
        ] {
            let result = self.run_etcdctl(None, arguments, Stdio::null());
            // etcdctl retries after a slow answer, and the user then exists already.
            assert!(result.is_ok() || said_exists(&result), "etcdctl {arguments:?}: {result:?}");
        }
    }

    /// Enables authentication with a root that has no password. Returns its certificate. The cluster needs TLS.
    ///
    /// # Panics
    ///
    /// When etcd refuses.
    #[must_use]
    pub fn enable_auth_by_certificate(&self) -> CertFiles {
        let (ca, server) = (self.pki().ca_cert(), self.pki().server());
        let files = format!("cert-file: {:?}, key-file: {:?}, trusted-ca-file: {ca:?}", server.cert, server.key);
        for member in &self.members {
            member.configure("client-transport-security", &format!("{{{files}, client-cert-auth: true}}"));
            member.restart();
        }
        for command in ["user add root --no-password", "role add root", "user grant-role root root", "auth enable"] {
            self.etcdctl(&command.split(' ').collect::<Vec<_>>());
        }
        self.pki().issue("root", &Leaf { common_name: Some("root".into()), ..Leaf::default() })
    }

    /// An additional member that is not part of the cluster and does not run. The test adds, configures and starts it.
    #[must_use]
    pub fn spare(&self, name: &str) -> Member {
        Member::new(self.directory.path(), name, self.version, self.pki.as_ref())
    }

    /// Adds a spare member to the list.
    pub fn adopt(&mut self, member: Member) {
        self.members.push(member);
    }

    /// The member with this index, from 0.
    ///
    /// # Panics
    ///
    /// When there is no such member.
    #[must_use]
    pub fn member(&self, index: usize) -> &Member {
        &self.members[index]
    }

    /// All members.
    #[must_use]
    pub fn members(&self) -> &[Member] {
        &self.members
    }

    /// The index of the leader; waits for one.
    ///
    /// # Panics
    ///
    /// When there is none in time.
    #[must_use]
    pub fn leader(&self) -> usize {
        let mut leader = None;
        wait_for("a leader", || {
            leader = self.members.iter().position(Member::is_leader);
            leader.is_some()
        });
        leader.expect("a leader was found")
    }

    /// The index of a running member that is not the leader.
    ///
    /// # Panics
    ///
    /// When there is none.
    #[must_use]
    pub fn follower(&self) -> usize {
        let leader = self.leader();
        let mut others = (0..self.members.len()).filter(|index| *index != leader);
        others.find(|index| self.members[*index].pid().is_some()).expect("a follower")
    }

    /// The client URLs of all members.
    #[must_use]
    pub fn endpoints(&self) -> Vec<String> {
        self.members.iter().map(Member::client_url).collect()
    }

    /// Waits until every running member serves.
    ///
    /// # Panics
    ///
    /// When one does not.
    pub fn wait_healthy(&self) {
        self.members.iter().filter(|member| member.pid().is_some()).for_each(Member::wait_healthy);
    }

    /// The certificates.
    ///
    /// # Panics
    ///
    /// When the cluster has none.
    #[must_use]
    pub fn pki(&self) -> &Pki {
        self.pki.as_ref().expect("a cluster with tls")
    }

    /// A directory that is removed with the cluster.
    #[must_use]
    pub fn directory(&self) -> &Path {
        self.directory.path()
    }

    /// The output of the version's etcdctl, called as root with all members as endpoints.
    ///
    /// # Panics
    ///
    /// When it fails.
    pub fn etcdctl(&self, arguments: &[&str]) -> String {
        self.try_etcdctl(arguments).unwrap_or_else(|error| panic!("etcdctl {} failed: {error}", arguments.join(" ")))
    }

    /// The same with this on standard input: a transaction, or a value that is too long for an argument.
    ///
    /// # Errors
    ///
    /// The message of etcdctl.
    ///
    /// # Panics
    ///
    /// When the input cannot be stored.
    pub fn etcdctl_reading(&self, input: &str, arguments: &[&str]) -> Result<String, String> {
        let path = self.directory().join("input");
        std::fs::write(&path, input).expect("write the input");
        let user = self.root_password.map(|password| format!("root:{password}"));
        self.run_etcdctl(user.as_deref(), arguments, std::fs::File::open(path).expect("open the input").into())
    }

    /// The same for commands that may fail.
    ///
    /// # Errors
    ///
    /// The message of etcdctl.
    pub fn try_etcdctl(&self, arguments: &[&str]) -> Result<String, String> {
        let user = self.root_password.map(|password| format!("root:{password}"));
        self.run_etcdctl(user.as_deref(), arguments, Stdio::null())
    }

    /// The same as `user:password`, or without a login.
    ///
    /// # Errors
    ///
    /// The message of etcdctl.
    pub fn etcdctl_as(&self, user: Option<&str>, arguments: &[&str]) -> Result<String, String> {
        self.run_etcdctl(user, arguments, Stdio::null())
    }

    fn run_etcdctl(&self, user: Option<&str>, arguments: &[&str], input: Stdio) -> Result<String, String> {
        let mut command = Command::new(self.version.executable("etcdctl"));
        for (name, _) in std::env::vars_os().filter(|(name, _)| name.to_string_lossy().starts_with("ETCDCTL_")) {
            command.env_remove(name);
        }
        command.args(["--command-timeout", "20s", "--dial-timeout", "20s"]).stdin(input);
        // It mostly starts and exits, which is cheaper without garbage collections and idle threads.
        command.env("GOGC", "400").env("GOMAXPROCS", "1");
        if !arguments.iter().any(|argument| argument.starts_with("--endpoints")) {
            let running: Vec<String> =
                self.members.iter().filter(|member| member.pid().is_some()).map(Member::client_url).collect();
            command.arg("--endpoints").arg(running.join(","));
        }
        if let Some(pki) = &self.pki {
            let client = pki.client();
            command.arg("--cacert").arg(pki.ca_cert()).arg("--cert").arg(client.cert).arg("--key").arg(client.key);
        }
        if let Some(user) = user {
            command.arg("--user").arg(user);
        }
        let output = command.args(arguments).output().expect("run etcdctl");
        if output.status.success() {
            return Ok(String::from_utf8_lossy(&output.stdout).into_owned());
        }
        Err(String::from_utf8_lossy(&output.stderr).trim().to_owned())
    }
}

fn said_exists(result: &Result<String, String>) -> bool {
    matches!(result, Err(error) if error.contains("already exists"))
}
