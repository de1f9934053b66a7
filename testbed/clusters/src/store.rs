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
    /// The account in `azure`, which has that secret as its key.
    pub const ACCOUNT: &str = "home";

    /// Starts `garage`, `minio`, `gcs` or `azure`; MinIO with TLS, if it gets certificates.
    ///
    /// # Panics
    ///
    /// When the test's set has no stores, or it cannot be installed, or does not start.
    #[must_use]
    pub fn start(kind: &str, tls: Option<CertFiles>) -> Self {
        Self::with_variables(kind, tls, &[])
    }

    /// Like [`Self::start`], with further settings in the environment of the server.
    #[must_use]
    pub fn with_variables(kind: &str, tls: Option<CertFiles>, variables: &[(&str, &str)]) -> Self {
        needs::require_others(kind, "end its name with _with_s3, or with _with_emulators");

        let scripts = Path::new(env!("CARGO_MANIFEST_DIR")).join("../stores");
        let programs = PathBuf::from(output(&mut Command::new(scripts.join("install"))).trim());
        let is_emulated = matches!(kind, "gcs" | "azure");
        let emulators = if is_emulated { output(&mut Command::new(scripts.join("emulators"))) } else { "/bin".into() };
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
            .env("PATH", format!("{}:/usr/bin:/bin:{}", emulators.trim(), programs.display()))
            .envs(variables.iter().copied())
            .env("STORE_KEY_ID", Self::KEY_ID)
            .env("STORE_SECRET", Self::SECRET);
        let server = command.stdin(Stdio::null()).spawn().expect("the store");
        let endpoint = format!("{}://127.0.0.1:{port}", if tls.is_some() { "https" } else { "http" });
        let endpoint = if kind == "azure" { format!("{endpoint}/{}", Self::ACCOUNT) } else { endpoint };
        let store = Self { server, command, programs, endpoint, directory };
        wait_for("the store", || store.directory.path().join("ready").exists());
        store
    }

    /// The key of a service account of Google, as JSON.
    #[must_use]
    pub fn service_account_key() -> String {
        let key = output(needs::program("openssl", "openssl").args(["genpkey", "-algorithm", "RSA"]));
        let account = serde_json::json!({
            "type": "service_account", "project_id": "backups", "private_key_id": "1", "private_key": key, "client_email": "etcd@backups.invalid",
        });
        format!("{account:#}\n")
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
