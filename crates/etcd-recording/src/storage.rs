//! The work of the module `etcd_storage`: what it does with snapshots in stores, and the same for recordings.

/// Carries files of a recording from a host to the controller.
mod archive;
/// Summarizes the timelines in a place.
mod listing;
/// The members of cluster IDs.
mod members;
/// The states that read a part of a timeline.
mod reading;

use ansible_protocol::{Context, Failure, Outcome};
use etcd_snapshots::stores;
use serde::Deserialize;
use std::path::{Path, PathBuf};

/// The parameters, with a variant for each `state`.
#[derive(Debug, Deserialize)]
#[serde(tag = "state", rename_all = "snake_case")]
pub enum Params {
    /// The snapshots and timelines that a member's host reaches, except in buckets.
    Listed(stores::Search),
    /// Those in buckets.
    BucketsListed(stores::Search),
    /// The size and the SHA-256 of a file.
    Hashed {
        /// The file.
        src: PathBuf,
    },
    /// A file from an SSH destination.
    Retrieved(stores::Retrieve),
    /// A snapshot as etcdutl reads it.
    Unpacked(stores::Unpack),
    /// The files of a part of a timeline, in one archive.
    Gathered(reading::Request),
    /// A snapshot of a time or a revision.
    Rebuilt(reading::Request),
    /// What happened to keys.
    Scanned(reading::Request),
}

/// Does what the parameters ask for or, in check mode, predicts it.
///
/// # Errors
///
/// The failure to report.
pub fn run(params: Params, context: &Context) -> Result<Outcome, Failure> {
    match params {
        Params::Listed(search) => Ok(listing::with_timelines(&search, search.on_host()?)),
        Params::BucketsListed(search) => Ok(listing::with_timelines(&search, search.in_buckets()?)),
        Params::Hashed { src } => hashed(&src, false),
        Params::Retrieved(request) => request.run(context),
        Params::Unpacked(request) => request.run(context),
        Params::Gathered(_) | Params::Rebuilt(_) if context.check_mode => Ok(Outcome::new(true)),
        Params::Gathered(request) => hashed(request.gather()?, true),
        Params::Rebuilt(request) => request.rebuild(),
        Params::Scanned(request) => request.scan(),
    }
}

fn hashed(path: &Path, changed: bool) -> Result<Outcome, Failure> {
    let found = stores::digest(path).map_err(|error| Failure::io(format_args!("read {}", path.display()), error))?;
    Ok(Outcome::new(changed).with("size", found.size).with("sha256", found.sha256))
}
