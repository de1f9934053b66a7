//! Opens the sources that the options name, puts their keys back, and shapes the result.

use ansible_protocol::ResultValues;
use etcd_cluster::connection::Connection;
use etcd_errors::Failure;
use etcd_facts::changes::Changes;
use etcd_facts::{Context, KeySelection, Outcome};
use etcd_sources::ClusterSource;
use etcd_sources::PlainSource;
use etcd_sources::Source;
use etcd_sources::SourceSettings;
use etcd_sources::put_back::{Allowed, Mode, Past, PutBack, PutBackReport, Until};
use serde::Deserialize;
use std::path::{Path, PathBuf};

/// The parameters.
#[derive(Debug, Deserialize)]
pub struct KeysOptions {
    #[serde(flatten)]
    connection: Connection,
    #[serde(flatten)]
    selection: KeySelection,
    path: Option<PathBuf>,
    until_path: Option<PathBuf>,
    recorded: Vec<Changes>,
    origin: Option<String>,
    revision: Option<i64>,
    #[serde(flatten)]
    allowed: Allowed,
    show_values: bool,
    without_hash: bool,
    quota: u64,
    same_history: bool,
}

pub(crate) fn run(params: KeysOptions, context: &Context) -> Result<Outcome, Failure> {
    let KeysOptions { connection, selection, recorded, revision, allowed, show_values, quota, .. } = &params;
    let scope = etcd_sources::KeyScope::new(selection)?;
    if selection.is_unset() {
        return Err(Failure::invalid_option("prefix is empty: name the start of the keys to put back, such as /app/"));
    }
    if revision.is_some_and(|revision| revision < 1) {
        return Err(Failure::invalid_option("revision must be 1 or more"));
    }
    let origin = params.path.as_ref().map(|path| params.origin.clone().unwrap_or_else(|| path.display().to_string()));
    if let Some((path, origin)) = params.path.as_ref().zip(origin.as_ref()).filter(|_| params.same_history) {
        etcd_snapshots::origin::refuse_foreign(connection, path, origin)?;
    }

    let member_etcd = etcd_host::executable::etcd("etcd");
    let settings = SourceSettings { without_hash: params.without_hash, member_etcd, ..SourceSettings::default() };
    let scratch = std::env::temp_dir();
    let mut past =
        Past::read(params.source(params.path.as_deref(), *revision, &settings).as_mut(), origin, &scope, &scratch)?;
    if let Some(until) = selection.until_revision {
        past.check_until(until)?;
        let (_, keys) = params.source(params.until_path.as_deref(), Some(until), &settings).keys(&scope, &scratch)?;
        past.until = Some(Until { revision: until, keys, is_own: params.until_path.is_none() });
    }

    let put_back = PutBack {
        connection,
        scope: &scope,
        recorded,
        allowed: *allowed,
        show_values: *show_values,
        encryption: &[],
        quota: *quota,
        quota_remedy: etcd_host::supervisor::applying_quota,
    };
    let PutBackReport { lines, differences, changed, failure } =
        put_back.run(past, if context.check_mode { Mode::Predict } else { Mode::Write })?;
    match failure {
        Some(failure) => Err(failure.with("changed", changed).with("differences", differences).with("report", lines)),
        None => Ok(Outcome::new(changed).with("differences", differences).with("report", lines)),
    }
}

impl KeysOptions {
    /// A file, or without one the cluster itself.
    fn source<'a>(
        &'a self,
        path: Option<&Path>,
        revision: Option<i64>,
        settings: &'a SourceSettings,
    ) -> Box<dyn Source + 'a> {
        match path {
            Some(path) => Box::new(PlainSource::new(path, None, settings)),
            None => Box::new(ClusterSource { connection: self.connection.clone(), revision }),
        }
    }
}
