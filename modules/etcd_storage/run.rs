//! Chooses the operation for a `state`, and shapes its result.

use ansible_protocol::ResultValues;
use etcd_errors::Failure;
use etcd_facts::backup::Index;
use etcd_facts::location::Location;
use etcd_facts::{Context, Outcome};
use etcd_host::{executable, supervisor};
use etcd_snapshots::file_name::FileContent;
use etcd_sources::{Scan, Search, SourceRequest};
use serde::Deserialize;
use serde_json::json;
use std::path::{Path, PathBuf};

/// The parameters, with a variant for each `state`. An alias names one kind of source.
#[derive(Debug, Deserialize)]
#[serde(tag = "state", rename_all = "snake_case")]
pub enum StorageOptions {
    Listed(Search),
    BucketsListed(Search),
    Hashed {
        src: PathBuf,
    },
    Located {
        source: Location,
    },
    #[serde(alias = "retrieved", alias = "gathered")]
    Exported(SourceRequest),
    #[serde(alias = "unpacked", alias = "rebuilt")]
    Saved(SourceRequest),
    Scanned(SourceRequest),
}

pub(crate) fn run(params: StorageOptions, context: &Context) -> Result<Outcome, Failure> {
    if let StorageOptions::Saved(request) = &params {
        FileContent::Snapshot.check_name(&request.dest)?;
    }
    match params {
        StorageOptions::Listed(search) => search.on_host(supervisor::of_host().supervised().is_some()).map(listed),
        StorageOptions::BucketsListed(search) => search.in_buckets().map(listed),
        StorageOptions::Hashed { src } => hashed(&src, false),
        StorageOptions::Located { source } => Ok(Outcome::new(false)
            .with("file", json!({ "host": source.host, "path": source.path, "origin": source.origin() }))),
        StorageOptions::Exported(_) | StorageOptions::Saved(_) if context.check_mode => Ok(Outcome::new(true)),
        StorageOptions::Exported(request) => {
            let path = request.export()?;
            Ok(hashed(&path, path == request.dest)?.with("path", path))
        }
        StorageOptions::Saved(request) => save(&request),
        StorageOptions::Scanned(request) => scan(request),
    }
}

fn listed(index: Outcome<Index>) -> Outcome {
    Outcome { warnings: index.warnings, ..Outcome::new(false) }.with("etcd", index.values)
}

fn save(request: &SourceRequest) -> Result<Outcome, Failure> {
    let saved = request.save()?;
    let mut snapshot = json!(saved);
    snapshot["path"] = json!(request.dest);

    let outcome = Outcome { warnings: saved.warnings, ..Outcome::new(!saved.is_unchanged) }
        .with("snapshot", snapshot)
        .with("file", json!({ "host": "", "path": request.dest, "origin": request.origin() }));
    Ok(saved.rebuild.into_iter().fold(outcome, Outcome::with_fields))
}

fn scan(mut request: SourceRequest) -> Result<Outcome, Failure> {
    request.settings.member_etcd = executable::etcd("etcd");
    Ok(match request.scan()? {
        Scan::Changes(changes) => Outcome::new(false).with("changes", changes),
        Scan::Damaged(names, warning) => {
            Outcome { warnings: vec![warning], ..Outcome::new(false) }.with("damaged", names)
        }
    })
}

fn hashed(path: &Path, changed: bool) -> Result<Outcome, Failure> {
    let found =
        etcd_stores::digest(path).map_err(|error| Failure::io(format_args!("read {}", path.display()), error))?;
    Ok(Outcome::new(changed).with("size", found.size).with("sha256", found.sha256))
}
