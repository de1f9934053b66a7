//! Reads a source on this machine, or for another one.

use crate::open::{open, open_carried};
use crate::settings::SourceSettings;
use crate::source::{SavedSource, Scan, Source};
use etcd_errors::Failure;
use etcd_facts::backup::Form;
use etcd_facts::changes::Query;
use etcd_facts::location::Location;
use etcd_facts::timelines::Selection;
use serde::Deserialize;
use std::path::PathBuf;

/// A source, and where its content goes.
#[derive(Debug, Deserialize)]
pub struct SourceRequest {
    /// What reading it takes.
    #[serde(flatten)]
    pub settings: SourceSettings,
    source: Option<Location>,
    /// The file to read: the source itself, or what its host has exported.
    src: Option<String>,
    /// Without `source`, a part of a recording.
    selection: Option<Selection>,
    /// Without `source`, the host of that recording, or the name of `src` in messages.
    origin: Option<String>,
    /// The file to write, or for a scan the directory for temporary files.
    pub dest: PathBuf,
    query: Option<Query>,
}

impl SourceRequest {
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

    /// The name of the source in messages.
    #[must_use]
    pub fn origin(&self) -> String {
        self.location().origin()
    }

    /// Makes one file of the source for another machine, and returns its path. That is `dest`, unless the source is a file already.
    pub fn export(&self) -> Result<PathBuf, Failure> {
        self.open()?.export(&self.dest)
    }

    /// Writes the source to `dest` as a plain snapshot.
    pub fn save(&self) -> Result<SavedSource, Failure> {
        self.open()?.save(&self.dest)
    }

    /// Reads the changes that the query asks for.
    pub fn scan(&self) -> Result<Scan, Failure> {
        let query = self.query.as_ref().ok_or_else(|| Failure::invalid_option("state=scanned needs a query"))?;
        self.open()?.changes(query, &self.dest)
    }
}
