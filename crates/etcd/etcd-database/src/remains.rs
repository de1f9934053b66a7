//! Reads what is left of a damaged database: the trees around their holes, and leaves to which no tree leads.
//!
//! It demands more of a page than bbolt does, because an old page in the place of a newer one has a valid ID and type: it
//! has to start with the key under which its parent lists it, and to end before the next one.

use crate::bolt::{Bolt, PAGE_HEADER, number16, number32, number64, page_sizes};
use crate::damage::Damage;
pub use crate::tree::Bucket;
use crate::tree::{
    BRANCH, BRANCH_ELEMENT, BUCKET, BUCKET_HEADER, LEAF, LEAF_ELEMENT, MAX_DEPTH, MAX_PAGE, Walk, count, slice, torn,
};
use std::fs::File;
use std::io::{self, ErrorKind};

/// The type of a page that lists the free ones.
const FREELIST: u16 = 0x10;
/// How many pages are read to find their size.
const SAMPLE: u64 = 2000;

/// A key with its value.
#[derive(Clone, Copy, Debug)]
pub struct Element<'a> {
    /// The key.
    pub name: &'a [u8],
    /// The value.
    pub value: &'a [u8],
    /// The offset of the value in the file. For an inline bucket, it is relative to the bucket.
    pub offset: u64,
    is_bucket: bool,
}

impl Element<'_> {
    /// The bucket, if it is one.
    #[must_use]
    pub fn bucket(&self) -> Option<Bucket> {
        self.is_bucket.then(|| Bucket { name: self.name.to_vec(), value: self.value.to_vec() })
    }
}

/// The keys that a page would have had.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hole {
    /// The first one. `None` at the start of the tree.
    pub from: Option<Vec<u8>>,
    /// The first one after them. `None` at the end of the tree.
    pub before: Option<Vec<u8>>,
    /// What is wrong with the page.
    pub cause: String,
}

impl Hole {
    /// Whether this key would be in it.
    #[must_use]
    pub fn contains(&self, name: &[u8]) -> bool {
        self.from.as_deref().is_none_or(|from| from <= name) && self.before.as_deref().is_none_or(|end| name < end)
    }
}

/// A callback for the elements of a leaf. Its error ends the reading.
pub type LeafVisitor<'v> = dyn FnMut(&[Element<'_>]) -> io::Result<()> + 'v;

/// Reads trees, and goes on after their damaged pages. Each page may occur only once.
pub struct Survey<'a> {
    bolt: &'a Bolt<'a>,
    walk: Walk<'a>,
    holes: Vec<Hole>,
}

/// The keys between which a page has to be.
#[derive(Clone, Copy, Default)]
struct Bounds<'k> {
    from: Option<&'k [u8]>,
    before: Option<&'k [u8]>,
}

