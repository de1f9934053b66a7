//! Makes a snapshot from a base and the revisions after it, without etcd.
//!
//! A [`Draft`] collects the records that etcd would have written. It then becomes a [`History`], which knows when each
//! record was superseded. That is enough to compute `HashKV`, and to write the snapshot of any of its revisions.
//! Records are in temporary files without a name, so a killed process leaves none.

/// The leases of a snapshot.
mod leases;
/// Compares a history with hashes from etcd.
mod proof;
/// When each record was superseded.
mod successors;
/// Writes the snapshot of a revision.
mod write;

pub use leases::FALLBACK_TTL;
pub use proof::{Checked, Reported, Verdict};
pub use write::Written;

use crate::contents::{Record, compaction, key_value};
use crate::damage::Damage;
use crate::fingerprint::records;
use crate::load::BUFFER;
use crate::tree::Walk;
use crate::verify::open;
use leases::Grants;
use prost::Message;
use std::fs::File;
use std::io::{self, BufRead, BufReader, BufWriter, Read, Seek, Write};
use std::path::Path;
use successors::Successors;

/// An `mvccpb.KeyValue`. etcd does not start with a record that it cannot decode as one.
#[derive(Message)]
struct Put {
    #[prost(bytes = "vec", tag = "1")]
    key: Vec<u8>,
    #[prost(int64, tag = "2")]
    create_revision: i64,
    #[prost(int64, tag = "3")]
    mod_revision: i64,
    #[prost(int64, tag = "4")]
    version: i64,
    #[prost(bytes = "vec", tag = "5")]
    value: Vec<u8>,
    #[prost(int64, tag = "6")]
    lease: i64,
}

/// A base, to which revisions are added.
///
/// Its methods fail with [`Damage::Io`] for a temporary file, and with [`Damage::Structure`] for what etcd cannot have
/// written. After the latter, the committed revisions are still usable.
pub struct Draft {
    base: File,
    base_revision: i64,
    base_compacted: i64,
    /// The last committed one.
    revision: i64,
    /// The last one that deletes a key, or that of the base.
    deletion: i64,
    /// The number of records in the next revision.
    position: i64,
    added: Spool,
    grants: Grants,
    successors: Successors,
    /// Kept for its buffers.
    decoded: Put,
}

impl Draft {
    /// Starts with a verified snapshot. Temporary files are in `dir`.
    pub fn new(base: File, dir: &Path) -> Result<Self, Damage> {
        let bolt = open(&base)?;
        let mut walk = Walk::new(&bolt);
        let meta = walk.buckets()?.into_iter().find(|bucket| bucket.name == b"meta");
        let last = compaction(&mut walk, &meta.ok_or_else(|| Damage::structure("it does not belong to etcd"))?)?;
        let base_compacted = last.finished.max(last.scheduled);
        let (mut successors, mut revision) = (Successors::new(dir)?, base_compacted.max(1));
        records(&bolt, &mut |record, _, value| {
            revision = revision.max(record.revision);
            Ok(successors.add(key_value(value)?.key, record.revision)?)
        })?;
        Ok(Self {
            base,
            base_revision: revision,
            base_compacted,
            revision,
            deletion: revision,
            position: 0,
            added: Spool::new(dir)?,
            grants: Grants::new(dir)?,
            successors,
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
        self.added.size + self.grants.size() + self.successors.size()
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

    /// Notes the TTL that a lease was granted with.
    pub fn lease(&mut self, id: i64, ttl: i64) -> Result<(), Damage> {
        Ok(self.grants.add(self.deletion, id, ttl)?)
    }

    /// Whether it has all records that count in this hash. A later compaction may have removed some from the base.
    #[must_use]
    pub fn can_check(&self, hash: &Reported) -> bool {
        (self.base_revision..=self.revision).contains(&hash.revision)
            && (self.base_compacted..=hash.revision).contains(&hash.compacted.max(0))
    }

    /// Ends the additions.
    pub fn finish(mut self) -> Result<History, Damage> {
        self.successors.resolve()?;
        Ok(History { base: self.base, added: self.added, grants: self.grants, successors: self.successors })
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
        self.added.add(&name, message)?;
        Ok(self.successors.add(key, revision)?)
    }
}

/// The name of a record that is no deletion.
fn name_of(revision: i64, position: i64) -> Vec<u8> {
    [&revision.to_be_bytes()[..], b"_", &position.to_be_bytes()].concat()
}

/// The value of the record of a deletion.
fn tombstone(key: &[u8]) -> Vec<u8> {
    Put { key: key.to_vec(), ..Put::default() }.encode_to_vec()
}

/// A base with all revisions that were added.
pub struct History {
    base: File,
    added: Spool,
    grants: Grants,
    successors: Successors,
}

/// A record of the bucket `key`.
struct Row<'a> {
    name: &'a [u8],
    value: &'a [u8],
    revision: i64,
    deletes: bool,
    lease: i64,
    /// The revision of the next record of its key.
    superseded: Option<i64>,
}

impl Row<'_> {
    /// Whether a read at this revision returns it. The empty record that a restore leaves is live too.
    fn is_live_at(&self, revision: i64) -> bool {
        !self.deletes && self.revision <= revision && self.superseded.is_none_or(|next| next > revision)
    }
}

impl History {
    /// Visits all records in order.
    fn rows(&mut self, mut visit: impl FnMut(&Row<'_>) -> io::Result<()>) -> Result<(), Damage> {
        let mut cursor = self.successors.cursor();
        let mut visit = |Record { revision, deletes }, name: &[u8], value: &[u8]| {
            let found = key_value(value)?;
            let superseded = cursor.next(found.key)?;
            Ok(visit(&Row { name, value, revision, deletes, lease: found.lease, superseded })?)
        };
        records(&open(&self.base)?, &mut visit)?;
        self.added.read(|name, value| visit(Record::of(name)?, name, value))
    }
}

/// Names with values in a temporary file. All are added before the first is read.
struct Spool {
    output: BufWriter<File>,
    size: u64,
}

impl Spool {
    fn new(dir: &Path) -> io::Result<Self> {
        Ok(Self { output: BufWriter::with_capacity(BUFFER, tempfile::tempfile_in(dir)?), size: 0 })
    }

    fn add(&mut self, name: &[u8], value: &[u8]) -> io::Result<()> {
        for part in [name, value] {
            let length = u32::try_from(part.len()).map_err(io::Error::other)?.to_le_bytes();
            self.output.write_all(&length)?;
            self.output.write_all(part)?;
            self.size += (length.len() + part.len()) as u64;
        }
        Ok(())
    }

    fn read(&mut self, mut visit: impl FnMut(&[u8], &[u8]) -> Result<(), Damage>) -> Result<(), Damage> {
        self.output.rewind()?;
        let mut input = BufReader::with_capacity(BUFFER, self.output.get_ref());
        let (mut name, mut value) = (Vec::new(), Vec::new());
        while !input.fill_buf()?.is_empty() {
            for part in [&mut name, &mut value] {
                let mut length = [0; 4];
                input.read_exact(&mut length)?;
                part.resize(u32::from_le_bytes(length) as usize, 0);
                input.read_exact(part)?;
            }
            visit(&name, &value)?;
        }
        Ok(())
    }
}
