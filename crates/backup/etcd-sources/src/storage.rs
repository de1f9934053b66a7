//! The work of the module `etcd_storage`: lists stores, and reads a source on this machine or for another one.

use crate::index::Search;
use crate::open::{open, open_carried};
use crate::settings::Settings;
use crate::source::{Scan, Source};
use etcd_errors::Failure;
use etcd_facts::backup::Form;
use etcd_facts::changes::Query;
use etcd_facts::location::Location;
use etcd_facts::timelines::Selection;
use etcd_facts::{Context, Outcome};
use etcd_snapshots::file_name::Content;
use serde::Deserialize;
use serde_json::json;
use std::path::{Path, PathBuf};

/// The parameters, with a variant for each `state`. An alias names one kind of source.
#[derive(Debug, Deserialize)]
#[serde(tag = "state", rename_all = "snake_case")]
#[expect(missing_docs, reason = "the table of the module describes them")]
pub enum Params {
    Listed(Search),
    BucketsListed(Search),
    Hashed {
        src: PathBuf,
    },
    Located {
        source: Location,
    },
    #[serde(alias = "retrieved", alias = "gathered")]
    Exported(Request),
    #[serde(alias = "unpacked", alias = "rebuilt")]
    Saved(Request),
    Scanned(Request),
}

/// Does what the parameters ask for or, in check mode, predicts it.
pub fn run(params: Params, context: &Context) -> Result<Outcome, Failure> {
    if let Params::Saved(request) = &params {
        Content::Snapshot.check_name(&request.dest)?;
    }
    match params {
        Params::Listed(search) => search.on_host(),
        Params::BucketsListed(search) => search.in_buckets(),
        Params::Hashed { src } => hashed(&src, false),
        Params::Located { source } => Ok(Outcome::new(false)
            .with("file", json!({ "host": source.host, "path": source.path, "origin": source.origin() }))),
        Params::Exported(_) | Params::Saved(_) if context.check_mode => Ok(Outcome::new(true)),
        Params::Exported(request) => request.export(),
        Params::Saved(request) => request.save(),
        Params::Scanned(request) => request.scan(),
    }
}

/// The parameters of the states that read a source.
#[derive(Debug, Deserialize)]
pub struct Request {
    #[serde(flatten)]
    settings: Settings,
    source: Option<Location>,
    /// The file to read: the source itself, or what its host has exported.
    src: Option<String>,
    /// Without `source`, a part of a recording.
    selection: Option<Selection>,
    /// Without `source`, the host of that recording, or the name of `src` in messages.
    origin: Option<String>,
    dest: PathBuf,
    query: Option<Query>,
}

impl Request {
    fn location(&self) -> Location {
        let origin = self.origin.clone();
        match (&self.source, &self.selection) {
            (Some(source), _) => source.clone(),
            (None, Some(selection)) => Location {
                host: origin.unwrap_or_default(),
                path: selection.place.clone(),
                selection: Some(selection.clone()),
                ..Location::default()
            },
            (None, None) => Location {
                path: origin.or_else(|| self.src.clone()).unwrap_or_default(),
                form: Form::Packed,
                ..Location::default()
            },
        }
    }

    fn open(&self) -> Result<Box<dyn Source + '_>, Failure> {
        match self.src.as_ref().filter(|file| !file.is_empty()) {
            Some(file) => open_carried(&self.location(), file.as_ref(), &self.settings),
            None => open(&self.location(), &self.settings),
        }
    }

    fn export(&self) -> Result<Outcome, Failure> {
        let path = self.open()?.export(&self.dest)?;
        Ok(hashed(&path, path == self.dest)?.with("path", path))
    }

    fn save(&self) -> Result<Outcome, Failure> {
        let saved = self.open()?.save(&self.dest)?;
        let mut snapshot = json!(saved);
        snapshot["path"] = json!(self.dest);

        let outcome = Outcome { warnings: saved.warnings, ..Outcome::new(!saved.is_unchanged) }
            .with("snapshot", snapshot)
            .with("file", json!({ "host": "", "path": self.dest, "origin": self.location().origin() }));
        Ok(saved.rebuild.into_iter().fold(outcome, Outcome::with_fields))
    }

    fn scan(&self) -> Result<Outcome, Failure> {
        let query = self.query.as_ref().ok_or_else(|| Failure::invalid_option("state=scanned needs a query"))?;
        Ok(match self.open()?.changes(query, &self.dest)? {
            Scan::Changes(changes) => Outcome::new(false).with("changes", changes),
            Scan::Damaged(names, warning) => {
                Outcome { warnings: vec![warning], ..Outcome::new(false) }.with("damaged", names)
            }
        })
    }
}

fn hashed(path: &Path, changed: bool) -> Result<Outcome, Failure> {
    let found =
        etcd_stores::digest(path).map_err(|error| Failure::io(format_args!("read {}", path.display()), error))?;
    Ok(Outcome::new(changed).with("size", found.size).with("sha256", found.sha256))
}
