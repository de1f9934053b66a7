//! The bbolt file format: pages, and the two meta pages at the start that point to all others.
//!
//! The layout is defined in bbolt's `internal/common`. Numbers are little-endian, as on every platform that etcd
//! supports except s390x.

use crate::damage::Damage;
use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;

/// The length of the header of a page: its ID, type, number of elements, and number of overflow pages.
pub(crate) const PAGE_HEADER: usize = 16;
const META_LENGTH: usize = 64;
pub(crate) const MAGIC: u32 = 0xED0C_DAED;
pub(crate) const VERSION: u32 = 2;
pub(crate) const META_PAGE: u16 = 0x04;

/// The possible page sizes, from 512 bytes to 64 KiB.
pub(crate) fn page_sizes() -> impl Iterator<Item = u64> {
    (9..=16).map(|exponent| 1 << exponent)
}

/// An open database, as one of its meta pages describes it.
#[derive(Clone, Copy, Debug)]
pub struct Bolt<'a> {
    pub(crate) file: &'a File,
    pub(crate) page_size: u64,
    /// The number of pages, including free ones.
    pub(crate) pages: u64,
    /// The root page of the tree of buckets.
    pub(crate) root: u64,
    /// The ID of the last committed transaction.
    pub(crate) transaction: u64,
}

impl<'a> Bolt<'a> {
    /// Reads the meta pages. `None` if the file is not a bbolt database.
    pub fn open(file: &'a File) -> Result<Option<Self>, Damage> {
        Ok(Self::open_both(file)?.into_iter().next())
    }

    /// The database as each valid meta page describes it, the newer one first. Empty if the file is not a bbolt database.
    pub fn open_both(file: &'a File) -> Result<Vec<Self>, Damage> {
        let mut begins = false;
        let mut at = |offset: u64| -> Result<Option<Self>, Damage> {
            let Some(page) = read_start(file, offset)? else { return Ok(None) };
            begins |= number32(&page, PAGE_HEADER) == Some(MAGIC);
            Ok(Self::of_meta(file, &page))
        };
        let first = at(0)?;
        // The position of the second meta page depends on the page size, which only a valid first page shows.
        let sizes = first.as_ref().map_or_else(|| page_sizes().collect(), |meta| vec![meta.page_size]);
        let mut valid = Vec::from_iter(first);
        for size in sizes {
            valid.extend(at(size)?.filter(|meta| meta.page_size == size));
        }
        valid.sort_by_key(|meta| meta.transaction);
        valid.reverse();
        if valid.is_empty() && begins { Err(Damage::structure("both meta pages are damaged")) } else { Ok(valid) }
    }

    /// All whole pages of a file, whatever its meta pages describe. It has no root.
    pub(crate) fn without_meta(file: &'a File, page_size: u64) -> io::Result<Self> {
        Ok(Self { file, page_size, pages: file.metadata()?.len() / page_size, root: 0, transaction: 0 })
    }

    /// The number of its pages that a file can have, also if that is truncated.
    pub(crate) fn existing_pages(&self) -> u64 {
        self.file.metadata().map_or(0, |metadata| self.pages.min(metadata.len() / self.page_size))
    }

    /// The size of those pages in bytes.
    #[must_use]
    pub fn existing_size(&self) -> u64 {
        self.existing_pages() * self.page_size
    }

    /// The size of one page in bytes.
    #[must_use]
    pub fn page_size(&self) -> u64 {
        self.page_size
    }

    /// The ID of its last transaction.
    #[must_use]
    pub fn transaction(&self) -> u64 {
        self.transaction
    }

    /// The size of the database in bytes.
    pub(crate) fn size(&self) -> u64 {
        self.pages.saturating_mul(self.page_size)
    }

    /// Fills the buffer with bytes from the start of the page.
    pub(crate) fn read(&self, page: u64, buffer: &mut [u8]) -> Result<(), Damage> {
        Ok(self.file.read_exact_at(buffer, page * self.page_size)?)
    }

    /// Parses a meta page. `None` if it is invalid.
    fn of_meta(file: &'a File, page: &[u8]) -> Option<Self> {
        let meta = &page[PAGE_HEADER..];
        let checksum = number64(meta, 56)?;
        let read = Self {
            file,
            page_size: number32(meta, 8)?.into(),
            root: number64(meta, 16)?,
            pages: number64(meta, 40)?,
            transaction: number64(meta, 48)?,
        };
        let valid = number16(page, 8)? == META_PAGE
            && number32(meta, 0)? == MAGIC
            && number32(meta, 4)? == VERSION
            && checksum == fnv(&meta[..56])
            && page_sizes().any(|size| read.page_size == size)
            && (2..read.pages).contains(&read.root)
            && read.pages.checked_mul(read.page_size).is_some();
        valid.then_some(read)
    }
}

/// Reads the header and the metadata of the page at this offset. `None` if the file is too short.
fn read_start(file: &File, offset: u64) -> Result<Option<[u8; PAGE_HEADER + META_LENGTH]>, Damage> {
    let mut start = [0; PAGE_HEADER + META_LENGTH];
    match file.read_exact_at(&mut start, offset) {
        Ok(()) => Ok(Some(start)),
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => Ok(None),
        Err(error) => Err(error.into()),
    }
}

/// The 64-bit FNV-1a hash.
pub(crate) fn fnv(bytes: &[u8]) -> u64 {
    bytes.iter().fold(0xCBF2_9CE4_8422_2325, |hash, byte| (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01B3))
}

pub(crate) fn number16(bytes: &[u8], at: usize) -> Option<u16> {
    bytes.get(at..)?.first_chunk().map(|bytes| u16::from_le_bytes(*bytes))
}

pub(crate) fn number32(bytes: &[u8], at: usize) -> Option<u32> {
    bytes.get(at..)?.first_chunk().map(|bytes| u32::from_le_bytes(*bytes))
}

pub(crate) fn number64(bytes: &[u8], at: usize) -> Option<u64> {
    bytes.get(at..)?.first_chunk().map(|bytes| u64::from_le_bytes(*bytes))
}

/// Opens a file that has to be a database.
pub(crate) fn open(file: &File) -> Result<Bolt<'_>, Damage> {
    Bolt::open(file)?.ok_or_else(|| Damage::structure("it does not start with a bbolt database"))
}
