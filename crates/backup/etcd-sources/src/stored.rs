//! A snapshot in a store, which may be packed.

use crate::settings::SourceSettings;
use crate::source::{SavedSource, Source};
use etcd_errors::Failure;
use etcd_facts::clock;
use etcd_local::disk;
use etcd_os::files::parent;
use etcd_os::part::{PartialFile, sweep};
use etcd_stores::{Store, StorePlace, place_of};
use std::io;
use std::path::{Path, PathBuf};

pub(crate) struct Stored<'a> {
    store: Box<dyn Store>,
    object: String,
    name: String,
    settings: &'a SourceSettings,
}

impl<'a> Stored<'a> {
    /// `address` is a file, `[USER@]HOST:/FILE` or `s3://BUCKET/KEY`.
    pub(crate) fn open(address: &str, name: String, settings: &'a SourceSettings) -> Result<Self, Failure> {
        let (parent, object) = address.split_at(address.rfind('/').map_or(0, |slash| slash + 1));
        if object.is_empty() || parent.ends_with("://") {
            return Err(Failure::invalid_option(format!(
                "{address} names no object: use latest, or an address that the tag etcd_list shows"
            )));
        }

        let place =
            if parent.contains(":/") { place_of(parent, &settings.copy_to)? } else { StorePlace::local(parent) };
        Ok(Self { store: etcd_stores::open(&place, settings.access())?, object: object.to_owned(), name, settings })
    }

    /// The object as it is stored.
    pub(crate) fn content(&self) -> Result<impl io::Read, Failure> {
        self.store.read(&self.object, None)
    }

    fn unpack(&self, version: Option<&str>, dest: &Path) -> Result<SavedSource, Failure> {
        SavedSource::unpack(&self.settings.unpacking(&self.name), self.store.read(&self.object, version)?, dest)
    }

    /// A bucket with versions still has a copy that was deleted or overwritten. `failure` is that of the current object.
    fn unpack_earlier(&self, dest: &Path, mut failure: Failure) -> Result<SavedSource, Failure> {
        let versions = self.store.earlier_versions(&self.object).unwrap_or_default();
        for version in versions.into_iter().filter(|version| version.name == self.object) {
            let warning = format!(
                "{} was deleted or overwritten, so this is its version {} of {}",
                self.name, version.id, version.written_at
            );
            match self.unpack(Some(&version.id), dest) {
                Ok(saved) => return Ok(SavedSource { warnings: vec![warning], ..saved }),
                Err(other) => failure = other,
            }
        }
        Err(failure)
    }
}

impl Source for Stored<'_> {
    fn name(&self) -> String {
        self.name.clone()
    }

    fn save(&mut self, dest: &Path) -> Result<SavedSource, Failure> {
        // Only an object with a time in its name has never had another content.
        let has_time = self.object.split(['-', '.']).any(|part| clock::read_compact(part).is_some());
        match self.unpack(None, dest) {
            Err(failure) if has_time => self.unpack_earlier(dest, failure),
            unpacked => unpacked,
        }
    }

    fn export(&mut self, dest: &Path) -> Result<PathBuf, Failure> {
        if let Some(directory) = self.store.directory() {
            return Ok(directory.join(&self.object));
        }

        let size = self.store.page(&self.object, "")?.objects.get(&self.object).copied().unwrap_or_default();
        disk::make_dir(parent(dest), 0o700)?;
        sweep(parent(dest));
        disk::check_room(parent(dest), size, &self.name, "")?;

        let mut content = self.store.read(&self.object, None)?;
        let copied = PartialFile::create(parent(dest), "retrieved").and_then(|part| {
            io::copy(&mut content, &mut part.writer())?;
            part.complete(0o600)?;
            part.replace(dest)
        });
        copied
            .map_err(|error| Failure::io(format_args!("copy {} to {}", self.name, dest.display()), error).at(dest))?;
        Ok(dest.to_owned())
    }
}
