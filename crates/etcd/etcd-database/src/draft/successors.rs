//! Finds for each record the revision of the next one of the same key, in linear time and little memory.
//!
//! A digest of the key spreads the records over partitions, whose blocks are in a temporary file. Each partition is
//! then read backwards, with only its own keys in memory. That takes less than a byte for each key of the history.

use std::collections::HashMap;
use std::fs::File;
use std::hash::{BuildHasher, RandomState};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::Path;

const PARTITIONS: usize = 256;
/// An entry is a digest and a revision: at first that of the record, then that of its successor, or 0.
const DIGEST: usize = 16;
const ENTRY: usize = DIGEST + 8;
const BLOCK: usize = 256 * ENTRY;

/// An entry for each record.
pub(super) struct Successors {
    file: File,
    size: u64,
    /// Random, so that no client can choose keys with the same digest, or fill one partition.
    hashers: [RandomState; 2],
    partitions: Vec<Partition>,
}

#[derive(Clone, Default)]
struct Partition {
    /// The offsets of its full blocks.
    blocks: Vec<u64>,
    /// The entries after them.
    tail: Vec<u8>,
}

impl Successors {
    pub(super) fn new(dir: &Path) -> io::Result<Self> {
        let partitions = vec![Partition::default(); PARTITIONS];
        Ok(Self { file: tempfile::tempfile_in(dir)?, size: 0, hashers: Default::default(), partitions })
    }

    /// The bytes in its file.
    pub(super) fn size(&self) -> u64 {
        self.size
    }

    /// Adds the next record.
    pub(super) fn add(&mut self, key: &[u8], revision: i64) -> io::Result<()> {
        let [first, second] = self.hashers.each_ref().map(|hasher| hasher.hash_one(key));
        let Partition { blocks, tail } = &mut self.partitions[first as usize % PARTITIONS];
        tail.extend_from_slice([first.to_le_bytes(), second.to_le_bytes(), revision.to_le_bytes()].as_flattened());
        if tail.len() == BLOCK {
            self.file.write_all_at(tail, self.size)?;
            blocks.push(self.size);
            self.size += BLOCK as u64;
            tail.clear();
        }
        Ok(())
    }

    /// Finds the successors. Called once, after the last record.
    pub(super) fn resolve(&mut self) -> io::Result<()> {
        let (mut later, mut block) = (HashMap::new(), [0; BLOCK]);
        for partition in &mut self.partitions {
            later.clear();
            resolve_block(&mut partition.tail, &mut later);
            for &offset in partition.blocks.iter().rev() {
                self.file.read_exact_at(&mut block, offset)?;
                resolve_block(&mut block, &mut later);
                self.file.write_all_at(&block, offset)?;
            }
        }
        Ok(())
    }

    /// Starts at the first record.
    pub(super) fn cursor(&self) -> Cursor<'_> {
        Cursor { successors: self, partitions: vec![(0, Vec::new()); PARTITIONS] }
    }
}

fn resolve_block(block: &mut [u8], later: &mut HashMap<[[u8; 8]; 2], [u8; 8]>) {
    let (words, _) = block.as_chunks_mut();
    for [first, second, revision] in words.as_chunks_mut().0.iter_mut().rev() {
        *revision = later.insert([*first, *second], *revision).unwrap_or_default();
    }
}

/// Returns the successors in the order in which the records were added.
pub(super) struct Cursor<'a> {
    successors: &'a Successors,
    /// How many bytes of each partition were read, and its current block.
    partitions: Vec<(usize, Vec<u8>)>,
}

impl Cursor<'_> {
    /// The revision that supersedes the next record, which has this key.
    pub(super) fn next(&mut self, key: &[u8]) -> io::Result<Option<i64>> {
        let index = self.successors.hashers[0].hash_one(key) as usize % PARTITIONS;
        let (partition, (read, block)) = (&self.successors.partitions[index], &mut self.partitions[index]);
        if read.is_multiple_of(BLOCK) {
            if let Some(&offset) = partition.blocks.get(*read / BLOCK) {
                block.resize(BLOCK, 0);
                self.successors.file.read_exact_at(block, offset)?;
            } else {
                block.clone_from(&partition.tail);
            }
        }
        let revision = block.get(*read % BLOCK + DIGEST..).and_then(<[u8]>::first_chunk);
        let revision = i64::from_le_bytes(*revision.ok_or(io::ErrorKind::UnexpectedEof)?);
        *read += ENTRY;
        Ok((revision != 0).then_some(revision))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case(1, 512; "one key in two full blocks")]
    #[test_case(40_000, 100_000; "blocks in all partitions")]
    fn keys_in_turn_are_superseded_one_round_later(keys: i64, records: i64) {
        let mut successors = Successors::new(&std::env::temp_dir()).unwrap();
        (1..=records).for_each(|revision| successors.add(&(revision % keys).to_le_bytes(), revision).unwrap());
        successors.resolve().unwrap();
        let mut cursor = successors.cursor();
        for revision in 1..=records {
            let next = cursor.next(&(revision % keys).to_le_bytes()).unwrap();
            assert_eq!(next, Some(revision + keys).filter(|next| *next <= records));
        }
    }
}
