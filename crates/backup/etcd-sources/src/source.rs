//! What every source can do. A kind only has to save a snapshot, and overrides what it can do without one.

use crate::key_table::KeyTableBuilder;
use crate::scope::KeyScope;
use crate::snapshot::SnapshotSource;
use etcd_database::{Stored, StoredKeys};
use etcd_errors::Failure;
use etcd_facts::changes::{Changes, Query};
use etcd_facts::timelines::Recipe;
use etcd_facts::usage::Breakdown;
use etcd_recording::rebuild::Rebuilt;
use etcd_snapshots::{Unpacking, target};
use serde::Serialize;
use std::io::Read;
use std::path::{Path, PathBuf};

/// Keys at one revision, and the changes that have led there. Reading changes no source. `scratch` is a directory for temporary files.
pub trait Source {
    /// Its name in messages.
    fn name(&self) -> String;

    /// Writes a plain snapshot to `dest`, which appears only when it is complete and verified.
    fn save(&mut self, dest: &Path) -> Result<SavedSource, Failure>;

    /// One file that [`crate::open_carried`] opens on another machine. It is `dest`, unless the source is a file already. Encrypted
    /// data stays so, because the private key never goes to a host.
    fn export(&mut self, dest: &Path) -> Result<PathBuf, Failure> {
        self.save(dest).map(|_| dest.to_owned())
    }

    /// The source as a database on this machine.
    fn snapshot(&mut self, scratch: &Path) -> Result<SnapshotSource, Failure> {
        SnapshotSource::saved(self.name(), scratch, |path| self.save(path))
    }

    /// Passes on puts and deletes that lead to its keys within a scope, and returns its revision. They count only if it succeeds.
    fn walk(&mut self, scope: &KeyScope<'_>, scratch: &Path, visit: &mut KeyVisitor<'_>) -> Result<i64, Failure> {
        self.snapshot(scratch)?.walk(scope, scratch, visit)
    }

    /// Passes on each selected key once, with its value, and returns its revision. Nothing of a damaged file is passed on.
    fn visit_keys(
        &mut self,
        scope: &KeyScope<'_>,
        scratch: &Path,
        visit: &mut ValueVisitor<'_>,
    ) -> Result<i64, Failure> {
        self.snapshot(scratch)?.visit_keys(scope, scratch, visit)
    }

    /// Its revision, and its keys within a scope.
    fn keys(&mut self, scope: &KeyScope<'_>, scratch: &Path) -> Result<(i64, StoredKeys), Failure> {
        let mut table = KeyTableBuilder::new(|stored: &Stored| stored.value.len());
        let revision = self.walk(scope, scratch, &mut |key, stored| table.add(key, stored, |stored| stored))?;
        Ok((revision, table.finish().into_entries().collect()))
    }

    /// What fills it, with the `top` largest of each kind.
    fn usage(&mut self, top: usize, scratch: &Path) -> Result<Breakdown, Failure> {
        self.snapshot(scratch)?.usage(top, scratch)
    }

    /// The changes that a query asks for. Only a recording has their times, and those that were compacted.
    fn changes(&mut self, query: &Query, scratch: &Path) -> Result<Scan, Failure> {
        self.snapshot(scratch)?.changes(query, scratch)
    }

    /// Reads and checks all that belongs to it, and returns what it contains.
    fn verify(&mut self, scratch: &Path) -> Result<etcd_database::VerifiedFile, Failure> {
        self.snapshot(scratch)?.verify(scratch)
    }
}

/// A callback for a key, and what it was given. `None` stands for a delete.
pub type KeyVisitor<'v> = dyn FnMut(&[u8], Option<Stored>) + Send + 'v;

/// A callback for a key that exists. Its failure ends the visit.
pub type ValueVisitor<'v> = dyn FnMut(&[u8], Stored) -> Result<(), Failure> + 'v;

/// The result of reading a part of a recording.
#[derive(Debug)]
#[expect(clippy::large_enum_variant, reason = "nearly every scan has the large one")]
pub enum Scan {
    /// What it has.
    Changes(Changes),
    /// The names of the files that cannot be used, and a warning with the causes. Another timeline may have their revisions.
    Damaged(Vec<String>, String),
}

/// A snapshot that was written.
#[derive(Debug, Default, Serialize)]
pub struct SavedSource {
    /// In bytes.
    pub size: u64,
    /// The SHA-256 of the whole file.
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
    /// How it came from a recording, if it did.
    #[serde(skip)]
    pub rebuild: Option<Rebuild>,
}

/// How a snapshot came from a recording.
#[derive(Debug, Serialize)]
pub struct Rebuild {
    /// The file name that a backup of that state would have.
    pub(crate) name: String,
    pub(crate) recipe: Recipe,
    pub(crate) rebuilt: Rebuilt,
}

impl SavedSource {
    /// Unpacks and verifies a copy, which then becomes `dest`.
    pub(crate) fn unpack(unpacking: &Unpacking<'_>, input: impl Read, dest: &Path) -> Result<Self, Failure> {
        let (part, found) = unpacking.beside(dest, input)?;
        let is_unchanged = etcd_stores::digest(dest).is_ok_and(|present| present.sha256 == found.sha256);
        if !is_unchanged {
            target::replace(part, dest)?;
        }

        Ok(Self { is_unchanged, ..Self::of(found) })
    }

    /// Verifies a plain snapshot of any size, whose copy then becomes `dest`.
    pub(crate) fn copy(origin: &str, input: impl Read, dest: &Path) -> Result<Self, Failure> {
        Self::unpack(&Unpacking { origin, identity: None, max_size: u64::MAX, without_hash: false }, input, dest)
    }

    pub(crate) fn of(found: etcd_database::VerifiedFile) -> Self {
        let (revision, total_keys) = (found.contents.revision, found.contents.total_keys);
        Self { size: found.size, sha256: found.sha256, revision, total_keys, ..Self::default() }
    }
}
