//! Waits until the API server of a host reports that it is ready.

use super::Node;
use crate::probe;
use ansible_protocol::{Failure, Fault};
use etcd_host::kubernetes::{Arguments, Component, logs};
use etcd_http::address;
use itertools::Itertools;
use std::net::{IpAddr, Ipv4Addr};
use std::path::PathBuf;
use std::time::{Duration, Instant};

const POLL: Duration = Duration::from_millis(500);

pub(super) fn wait(node: &Node, timeout: u64) -> Result<(), Failure> {
    let deadline = Instant::now() + Duration::from_secs(timeout);
    loop {
        let Err(cause) = ask(&node.arguments()?.unwrap_or_default()) else { return Ok(()) };
        if Instant::now() >= deadline {
            let msg = format!("the API server is not ready after {timeout} s ({cause}): see {}", log(node));
            return Err(Failure::new(Fault::Timeout, msg));
        }
        std::thread::sleep(POLL);
    }
}

fn ask(server: &Arguments) -> Result<(), String> {
    let bound = server.flag("bind-address").and_then(|address| address.parse::<IpAddr>().ok());
    let host = bound.filter(|address| !address.is_unspecified()).unwrap_or(Ipv4Addr::LOCALHOST.into());
    let port = server.flag("secure-port").and_then(|port| port.parse().ok()).unwrap_or(6443);
    let url = format!("{}/readyz", address::join("https", &host.to_string(), port));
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
fn certificate(server: &Arguments) -> Option<[PathBuf; 3]> {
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
