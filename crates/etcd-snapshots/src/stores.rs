//! Copies of snapshots away from their members: compressed and encrypted, in object stores and on other hosts.

/// A client of an object store.
mod bucket;
/// The option `copy_to`.
mod copy_to;
/// The keys for object stores.
mod credentials;
/// Directories on this host and on others.
mod directory;
/// Finds snapshots by their names.
mod index;
/// Lists buckets.
mod listing;
/// Compresses and encrypts.
mod pack;
/// Gets copies back from other hosts.
mod retrieve;
/// Scripts on other hosts.
pub mod ssh;
/// Connections to object stores, and retries.
mod transport;
/// The reverse of packing.
mod unpack;
/// Streams a snapshot into a bucket.
mod upload;
/// Buckets that keep what is deleted.
mod versioning;

use ansible_protocol::{Context, Failure, Outcome};
pub use bucket::Client;
pub use copy_to::read_destinations;
pub use credentials::Credentials;
pub use directory::{check_mounted, in_directory, over_ssh};
pub use pack::{Digest, check_recipients, digest, fingerprint, pack, pack_stream};
use serde::Deserialize;
use std::path::PathBuf;
pub use unpack::{Unpacking, layers};

/// The parameters, with a variant for each `state`.
#[derive(Debug, Deserialize)]
#[serde(tag = "state", rename_all = "snake_case")]
pub enum Params {
    /// The snapshots that a member's host reaches, except in buckets.
    Listed(index::Request),
    /// Those in buckets.
    BucketsListed(index::Request),
    /// The size and the SHA-256 of a file.
    Hashed {
        /// The file.
        src: PathBuf,
    },
    /// A file from an SSH destination.
    Retrieved(retrieve::Request),
    /// A snapshot as etcdutl reads it.
    Unpacked(unpack::Request),
}

/// Does what the parameters ask for or, in check mode, predicts it.
///
/// # Errors
///
/// The failure to report.
pub fn run(params: Params, context: &Context) -> Result<Outcome, Failure> {
    match params {
        Params::Listed(request) => Ok(Outcome::new(false).with("etcd", request.on_host()?)),
        Params::BucketsListed(request) => Ok(Outcome::new(false).with("etcd", request.in_buckets()?)),
        Params::Hashed { src } => {
            let found = digest(&src).map_err(|error| Failure::io(format_args!("read {}", src.display()), error))?;
            Ok(Outcome::new(false).with("size", found.size).with("sha256", found.sha256))
        }
        Params::Retrieved(request) => request.run(context),
        Params::Unpacked(request) => request.run(context),
    }
}
