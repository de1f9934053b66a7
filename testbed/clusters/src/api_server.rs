//! A real kube-apiserver on loopback, without nodes, and with kubectl as its client.

use crate::{Cluster, Pki, free_port, needs, process, wait_for};
use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use tempfile::TempDir;

const TOKEN: &str = "administrator";

/// It encrypts only a custom resource, so that all built-in kinds stay readable.
const ENCRYPTION: &str = "
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
  - resources: [vaults.example.com]
    providers: [{aescbc: {keys: [{name: key1, secret: MDEyMzQ1Njc4OWFiY2RlZg==}]}}]
";

/// It ends when this is dropped.
pub struct ApiServer {
    server: Child,
    controllers: Option<Child>,
    programs: PathBuf,
    port: u16,
    directory: TempDir,
}

impl ApiServer {
    /// Starts one on a cluster without TLS, and waits until it is ready.
    ///
    /// # Panics
    ///
    /// When the test's set has no Kubernetes, or it cannot be installed, or does not start.
    #[must_use]
    pub fn start(etcd: &Cluster) -> Self {
        Self::start_encrypting(etcd, ENCRYPTION)
    }

    /// Like [`Self::start`], with this `EncryptionConfiguration`.
    #[must_use]
    pub fn start_encrypting(etcd: &Cluster, encryption: &str) -> Self {
        needs::require_others("Kubernetes", "end its name with _with_kubernetes");
        let installed = Command::new(Path::new(env!("CARGO_MANIFEST_DIR")).join("../kubernetes"))
            .output()
            .expect("install Kubernetes");
        assert!(installed.status.success(), "{}", String::from_utf8_lossy(&installed.stderr));
        let programs = PathBuf::from(String::from_utf8_lossy(&installed.stdout).trim());

        let (directory, port) = (tempfile::tempdir().expect("a directory"), free_port());
        let files = Pki::create(&directory.path().join("pki"), "kubernetes").server();
        std::fs::write(directory.path().join("tokens"), format!("{TOKEN},admin,1,system:masters\n")).expect("a token");
        std::fs::write(directory.path().join("encryption"), encryption).expect("a key");

        let mut command = process::mortal(&programs.join("kube-apiserver"));
        command.current_dir(&directory).stderr(File::create(directory.path().join("log")).expect("a log"));
        command.args([format!("--etcd-servers={}", etcd.endpoints().join(",")), format!("--secure-port={port}")]);
        command.args(["--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none"]);
        command.args([
            "--token-auth-file=tokens",
            "--encryption-provider-config=encryption",
            "--service-cluster-ip-range=10.96.0.0/24",
        ]);
        command.args(["--service-account-issuer=test", "--disable-admission-plugins=ServiceAccount"]);
        // Some kinds are stored in a version that is not served by default.
        command.arg("--runtime-config=api/all=true");
        command.arg("--tls-cert-file").arg(&files.cert).arg("--service-account-key-file").arg(&files.cert);
        command.arg("--tls-private-key-file").arg(&files.key).arg("--service-account-signing-key-file").arg(&files.key);

        let mut server = Self {
            server: process::spawn(command).expect("kube-apiserver"),
            controllers: None,
            programs,
            port,
            directory,
        };
        wait_for("the API server", || {
            let log = || std::fs::read_to_string(server.directory.path().join("log")).unwrap_or_default();
            assert!(
                server.server.try_wait().is_ok_and(|status| status.is_none()),
                "kube-apiserver has ended: {}",
                log()
            );
            server.kubectl().args(["get", "--raw", "/readyz"]).output().is_ok_and(|output| output.status.success())
        });
        server
    }

    /// Starts the controllers of Kubernetes. They create pods, which no node runs.
    ///
    /// # Panics
    ///
    /// When they cannot be started.
    pub fn start_controllers(&mut self) {
        let cluster = format!("{{server: 'https://127.0.0.1:{}', insecure-skip-tls-verify: true}}", self.port);
        let kubeconfig = format!(
            "{{clusters: [{{name: a, cluster: {cluster}}}], users: [{{name: a, user: {{token: {TOKEN}}}}}], \
             contexts: [{{name: a, context: {{cluster: a, user: a}}}}], current-context: a}}"
        );
        std::fs::write(self.directory.path().join("kubeconfig"), format!("---\n{kubeconfig}")).expect("a kubeconfig");

        let mut command = process::mortal(&self.programs.join("kube-controller-manager"));
        command
            .current_dir(&self.directory)
            .stderr(File::create(self.directory.path().join("controllers")).expect("a log"));
        command.args([
            "--kubeconfig=kubeconfig",
            "--secure-port=0",
            "--leader-elect=false",
            "--flex-volume-plugin-dir=plugins",
        ]);
        command.arg("--controllers=namespace,deployment,replicaset,job,garbagecollector,endpoint,endpointslice,serviceaccount,root-ca-cert-publisher");
        self.controllers = Some(process::spawn(command).expect("kube-controller-manager"));
    }

    /// kubectl, as an administrator.
    #[must_use]
    pub fn kubectl(&self) -> Command {
        let mut command = Command::new(self.programs.join("kubectl"));
        command.env_clear().env("HOME", self.directory.path()).arg(format!("--server=https://127.0.0.1:{}", self.port));
        command.args(["--token", TOKEN, "--insecure-skip-tls-verify"]);
        command
    }
}

impl Drop for ApiServer {
    fn drop(&mut self) {
        for process in self.controllers.iter_mut().chain([&mut self.server]) {
            // It may have ended already.
            let _ = process.kill().and_then(|()| process.wait());
        }
    }
}
