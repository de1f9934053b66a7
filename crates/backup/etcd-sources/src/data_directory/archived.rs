//! Finds the log that an archive has beside a member's database.

use super::DataDirectory;
use crate::settings::SourceSettings;
use crate::snapshot::SnapshotSource;
use crate::stored::Stored;
use etcd_errors::{Failure, Setting, quoted, refused};
use etcd_local::disk;
use etcd_salvage::MemberFiles;
use etcd_snapshots::tar_entries::BoundedTar;
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Cursor, Read};
use std::path::{Path, PathBuf};

/// The size of a header of tar.
const BLOCK: u64 = 512;
/// How much of the end of a zip is searched for the names of its entries.
const ZIP_INDEX: usize = 4 << 20;

/// The snapshot that was unpacked from `address`, or the state of its data directory if the archive has that with a log.
///
/// # Errors
///
/// With the command that salvages it, if it cannot be read as etcd would start from it.
pub fn with_archived_log(
    snapshot: SnapshotSource,
    address: &str,
    settings: &SourceSettings,
    scratch: &Path,
) -> Result<SnapshotSource, Failure> {
    if !snapshot.lacks_hash() {
        return Ok(snapshot);
    }
    let failed = |error: io::Error| Failure::io(format_args!("unpack {address}"), error);
    let stored = Stored::open(address, address.to_owned(), settings)?;
    let mut input = etcd_stores::layers(Box::new(stored.content()?), settings.identity.as_ref())
        .map_err(|cause| failed(io::Error::other(cause)))?;

    let mut start = Vec::new();
    input.by_ref().take(BLOCK).read_to_end(&mut start).map_err(failed)?;
    if start.starts_with(b"PK") && names_a_log(&mut input).map_err(failed)? {
        return Err(refused!(UnusablePath;
            "{address} has a data directory, whose log may have writes that its database lacks: unpack it with unzip {}, and \
             name that directory, or run quorum-etcd salvage DIRECTORY rescued.db", quoted(address)));
    }
    if start.get(257..262) != Some(b"ustar") {
        return Ok(snapshot);
    }

    let place = tempfile::tempdir_in(scratch).map_err(failed)?;
    let members = extract(Cursor::new(start).chain(input), address, settings.max_size, place.path())?;
    let digest = |path: &Path| etcd_stores::digest(path).ok().map(|digest| digest.sha256);
    let unpacked = digest(snapshot.path());
    let is_its_own = |dir: &PathBuf| dir.join("member/wal").is_dir() && digest(&dir.join("member/snap/db")) == unpacked;
    let Some((member, data_dir)) = members.into_iter().find(|(_, dir)| is_its_own(dir)) else { return Ok(snapshot) };

    let within = if member.ends_with("member") { etcd_os::files::parent(&member) } else { &member };
    let within = Path::new("unpacked").join(within.strip_prefix("/").unwrap_or(within));
    let salvage = format!(
        "mkdir unpacked && tar -xf {} -C unpacked && quorum-etcd salvage {} rescued.db",
        quoted(address),
        quoted(&within.to_string_lossy())
    );
    let directory = MemberFiles { data_dir, wal_dir: None, host: Some(address.to_owned()) };
    Ok(DataDirectory { directory, name: address.to_owned(), salvage }.with_log(settings, scratch)?.unwrap_or(snapshot))
}

/// A zip ends with the names of its entries.
fn names_a_log(input: &mut impl Read) -> io::Result<bool> {
    let mut end = Vec::new();
    while input.by_ref().take(ZIP_INDEX as u64).read_to_end(&mut end)? > 0 {
        end.drain(..end.len().saturating_sub(ZIP_INDEX));
    }
    let is_segment = |name: &[u8]| name.ends_with(b".wal") && name[..16].iter().all(u8::is_ascii_hexdigit);
    Ok(end.windows(20).any(is_segment))
}

/// Makes a data directory in `place` for each member in a tar, and returns them by the member's path in the archive. It
/// creates only regular files, and only there.
fn extract(
    input: impl Read,
    address: &str,
    max_size: u64,
    place: &Path,
) -> Result<BTreeMap<PathBuf, PathBuf>, Failure> {
    let failed = |error| Failure::io(format_args!("unpack {address} into {}", place.display()), error).at(place);
    let (mut members, mut size) = (BTreeMap::new(), 0_u64);

    for entry in BoundedTar::new(input).entries().map_err(failed)? {
        let mut entry = entry.map_err(failed)?;
        let (path, kind) = (entry.path().map_err(failed)?.into_owned(), entry.header().entry_type());
        let Some((member, file)) = file_of_member(&path).filter(|_| kind.is_file() || kind.is_gnu_sparse()) else {
            continue;
        };

        size = size.saturating_add(entry.size());
        if size > max_size {
            return Err(refused!(InvalidSnapshot;
                "cannot unpack {address}: its database and log have more than {max_size} bytes; raise {}", Setting::MaxSize));
        }
        disk::check_room(place, entry.size(), &format!("the data directory in {address}"), "")?;

        let next = place.join(members.len().to_string());
        let dest = members.entry(member.to_owned()).or_insert(next).join("member").join(file);
        fs::create_dir_all(etcd_os::files::parent(&dest)).map_err(failed)?;
        File::create(&dest).and_then(|mut file| io::copy(&mut entry, &mut file)).map_err(failed)?;
    }
    Ok(members)
}

/// The directory of the member, and the path within it, of a file that etcd starts from.
fn file_of_member(path: &Path) -> Option<(&Path, PathBuf)> {
    let (name, dir) = (path.file_name()?.to_str()?, path.parent()?);
    let within = match name.rsplit('.').next()? {
        // macOS adds such a file for the attributes of each other one.
        _ if name.starts_with("._") => return None,
        "db" | "snap" => "snap",
        "wal" | "broken" => "wal",
        _ => return None,
    };
    Some((dir.parent().filter(|_| dir.ends_with(within))?, Path::new(within).join(name)))
}