/// A page without a fault.
enum Node<'p> {
    Leaf(Vec<Element<'p>>),
    /// The first key and the page of each child.
    Branch(Vec<(&'p [u8], u64)>),
}

impl<'a> Survey<'a> {
    /// Starts with no page read.
    #[must_use]
    pub fn new(bolt: &'a Bolt<'a>) -> Self {
        Self { bolt, walk: Walk::new(bolt), holes: Vec::new() }
    }

    /// The buckets that can be found, and the holes among them.
    pub fn buckets(&mut self) -> io::Result<(Vec<Bucket>, Vec<Hole>)> {
        let mut buckets = Vec::new();
        self.tree(self.bolt.root, Bounds::default(), 0, &mut |leaf| {
            buckets.extend(leaf.iter().filter_map(Element::bucket));
            Ok(())
        })?;
        Ok((buckets, std::mem::take(&mut self.holes)))
    }

    /// Visits the leaves of a bucket in order, and returns its holes. It fails only if `visit` does.
    pub fn leaves(&mut self, bucket: &Bucket, visit: &mut LeafVisitor<'_>) -> io::Result<Vec<Hole>> {
        match (number64(&bucket.value, 0), bucket.value.get(BUCKET_HEADER..)) {
            (Some(0), Some(inline)) => match leaf(inline, 0) {
                Ok(elements) => visit(&elements)?,
                Err(damage) => self.lose(Bounds::default(), damage.to_string()),
            },
            (Some(root), Some([])) => self.tree(root, Bounds::default(), 0, visit)?,
            _ => self.lose(Bounds::default(), "it has no root".to_owned()),
        }
        Ok(std::mem::take(&mut self.holes))
    }

    fn tree(&mut self, id: u64, bounds: Bounds<'_>, depth: usize, visit: &mut LeafVisitor<'_>) -> io::Result<()> {
        let page = match self.load(id, depth) {
            Ok(page) => page,
            Err(cause) => {
                self.lose(bounds, cause);
                return Ok(());
            }
        };

        match node(&page, id, self.bolt.page_size, bounds) {
            Ok(Node::Leaf(elements)) => visit(&elements)?,
            Ok(Node::Branch(children)) => {
                for (index, &(from, child)) in children.iter().enumerate() {
                    let before = children.get(index + 1).map(|(next, _)| *next).or(bounds.before);
                    self.tree(child, Bounds { from: Some(from), before }, depth + 1, visit)?;
                }
            }
            Err(damage) => self.lose(bounds, damage.within(format_args!("page {id}")).to_string()),
        }
        self.walk.spare.push(page);
        Ok(())
    }

    /// Reads a page. A sector that the disk cannot read is a hole like any other.
    fn load(&mut self, id: u64, depth: usize) -> Result<Vec<u8>, String> {
        if depth > MAX_DEPTH {
            return Err("its tree is too deep".to_owned());
        }
        self.walk.load(id).map_err(|damage| match damage {
            Damage::Io(error) if error.kind() == ErrorKind::UnexpectedEof => format!("the file ends before page {id}"),
            Damage::Io(error) => format!("page {id} cannot be read: {error}"),
            Damage::Structure(what) => what,
        })
    }

    fn lose(&mut self, bounds: Bounds<'_>, cause: String) {
        let (from, before) = (bounds.from.map(<[u8]>::to_vec), bounds.before.map(<[u8]>::to_vec));
        self.holes.push(Hole { from, before, cause });
    }
}

fn node<'p>(page: &'p [u8], id: u64, page_size: u64, bounds: Bounds<'_>) -> Result<Node<'p>, Damage> {
    let (node, first, last) = if number16(page, 8) == Some(BRANCH) {
        let children = branch(page)?;
        let (first, last) = (children.first().map(|child| child.0), children.last().map(|child| child.0));
        (Node::Branch(children), first, last)
    } else {
        let offset = id * page_size;
        let elements = leaf(page, offset)?;
        let used = elements.last().map_or(PAGE_HEADER, |last| (last.offset - offset) as usize + last.value.len());
        check_overflow(page, id, page_size as usize, used)?;
        let (first, last) = (elements.first().map(|first| first.name), elements.last().map(|last| last.name));
        (Node::Leaf(elements), first, last)
    };

    let starts = bounds.from.is_none_or(|from| first == Some(from));
    let ends = bounds.before.is_none_or(|before| last < Some(before));
    if starts && ends { Ok(node) } else { Err(Damage::structure("the keys are not those that its parent lists")) }
}

/// Overflow pages continue a leaf without a header, and bbolt fills the last one with zeros. One that has lost its last
/// write usually has the header of the page that it was before, or that page's bytes in the place of those zeros.
fn check_overflow(leaf: &[u8], id: u64, page_size: usize, used: usize) -> Result<(), Damage> {
    for (number, page) in leaf.chunks(page_size).enumerate().skip(1) {
        let id = id + number as u64;
        let has_header = number64(page, 0) == Some(id) && matches!(number16(page, 8), Some(BRANCH | LEAF | FREELIST));
        let mut padding = page.iter().skip(used.saturating_sub(number * page_size));
        if has_header || padding.any(|byte| *byte != 0) {
            return Err(Damage::structure(format!("the overflow page {id} is that of another write")));
        }
    }
    Ok(())
}

fn branch(page: &[u8]) -> Result<Vec<(&[u8], u64)>, Damage> {
    let mut children: Vec<(&[u8], u64)> = Vec::new();
    for index in 0..count(page)? {
        let element = PAGE_HEADER + index * BRANCH_ELEMENT;
        let key = slice(page, element, number32(page, element), number32(page, element + 4))?;
        if key <= children.last().map_or(&[][..], |last| last.0) {
            return Err(Damage::structure("the keys are not in order"));
        }
        children.push((key, number64(page, element + 8).ok_or_else(torn)?));
    }
    if children.is_empty() { Err(Damage::structure("the branch is empty")) } else { Ok(children) }
}

/// The elements of a leaf at this offset. bbolt writes their keys and values without gaps, after the list of elements.
fn leaf(page: &[u8], offset: u64) -> Result<Vec<Element<'_>>, Damage> {
    if number16(page, 8) != Some(LEAF) {
        return Err(Damage::structure("the type is wrong"));
    }
    let count = count(page)?;
    let mut next = PAGE_HEADER + count * LEAF_ELEMENT;
    let mut elements: Vec<Element<'_>> = Vec::new();
    for index in 0..count {
        let element = PAGE_HEADER + index * LEAF_ELEMENT;
        let field = |number: usize| number32(page, element + 4 * number);
        if field(1) != u32::try_from(next - element).ok() {
            return Err(torn());
        }

        let name = slice(page, next, Some(0), field(2))?;
        let value = slice(page, next, field(2), field(3))?;
        if name <= elements.last().map_or(&[][..], |last| last.name) {
            return Err(Damage::structure("the keys are not in order"));
        }
        let is_bucket = field(0).is_some_and(|flags| flags & BUCKET != 0);
        elements.push(Element { name, value, offset: offset + (next + name.len()) as u64, is_bucket });
        next += name.len() + value.len();
    }
    Ok(elements)
}

/// All pages of a file, with or without valid meta pages. `None` if it has no page of a bbolt database.
pub fn pages(file: &File) -> io::Result<Option<Bolt<'_>>> {
    if let Ok(Some(bolt)) = Bolt::open(file) {
        return Bolt::without_meta(file, bolt.page_size).map(Some);
    }

    // Each page starts with its ID, which fits its offset only with the right size.
    let mut best = (0, None);
    for size in page_sizes() {
        let bolt = Bolt::without_meta(file, size)?;
        let found = (2..bolt.pages.min(SAMPLE)).filter(|id| leaf_length(&bolt, *id).is_some()).count();
        if found > best.0 {
            best = (found, Some(bolt));
        }
    }
    Ok(best.1)
}

