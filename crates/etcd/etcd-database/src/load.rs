//! Writes a sealed bbolt database from sorted entries, page after page. It holds one node for each level of a tree.
//!
//! There are no free pages, and no list of them: bbolt builds that when it opens the file, as for etcd's own files.

use crate::bolt::{Bolt, MAGIC, META_PAGE, PAGE_HEADER, VERSION, fnv};
use crate::tree::{BRANCH, BRANCH_ELEMENT, BUCKET, Bucket, LEAF, LEAF_ELEMENT};
use etcd_os::paced::Paced;
use sha2::{Digest, Sha256};
use std::fs::File;
use std::io::{self, BufRead, BufReader, BufWriter, Seek, SeekFrom, Write};
use std::mem::take;
use std::os::unix::fs::FileExt;

/// bbolt reads the size from the file, so it need not be that of the machine.
const PAGE: usize = 4096;
const META_PAGES: u64 = 2;
const NO_FREELIST: u64 = u64::MAX;
/// The children of a branch. With revisions as keys, one more still fits into a page.
const CHILDREN: usize = 119;
/// A leaf ends only if at most this fraction of its pages is unused. Otherwise values of just over half a page would
/// double the size, and a database that was within its quota could exceed it.
const WASTE: usize = 16;
pub(crate) const BUFFER: usize = 256 << 10;

/// At least the size of a tree with so many entries, whose keys are revisions, and which have so many bytes in all.
pub(crate) fn size_of_tree(entries: u64, bytes: u64) -> u64 {
    let leaves = entries * LEAF_ELEMENT as u64 + bytes;
    leaves + leaves / 10 + 8 * PAGE as u64
}

/// A database that is being written. Buckets, and the entries of each, have to come in the order of their names.
pub struct Loader<'a> {
    output: BufWriter<Paced<'a>>,
    next_page: u64,
    /// Flags, length of the key and length of the value of each entry in the current leaf.
    elements: Vec<[u32; 3]>,
    /// Their keys and values.
    data: Vec<u8>,
    /// The nodes that have no parent yet, from the leaves upwards.
    levels: Vec<Vec<Node>>,
    buckets: Vec<Bucket>,
}

/// A written page, with its first key.
struct Node {
    key: Vec<u8>,
    page: u64,
}

impl<'a> Loader<'a> {
    /// The file has to be empty.
    pub fn new(file: &'a File) -> io::Result<Self> {
        Self::after(file, META_PAGES)
    }

    /// Continues a database that was written here, and that bbolt may have changed since. It has no buckets but those
    /// that are added or kept. Its file has to be open for writing.
    pub fn continuing(bolt: &Bolt<'a>) -> io::Result<Self> {
        if bolt.page_size != PAGE as u64 {
            return Err(io::Error::other("its pages have another size"));
        }
        bolt.file.set_len(bolt.size())?;
        Self::after(bolt.file, bolt.pages)
    }

    fn after(mut file: &'a File, pages: u64) -> io::Result<Self> {
        file.seek(SeekFrom::Start(pages * PAGE as u64))?;
        Ok(Self {
            output: BufWriter::with_capacity(BUFFER, Paced(file)),
            next_page: pages,
            elements: Vec::new(),
            data: Vec::new(),
            levels: Vec::new(),
            buckets: Vec::new(),
        })
    }

    /// Adds an entry to the current bucket.
    pub fn put(&mut self, key: &[u8], value: &[u8]) -> io::Result<()> {
        self.add(0, key, value)
    }

    /// Makes a bucket of the entries since the previous one.
    pub fn end_bucket(&mut self, name: &[u8]) -> io::Result<()> {
        let page = self.end_tree()?;
        // etcd does not use the sequence number of a bucket.
        self.keep_bucket(Bucket { name: name.to_vec(), value: [page, 0].map(u64::to_le_bytes).concat() });
        Ok(())
    }

    /// Adds a bucket that the file has already.
    pub fn keep_bucket(&mut self, bucket: Bucket) {
        self.buckets.push(bucket);
    }

    /// Writes the tree of buckets and the meta pages, so that bbolt can open the file.
    pub fn finish(mut self) -> io::Result<&'a File> {
        for bucket in take(&mut self.buckets) {
            self.add(BUCKET, &bucket.name, &bucket.value)?;
        }
        let root = self.end_tree()?;
        self.output.flush()?;

