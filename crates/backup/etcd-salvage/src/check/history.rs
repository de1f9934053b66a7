//! Checks that the records of a database are a history that etcd can have written.
//!
//! After the last compaction, no revision is missing, and each change of a key follows from its previous one. Up to it,
//! each key has one record.

use super::Flaws;
use crate::record::{Name, Record, hash};
use crate::tables::Tables;
use std::collections::HashMap;

/// The records so far.
pub(super) struct History {
    finished: i64,
    compacted: i64,
    last: Option<Name>,
    /// For each key that exists, by its hash: what the next record of it has to continue.
    keys: HashMap<u64, u32>,
}

impl History {
    pub(super) fn new(tables: &Tables) -> Self {
        let (finished, compacted) = (tables.finished_compaction(), tables.compacted());
        Self { finished, compacted, last: None, keys: HashMap::new() }
    }

    /// The revision that a member would start with.
    pub(super) fn revision(&self) -> i64 {
        self.last.map_or(1, |last| last.revision).max(self.compacted)
    }

    pub(super) fn add(&mut self, record: &Record<'_>, flaws: &mut Flaws) {
        let (name, fields) = (record.name, &record.fields);
        if name.revision > self.compacted && !record.is_mark() {
            self.check_order(name, flaws);
        }
        self.last = Some(name);
        if record.is_mark() {
            return;
        }

        let generation = |version: u64| hash((fields.create_revision, version)) as u32;
        let previous = match name.deletes {
            true => self.keys.remove(&hash(fields.key)),
            false => self.keys.insert(hash(fields.key), generation(fields.version)),
        };
        let follows = match (name.deletes, fields.version) {
            _ if name.revision <= self.finished => previous.is_none(),
            _ if name.revision <= self.compacted => true,
            (true, _) => previous.is_some(),
            (false, 1) => previous.is_none() && fields.create_revision == name.revision,
            (false, version) => previous == Some(generation(version - 1)),
        };
        if !follows {
            flaws.in_key(
                fields.key,
                format_args!("has a change at revision {} that does not follow from its previous one", name.revision),
            );
        }
    }

    fn check_order(&self, name: Name, flaws: &mut Flaws) {
        let is_next = match self.last.filter(|last| last.revision == name.revision) {
            Some(last) => name.position == last.position + 1,
            None => name.position == 0 && name.revision == self.revision() + 1,
        };
        if !is_next {
            // The last revision may have lost its last changes too.
            let from = self.last.map_or(1, |last| last.revision).max(self.compacted + 1);
            let to = if name.position == 0 { name.revision - 1 } else { name.revision };
            flaws.in_revisions(
                from,
                Some(to.max(from)),
                format_args!("changes before revision {} are missing", name.revision),
            );
        }
    }
}
