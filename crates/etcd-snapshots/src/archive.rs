//! Finds the snapshot in an archive of another tool: the first entry of a zip, as k3s and RKE2 write it, or the database in a tar, as k0s does.
//!
//! Archives are read as streams, so that one in a bucket needs no disk. The SHA-256 of the snapshot takes the place of their checksums.

use etcd_advice::Setting;
use etcd_stores::damaged;
use std::io::{self, Cursor, Read};

/// The size of a header of tar.
const BLOCK: u64 = 512;

type Input<'a> = Box<dyn Read + 'a>;

/// The snapshot in the input, or all of it if it is no archive. A tar is searched for `max_size` bytes at most.
pub(crate) fn snapshot_in(mut input: Input<'_>, max_size: u64) -> Result<Input<'_>, String> {
    let mut start = Vec::new();
    input.by_ref().take(BLOCK).read_to_end(&mut start).map_err(|error| damaged(&error))?;
    let (is_zip, is_tar) = (start.starts_with(b"PK\x03\x04"), start.get(257..262) == Some(b"ustar"));

    let whole = Box::new(Cursor::new(start).chain(input));
    match (is_zip, is_tar) {
        (true, _) => first_of_zip(whole),
        (_, true) => database_of_tar(whole, max_size),
        _ => Ok(whole),
    }
}

/// Go writes the sizes after the content, which libraries accept only in a file. A deflated stream ends by itself.
fn first_of_zip(mut input: Input<'_>) -> Result<Input<'_>, String> {
    let mut header = [0; 30];
    input.read_exact(&mut header).map_err(|error| damaged(&error))?;
    let number = |at: usize| u64::from(u16::from_le_bytes([header[at], header[at + 1]]));
    let (is_encrypted, method, size) = (number(6) & 1 == 1, number(8), number(18) | number(20) << 16);

    let name_and_extra = number(26) + number(28);
    io::copy(&mut input.by_ref().take(name_and_extra), &mut io::sink()).map_err(|error| damaged(&error))?;
    match method {
        8 if !is_encrypted => Ok(Box::new(flate2::read::DeflateDecoder::new(input))),
        0 if !is_encrypted && size > 0 => Ok(Box::new(input.take(size))),
        _ => Err("the first entry of this zip is no plain or deflated file: unzip it, and name the snapshot".into()),
    }
}

fn database_of_tar(input: Input<'_>, max_size: u64) -> Result<Input<'_>, String> {
    let mut archive = tar::Archive::new(input.take(max_size));
    let found = find_database(&mut archive);
    let rest = archive.into_inner();
    match found {
        Ok(Some(size)) if size <= rest.limit() => Ok(Box::new(rest.take(size))),
        Ok(Some(_)) => Err(too_large(max_size)),
        _ if rest.limit() == 0 => Err(too_large(max_size)),
        Ok(None) => Err(
            "this archive has no file that ends with .db, such as etcd-snapshot.db: unpack it, and name the snapshot"
                .into(),
        ),
        Err(error) => Err(damaged(&error)),
    }
}

/// Reads up to its content, and returns its size.
fn find_database(archive: &mut tar::Archive<impl Read>) -> io::Result<Option<u64>> {
    for entry in archive.entries()? {
        let entry = entry?;
        let path = entry.path_bytes();
        // A member keeps what a leader has sent as INDEX.snap.db.
        let is_database = path.ends_with(b".db") && !path.ends_with(b".snap.db") || path.ends_with(b"member/snap/db");
        if is_database && entry.header().entry_type().is_file() {
            return Ok(Some(entry.size()));
        }
    }
    Ok(None)
}

pub(crate) fn too_large(max_size: u64) -> String {
    format!("it has more than {max_size} bytes; if the database is that large, raise {}", Setting::MaxSize)
}
