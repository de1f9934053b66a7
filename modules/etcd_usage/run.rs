//! Reads what fills the database of a snapshot file, or of a member.

use ansible_protocol::ResultValues;
use etcd_cluster::connection::Connection;
use etcd_errors::Failure;
use etcd_facts::{Context, Outcome};
use etcd_sources::ClusterSource;
use etcd_sources::PlainSource;
use etcd_sources::Source;
use etcd_sources::SourceSettings;
use serde::Deserialize;
use std::path::PathBuf;

/// The parameters.
#[derive(Debug, Deserialize)]
pub struct UsageOptions {
    #[serde(flatten)]
    connection: Connection,
    path: Option<PathBuf>,
    origin: Option<String>,
    without_hash: bool,
    scratch_dir: PathBuf,
    top: i64,
}

/// Reads the database, also in check mode.
pub(crate) fn run(params: UsageOptions, _: &Context) -> Result<Outcome, Failure> {
    let Ok(top @ 1..) = usize::try_from(params.top) else {
        return Err(Failure::invalid_option(format!("top must be 1 or more, got {}", params.top)));
    };

    let settings = SourceSettings { without_hash: params.without_hash, ..SourceSettings::default() };
    let source: &mut dyn Source = match &params.path {
        Some(path) => &mut PlainSource::new(path, params.origin.as_deref(), &settings),
        None => &mut ClusterSource { connection: params.connection.clone(), revision: None },
    };
    Ok(Outcome::new(false).with("etcd", source.usage(top, &params.scratch_dir)?))
}
