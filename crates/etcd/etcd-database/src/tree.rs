//! Reads the B+ trees of a bbolt database, and checks them: each page has the expected ID and type, occurs only once,
//! and all keys are in order. With damaged pages, reading still terminates, and stays within the database.

use crate::bolt::{Bolt, PAGE_HEADER, number16, number32, number64};
use crate::damage::Damage;

pub(crate) const BRANCH: u16 = 0x01;
pub(crate) const LEAF: u16 = 0x02;
pub(crate) const BRANCH_ELEMENT: usize = 16;
pub(crate) const LEAF_ELEMENT: usize = 16;
/// The flag of a leaf element whose value is a bucket.
pub(crate) const BUCKET: u32 = 0x01;
/// The length of the bucket header: the root page ID and a sequence number. The page of a small inline bucket follows it.
pub(crate) const BUCKET_HEADER: usize = 16;
/// The maximum depth. Branches have at least two children, so etcd's databases are never this deep.
pub(crate) const MAX_DEPTH: usize = 40;
/// The maximum size of a page with its overflow pages. etcd accepts no requests of this size.
pub(crate) const MAX_PAGE: u64 = 256 << 20;

/// A callback for each key and value.
pub type EntryVisitor<'v> = dyn FnMut(&[u8], &[u8]) -> Result<(), Damage> + 'v;

/// A top-level bucket.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Bucket {
    /// Its name.
    pub name: Vec<u8>,
    /// The ID of the root page, or 0 and the inline page.
    pub(crate) value: Vec<u8>,
}

impl Bucket {
    /// Whether its only page is within the page that lists it.
    #[must_use]
    pub fn is_inline(&self) -> bool {
        number64(&self.value, 0) == Some(0)
    }
}

/// Reads trees. Each page may occur only once.
pub struct Walk<'a> {
    bolt: &'a Bolt<'a>,
    /// One bit for each page.
    seen: Vec<u64>,
    /// Buffers for reuse.
    pub(crate) spare: Vec<Vec<u8>>,
}

/// The last key of a tree, to check the order.
#[derive(Default)]
struct Order {
    floor: Vec<u8>,
    /// Whether the next key may equal the last one, because the key of a branch element is also the first one below it.
    may_equal: bool,
}

impl<'a> Walk<'a> {
    pub fn new(bolt: &'a Bolt<'a>) -> Self {
        let words = usize::try_from(bolt.existing_pages() / 64 + 1).unwrap_or(0);
        Self { bolt, seen: vec![0; words], spare: Vec::new() }
    }

    /// The bytes of the pages that were read so far, and of the two meta pages.
    pub(crate) fn visited(&self) -> u64 {
        (2 + self.seen.iter().map(|word| u64::from(word.count_ones())).sum::<u64>()) * self.bolt.page_size
    }

    /// The buckets, sorted by name.
    pub fn buckets(&mut self) -> Result<Vec<Bucket>, Damage> {
        let mut buckets = Vec::new();
        self.tree(self.bolt.root, &mut Order::default(), 0, &mut |flags, name, value| {
            if flags & BUCKET == 0 {
                return Err(Damage::structure("it has a key outside of all buckets"));
            }
            buckets.push(Bucket { name: name.to_vec(), value: value.to_vec() });
            Ok(())
        })?;
        Ok(buckets)
    }

    /// Visits all keys and values of a bucket in order.
    pub fn entries(&mut self, bucket: &Bucket, visit: &mut EntryVisitor<'_>) -> Result<(), Damage> {
        let name = || String::from_utf8_lossy(&bucket.name).into_owned();
        let mut visit = |flags, key: &[u8], value: &[u8]| {
            if flags & BUCKET == 0 {
                visit(key, value)
            } else {
                Err(Damage::structure("a bucket contains another bucket"))
            }
        };
        let root = number64(&bucket.value, 0).filter(|_| bucket.value.len() >= BUCKET_HEADER);
        match root {
            None => Err(Damage::structure(format!("the bucket {} has no root", name()))),
            Some(0) => leaf(&bucket.value[BUCKET_HEADER..], &mut Order::default(), &mut visit),
            Some(root) => self.tree(root, &mut Order::default(), 0, &mut visit),
        }
        .map_err(|damage| damage.within(format_args!("the bucket {}", name())))
    }

    fn tree(&mut self, id: u64, order: &mut Order, depth: usize, visit: &mut VisitFlagged<'_>) -> Result<(), Damage> {
        if depth > MAX_DEPTH {
            return Err(Damage::structure("its tree is too deep"));
        }
        let page = self.load(id)?;
        let done = match number16(&page, 8) {
            Some(LEAF) => leaf(&page, order, visit),
            Some(BRANCH) => self.branch(&page, order, depth, visit),
            _ => Err(Damage::structure(format!("page {id} is not part of a tree"))),
        };
        self.spare.push(page);
        done
    }

