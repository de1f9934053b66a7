//! What a running etcd of any installer was started with, and how its host connects to it.

use crate::facts::RunningEtcd;
use etcd_cluster::client::MemberClient;
use etcd_cluster::connection::{Connection, Session};
use etcd_config::file;
use etcd_config::flags::{self, SECTIONS};
use etcd_errors::{ErrorKind, Failure};
use etcd_facts::{Instance, Object};
use std::path::{Path, PathBuf};

/// The values of `log-outputs` that are no files.
const STREAMS: [&str; 4] = ["default", "stderr", "stdout", "systemd/journal"];

/// Its configuration file, or else its flags and variables as keys of such a file.
///
/// # Errors
///
/// Fails if that file cannot be read.
pub fn given(running: &RunningEtcd) -> Result<Object, Failure> {
    let RunningEtcd { process, environment, config, .. } = running;
    let Some(text) = config.clone() else {
        return Ok(flags::of_command(process.command.get(1..).unwrap_or_default(), environment));
    };
    text.and_then(|text| file::parse(&text).map_err(|error| error.to_string()))
        .map_err(|problem| Failure::io(format!("read the configuration file of process {}", process.pid), problem))
}

/// The certificate that this process shows to clients.
#[must_use]
pub fn cert_file(pid: u32) -> Option<PathBuf> {
    let [for_clients, _] = SECTIONS;
    let running = crate::facts::running().ok()?.into_iter().find(|running| running.process.pid == pid)?;
    Some(running.directory.join(given(&running).ok()?.get(for_clients)?["cert-file"].as_str()?))
}

/// Paths may start at the working directory of the process.
pub fn make_absolute(config: &mut Object, directory: &Path) {
    for (key, value) in config {
        if let Some(section) = value.as_object_mut() {
            make_absolute(section, directory);
        } else if let Some(path) = value.as_str().filter(|_| key.ends_with("-file") || key == "wal-dir") {
            *value = directory.join(path).display().to_string().into();
        } else if let Some(outputs) = value.as_array_mut().filter(|_| key == "log-outputs") {
            for output in outputs {
                if let Some(path) = output.as_str().filter(|name| !STREAMS.contains(name) && !name.contains("://")) {
                    *output = directory.join(path).display().to_string().into();
                }
            }
        }
    }
}

/// Connects with the member's certificate for clients or, if that is rejected, with the one for peers.
///
/// # Errors
///
/// Fails if neither works.
pub async fn connect(instance: &mut Instance) -> Result<(Session, MemberClient), Failure> {
    let [for_clients, for_peers] = SECTIONS;
    let failure = match connect_with(instance, for_clients).await {
        Err(failure) if failure.kind == ErrorKind::Tls && path(instance, for_peers, "cert-file").is_some() => failure,
        result => return result,
    };
    let connected = connect_with(instance, for_peers).await.map_err(|_| failure)?;
    instance.access.peer_certificate = true;
    Ok(connected)
}

async fn connect_with(instance: &Instance, section: &str) -> Result<(Session, MemberClient), Failure> {
    let [for_clients, _] = SECTIONS;
    let ca = SECTIONS.iter().find_map(|section| path(instance, section, "trusted-ca-file"));
    let session = Session::new(&Connection {
        endpoints: endpoints(instance),
        ca_cert: ca.or_else(|| path(instance, for_clients, "cert-file")),
        client_cert: path(instance, section, "cert-file"),
        client_key: path(instance, section, "key-file"),
        timeout: 20,
        dial_timeout: 3,
        ..Connection::default()
    })?;
    let client = session.connect_any().await?;
    Ok((session, client))
}

fn path(instance: &Instance, section: &str, key: &str) -> Option<PathBuf> {
    instance.text(&format!("{section}/{key}")).map(PathBuf::from)
}

/// The URLs that it advertises, without those of Unix sockets.
fn endpoints(instance: &Instance) -> Vec<String> {
    let urls = instance.urls("advertise-client-urls").into_iter().filter(|url| url.starts_with("http"));
    // No certificate has that address.
    let mut endpoints: Vec<String> = urls.map(|url| url.replace("//0.0.0.0:", "//127.0.0.1:")).collect();
    endpoints.extend(endpoints.is_empty().then(|| "http://localhost:2379".to_owned()));
    endpoints
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_log_is_found_from_the_working_directory() {
        let mut config = Object::from_iter([("log-outputs".to_owned(), json!(["stderr", "kv.log", "/var/log/kv"]))]);
        make_absolute(&mut config, Path::new("/srv"));
        assert_eq!(config["log-outputs"], json!(["stderr", "/srv/kv.log", "/var/log/kv"]));
    }
}
