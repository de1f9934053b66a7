//! Whether API servers report that they are ready.

use super::Node;
use crate::consumers::probe;
use etcd_errors::{Failure, Fault};
use etcd_host::kubernetes::{Component, Manifests, ServerArguments, logs};
use etcd_http::address;
use etcd_os::wait::{Wait, nothing_pending};
use itertools::Itertools;
use std::net::{IpAddr, Ipv4Addr};
use std::path::PathBuf;
use std::time::Duration;

/// How long the server of another node may take to answer that it is ready. An election of etcd interrupts that briefly.
const PATIENCE: Duration = Duration::from_secs(10);

pub(super) fn wait(node: &Node, timeout: u64) -> Result<(), Failure> {
    let trouble = || node.arguments().map(|server| ask(&server.unwrap_or_default()).err());
    let cause = Wait::timeout(Duration::from_secs(timeout)).block_until(trouble, nothing_pending)?;
    cause.map_or(Ok(()), |cause| {
        let msg = format!("the API server is not ready after {timeout} s ({cause}): see {}", log(node));
        Err(Failure::new(Fault::Timeout, msg))
    })
}

/// Why the API servers at these addresses are not ready, if they have the settings of this host's static pod. Empty without such a pod.
#[must_use]
pub fn unready_at(hosts: &[String]) -> Vec<String> {
    let manifests = Manifests::read();
    let Some(pod) = manifests.of(Component::KubeApiserver) else { return Vec::new() };
    Wait::timeout(PATIENCE)
        .block_until(|| hosts.iter().filter_map(|host| ask_at(host, &pod.arguments).err()).collect(), Vec::is_empty)
}

fn ask(server: &ServerArguments) -> Result<(), String> {
    let bound = server.flag("bind-address").and_then(|address| address.parse::<IpAddr>().ok());
    let host = bound.filter(|address| !address.is_unspecified()).unwrap_or(Ipv4Addr::LOCALHOST.into());
    ask_at(&host.to_string(), server)
}

fn ask_at(host: &str, server: &ServerArguments) -> Result<(), String> {
    let port = server.flag("secure-port").and_then(|port| port.parse().ok()).unwrap_or(6443);
    let url = format!("{}/readyz", address::join("https", host, port));
    let answer = match probe::request(&url, None) {
        Ok(answer) if matches!(answer.status, 401 | 403) => probe::request(&url, certificate(server).as_ref()),
        answer => answer,
    };
    let answer = answer.map_err(|error| format!("{url}: {error}"))?;
    if answer.is_ok {
        return Ok(());
    }
    let body = String::from_utf8_lossy(&answer.body);
    let failed = body.lines().filter_map(|line| line.strip_prefix("[-]")?.split(':').next());
    Err(format!("{url} answers {}", std::iter::once(answer.status_line.as_str()).chain(failed).join(", ")))
}

/// For a server without anonymous requests. Any user may ask, also the one as which it connects to kubelets.
fn certificate(server: &ServerArguments) -> Option<[PathBuf; 3]> {
    let flags = ["client-ca-file", "kubelet-client-certificate", "kubelet-client-key"];
    flags.iter().filter_map(|flag| server.files(flag).pop()).collect_array()
}

fn log(node: &Node) -> String {
    match (node.units.api_server(), logs::of(Component::KubeApiserver).first()) {
        (Some(unit), _) => format!("journalctl -u {unit}"),
        (None, Some(log)) => format!("{} and journalctl -u kubelet", log.0.display()),
        (None, None) => "journalctl -u kubelet".to_owned(),
    }
}
