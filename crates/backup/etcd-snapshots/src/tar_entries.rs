//! Reads a tar of unknown origin. The library keeps the long name and the attributes of an entry in memory, however large they claim to be.

use std::cell::Cell;
use std::io::{self, Read};
use std::rc::Rc;

/// The bytes between the contents of two entries. Linux has no longer path or attribute.
const MAX_HEADER_BYTES: u64 = 4 << 20;

/// A stream that fails when its allowance is used up.
pub struct RationedStream<R> {
    input: R,
    allowance: Rc<Cell<u64>>,
}

impl<R: Read> Read for RationedStream<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.input.read(buffer)?;
        let left = self.allowance.get().checked_sub(count as u64);
        self.allowance.set(left.ok_or_else(|| io::Error::other("an entry has megabytes of name or attributes"))?);
        Ok(count)
    }
}

/// A tar whose headers take little memory.
pub struct BoundedTar<R: Read> {
    archive: tar::Archive<RationedStream<R>>,
    allowance: Rc<Cell<u64>>,
}

impl<R: Read> BoundedTar<R> {
    /// Reads nothing yet.
    pub fn new(input: R) -> Self {
        let allowance = Rc::new(Cell::new(MAX_HEADER_BYTES));
        Self { archive: tar::Archive::new(RationedStream { input, allowance: allowance.clone() }), allowance }
    }

    /// Its entries, in their order.
    pub fn entries(&mut self) -> io::Result<impl Iterator<Item = io::Result<tar::Entry<'_, RationedStream<R>>>>> {
        let allowance = &self.allowance;
        Ok(self.archive.entries()?.map(|entry| {
            let entry = entry?;
            let header = entry.header();
            let stored = if header.entry_type().is_gnu_sparse() { header.entry_size()? } else { entry.size() };
            allowance.set(stored.saturating_add(MAX_HEADER_BYTES));
            Ok(entry)
        }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sizes(name_length: usize) -> io::Result<Vec<u64>> {
        let mut builder = tar::Builder::new(Vec::new());
        for name in ["first".to_owned(), "n".repeat(name_length)] {
            let mut header = tar::Header::new_gnu();
            header.set_size(2 * MAX_HEADER_BYTES);
            builder.append_data(&mut header, name, io::repeat(0).take(2 * MAX_HEADER_BYTES))?;
        }
        BoundedTar::new(builder.into_inner()?.as_slice()).entries()?.map(|entry| Ok(entry?.size())).collect()
    }

    #[test]
    fn contents_may_be_large_and_names_may_not() {
        assert_eq!(sizes(4000).unwrap(), [2 * MAX_HEADER_BYTES; 2]);
        assert!(sizes(5 << 20).unwrap_err().to_string().contains("megabytes of name"));
    }
}
