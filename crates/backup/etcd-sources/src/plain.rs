//! A snapshot that is not packed, or the data directory of a stopped member. It is read where it is, unless a log continues it.

use crate::data_directory::DataDirectory;
use crate::settings::SourceSettings;
use crate::snapshot::SnapshotSource;
use crate::source::{SavedSource, Source};
use etcd_errors::Failure;
use etcd_facts::usage::Breakdown;
use std::fs::File;
use std::path::{Path, PathBuf};

/// A snapshot file that is not packed, or a data directory.
pub struct PlainSource<'a> {
    path: PathBuf,
    name: String,
    settings: &'a SourceSettings,
}

impl<'a> PlainSource<'a> {
    /// Messages call it `name`, or else by its path.
    #[must_use]
    pub fn new(path: &Path, name: Option<&str>, settings: &'a SourceSettings) -> Self {
        let name = name.map_or_else(|| path.display().to_string(), str::to_owned);
        let database = Some(path.join("member/snap/db")).filter(|database| database.is_file());
        Self { path: database.unwrap_or_else(|| path.to_owned()), name, settings }
    }

    fn file(&self) -> SnapshotSource {
        SnapshotSource::of_file(self.path.clone(), self.name(), self.settings.without_hash)
    }
}

impl Source for PlainSource<'_> {
    fn name(&self) -> String {
        self.name.clone()
    }

    fn save(&mut self, dest: &Path) -> Result<SavedSource, Failure> {
        let file = File::open(&self.path).map_err(|error| Failure::io(format_args!("read {}", self.name), error))?;
        SavedSource::unpack(&self.settings.unpacking(&self.name), file, dest)
    }

    fn export(&mut self, _dest: &Path) -> Result<PathBuf, Failure> {
        Ok(self.path.clone())
    }

    fn snapshot(&mut self, scratch: &Path) -> Result<SnapshotSource, Failure> {
        let directory = DataDirectory::around(&self.path, &self.name).filter(|_| self.settings.without_hash);
        let replayed = directory.map(|directory| directory.with_log(self.settings, scratch)).transpose()?.flatten();
        Ok(replayed.unwrap_or_else(|| self.file()))
    }

    /// It describes the file, with its free pages.
    fn usage(&mut self, top: usize, scratch: &Path) -> Result<Breakdown, Failure> {
        self.file().usage(top, scratch)
    }
}
