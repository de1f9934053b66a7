//! A snapshot that was taken.

use etcd_snapshots::series::Series;
use std::path::Path;
use std::time::Instant;

/// Marks failures because of damaged snapshots.
pub(crate) const DAMAGED: &str = "damaged";

/// A verified snapshot in the directory, with what its copies need.
pub(crate) struct Taken<'a> {
    pub(crate) series: Series,
    pub(crate) path: &'a Path,
    pub(crate) name: &'a str,
    pub(crate) size: u64,
    pub(crate) sha256: &'a str,
    /// When all copies must be done.
    pub(crate) until: Instant,
}
