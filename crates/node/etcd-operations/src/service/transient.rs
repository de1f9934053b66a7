//! A run of etcd with the member's data and a temporary copy of its configuration, while the member is stopped.

use crate::service::params::Service;
use etcd_cluster::connection::{Connection, Session};
use etcd_config::{file, flags};
use etcd_errors::{Failure, Fault, refused};
use etcd_facts::Object;
use etcd_host::supervisor::SupervisedState;
use etcd_local::beside::{self, ScratchServer};
use etcd_os::log::Logged;
use etcd_os::wait::Wait;
use etcd_os::{files, programs};
use etcd_pki::throwaway::{self, CERTIFICATE, KEY};
use serde_json::json;
use std::ffi::OsStr;
use std::fs::DirBuilder;
use std::os::unix::fs::{DirBuilderExt, MetadataExt};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// etcd, which listens for clients only on loopback, and only for a new certificate of root.
/// When this is dropped, etcd is stopped, and that certificate and the copy are deleted.
pub(super) struct TemporaryEtcd {
    directory: PathBuf,
    etcd: ScratchServer,
    /// Its client URL.
    url: String,
}

impl TemporaryEtcd {
    /// Starts `etcd` as the owner of the data. `purpose` distinguishes the directory of the copy. `change` changes the
    /// configuration in it, and may use the port, which is free on loopback.
    pub(super) fn start(
        service: &Service<'_>,
        etcd: &Path,
        purpose: &str,
        change: impl FnOnce(&mut Object, u16),
    ) -> Result<Self, Failure> {
        let directory = service.files.runtime_dir.with_extension(purpose);
        let io = |what: String| move |error: std::io::Error| Failure::io(&what, error);
        // The directory of an interrupted run.
        if directory.exists() {
            std::fs::remove_dir_all(&directory).map_err(io(format!("remove {}", directory.display())))?;
        }
        let mut config = configuration(service, etcd)?;
        let [client, other] = beside::free_ports().map_err(io("find a free port".into()))?;
        let url = listen_locally(&mut config, client);
        let (certificate, key) = (directory.join(CERTIFICATE), directory.join(KEY));
        let security = json!({ "cert-file": certificate, "key-file": key, "trusted-ca-file": certificate, "client-cert-auth": true });
        config.insert("client-transport-security".into(), security);
        change(&mut config, other);

        let of_data = std::fs::metadata(service.data_dir.join("member"))
            .or_else(|_| service.data_dir.metadata())
            .map_err(io(format!("read {}", service.data_dir.display())))?;
        let user = service.supervisor.owner();
        let owner = user.unwrap_or((of_data.uid(), of_data.gid()));
        let copies = user.map(|user| peer_files(&mut config, &directory, user)).unwrap_or_default();
        let text = file::to_yaml(&config)
            .map_err(|error| Failure::new(Fault::Io, format!("the configuration cannot be written: {error}")))?;
        let file =
            write_config(&directory, &text, &copies, owner).map_err(io(format!("write to {}", directory.display())))?;
        throwaway::write(&directory, "root", Some(owner)).map_err(io("create a temporary certificate".into()))?;
        let arguments = [OsStr::new("--config-file"), file.as_os_str()];
        let etcd = ScratchServer::start(etcd, arguments, Path::new("/"), Some(owner))?;
        Ok(Self { directory, etcd, url })
    }

    /// Repeats an attempt until it succeeds. If etcd exits or the time is over, returns the last failure with etcd's log.
    pub(super) async fn until_ok<T>(
        &mut self,
        session: &Session,
        attempt: impl AsyncFnMut() -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        let wait = Wait::deadline(session.deadline()).every(Duration::from_millis(100));
        let result = wait.until(attempt, |result| result.is_ok() || self.etcd.ended().is_some()).await;

        result.map_err(|failure| match self.etcd.complaint() {
            Some(complaint) => Failure { msg: format!("{}; its log says: {complaint}", failure.msg), ..failure },
            None => failure,
        })
    }

    /// A connection with this process as its only endpoint.
    pub(super) fn connection(&self, service: &Service<'_>) -> Connection {
        service.connection.for_scratch_server(&self.url, self.directory.join(CERTIFICATE), self.directory.join(KEY))
    }
}

impl Drop for TemporaryEtcd {
    fn drop(&mut self) {
        self.etcd.stop();
        let _ = std::fs::remove_dir_all(&self.directory);
    }
}

/// Refuses a run beside the member's own process.
pub(super) fn refuse_running(state: &SupervisedState) -> Result<(), Failure> {
    if state.may_run() {
        return Err(
            refused!(StillRunning; "{} is {}: stop it first, with state=stopped", state.header(), state.status),
        );
    }
    Ok(())
}

