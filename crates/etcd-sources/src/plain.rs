//! A snapshot that is not packed, or the database in the data directory of a stopped member. It is read where it is.

use crate::breakdown;
use crate::scope::Scope;
use crate::settings::Settings;
use crate::source::{Saved, Source};
use ansible_protocol::Failure;
use etcd_database::Keys;
use etcd_facts::usage::Breakdown;
use etcd_snapshots::keys;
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

    fn keys(&mut self, scope: &Scope<'_>, _scratch: &Path) -> Result<(i64, Keys), Failure> {
        keys::read(&self.path, &|key| scope.has(key), self.settings.without_hash)
    }

    fn usage(&mut self, top: usize, _scratch: &Path) -> Result<Breakdown, Failure> {
        breakdown::of_file(&self.path, self.name(), self.settings.without_hash, top)
    }
}
