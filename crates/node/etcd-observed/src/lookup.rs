//! What the inventory leaves to a host: the addresses of host names, and root's password.

use etcd_config::{catalogue, file};
use etcd_errors::Failure;
use etcd_facts::{Lookup, PASSWORD_FILE};
use etcd_host::facts;
use etcd_os::log::Logged;
use etcd_os::{files, programs};
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, ToSocketAddrs};
use std::path::PathBuf;

/// The parameters.
#[derive(Debug, Deserialize)]
pub struct LookupRequest {
    names: Vec<String>,
    config_file: PathBuf,
    /// Whether the caller wants root's password too.
    pub password: bool,
}

/// Resolves the names, and reads the addresses and the configured members of this host.
///
/// # Errors
///
/// Fails if the host's addresses cannot be read.
pub fn observe(params: &LookupRequest) -> Result<Lookup, Failure> {
    let addresses =
        facts::addresses::observe().map_err(|error| Failure::io("read the addresses of the host", error))?;
    // At the same time, because a name server may take seconds for each name that it does not know.
    let names = std::thread::scope(|scope| {
        let threads: Vec<_> = params.names.iter().map(|name| scope.spawn(|| (name.clone(), resolve(name)))).collect();
        threads.into_iter().filter_map(|thread| thread.join().ok()).collect()
    });
    let config = files::read_parsed(&params.config_file, file::parse).ok().flatten().unwrap_or_default();
    let members = config.get("initial-cluster").and_then(|members| members.as_str()).map(catalogue::pairs);
    Ok(Lookup { addresses, names, members: BTreeMap::from_iter(members.unwrap_or_default()) })
}

/// Root's password as this host has it.
#[must_use]
pub fn root_password() -> Option<String> {
    let text = std::fs::read_to_string(PASSWORD_FILE).ok()?;
    Some(text.trim_end().to_owned()).filter(|password| !password.is_empty())
}

/// With the host's own resolver, because that of a static executable ignores `nsswitch.conf`.
fn resolve(name: &str) -> Vec<IpAddr> {
    let found: BTreeSet<IpAddr> = match programs::command("getent").args(["ahosts", "--", name]).logged().output() {
        Ok(output) => {
            let lines = String::from_utf8_lossy(&output.stdout).into_owned();
            lines.lines().filter_map(|line| line.split_whitespace().next()?.parse().ok()).collect()
        }
        Err(_) => (name, 0).to_socket_addrs().into_iter().flatten().map(|socket| socket.ip()).collect(),
    };
    found.into_iter().collect()
}
