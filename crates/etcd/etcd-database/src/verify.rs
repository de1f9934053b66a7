//! Verifies that a file is a complete and undamaged snapshot.

use crate::bolt::{Bolt, open};
use crate::contents::{DatabaseContents, Record, SavedMember, StoredKeyValue, entries};
use crate::damage::Damage;
use crate::keys::pass_change;
use crate::packing::{PackedFormat, START};
use crate::{SEAL_LENGTH, Seal};
use etcd_errors::{Failure, Fault, refused};
use etcd_os::progress;
use serde::Serialize;
use std::fs::File;
use std::io::{self, Read};
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::thread;

/// The size of the read buffer for hashing.
const BUFFER: usize = 256 << 10;

/// A verified file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VerifiedFile<T = DatabaseContents> {
    /// The size in bytes.
    pub size: u64,
    /// The SHA-256 of the whole file in hexadecimal, as `sha256sum` prints it.
    pub sha256: String,
    /// The contents.
    pub contents: T,
    /// Whether the file ends with the SHA-256 of its database.
    pub sealed: bool,
}

/// The problem with a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum SnapshotDefect {
    /// The file is not a snapshot.
    NoSnapshot,
    /// The file is truncated.
    Truncated,
    /// The content does not match the SHA-256 at the end.
    WrongHash,
    /// The file is a copy of a database, without a SHA-256.
    WithoutHash,
    /// The structure of the database is invalid.
    Damaged,
}

/// Verifies the SHA-256 of a file, and concurrently the structure of each page. A copy of a member's database has no
/// SHA-256, and is only accepted with `without_hash`.
///
/// # Errors
///
/// Fails with kind `io` if the file cannot be read, and with kind `conflict` if it is not a valid snapshot. The latter
/// has the [`SnapshotDefect`] in the detail `trouble`.
pub fn verify(path: &Path, without_hash: bool) -> Result<VerifiedFile, Failure> {
    verify_as(path, &path.to_string_lossy(), without_hash)
}

/// Like [`verify`] for a temporary file, which messages call `name`.
pub fn verify_as(path: &Path, name: &str, without_hash: bool) -> Result<VerifiedFile, Failure> {
    verify_with(path, name, without_hash, |bolt| DatabaseContents::read(bolt, true))
}

