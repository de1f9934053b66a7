//! Measures whether a host is ready for etcd.
//!
//! It runs on all hosts at the same time. Members may not exist yet, so it listens on their ports itself, and the hosts
//! try each other's ports until they connect. `etcd_plan` compares the results with what etcd needs.

/// The file systems.
mod disk;
/// Memory and open files.
mod limits;
/// Connections between the hosts.
mod network;

use etcd_errors::Failure;
use etcd_facts::{Context, Outcome, Preflight, clock};
use serde::{Deserialize, Serialize};
use std::path::PathBuf;
use std::time::{Duration, Instant};

/// The options.
#[derive(Debug, Deserialize)]
pub struct HostPreflightRequest {
    paths: Vec<PathBuf>,
    listen: Vec<String>,
    peers: Vec<String>,
    timeout: u64,
}

/// What the host has measured.
#[derive(Debug, Serialize)]
pub struct HostPreflightReport {
    etcd: Preflight,
}

/// How long other hosts can still connect after this one has connected to them.
const REMAIN: Duration = Duration::from_millis(500);

/// Does what the parameters ask for or, in check mode, predicts it.
pub fn run(params: HostPreflightRequest, _context: &Context) -> Result<Outcome<HostPreflightReport>, Failure> {
    network::listen(&params.listen);
    let connections = network::connect(&params.peers, Duration::from_secs(params.timeout));
    let connected = Instant::now();
    let unit = limits::unit();
    let measured = Preflight {
        disks: disk::measure(&params.paths),
        memory: limits::memory(&unit).into(),
        swap: limits::swap(&unit).into(),
        open_files: limits::open_files(&unit).into(),
        mtu: network::mtu(&params.listen).into(),
        clock: clock::now().as_second(),
        connections,
    };
    if measured.connections.iter().any(|connection| connection.ahead.is_some()) {
        std::thread::sleep(REMAIN.saturating_sub(connected.elapsed()));
    }
    Ok(Outcome::of(false, HostPreflightReport { etcd: measured }))
}