/// Visits each leaf among the [`pages`] of a file: those of its trees, and older ones that were not overwritten yet. The
/// large values of an older one may end in pages that were.
pub fn scan(pages: &Bolt<'_>, visit: &mut LeafVisitor<'_>) -> io::Result<()> {
    let mut page = Vec::new();
    // Leaves can overlap, but not so often that this is reached.
    let mut budget = pages.size().saturating_mul(4);
    for id in 2..pages.pages {
        let Some(length) = leaf_length(pages, id).filter(|length| *length <= budget) else { continue };
        budget -= length;
        page.resize(length as usize, 0);
        if pages.read(id, &mut page).is_ok()
            && let Ok(elements) = leaf(&page, id * pages.page_size)
        {
            visit(&elements)?;
        }
    }
    Ok(())
}

/// The length of the leaf that starts with this page, if one does.
fn leaf_length(pages: &Bolt<'_>, id: u64) -> Option<u64> {
    let mut header = [0; PAGE_HEADER];
    pages.read(id, &mut header).ok()?;
    let more = u64::from(number32(&header, 12)?);
    let length = (more + 1) * pages.page_size;
    let is_leaf = number64(&header, 0) == Some(id) && number16(&header, 8) == Some(LEAF);
    (is_leaf && length <= MAX_PAGE && id + more < pages.pages).then_some(length)
}
