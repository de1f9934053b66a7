//! A snapshot that is not packed, or the database in the data directory of a stopped member. It is read where it is.

use crate::settings::Settings;
use crate::snapshot::Snapshot;
use crate::source::{Saved, Source};
use ansible_protocol::Failure;
use std::fs::File;
use std::path::{Path, PathBuf};

pub(crate) struct Plain<'a> {
    path: PathBuf,
    name: String,
    settings: &'a Settings,
}

impl<'a> Plain<'a> {
    pub(crate) fn new(path: &Path, name: Option<&str>, settings: &'a Settings) -> Self {
        let name = name.map_or_else(|| path.display().to_string(), str::to_owned);
        let database = Some(path.join("member/snap/db")).filter(|database| database.is_file());
        Self { path: database.unwrap_or_else(|| path.to_owned()), name, settings }
    }
}

impl Source for Plain<'_> {
    fn name(&self) -> String {
        self.name.clone()
    }

    fn save(&mut self, dest: &Path) -> Result<Saved, Failure> {
        let file = File::open(&self.path).map_err(|error| Failure::io(format_args!("read {}", self.name), error))?;
        Saved::unpack(&self.settings.unpacking(&self.name), file, dest)
    }

    fn export(&mut self, _dest: &Path) -> Result<PathBuf, Failure> {
        Ok(self.path.clone())
    }

    fn snapshot(&mut self, _scratch: &Path) -> Result<Snapshot, Failure> {
        Ok(Snapshot::of_file(self.path.clone(), self.name(), self.settings.without_hash))
    }
}
