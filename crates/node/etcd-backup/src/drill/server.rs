//! The scratch server: an etcd on loopback, which runs as the same user as the member.
//!
//! Snapshots contain secrets, so clients need a certificate that only this drill has, and a password if authentication is on. The
//! server ends with this process, even if that is killed.

use crate::config::Config;
use etcd_cluster::block_on;
use etcd_cluster::client::{AuthState, MemberClient};
use etcd_cluster::connection::{Connection, Session};
use etcd_database::{Access, Fingerprint};
use etcd_errors::{ErrorKind, Failure, Fault};
use etcd_local::beside::{self, ScratchServer};
use etcd_local::scratch::Scratch;
use etcd_os::wait::Wait;
use etcd_pki::throwaway::{self, CERTIFICATE, KEY};
use std::io;
use std::path::PathBuf;
use std::time::Duration;
use tokio::time::Instant;

/// The name of its member, and its data directory.
pub(super) const MEMBER: &str = "drill";
pub(super) const DATA: &str = "data";
/// The interval between two attempts to query it.
const POLL: Duration = Duration::from_millis(100);
/// Another process may take a free port before etcd does.
const ATTEMPTS: usize = 3;

/// The result.
pub(super) enum Answer {
    /// All data for the comparison.
    All(Fingerprint),
    /// It serves, but rejects the password.
    NoLogin,
}

/// Serves the restored data, reads it at that revision, and stops.
///
/// # Errors
///
/// When it does not start, or does not answer in time.
pub(super) fn serve(config: &Config, scratch: &Scratch, revision: i64) -> Result<Answer, Failure> {
    let dir = scratch.path();
    throwaway::write(dir, MEMBER, scratch.owner)
        .map_err(|error| Failure::io("create a temporary certificate", error))?;
    let mut attempt = 0;
    loop {
        attempt += 1;
        let mut server = Server::start(config, scratch)?;
        let connection = config.connection()?.for_scratch_server(&server.url, dir.join(CERTIFICATE), dir.join(KEY));
        match block_on(Box::pin(answer(&connection, &mut server, revision)))? {
            Some(answer) => return Ok(answer),
            None if attempt < ATTEMPTS && server.was_too_late() => {}
            None => return Err(server.gave_up()),
        }
    }
}

/// The process. Its files are not kept.
struct Server {
    etcd: ScratchServer,
    url: String,
    program: PathBuf,
}

impl Server {
    fn start(config: &Config, scratch: &Scratch) -> Result<Self, Failure> {
        let program = &config.etcd;
        let program = etcd_host::supervisor::of_host().etcd(program)?.ok_or_else(|| {
            let msg =
                format!("this host has no {program} to serve the restored data: install it, or set its path with etcd");
            Failure::new(Fault::Io, msg)
        })?;
        let failed = |error: io::Error| Failure::io(format_args!("start {}", program.display()), error);
        let [clients, peers] = beside::free_ports().map_err(failed)?;
        let url = |port: u16| format!("https://127.0.0.1:{port}");
        // The data directory is a path in /proc, because etcd makes paths absolute, and its user may have no access to a parent directory.
        let options = [
            ("name", MEMBER.to_owned()),
            ("data-dir", format!("/proc/self/cwd/{DATA}")),
            ("listen-client-urls", url(clients)),
            ("advertise-client-urls", url(clients)),
            ("listen-peer-urls", url(peers)),
            ("initial-advertise-peer-urls", url(peers)),
            ("initial-cluster", format!("{MEMBER}={}", url(peers))),
        ];
        let mut arguments = options.map(|(name, value)| format!("--{name}={value}")).to_vec();
        for (name, file) in [("cert-file", CERTIFICATE), ("key-file", KEY), ("trusted-ca-file", CERTIFICATE)] {
            // With a trusted CA, it requires certificates of clients and peers.
            arguments.extend(["", "peer-"].map(|port| format!("--{port}{name}=/proc/self/cwd/{file}")));
        }
        let etcd = ScratchServer::start(&program, arguments, scratch.path(), scratch.owner)?;
        Ok(Self { etcd, url: url(clients), program })
    }

    /// Whether another process had taken its port.
    fn was_too_late(&self) -> bool {
        self.etcd.said("address already in use")
    }

    /// Why it ended, from its log.
    fn gave_up(&mut self) -> Failure {
        let said = self.etcd.complaint().unwrap_or_else(|| "without a message".to_owned());
        let status = self.etcd.ended().map(|status| status.to_string()).unwrap_or_default();
        let msg = format!("{} does not serve the restored data ({status}): {said}", self.program.display());
        Failure::new(Fault::Io, msg)
    }
}

/// Queries it until it answers; none if it has ended.
async fn answer(connection: &Connection, server: &mut Server, revision: i64) -> Result<Option<Answer>, Failure> {
    let base = Session::new(connection)?;
    let deadline = Instant::now() + Duration::from_secs(connection.timeout);
    let question = async || match server.etcd.ended() {
        Some(_) => Ok(None),
        None => ask(&base.with_deadline(deadline).afresh(), revision).await.map(Some),
    };

    // A failure passes while it is starting, or has no leader yet.
    let answer = Wait::deadline(deadline)
        .every(POLL)
        .until(question, |answer| !answer.as_ref().is_err_and(Failure::is_passing))
        .await;
    answer.map_err(|failure| failure.context(format_args!("{} serves the restored data", server.program.display())))
}

async fn ask(session: &Session, revision: i64) -> Result<Answer, Failure> {
    let mut client = session.connect_any().await?;
    if client.auth_state().await? == AuthState::On {
        // After the login, the password cannot be the cause of a refusal.
        match client.log_in().await {
            Err(failure) if failure.kind == ErrorKind::Auth => return Ok(Answer::NoLogin),
            answer => answer?,
        }
    }
    client.read_linearizable().await?;
    // Leases may expire meanwhile, and their keys with them.
    let total_keys = client.count_keys(revision).await?;
    let what = "read the hash of all keys";
    let hash = match client.ask(what, async |mut etcd| etcd.hash_kv(revision).await).await? {
        Ok(answer) => Some(answer.hash()),
        // 3.4 has no hash at the revision of a compaction.
        Err(status) if etcd_cluster::is_compacted(&status) => None,
        Err(status) => return Err(client.refused(what, &status)),
    };
    let access = ask_access(&mut client).await?;
    Ok(Answer::All(Fingerprint { revision, total_keys, hash, access }))
}

async fn ask_access(client: &mut MemberClient) -> Result<Access, Failure> {
    let mut access = client.access().await?;
    // 3.4 reports this only without a login.
    client.log_out();
    access.enabled = client.auth_state().await? == AuthState::On;
    Ok(access)
}