/// The member's settings, as keys of a configuration file for this etcd.
fn configuration(service: &Service<'_>, etcd: &Path) -> Result<Object, Failure> {
    if let Some(settings) = service.supervisor.settings(&service.data_dir)? {
        let mut config = flags::split(etcd_local::executable::etcd_version(etcd), &settings).0;
        // A failure quotes what it has written to stderr.
        config.remove("log-outputs");
        return Ok(config);
    }

    let path = service.files.config_file.display();
    let text = std::fs::read_to_string(&service.files.config_file)
        .map_err(|error| Failure::io(format_args!("read {path}"), error))?;
    file::parse(&text).map_err(|error| refused!(MemberNotSetUp; "{path}: {error}"))
}

/// Replaces the files for peers with paths in the directory, and returns each with its content. The user of another installer's unit
/// may read the originals only through a supplementary group, which this process does not get.
fn peer_files(config: &mut Object, directory: &Path, user: (u32, u32)) -> Vec<(PathBuf, Vec<u8>)> {
    let [_, for_peers] = flags::SECTIONS;
    let section = config.get_mut(for_peers).and_then(|section| section.as_object_mut());

    let mut copies = Vec::new();
    for (key, value) in section.into_iter().flatten().filter(|(key, _)| key.ends_with("-file")) {
        // etcd reports one that cannot be read, unless it does not need it.
        if let Some(content) = value.as_str().and_then(|path| read_as(user, path)) {
            let copy = directory.join(format!("peer-{key}"));
            *value = json!(copy);
            copies.push((copy, content));
        }
    }
    copies
}

/// Not as root, because that user may be able to change the settings that name the file.
fn read_as((user, group): (u32, u32), path: &str) -> Option<Vec<u8>> {
    let ids = [format!("--reuid={user}"), format!("--regid={group}")];
    let output =
        programs::command("setpriv").args(ids).args(["--init-groups", "cat", "--", path]).logged().output().ok()?;
    output.status.success().then_some(output.stdout)
}

/// Lets etcd listen for clients only on loopback, and returns the URL.
fn listen_locally(config: &mut Object, port: u16) -> String {
    let url = format!("https://127.0.0.1:{port}");
    config.insert("listen-client-urls".into(), json!(url));
    config.remove("listen-metrics-urls");
    config.remove("listen-client-http-urls");
    url
}

/// Creates a directory with the configuration, which may contain secrets, so only etcd and root have access.
fn write_config(
    directory: &Path,
    text: &str,
    copies: &[(PathBuf, Vec<u8>)],
    owner: (u32, u32),
) -> std::io::Result<PathBuf> {
    let file = directory.join("etcd.conf");
    DirBuilder::new().recursive(true).mode(0o700).create(directory)?;
    for (path, content) in copies {
        files::create_atomic(path, content, Some(owner), 0o600)?;
    }
    beside::write_config(&file, text, owner)?;
    Ok(file)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_users_cannot_read_the_copy() {
        let parent = tempfile::tempdir().unwrap();
        let directory = parent.path().join("etcd.alone");
        let owner = std::fs::metadata(parent.path()).unwrap();
        let file = write_config(&directory, "name: x\n", &[], (owner.uid(), owner.gid())).unwrap();
        assert_eq!(std::fs::read_to_string(&file).unwrap(), "name: x\n");
        let mode = |path: &Path| std::fs::metadata(path).unwrap().mode() & 0o7777;
        assert_eq!((mode(&directory), mode(&file)), (0o700, 0o600));
        // Existing files are not overwritten.
        assert!(write_config(&directory, "", &[], (owner.uid(), owner.gid())).is_err());
    }

    #[test]
    fn clients_reach_it_only_on_loopback() {
        let mut config = file::parse(
            "name: etcd-1\nlisten-client-urls: https://10.0.0.1:2379,https://127.0.0.1:2379\nlisten-peer-urls: https://10.0.0.1:2380\n\
             listen-metrics-urls: http://0.0.0.0:2381\nlisten-client-http-urls: http://10.0.0.1:2378\nadvertise-client-urls: https://10.0.0.1:2379\n",
        )
        .unwrap();
        assert_eq!(listen_locally(&mut config, 1), "https://127.0.0.1:1");
        let wanted = file::parse(
            "name: etcd-1\nlisten-client-urls: https://127.0.0.1:1\nlisten-peer-urls: https://10.0.0.1:2380\n\
             advertise-client-urls: https://10.0.0.1:2379\n",
        )
        .unwrap();
        assert_eq!(config, wanted);
    }
}
