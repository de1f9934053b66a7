//! What every source can do. A kind only has to save a snapshot, and overrides what it can do without one.

use crate::breakdown;
use crate::scope::Scope;
use ansible_protocol::Failure;
use etcd_advice::refused;
use etcd_database::Keys;
use etcd_facts::changes::{Changes, Query};
use etcd_facts::timelines::Recipe;
use etcd_facts::usage::Breakdown;
use etcd_host::files;
use etcd_segments::rebuild::Rebuilt;
use etcd_snapshots::unpack::Unpacking;
use etcd_snapshots::{keys, target};
use serde::Serialize;
use std::io::Read;
use std::path::{Path, PathBuf};
use tempfile::TempPath;

/// Keys at one revision, and the changes that have led there. Reading changes no source. `scratch` is a directory for temporary files.
pub trait Source {
    /// Its name in messages.
    fn name(&self) -> String;

    /// Writes a plain snapshot to `dest`, which appears only when it is complete and verified.
    fn save(&mut self, dest: &Path) -> Result<Saved, Failure>;

    /// One file that [`crate::open_carried`] opens on another machine. It is `dest`, unless the source is a file already. Encrypted
    /// data stays so, because the private key never goes to a host.
    fn export(&mut self, dest: &Path) -> Result<PathBuf, Failure> {
        self.save(dest).map(|_| dest.to_owned())
    }

    /// Its revision, and its keys within a scope.
    fn keys(&mut self, scope: &Scope<'_>, scratch: &Path) -> Result<(i64, Keys), Failure> {
        keys::read(&saved_in(self, scratch)?, &|key| scope.has(key), true)
    }

    /// What fills it, with the `top` largest of each kind.
    fn usage(&mut self, top: usize, scratch: &Path) -> Result<Breakdown, Failure> {
        breakdown::of_file(&saved_in(self, scratch)?, self.name(), true, top)
    }

    /// The changes that a query asks for, with their times.
    fn changes(&mut self, _query: &Query, _scratch: &Path) -> Result<Scan, Failure> {
        Err(refused!(NotRecorded; "{} is no recording, and only a recording has the times of changes", self.name()))
    }
}

/// The source as a verified snapshot, which is deleted when the result is dropped.
fn saved_in(source: &mut (impl Source + ?Sized), scratch: &Path) -> Result<TempPath, Failure> {
    let unused = tempfile::Builder::new().prefix(".quorum-source-").make_in(scratch, |_| Ok(()));
    let path = unused.map_err(|error| files::unwritten(scratch, error))?.into_temp_path();
    source.save(&path).map(|_| path)
}

/// The result of reading a part of a recording.
#[derive(Debug)]
pub enum Scan {
    /// What it has.
    Changes(Changes),
    /// The names of the files that cannot be used, and a warning with the causes. Another timeline may have their revisions.
    Damaged(Vec<String>, String),
}

/// A snapshot that was written.
#[derive(Debug, Default, Serialize)]
pub struct Saved {
    /// In bytes.
    pub size: u64,
    /// That of the whole file.
    pub sha256: String,
    /// Its revision.
    pub revision: i64,
    /// The number of its entries.
    pub total_keys: u64,
    /// Whether the file had this content already.
    #[serde(skip)]
    pub is_unchanged: bool,
    /// What the user should know about it.
    #[serde(skip)]
    pub warnings: Vec<String>,
    #[serde(skip)]
    pub(crate) rebuild: Option<Rebuild>,
}

/// How a snapshot came from a recording.
#[derive(Debug, Serialize)]
pub(crate) struct Rebuild {
    /// The file name that a backup of that state would have.
    pub(crate) name: String,
    pub(crate) recipe: Recipe,
    pub(crate) rebuilt: Rebuilt,
}

impl Saved {
    /// Unpacks and verifies a copy, which then becomes `dest`.
    pub(crate) fn unpack(unpacking: &Unpacking<'_>, input: impl Read, dest: &Path) -> Result<Self, Failure> {
        let (part, found) = unpacking.beside(dest, input)?;
        let is_unchanged = etcd_stores::digest(dest).is_ok_and(|present| present.sha256 == found.sha256);
        if !is_unchanged {
            target::check_file(dest)?;
            part.replace(dest).map_err(|error| files::unwritten(dest, error))?;
        }

        let (revision, total_keys) = (found.contents.revision, found.contents.total_keys);
        Ok(Self { size: found.size, sha256: found.sha256, revision, total_keys, is_unchanged, ..Self::default() })
    }
}