/// Like [`verify_as`], and passes on each change in the same pass, like [`crate::walk_changes`]. They count only if it succeeds.
pub fn verify_changes(
    path: &Path,
    name: &str,
    without_hash: bool,
    mut visit: impl FnMut(i64, &[u8], Option<&StoredKeyValue<'_>>) + Send,
) -> Result<VerifiedFile, Failure> {
    verify_with(path, name, without_hash, |bolt| {
        DatabaseContents::read_visiting(bolt, true, &mut |name, message| {
            pass_change(Record::of(name)?, message, &mut visit)
        })
    })
}

/// Like [`verify_as`] with another reader, which has to visit all buckets.
pub fn verify_with<T: Send>(
    path: &Path,
    name: &str,
    without_hash: bool,
    read: impl FnOnce(&Bolt<'_>) -> Result<T, Damage> + Send,
) -> Result<VerifiedFile<T>, Failure> {
    let unreadable = |error: io::Error| Failure::io(format_args!("verify {name}"), error);
    let metadata = std::fs::metadata(path).map_err(unreadable)?;
    if !metadata.is_file() {
        let what = if metadata.is_dir() { "a directory" } else { "not a regular file" };
        return Err(Failure::io(format_args!("verify {name}"), format_args!("it is {what}, not a snapshot file")));
    }
    let file = File::open(path).map_err(unreadable)?;
    let size = file.metadata().map_err(unreadable)?.len();

    let damaged = |damage: Damage| match damage {
        Damage::Io(error) => unreadable(error),
        Damage::Structure(what) => invalid(name, SnapshotDefect::Damaged, &format!("is damaged: {what}")),
    };
    let Some(bolt) = Bolt::open(&file).map_err(damaged)? else {
        let mut start = Vec::new();
        (&file).take(START).read_to_end(&mut start).map_err(unreadable)?;
        return Err(not_a_snapshot(name, &start));
    };
    let sealed = is_sealed(name, size, bolt.size(), without_hash)?;

    let body = if sealed { bolt.size() } else { size };
    let (contents, hash) = thread::scope(|scope| {
        let contents = scope.spawn(|| read(&bolt));
        let hash = hash(&file, body, size);
        (contents.join(), hash)
    });
    let hash = hash.map_err(unreadable)?;
    if sealed && !hash.fits {
        let what = "is damaged: its content does not match the SHA-256 at its end";
        return Err(invalid(name, SnapshotDefect::WrongHash, what));
    }
    let contents = contents.map_err(|_| Failure::new(Fault::Internal, format!("reading {name} failed")))?;
    Ok(VerifiedFile { size, sha256: hash.hex, contents: contents.map_err(damaged)?, sealed })
}

/// Whether the size of the file shows that a SHA-256 follows its database. Refuses a size that fits no snapshot.
fn is_sealed(name: &str, size: u64, database: u64, without_hash: bool) -> Result<bool, Failure> {
    match shape(size, database) {
        Shape::Sealed => Ok(true),
        Shape::Copy if without_hash => Ok(false),
        Shape::Copy => {
            let cause = format!(
                "{name} is a copy of a member's database (member/snap/db), or a snapshot without its end: it has no \
                 SHA-256 to check its content"
            );
            let next = "use a snapshot instead, or accept the file without a check";
            Err(refusal(SnapshotDefect::WithoutHash, cause, next))
        }
        Shape::Short(whole) => {
            Err(invalid(name, SnapshotDefect::Truncated, &format!("is truncated: {size} of {whole} bytes exist")))
        }
        Shape::Long(more) => {
            let what = format!("is damaged: {more} bytes follow its database, instead of a SHA-256 of {SEAL_LENGTH}");
            Err(invalid(name, SnapshotDefect::Damaged, &what))
        }
    }
}

/// The refusal of a file that begins with these bytes, which are no database.
fn not_a_snapshot(name: &str, start: &[u8]) -> Failure {
    let failure = match PackedFormat::of(start) {
        Some(packing) => refused!(InvalidSnapshot; "{name} {}", packing.advice(name)),
        None if start.is_empty() => {
            refused!(InvalidSnapshot; "{name} is not a snapshot of etcd: it is empty, as after a full disk; use another one")
        }
        None => refused!(InvalidSnapshot;
            "{name} is not a snapshot of etcd: it does not start with a bbolt database; if it is packed or encrypted, unpack it \
             first; otherwise use another one"),
    };
    failure.with("trouble", SnapshotDefect::NoSnapshot)
}

fn invalid(name: &str, trouble: SnapshotDefect, what: &str) -> Failure {
    refusal(trouble, format!("{name} {what}"), "do not restore from it, use another one")
}

/// Reads the contents of a snapshot whose SHA-256 was verified before.
///
/// # Errors
///
/// Fails if the file is not a valid etcd database, or its length does not match.
pub fn read_contents(file: &File) -> Result<DatabaseContents, Damage> {
    let bolt = open(file)?;
    let size = file.metadata()?.len();
    match shape(size, bolt.size()) {
        Shape::Sealed => DatabaseContents::read(&bolt, true),
        _ => Err(Damage::structure(format!("it is {size} bytes long instead of {}", bolt.size() + SEAL_LENGTH as u64))),
    }
}

/// The revision that a member with this database starts with. Reads the whole database, and so checks its structure.
///
/// # Errors
///
/// Fails if the file is not a valid etcd database.
pub fn read_revision(file: &File) -> Result<i64, Damage> {
    DatabaseContents::read(&open(file)?, false).map(|contents| contents.revision)
}

/// The index of the last log entry that was applied to this database. `None` if there is none. Reads nothing else, so
/// other parts of the database may be damaged.
///
/// # Errors
///
/// Fails if the file is not a readable etcd database.
pub fn read_applied(file: &File) -> Result<Option<u64>, Damage> {
    let read = |key: &[u8], value: &[u8]| value.first_chunk().filter(|_| key == b"consistent_index").copied();
    Ok(entries(&open(file)?, b"meta", read)?.pop().map(u64::from_be_bytes))
}

/// How often to read a changing database again. etcd commits about ten times a second, and reading is much faster.
const ATTEMPTS: usize = 20;

/// Reads the member list from a member's database, and nothing else. etcd may be running.
///
/// # Errors
///
/// Fails if the file is not a readable etcd database.
pub fn read_members(file: &File) -> Result<Vec<SavedMember>, Damage> {
    read_running(file, |bolt| entries(bolt, b"members", SavedMember::read))
}

/// Whether authentication is on in a database.
pub fn read_authentication(file: &File) -> Result<bool, Damage> {
    let is_on = |name: &[u8], value: &[u8]| Some(name == b"authEnabled" && value == [1]);
    read_running(file, |bolt| Ok(entries(bolt, b"auth", is_on)?.contains(&true)))
}

/// The number of present and removed members in a database.
pub fn count_members_ever(file: &File) -> Result<usize, Damage> {
    let count = |bolt: &Bolt<'_>, bucket: &[u8]| entries(bolt, bucket, |_, _| Some(())).map(|found| found.len());
    read_running(file, |bolt| Ok(count(bolt, b"members")? + count(bolt, b"members_removed")?))
}

/// Reads the cluster version from a member's database, and nothing else. etcd may be running. `None` if the members had
/// not agreed on one yet.
///
/// # Errors
///
/// Fails if the file is not a readable etcd database.
pub fn read_cluster_version(file: &File) -> Result<Option<String>, Damage> {
    let read = |key: &[u8], value: &[u8]| (key == b"clusterVersion").then(|| String::from_utf8_lossy(value).into());
    read_running(file, |bolt| Ok(entries(bolt, b"cluster", read)?.pop()))
}

/// Reads a part of a database that may be in use: bbolt does not change the pages of its last committed transaction
/// until the next one is committed.
fn read_running<T>(file: &File, read: impl Fn(&Bolt<'_>) -> Result<T, Damage>) -> Result<T, Damage> {
    for _ in 0..ATTEMPTS {
        let bolt = open(file)?;
        let found = read(&bolt);
        if open(file)?.transaction == bolt.transaction {
            return found;
        }
    }
    Err(Damage::structure("it changes faster than it can be read"))
}

/// Whether the file is certainly not a snapshot, not even a damaged one, but something else or a member's database.
///
/// # Errors
///
/// Fails if it cannot be read.
pub fn is_other_file(path: &Path) -> io::Result<bool> {
    let file = File::open(path)?;
    let size = file.metadata()?.len();
    match Bolt::open(&file) {
        Ok(Some(bolt)) => Ok(shape(size, bolt.size()) == Shape::Copy),
        Ok(None) => Ok(size > 0),
        Err(Damage::Structure(_)) => Ok(false),
        Err(Damage::Io(error)) => Err(error),
    }
}

/// The type of a file according to its size.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Shape {
    Sealed,
    Copy,
    /// The file is truncated. Contains the expected size.
    Short(u64),
    /// The file is too long. Contains the number of bytes after the database.
    Long(u64),
}

fn shape(size: u64, database: u64) -> Shape {
    let seal = SEAL_LENGTH as u64;
    match size.checked_sub(database) {
        None => Shape::Short(database.saturating_add(seal)),
        Some(more) if more == seal => Shape::Sealed,
        // A member's database grows in steps, so unused space may follow.
        Some(more) if more.is_multiple_of(512) => Shape::Copy,
        Some(more) if more < seal => Shape::Short(database + seal),
        Some(more) => Shape::Long(more),
    }
}

struct Hashed {
    /// Whether the SHA-256 of the database follows it.
    fits: bool,
    hex: String,
}

fn hash(file: &File, body: u64, size: u64) -> io::Result<Hashed> {
    let mut buffer = vec![0; BUFFER];
    let mut seal = Seal::default();
    let mut at = 0;
    let mut fits = false;
    while at < size {
        let end = if at < body { body } else { size };
        let step = usize::try_from(end - at).map_or(BUFFER, |rest| rest.min(BUFFER));
        let chunk = &mut buffer[..step];
        file.read_exact_at(chunk, at)?;
        fits |= at == body && seal.fits(chunk);
        seal.update(chunk);
        at += step as u64;
        progress::report("verified", at, Some(size));
    }
    Ok(Hashed { fits, hex: seal.hex() })
}

/// Refuses a file. Callers that give other advice take the cause alone.
fn refusal(trouble: SnapshotDefect, cause: String, next: &str) -> Failure {
    let failure = refused!(InvalidSnapshot; "{cause}; {next}").with("trouble", trouble);
    Failure { cause: Some(cause), ..failure }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case(4096 + 32, Shape::Sealed; "snapshot")]
    #[test_case(4096, Shape::Copy; "copy")]
    #[test_case(16384, Shape::Copy; "copy with room behind it")]
    #[test_case(4095, Shape::Short(4128); "database cut")]
    #[test_case(32, Shape::Short(4128); "hardly anything")]
    #[test_case(4096 + 31, Shape::Short(4128); "hash cut")]
    #[test_case(4096 + 33, Shape::Long(33); "one byte more")]
    #[test_case(8192 + 32, Shape::Long(4128); "a page more")]
    fn shapes(size: u64, wanted: Shape) {
        assert_eq!(shape(size, 4096), wanted);
    }
}
