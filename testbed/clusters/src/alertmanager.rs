//! Debian's Alertmanager on loopback.

use crate::{free_port, process, program, wait_for};
use std::net::TcpStream;
use std::path::Path;
use std::process::{Child, Stdio};
use tempfile::TempDir;

/// A server that passes each alert, and its end, to a webhook at once. It ends when it is dropped.
pub struct Alertmanager {
    process: Child,
    address: String,
    _directory: TempDir,
}

impl Alertmanager {
    /// Starts it without peers.
    ///
    /// # Panics
    ///
    /// If it does not start.
    #[must_use]
    pub fn start(webhook: &str) -> Self {
        let directory = tempfile::tempdir().expect("a directory for Alertmanager");
        let config = format!(
            "route: {{receiver: all, group_by: ['...'], group_wait: 0s, group_interval: 1s}}\n\
             receivers: [{{name: all, webhook_configs: [{{url: '{webhook}'}}]}}]\n"
        );
        std::fs::write(directory.path().join("config.yml"), config).expect("the configuration of Alertmanager");

        let address = format!("127.0.0.1:{}", free_port());
        let installed = program("prometheus-alertmanager", "prometheus-alertmanager");
        let mut command = process::mortal(Path::new(installed.get_program()));
        command.current_dir(&directory).env_clear().stderr(Stdio::null());
        command.args([
            "--config.file=config.yml",
            "--storage.path=.",
            "--cluster.listen-address=",
            "--web.listen-address",
            &address,
        ]);

        let server =
            Self { process: process::spawn(command).expect("Alertmanager starts"), address, _directory: directory };
        wait_for("Alertmanager", || TcpStream::connect(&server.address).is_ok());
        server
    }

    /// Its URL.
    #[must_use]
    pub fn url(&self) -> String {
        format!("http://{}", self.address)
    }
}

impl Drop for Alertmanager {
    fn drop(&mut self) {
        // It may have ended already.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}
