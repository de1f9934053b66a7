//! Measures how fast a member is, and how fast its cluster writes.
//!
//! A member's own metrics tell how long it takes since its start. A file on the host has the previous counters, so the values since
//! then are known too, and whether they have changed.

/// The counters of a member, and what they tell.
mod counters;
/// Histograms of metrics.
mod histogram;

use counters::Counters;
use etcd_cluster::connection::{Connection, Session};
use etcd_cluster::load::{self, LoadSize};
use etcd_errors::Failure;
use etcd_facts::perf::{Load, Perf};
use etcd_facts::{Context, Fact, Outcome, clock};
use etcd_os::files::{create_directories, parent, unwritten, write_public};
use nix::sys::statvfs::statvfs;
use serde::{Deserialize, Serialize};
use std::path::{Path, PathBuf};

/// The options.
#[derive(Debug, Deserialize)]
pub struct MemberPerfRequest {
    #[serde(flatten)]
    connection: Connection,
    mode: Mode,
    heartbeat_interval: u64,
    load: LoadSize,
    seconds: u64,
    state_file: PathBuf,
    data_dir: PathBuf,
}

/// The option `mode`.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
enum Mode {
    Passive,
    Active,
}

/// How fast a member is.
#[derive(Debug, Serialize)]
pub struct MemberPerfReport {
    perf: Fact<Perf>,
    /// How fast the cluster took the writes, if any were made.
    load: Option<Load>,
}

/// Does what the parameters ask for or, in check mode, predicts it.
pub fn run(params: MemberPerfRequest, context: &Context) -> Result<Outcome<MemberPerfReport>, Failure> {
    let session = Session::new(&params.connection)?;
    let mut warnings = Vec::new();
    let perf = measure(&session, &params, context.check_mode, &mut warnings);
    let active = params.mode == Mode::Active && perf.is_ok() && !context.check_mode;
    let load = if active { load::write(&session, params.load, params.seconds, free(&params.data_dir)) } else { None };
    let changed = load.as_ref().is_some_and(|load| load.writes > 0);
    // A member that is down is part of the result.
    let outcome = Outcome::of(changed, MemberPerfReport { perf: perf.into(), load });
    Ok(Outcome { warnings, ..outcome })
}

/// How fast the member at the session's first endpoint is, in comparison with the previous counters. Replaces those if there is
/// enough to compare. It writes no keys.
///
/// # Errors
///
/// Fails if the member does not answer.
pub fn measure(
    session: &Session,
    params: &MemberPerfRequest,
    check_mode: bool,
    warnings: &mut Vec<String>,
) -> Result<Perf, Failure> {
    let metrics = counters::excerpt(&load::metrics(session)?, clock::now().as_second());
    // A file that cannot be read is replaced, like a missing one.
    let previous = std::fs::read_to_string(&params.state_file).ok();
    let previous = previous.and_then(|previous| Counters::read(&previous).ok());
    let (perf, is_newer) = Counters::read(&metrics)?.compare(previous.as_ref(), params.heartbeat_interval);
    if is_newer && !check_mode {
        warnings.extend(keep(&params.state_file, &metrics).err().map(|failure| failure.msg));
    }
    Ok(perf)
}

/// How many bytes are free there; 0 if that is unknown.
fn free(directory: &Path) -> u64 {
    statvfs(directory).map_or(0, |room| room.blocks_available().saturating_mul(room.fragment_size()))
}

fn keep(path: &Path, metrics: &str) -> Result<(), Failure> {
    create_directories(parent(path), 0o777).map_err(|error| unwritten(path, error))?;
    write_public(path, metrics)
}
