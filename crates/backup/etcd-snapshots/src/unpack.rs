//! Makes a plain, verified snapshot of a copy.

use crate::archive;
use crate::unpacking::{Unpacking, too_large};
use etcd_database::bolt::Bolt;
use etcd_errors::Failure;
use etcd_local::disk;
use etcd_local::space::FileSystem;
use etcd_os::part::{PartialFile, sweep};
use etcd_os::{files, progress};
use etcd_stores::{BUFFER, damaged};
use std::fs::File;
use std::io::{self, BufWriter, Read, Write};
use std::path::Path;

/// The unpacked size is unknown in advance, so room is checked for so many bytes at a time.
const STEP: u64 = 4 << 20;

impl Unpacking<'_> {
    /// Unpacks it to a temporary file in the directory of `dest`, and verifies that.
    ///
    /// # Errors
    ///
    /// Refuses a damaged one; kind `io` if the file cannot be written.
    pub fn beside(&self, dest: &Path, input: impl Read) -> Result<(PartialFile, etcd_database::VerifiedFile), Failure> {
        let origin = self.origin;
        let directory = files::parent(dest);
        let unwritable = |error| self.unwritable(directory, error);

        disk::make_dir(directory, 0o700)?;
        sweep(directory);
        let part = PartialFile::create(directory, &dest.file_name().unwrap_or_default().to_string_lossy())
            .map_err(unwritable)?;

        archive::extract(self, Box::new(input), &mut |snapshot| self.write(snapshot, &part, directory))?;
        part.complete(0o600).map_err(unwritable)?;
        let found = etcd_database::verify_as(part.path(), origin, self.without_hash)?;
        Ok((part, found))
    }

    fn unwritable(&self, directory: &Path, error: io::Error) -> Failure {
        Failure::io(format_args!("unpack {} into {}", self.origin, directory.display()), error).at(directory)
    }

    /// Copies a plain snapshot, within the limits of size and room.
    fn write(&self, input: &mut dyn Read, part: &PartialFile, directory: &Path) -> Result<(), Failure> {
        let (origin, unwritable) = (self.origin, |error| self.unwritable(directory, error));
        let (mut output, mut buffer, mut size) = (BufWriter::with_capacity(BUFFER, part.writer()), vec![0; BUFFER], 0);
        let mut allowed = 0;
        loop {
            let count = input.read(&mut buffer).map_err(|error| self.unreadable(damaged(&error)))?;
            size += count as u64;
            if size > self.max_size {
                return Err(self.unreadable(too_large(self.max_size)));
            }
            // The rest of a file that does not begin like a database would change nothing about the result.
            if count == 0 || size > allowed && allowed == STEP && !begins_like_database(part.file()) {
                break;
            }
            if size > allowed {
                progress::report("unpacked", size, None);
                let what = format!("the next part of {origin}");
                // Only etcd's reserve has to stay free, but finding that is slow, and the usual one is never smaller.
                disk::check_room(directory, STEP, &what, "")
                    .or_else(|_| disk::check_room_with(directory, STEP, FileSystem::reserve_of_etcd, (&what, "")))?;
                allowed += STEP;
            }
            output.write_all(&buffer[..count]).map_err(unwritable)?;
        }

        output.flush().map_err(unwritable)
    }
}

fn begins_like_database(file: &File) -> bool {
    !matches!(Bolt::open(file), Ok(None))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unpacking_stops_at_the_limit_and_leaves_nothing() {
        let directory = tempfile::tempdir().unwrap();
        let unpacking = Unpacking { origin: "x.gz", identity: None, max_size: 1_000_000, without_hash: false };
        let endless = flate2::read::GzEncoder::new(io::repeat(0), flate2::Compression::fast());
        let failure = unpacking.beside(&directory.path().join("x"), endless).unwrap_err();
        assert!(failure.msg.contains("more than 1000000 bytes"), "{}", failure.msg);
        assert_eq!(std::fs::read_dir(&directory).unwrap().count(), 0);
    }
}
