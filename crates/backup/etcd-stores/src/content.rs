//! What is written to a store. It is packed on the way, so that a store which takes a stream needs no disk.

use crate::pack::{CopyPacking, Digest, pack, pack_stream};
use etcd_errors::Failure;
use etcd_local::disk;
use std::fs::File;
use std::io::{self, Read, Seek, Write};
use std::path::Path;

type Writer<'a> = dyn FnOnce(&mut dyn Write) -> io::Result<Digest> + Send + 'a;

/// The content of a new object.
pub enum ObjectContent<'a> {
    /// A file that should have this digest.
    File(File, Digest),
    /// At most so many bytes, and the function that writes them.
    Stream(u64, Box<Writer<'a>>),
}

impl<'a> ObjectContent<'a> {
    /// The packed form of a file that was verified with this digest.
    ///
    /// # Errors
    ///
    /// If it cannot be opened.
    pub fn of_file(path: &Path, digest: Digest, packing: &'a CopyPacking) -> Result<Self, Failure> {
        let file = File::open(path).map_err(|error| Failure::io(format_args!("read {}", path.display()), error))?;
        if *packing == CopyPacking::default() {
            return Ok(Self::File(file, digest));
        }
        Ok(Self::Stream(digest.size, Box::new(move |output| pack(&file, &digest.sha256, packing, output))))
    }

    /// The packed form of what `open` reads, which has at most `size` bytes.
    pub fn of_stream<R: Read>(
        size: u64,
        packing: &'a CopyPacking,
        open: impl FnOnce() -> io::Result<R> + Send + 'a,
    ) -> Self {
        Self::Stream(size, Box::new(move |output| pack_stream(open()?, packing, output)))
    }

    /// How many bytes it has at most.
    #[must_use]
    pub fn size(&self) -> u64 {
        let (Self::File(_, Digest { size, .. }) | Self::Stream(size, _)) = self;
        *size
    }

    /// Makes it a file, so that its size and its digest are known before it is written.
    ///
    /// # Errors
    ///
    /// If it cannot be read, or the directory `scratch` has no room.
    pub fn spool(self, scratch: &Path) -> Result<(File, Digest), Failure> {
        let (size, write) = match self {
            Self::File(file, digest) => return Ok((file, digest)),
            Self::Stream(size, write) => (size, write),
        };
        disk::check_room(scratch, size, "packing the copy", "")?;

        let spooled = tempfile::tempfile_in(scratch).and_then(|mut file| {
            let digest = write(&mut file)?;
            file.rewind().map(|()| (file, digest))
        });
        spooled.map_err(|error| Failure::io(format_args!("pack the copy in {}", scratch.display()), error).at(scratch))
    }

    /// Fails for a file that has another digest by now.
    pub(crate) fn write_to(self, output: &mut dyn Write) -> io::Result<Digest> {
        match self {
            Self::File(file, digest) => pack(&file, &digest.sha256, &CopyPacking::default(), output),
            Self::Stream(_, write) => write(output),
        }
    }
}
