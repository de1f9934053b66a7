//! A real object store on loopback, with rclone as a client that shares no code with the collection.

use crate::{CertFiles, free_port, needs, wait_for};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use tempfile::TempDir;

/// A store with the bucket `backups` in the region `home`. It ends when this is dropped, or with the thread that has started it.
pub struct Store {
    server: Child,
    command: Command,
    programs: PathBuf,
    endpoint: String,
    directory: TempDir,
}

impl Store {
    /// The ID of its key, in the form that Garage requires.
    pub const KEY_ID: &str = "GK0123456789abcdef01234567";
    /// The secret of that key.
    pub const SECRET: &str = "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff";

    /// Starts `garage` or `minio`; the latter with TLS, if it gets certificates.
    ///
    /// # Panics
    ///
    /// When the test's set has no stores, or it cannot be installed, or does not start.
    #[must_use]
    pub fn start(kind: &str, tls: Option<CertFiles>) -> Self {
        needs::require_others(kind, "end its name with _with_s3");

        let scripts = Path::new(env!("CARGO_MANIFEST_DIR")).join("../stores");
        let programs = PathBuf::from(output(&mut Command::new(scripts.join("install"))).trim());
        let (directory, port) = (tempfile::tempdir().expect("a directory"), free_port());
        if let Some(files) = &tls {
            let certs = directory.path().join("certs");
            std::fs::create_dir(&certs).expect("a directory");
            std::fs::copy(&files.cert, certs.join("public.crt")).expect("a certificate");
            std::fs::copy(&files.key, certs.join("private.key")).expect("a key");
        }
        let mut command = Command::new("setpriv");
        command.args(["--pdeathsig", "KILL"]).arg(scripts.join("serve")).arg(kind).arg(directory.path());
        command.args(["127.0.0.1", &port.to_string(), &free_port().to_string()]).env_clear();
        command
            .env("PATH", format!("/usr/bin:/bin:{}", programs.display()))
            .env("STORE_KEY_ID", Self::KEY_ID)
            .env("STORE_SECRET", Self::SECRET);
        let server = command.stdin(Stdio::null()).spawn().expect("the store");
        let endpoint = format!("{}://127.0.0.1:{port}", if tls.is_some() { "https" } else { "http" });
        let store = Self { server, command, programs, endpoint, directory };
        wait_for("the store", || store.directory.path().join("ready").exists());
        store
    }

    /// Where it has its files.
    #[must_use]
    pub fn directory(&self) -> &Path {
        self.directory.path()
    }

    /// Kills it, and waits for its end.
    pub fn kill(&mut self) {
        let _ = self.server.kill().and_then(|()| self.server.wait());
    }

    /// Kills it if it runs, and starts it with the same objects and port.
    ///
    /// # Panics
    ///
    /// When it does not start.
    pub fn restart(&mut self) {
        self.kill();
        self.server = self.command.spawn().expect("the store");
        let mut list = self.client();
        list.args(["lsf", "--retries=1", "--low-level-retries=1", "store:backups"]);
        let address = self.endpoint.rsplit('/').next().unwrap_or_default();
        wait_for("the port of the store", || std::net::TcpStream::connect(address).is_ok());
        wait_for("the store", || list.output().is_ok_and(|output| output.status.success()));
    }

    /// Its URL.
    #[must_use]
    pub fn endpoint(&self) -> &str {
        &self.endpoint
    }

    /// rclone, for which the store is the remote `store:`.
    #[must_use]
    pub fn client(&self) -> Command {
        let mut command = Command::new(self.programs.join("rclone"));
        command.env_clear().env("HOME", self.directory.path()).args([
            "--quiet",
            "--no-check-certificate",
            "--s3-no-check-bucket",
        ]);
        let settings = [
            ("TYPE", "s3"),
            ("PROVIDER", "Other"),
            ("REGION", "home"),
            ("ENDPOINT", &self.endpoint),
            ("ACCESS_KEY_ID", Self::KEY_ID),
            ("SECRET_ACCESS_KEY", Self::SECRET),
        ];
        command.envs(settings.map(|(name, value)| (format!("RCLONE_CONFIG_STORE_{name}"), value)));
        command
    }

    /// What rclone prints with these arguments.
    ///
    /// # Panics
    ///
    /// When it fails.
    pub fn rclone(&self, arguments: &[&str]) -> String {
        output(self.client().args(arguments))
    }
}

impl Drop for Store {
    fn drop(&mut self) {
        self.kill();
    }
}

fn output(command: &mut Command) -> String {
    let output = command.output().expect("a program");
    assert!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8_lossy(&output.stdout).into_owned()
}
