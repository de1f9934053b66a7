//! A database on this machine, which every source can become: at its last revision, or at an earlier one that it has not compacted.

use crate::scope::KeyScope;
use crate::source::{KeyVisitor, SavedSource, Scan, Source, ValueVisitor};
use crate::{breakdown, changes, fingerprint};
use etcd_database::draft::Draft;
use etcd_database::{
    Census, DatabaseContents, Stored, StoredKeyValue, is_other_file, read_compacted, read_file, verify_as,
    verify_changes, verify_with, walk_changes,
};
use etcd_errors::{Failure, refused};
use etcd_facts::changes::{Changes, Query};
use etcd_facts::usage::Breakdown;
use etcd_local::disk;
use etcd_os::files::{parent, unwritten};
use etcd_os::paced::PacedTemporary;
use etcd_os::part::{PartialFile, sweep};
use etcd_os::temporary;
use etcd_snapshots::target;
use std::any::Any;
use std::fs::File;
use std::os::fd::AsRawFd;
use std::path::{Path, PathBuf};
use std::rc::Rc;

/// A plain snapshot, or the database of a stopped member. It is verified whenever it is read.
#[derive(Clone, Debug)]
pub struct SnapshotSource {
    path: PathBuf,
    name: String,
    without_hash: bool,
    /// `None` for its last one.
    revision: Option<i64>,
    /// Deletes a temporary file after its last use.
    _temporary: Option<Rc<dyn Any>>,
    /// What the user should know about it.
    pub warnings: Vec<String>,
}

impl SnapshotSource {
    /// A file that is read where it is.
    pub(crate) fn of_file(path: PathBuf, name: String, without_hash: bool) -> Self {
        Self { path, name, without_hash, revision: None, _temporary: None, warnings: Vec::new() }
    }

    /// A temporary file that `save` writes.
    pub(crate) fn saved(
        name: String,
        scratch: &Path,
        save: impl FnOnce(&Path) -> Result<SavedSource, Failure>,
    ) -> Result<Self, Failure> {
        disk::make_dir(scratch, 0o700)?;
        let directory =
            temporary::TemporaryDirectory::create(scratch, "source").map_err(|error| unwritten(scratch, error))?;
        let path = directory.path().join("snapshot.db");
        let SavedSource { warnings, .. } = save(&path)?;

        // The directory is deleted first, and then the file gives its space back.
        let paced = PacedTemporary::open(&path).map_err(|error| unwritten(&path, error))?;
        Ok(Self { _temporary: Some(Rc::new((directory, paced))), warnings, ..Self::of_file(path, name, true) })
    }

    /// A temporary file that no directory lists, so that a kill leaves nothing.
    pub(crate) fn unlisted(name: String, file: PacedTemporary) -> Self {
        let path = format!("/proc/self/fd/{}", file.as_raw_fd());
        Self { _temporary: Some(Rc::new(file)), ..Self::of_file(path.into(), name, false) }
    }

    /// The rows for a query, each with its fingerprint; the revision up to which it is compacted, and its last one.
    ///
    /// # Errors
    ///
    /// If the database is damaged.
    pub fn history(&self, query: &Query) -> Result<(Changes, [i64; 2]), Failure> {
        let contents = verify_as(&self.path, &self.name, self.without_hash)?.contents;
        let (compacted, last) = (contents.compacted, self.revision_in(&contents)?);
        let walk = changes::walk_of(&self.path);
        let mut changes = changes::of_versions(&walk, compacted, last, query)?;
        fingerprint::add_to_rows(&mut changes, &walk)?;
        Ok((changes, [compacted, last]))
    }

    /// The database at this revision, or without one at its last.
    #[must_use]
    pub fn at(self, revision: Option<i64>) -> Self {
        Self { revision, ..self }
    }

    /// Its file, with all revisions.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Whether its file is a whole database, without a SHA-256 after it.
    #[must_use]
    pub fn lacks_hash(&self) -> bool {
        is_other_file(&self.path).unwrap_or(false) && read_file(&self.path, read_compacted).is_ok()
    }

    /// Writes a snapshot that has no earlier revisions, and whose own one is higher by `bump`. `dest` appears only when it is verified.
    ///
    /// # Errors
    ///
    /// If the database is damaged or lacks the revision; kind `io` if `dest` cannot be written.
    pub fn rewrite(&self, dest: &Path, bump: i64) -> Result<SavedSource, Failure> {
        let revision = self.revision_in(&verify_as(&self.path, &self.name, self.without_hash)?.contents)?;
        let bumped = revision
            .checked_add(bump)
            .ok_or_else(|| Failure::invalid_option(format!("no revision is as high as {revision} and {bump}")))?;
        let directory = parent(dest);
        target::check_file(dest)?;
        disk::make_dir(directory, 0o700)?;
        sweep(directory);

        let mut history = read_file(&self.path, |file| Draft::new(file.try_clone()?, directory)?.finish())?;
        let checked = history.check(revision, &[]).map_err(|damage| unwritten(dest, damage))?;
        disk::check_room(directory, checked.size, "the snapshot", "")?;

        let part = PartialFile::create(directory, "rewritten").map_err(|error| unwritten(dest, error))?;
        let written = history.write_as(&checked, bumped, part.file()).map_err(|damage| unwritten(dest, damage))?;
        part.complete(0o600).map_err(|error| unwritten(dest, error))?;
        let found = written.verify(part.path())?;
        target::replace(part, dest)?;
        Ok(SavedSource::of(found))
    }