    fn branch(
        &mut self,
        page: &[u8],
        order: &mut Order,
        depth: usize,
        visit: &mut VisitFlagged<'_>,
    ) -> Result<(), Damage> {
        let count = count(page)?;
        if count == 0 {
            return Err(Damage::structure("a branch of its tree is empty"));
        }
        for index in 0..count {
            let element = PAGE_HEADER + index * BRANCH_ELEMENT;
            let (position, key_length) = (number32(page, element), number32(page, element + 4));
            let key = slice(page, element, position, key_length)?;
            let child = number64(page, element + 8).ok_or_else(torn)?;
            order.next(key, true)?;
            self.tree(child, order, depth + 1, visit)?;
        }
        Ok(())
    }

    /// Reads a page with its overflow pages.
    pub(crate) fn load(&mut self, id: u64) -> Result<Vec<u8>, Damage> {
        let mut page = self.spare.pop().unwrap_or_default();
        self.mark(id)?;
        let size = self.bolt.page_size;
        page.resize(length(size)?, 0);
        self.bolt.read(id, &mut page)?;
        if number64(&page, 0) != Some(id) {
            return Err(Damage::structure(format!("page {id} has the ID of another page")));
        }
        let more: u64 = number32(&page, 12).ok_or_else(torn)?.into();
        if more > 0 {
            let whole = (more + 1) * size;
            if whole > MAX_PAGE || id + more >= self.bolt.pages {
                return Err(Damage::structure(format!("page {id} has a length of {whole} bytes")));
            }
            (id + 1..=id + more).try_for_each(|id| self.mark(id))?;
            page.resize(length(whole)?, 0);
            self.bolt.read(id, &mut page)?;
        }
        Ok(page)
    }

    fn mark(&mut self, id: u64) -> Result<(), Damage> {
        // The first two pages are the meta pages.
        if !(2..self.bolt.pages).contains(&id) {
            return Err(Damage::structure(format!("its tree refers to page {id}, which does not exist")));
        }
        let word = usize::try_from(id / 64).ok().and_then(|word| self.seen.get_mut(word)).ok_or_else(torn)?;
        let bit = 1 << (id % 64);
        if *word & bit != 0 {
            return Err(Damage::structure(format!("its tree refers to page {id} twice")));
        }
        *word |= bit;
        Ok(())
    }
}

/// Visits the entries of the bucket with this name, and reads no other one. Returns whether it exists.
pub(crate) fn visit_bucket(bolt: &Bolt<'_>, name: &[u8], visit: &mut EntryVisitor<'_>) -> Result<bool, Damage> {
    let mut walk = Walk::new(bolt);
    let Some(bucket) = walk.buckets()?.into_iter().find(|bucket| bucket.name == name) else { return Ok(false) };
    walk.entries(&bucket, visit).map(|()| true)
}

type VisitFlagged<'v> = dyn FnMut(u32, &[u8], &[u8]) -> Result<(), Damage> + 'v;

fn leaf(page: &[u8], order: &mut Order, visit: &mut VisitFlagged<'_>) -> Result<(), Damage> {
    if number16(page, 8) != Some(LEAF) {
        return Err(Damage::structure("it has a page of the wrong type"));
    }
    for index in 0..count(page)? {
        let element = PAGE_HEADER + index * LEAF_ELEMENT;
        let flags = number32(page, element).ok_or_else(torn)?;
        let (position, key_length) = (number32(page, element + 4), number32(page, element + 8));
        let key = slice(page, element, position, key_length)?;
        let after = position.zip(key_length).and_then(|(position, length)| position.checked_add(length));
        let value = slice(page, element, after, number32(page, element + 12))?;
        order.next(key, false)?;
        visit(flags, key, value)?;
    }
    Ok(())
}

impl Order {
    fn next(&mut self, key: &[u8], may_equal: bool) -> Result<(), Damage> {
        let floor = self.floor.as_slice();
        // Keys are never empty, so the first one is always greater.
        if key < floor || (key == floor && !self.may_equal) {
            return Err(Damage::structure("its keys are not in order"));
        }
        self.floor.clear();
        self.floor.extend_from_slice(key);
        self.may_equal = may_equal;
        Ok(())
    }
}

pub(crate) fn count(page: &[u8]) -> Result<usize, Damage> {
    number16(page, 10).map(usize::from).ok_or_else(torn)
}

/// Returns the key or value of an element. `position` is relative to the element.
pub(crate) fn slice(page: &[u8], element: usize, position: Option<u32>, length: Option<u32>) -> Result<&[u8], Damage> {
    let start = position.and_then(|position| element.checked_add(usize::try_from(position).ok()?));
    let end = start.zip(length).and_then(|(start, length)| start.checked_add(usize::try_from(length).ok()?));
    start.zip(end).and_then(|(start, end)| page.get(start..end)).ok_or_else(torn)
}

pub(crate) fn torn() -> Damage {
    Damage::structure("a page refers to bytes outside of it")
}

fn length(size: u64) -> Result<usize, Damage> {
    usize::try_from(size).map_err(|_| torn())
}