        let file = self.output.get_ref().0;
        for id in 0..META_PAGES {
            file.write_all_at(&meta(id, root, self.next_page)?, id * PAGE as u64)?;
        }
        Ok(file)
    }

    /// Finishes the database, and appends its SHA-256.
    pub fn seal(self) -> io::Result<()> {
        let mut file = self.finish()?;
        file.rewind()?;
        let (mut input, mut digest) = (BufReader::with_capacity(BUFFER, file), Sha256::new());
        while !input.fill_buf()?.is_empty() {
            digest.update(input.buffer());
            input.consume(input.buffer().len());
        }
        file.write_all(&digest.finalize())
    }

    fn add(&mut self, flags: u32, key: &[u8], value: &[u8]) -> io::Result<()> {
        let used = PAGE_HEADER + self.elements.len() * LEAF_ELEMENT + self.data.len();
        let size = used.next_multiple_of(PAGE);
        if used + LEAF_ELEMENT + key.len() + value.len() > size && size - used <= size / WASTE {
            self.end_leaf()?;
        }
        self.elements.push([flags, narrow(key.len())?, narrow(value.len())?]);
        self.data.extend_from_slice(key);
        self.data.extend_from_slice(value);
        Ok(())
    }

    fn end_leaf(&mut self) -> io::Result<()> {
        let (elements, data) = (take(&mut self.elements), take(&mut self.data));
        let mut offset = elements.len() * LEAF_ELEMENT;
        let mut table = Vec::with_capacity(offset);
        for &[flags, key, value] in &elements {
            let position = narrow(offset - table.len())?;
            table.extend_from_slice([flags, position, key, value].map(u32::to_le_bytes).as_flattened());
            offset += key as usize + value as usize;
        }
        let page = self.write_page(LEAF, elements.len(), &table, &data)?;
        let key = data[..elements.first().map_or(0, |[_, key, _]| *key as usize)].to_vec();
        self.attach(0, Node { key, page })
    }

    fn attach(&mut self, level: usize, node: Node) -> io::Result<()> {
        if level == self.levels.len() {
            self.levels.push(Vec::new());
        }
        self.levels[level].push(node);
        // Two remain for the last branch: bbolt panics when it deletes below a branch with a single child.
        if self.levels[level].len() == CHILDREN + 2 { self.write_branch(level, CHILDREN) } else { Ok(()) }
    }

    fn write_branch(&mut self, level: usize, count: usize) -> io::Result<()> {
        let key = self.levels[level][0].key.clone();
        let (mut table, mut data) = (Vec::new(), Vec::new());
        for child in self.levels[level].drain(..count) {
            let position: u32 = narrow(count * BRANCH_ELEMENT - table.len() + data.len())?;
            table.extend_from_slice([position, narrow(child.key.len())?].map(u32::to_le_bytes).as_flattened());
            table.extend(child.page.to_le_bytes());
            data.extend(child.key);
        }
        let page = self.write_page(BRANCH, count, &table, &data)?;
        self.attach(level + 1, Node { key, page })
    }

    /// Returns the root, which is an empty leaf if there are no entries.
    fn end_tree(&mut self) -> io::Result<u64> {
        self.end_leaf()?;
        let mut level = 0;
        while self.levels[level].len() > 1 {
            self.write_branch(level, self.levels[level].len())?;
            level += 1;
        }
        Ok(take(&mut self.levels)[level][0].page)
    }

    fn write_page(&mut self, kind: u16, count: usize, table: &[u8], data: &[u8]) -> io::Result<u64> {
        let (id, used) = (self.next_page, PAGE_HEADER + table.len() + data.len());
        let pages = used.div_ceil(PAGE);
        let header = header(id, kind, narrow(count)?, narrow(pages - 1)?);
        for part in [&header, table, data, &[0; PAGE][..pages * PAGE - used]] {
            self.output.write_all(part)?;
        }
        self.next_page += pages as u64;
        Ok(id)
    }
}

fn header(id: u64, kind: u16, count: u16, overflow: u32) -> Vec<u8> {
    [&id.to_le_bytes()[..], &kind.to_le_bytes(), &count.to_le_bytes(), &overflow.to_le_bytes()].concat()
}

fn meta(id: u64, root: u64, pages: u64) -> io::Result<Vec<u8>> {
    // bbolt writes an even transaction to the first page, and an odd one to the second.
    let (flags, sequence, transaction) = (0, 0, id);
    let mut page = header(id, META_PAGE, 0, 0);
    page.extend([MAGIC, VERSION, narrow(PAGE)?, flags].map(u32::to_le_bytes).as_flattened());
    page.extend([root, sequence, NO_FREELIST, pages, transaction].map(u64::to_le_bytes).as_flattened());
    page.extend(fnv(&page[PAGE_HEADER..]).to_le_bytes());
    Ok(page)
}

fn narrow<T: TryFrom<usize>>(number: usize) -> io::Result<T> {
    T::try_from(number).map_err(|_| io::Error::other("an entry is too large for a page"))
}

#[cfg(test)]
mod tests {
    use super::super::bolt::{number16, number32};
    use super::super::{tree::Walk, verify_with};
    use super::*;
    use test_case::test_case;

    #[test_case(0, 0; "empty")]
    #[test_case(1, 0; "an empty value")]
    #[test_case(CHILDREN + 1, 4000; "a full branch")]
    #[test_case(CHILDREN + 2, 4000; "two branches")]
    #[test_case(CHILDREN * (CHILDREN + 2) + 1, 4000; "three levels of branches")]
    #[test_case(1000, 2100; "values of over half a page")]
    #[test_case(5, 1_500_000; "overflow pages")]
    fn entries_are_read_back_from_dense_pages(count: usize, length: usize) {
        let (file, value) = (tempfile::NamedTempFile::new().unwrap(), vec![7; length]);
        let keys: Vec<_> = (0..count).map(|number| format!("{number:018}").into_bytes()).collect();
        let mut loader = Loader::new(file.as_file()).unwrap();
        keys.iter().for_each(|key| loader.put(key, &value).unwrap());
        loader.end_bucket(b"key").unwrap();
        loader.seal().unwrap();
        let found = verify_with(file.path(), "it", false, |bolt| {
            let (mut walk, mut found) = (Walk::new(bolt), Vec::new());
            let buckets = walk.buckets()?;
            walk.entries(&buckets[0], &mut |key, stored| {
                assert_eq!(stored, value);
                found.push(key.to_vec());
                Ok(())
            })?;
            assert_eq!(walk.visited(), bolt.size());
            Ok(found)
        })
        .unwrap();
        assert_eq!(found.contents, keys);
        assert!(found.size <= size_of_tree(count as u64, (count * (18 + length)) as u64));
        let bytes = std::fs::read(file.path()).unwrap();
        for branch in bytes.chunks_exact(PAGE).filter(|page| number16(page, 8) == Some(BRANCH)) {
            assert!(number16(branch, 10) >= Some(2) && number32(branch, 12) == Some(0));
        }
    }
}