    /// Refuses a revision that it does not have.
    fn revision_in(
        &self,
        DatabaseContents { revision: last, compacted, .. }: &DatabaseContents,
    ) -> Result<i64, Failure> {
        let (revision, first) = (self.revision.unwrap_or(*last), (*compacted).max(1));
        if (first..=*last).contains(&revision) {
            return Ok(revision);
        }
        let other = if revision < first { "an earlier snapshot" } else { "a later snapshot" };
        Err(
            refused!(KeysNotFound; "{} has revisions {first} to {last}, and not {revision}: choose one of those, or {other}", self.name),
        )
    }
}

impl Source for SnapshotSource {
    fn name(&self) -> String {
        self.name.clone()
    }

    fn save(&mut self, dest: &Path) -> Result<SavedSource, Failure> {
        if self.revision.is_some() || self.lacks_hash() {
            return self.rewrite(dest, 0);
        }
        let file = File::open(&self.path).map_err(|error| Failure::io(format_args!("read {}", self.name), error))?;
        SavedSource::copy(&self.name, file, dest)
    }

    fn snapshot(&mut self, _scratch: &Path) -> Result<Self, Failure> {
        Ok(self.clone())
    }

    fn walk(&mut self, scope: &KeyScope<'_>, _scratch: &Path, visit: &mut KeyVisitor<'_>) -> Result<i64, Failure> {
        let last = self.revision.unwrap_or(i64::MAX);
        let found = verify_changes(&self.path, &self.name, self.without_hash, |revision, key, put| {
            if revision <= last && scope.has(key) {
                visit(key, put.map(|put| stored(put, revision)));
            }
        })?;
        self.revision_in(&found.contents)
    }

    /// The first pass verifies the file, and finds the last change of each key that has more than its creation.
    fn visit_keys(
        &mut self,
        scope: &KeyScope<'_>,
        _scratch: &Path,
        visit: &mut ValueVisitor<'_>,
    ) -> Result<i64, Failure> {
        let last = self.revision.unwrap_or(i64::MAX);
        let counts = |revision: i64, key: &[u8]| revision <= last && scope.selects(key);
        let (mut last_changes, mut position) = (foldhash::HashMap::<Box<[u8]>, u64>::default(), 0);
        let found = verify_changes(&self.path, &self.name, self.without_hash, |revision, key, put| {
            position += 1;
            if put.is_none_or(|put| put.version != 1) && counts(revision, key) {
                last_changes.insert(key.into(), position);
            }
        })?;
        let revision = self.revision_in(&found.contents)?;

        let (mut position, mut visited) = (0, Ok(()));
        read_file(&self.path, |file| {
            walk_changes(file, |changed, key, put| {
                position += 1;
                let is_current = counts(changed, key) && last_changes.get(key).is_none_or(|last| *last <= position);
                if let (true, Some(put), Ok(())) = (is_current, put, &visited) {
                    visited = visit(key, stored(put, changed));
                }
            })
        })?;
        visited.map(|()| revision)
    }

    fn usage(&mut self, top: usize, scratch: &Path) -> Result<Breakdown, Failure> {
        if self.revision.is_some() {
            return Self::saved(self.name(), scratch, |path| self.rewrite(path, 0))?.usage(top, scratch);
        }
        // It is verified and read in one pass.
        let verified = verify_with(&self.path, &self.name, self.without_hash, |bolt| {
            Ok(breakdown::of(&Census::read(bolt)?, top))
        })?;
        Ok(Breakdown { source: self.name(), ..verified.contents })
    }

    fn changes(&mut self, query: &Query, scratch: &Path) -> Result<Scan, Failure> {
        let contents = self.verify(scratch)?.contents;
        changes::of_versions(&changes::walk_of(&self.path), contents.compacted, self.revision_in(&contents)?, query)
            .map(Scan::Changes)
    }

    fn verify(&mut self, _scratch: &Path) -> Result<etcd_database::VerifiedFile, Failure> {
        let found = verify_as(&self.path, &self.name, self.without_hash)?;
        self.revision_in(&found.contents).map(|_| found)
    }
}

fn stored(put: &StoredKeyValue<'_>, mod_revision: i64) -> Stored {
    Stored { value: put.value.to_vec(), create_revision: put.create_revision, mod_revision, has_lease: put.lease != 0 }
}
