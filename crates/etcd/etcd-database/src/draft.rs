//! Makes a snapshot from a base and the revisions after it, without etcd.
//!
//! A [`Draft`] collects the records that etcd would have written. It then becomes a [`History`], which knows when each
//! record was superseded. That is enough to compute `HashKV`, and to write the snapshot of any of its revisions.
//! Records are in temporary files without a name, so a killed process leaves none.

/// The rows of a finished draft.
mod history;
/// The leases of a snapshot.
mod leases;
/// Compares a history with hashes from etcd.
mod proof;
/// The changes of a draft in a temporary file.
mod spooled;
/// When each record was superseded.
mod successors;
/// Writes the snapshot of a revision.
mod write;

pub use crate::fingerprint::ReportedHash;
pub use leases::FALLBACK_TTL;
pub use proof::{CheckedDraft, ProofVerdict};
pub use write::WrittenDraft;
pub(crate) use write::write_meta;

use crate::bolt::open;
use crate::census::StoredLease;
use crate::contents::{Compaction, key_value, records};
use crate::damage::Damage;
pub use history::History;
use leases::MAX_TTL;
use prost::Message;
pub(crate) use spooled::name_of;
use spooled::{Put, Spool, tombstone};
use std::fs::File;
use std::path::Path;
use successors::Successors;

/// A base, to which revisions are added.
///
/// Its methods fail with [`Damage::Io`] for a temporary file, and with [`Damage::Structure`] for what etcd cannot have
/// written. After the latter, the committed revisions are still usable.
pub struct Draft {
    history: History,
    base_revision: i64,
    base_compacted: i64,
    /// The last committed one.
    revision: i64,
    /// The last one that deletes a key, or that of the base.
    deletion: i64,
    /// The number of records in the next revision.
    position: i64,
    /// Kept for its buffers.
    decoded: Put,
}

impl Draft {
    /// Starts with a verified snapshot. Temporary files are in `dir`.
    pub fn new(base: File, dir: &Path) -> Result<Self, Damage> {
        let bolt = open(&base)?;
        let base_compacted = Compaction::read(&bolt)?.revision();
        let (mut successors, mut revision) = (Successors::new(dir)?, base_compacted.max(1));
        records(&bolt, &mut |record, _, value| {
            revision = revision.max(record.revision);
            Ok(successors.add(key_value(value)?.key, record.revision)?)
        })?;
        Ok(Self {
            history: History { base, added: Spool::new(dir)?, grants: Spool::new(dir)?, successors },
            base_revision: revision,
            base_compacted,
            revision,
            deletion: revision,
            position: 0,
            decoded: Put::default(),
        })
    }

    /// The last committed revision, at first that of the base.
    #[must_use]
    pub fn revision(&self) -> i64 {
        self.revision
    }

    /// The bytes in its temporary files.
    #[must_use]
    pub fn spooled(&self) -> u64 {
        self.history.added.size + self.history.grants.size + self.history.successors.size()
    }

    /// Adds an encoded `mvccpb.KeyValue` to the next revision.
    pub fn put(&mut self, message: &[u8]) -> Result<(), Damage> {
        let (revision, put) = (self.next_revision()?, &mut self.decoded);
        put.clear();
        let is_valid = put.merge(message).is_ok()
            && put.encoded_len() == message.len()
            && put.mod_revision == revision
            && (1..=revision).contains(&put.create_revision)
            && put.version > 0;
        if !is_valid {
            return Err(Damage::structure(format!("revision {revision} has an invalid put")));
        }
        self.add(message, false)
    }

    /// Adds the deletion of a key to the next revision.
    pub fn delete(&mut self, key: &[u8]) -> Result<(), Damage> {
        self.deletion = self.next_revision()?;
        self.add(&tombstone(key), true)
    }

    /// Ends the next revision.
    pub fn commit(&mut self) -> Result<(), Damage> {
        let revision = self.next_revision()?;
        if self.position == 0 {
            return Err(Damage::structure(format!("revision {revision} changes no key")));
        }
        (self.revision, self.position) = (revision, 0);
        Ok(())
    }

    /// Notes the TTL that a lease was granted with. Ignores what etcd reports for a lease that has ended.
    pub fn lease(&mut self, id: i64, ttl: i64) -> Result<(), Damage> {
        if !(1..=MAX_TTL).contains(&ttl) {
            return Ok(());
        }
        Ok(self.history.grants.add(&name_of(self.deletion, 0), &StoredLease { id, ttl }.encode_to_vec())?)
    }

    /// Whether it has all records that count in this hash. A later compaction may have removed some from the base.
    #[must_use]
    pub fn can_check(&self, hash: &ReportedHash) -> bool {
        (self.base_revision..=self.revision).contains(&hash.revision)
            && (self.base_compacted..=hash.revision).contains(&hash.compacted.max(0))
    }

    /// Ends the additions.
    pub fn finish(mut self) -> Result<History, Damage> {
        self.history.successors.resolve()?;
        Ok(self.history)
    }

    fn next_revision(&self) -> Result<i64, Damage> {
        self.revision.checked_add(1).ok_or_else(|| Damage::structure("its revisions are too high"))
    }

    fn add(&mut self, message: &[u8], deletes: bool) -> Result<(), Damage> {
        let (revision, key) = (self.next_revision()?, key_value(message)?.key);
        if key.is_empty() {
            return Err(Damage::structure(format!("revision {revision} changes an empty key")));
        }
        let mut name = name_of(revision, self.position);
        name.extend(deletes.then_some(b't'));
        self.position += 1;
        self.history.added.add(&name, message)?;
        Ok(self.history.successors.add(key, revision)?)
    }
}
