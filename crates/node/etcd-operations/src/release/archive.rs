//! Unpacks the executables of a release archive, such as `etcd-v3.6.14-linux-amd64.tar.gz`, and verifies them.

use crate::release::elf;
use crate::release::params::RequestedVersion;
use etcd_config::version::Version;
use etcd_errors::{Code, Failure, Refusal, Setting};
use etcd_host::release::{MODE, PROGRAMS};
use etcd_local::space::FileSystem;
use etcd_os::files::sync_dir;
use etcd_os::log::Logged;
use etcd_stores::Digest;
use flate2::read::GzDecoder;
use std::ffi::OsStr;
use std::fs::{File, OpenOptions, Permissions};
use std::io::{self, Read, Seek};
use std::os::unix::fs::PermissionsExt;
use std::path::{Component, Path};
use std::process::Command;
use tar::Archive;

/// The names of a release's executables.
pub(crate) type Executables = Vec<&'static str>;

/// A release: its version, and its executables.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Release {
    pub(crate) version: Version,
    pub(crate) executables: Executables,
}

/// The version in the name of the archive's directory, such as `etcd-v3.6.14-linux-amd64`. This reads only the
/// beginning of the archive.
pub(crate) fn named_version(path: &Path) -> Option<Version> {
    let mut archive = Archive::new(GzDecoder::new(File::open(path).ok()?));
    let entry = archive.entries().ok()?.next()?.ok()?;
    let path = entry.path().ok()?.into_owned();
    let directory = parts(&path).next()?.to_str()?;
    let version = directory.strip_prefix("etcd-v")?.split('-').next()?;
    RequestedVersion::try_from(version.to_owned()).ok()?.version()
}

/// Opens the archive, and verifies its SHA-256.
///
/// # Errors
///
/// Kind `io` if it cannot be read, and kind `conflict` for another digest.
pub(crate) fn open(path: &Path, sha256: Option<&str>) -> Result<File, Failure> {
    let failed = |error: io::Error| Failure::io(format_args!("read the archive {}", path.display()), error);
    let mut file = File::open(path).map_err(failed)?;
    let Some(wanted) = sha256 else { return Ok(file) };
    let found = Digest::of(&file).map_err(failed)?.sha256;
    file.rewind().map_err(failed)?;
    if found.eq_ignore_ascii_case(wanted.trim()) {
        return Ok(file);
    }
    let path = path.display();
    Err(refusal(format!("the archive {path} has the SHA-256 {found}, not {wanted}: fetch it again")))
}

/// Unpacks the executables into a new directory, and verifies that they run on this host.
///
/// # Errors
///
/// Fails for a damaged archive, one without etcd or for another architecture, and if the files cannot be written.
pub(crate) fn unpack(path: &Path, sha256: Option<&str>, into: &Path) -> Result<Release, Failure> {
    let file = open(path, sha256)?;
    let executables = extract(file, into).map_err(|error| explain(&error))?;
    if let Some(missing) = ["etcd", "etcdctl"].into_iter().find(|name| !executables.contains(name)) {
        let next = format!("set {} to a release archive", Setting::Archive);
        return Err(refusal(format!("the archive has no {missing} in its top directory: {next}")));
    }
    let mismatch = executables.iter().find_map(|name| Some((name, elf::mismatch(&into.join(name))?)));
    if let Some((name, (theirs, ours))) = mismatch {
        return Err(refusal(format!(
            "the archive has {name} for {theirs}, and this host is {ours}: set {archive} to the archive for {ours}",
            archive = Setting::Archive
        )));
    }
    let etcd = into.join("etcd");
    let version = etcd_local::executable::etcd_version(&etcd).ok_or_else(|| {
        let ended = Command::new(&etcd).arg("--version").env_clear().logged().output();
        let cause = ended.map_or_else(|error| error.to_string(), |output| output.status.to_string());
        refusal(format!(
            "the archive's etcd does not report its version ({cause}): allow programs on the file system of {}, or \
             correct {archive}",
            into.display(),
            archive = Setting::Archive
        ))
    })?;
    Ok(Release { version, executables })
}

/// Takes only regular files with the names of executables from the archive's directory, so that nothing else is ever
/// written.
fn extract(file: File, into: &Path) -> io::Result<Executables> {
    std::fs::create_dir(into)?;
    std::fs::set_permissions(into, Permissions::from_mode(MODE))?;
    let mut archive = Archive::new(GzDecoder::new(file));
    let mut found = Executables::new();
    for entry in archive.entries()? {
        let mut entry = entry?;
        let name = if entry.header().entry_type().is_file() { executable(&entry.path()?) } else { None };
        if let Some(name) = name {
            check_room(into, name, entry.size())?;
            write(&mut entry, &into.join(name))?;
            found.push(name);
        }
    }
    // The checksum of the compressed data comes last.
    io::copy(&mut archive.into_inner(), &mut io::sink())?;
    sync_dir(into)?;
    found.sort_unstable();
    Ok(found)
}

/// The executable that this path in the archive stands for.
fn executable(path: &Path) -> Option<&'static str> {
    let is_plain = |part| matches!(part, Component::Normal(_) | Component::CurDir);
    let mut parts = parts(path).skip(1);
    let name = parts.next().filter(|_| path.components().all(is_plain))?;
    if parts.next().is_some() { None } else { PROGRAMS.into_iter().find(|program| name == *program) }
}

/// The names in a path.
fn parts(path: &Path) -> impl Iterator<Item = &OsStr> {
    path.components().filter_map(|part| match part {
        Component::Normal(name) => Some(name),
        _ => None,
    })
}

/// An etcd on the same file system must keep room for its next WAL files.
fn check_room(directory: &Path, name: &str, size: u64) -> io::Result<()> {
    let Some(disk) = FileSystem::of(directory)? else { return Ok(()) };
    let (free, reserve) = (disk.free, disk.reserve_of_etcd());
    if free >= size.saturating_add(reserve) {
        return Ok(());
    }
    let kept = if reserve > 0 { format!(", and etcd needs {reserve} for its next WAL files") } else { String::new() };
    let cause = format!("{} has {free} bytes free, {name} has {size}{kept}", directory.display());
    Err(io::Error::new(io::ErrorKind::StorageFull, cause))
}

fn write(content: &mut impl Read, path: &Path) -> io::Result<()> {
    let mut file = OpenOptions::new().write(true).create_new(true).open(path)?;
    io::copy(content, &mut file)?;
    // Regardless of the umask.
    file.set_permissions(Permissions::from_mode(MODE))?;
    file.sync_all()
}

/// Separates problems of the host from those of the archive.
fn explain(error: &io::Error) -> Failure {
    let next = match error.kind() {
        io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => "free space on that file system, and run again",
        io::ErrorKind::ReadOnlyFilesystem => "remount that file system read-write, and run again",
        io::ErrorKind::PermissionDenied => "run as root (become: true)",
        _ => {
            let next = format!("fetch it again, or set {} to a release archive (.tar.gz)", Setting::Archive);
            return refusal(format!("the archive is damaged ({error}): {next}"));
        }
    };
    Failure::io("unpack the archive", format_args!("{error}; nothing was installed: {next}"))
}

fn refusal(cause: String) -> Failure {
    Failure::from(Refusal::new(Code::InvalidArchive, "", cause)).context("nothing was installed")
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("etcd-v3.6.14-linux-amd64/etcd", Some("etcd"))]
    #[test_case("./etcd-v3.6.14-linux-amd64/etcdutl", Some("etcdutl"); "below the current directory")]
    #[test_case("etcd-v3.6.14-linux-amd64/README.md", None; "another file")]
    #[test_case("etcd-v3.6.14-linux-amd64/Documentation/etcd", None; "a subdirectory")]
    #[test_case("etcd", None; "no directory")]
    #[test_case("../bin/etcd", None; "above")]
    #[test_case("/bin/etcd", None; "an absolute path")]
    fn only_executables_in_the_top_directory_are_taken(path: &str, wanted: Option<&str>) {
        assert_eq!(executable(Path::new(path)), wanted);
    }

    #[test]
    fn an_executable_without_room_is_not_written() {
        let directory = tempfile::tempdir().unwrap();
        let mut header = tar::Header::new_gnu();
        header.set_path("etcd-v3.6.14-linux-amd64/etcd").unwrap();
        header.set_size(1 << 60);
        header.set_cksum();
        let (archive, into) = (directory.path().join("etcd.tar.gz"), directory.path().join("new"));
        let mut packed = flate2::write::GzEncoder::new(File::create(&archive).unwrap(), flate2::Compression::fast());
        io::Write::write_all(&mut packed, header.as_bytes()).unwrap();
        packed.finish().unwrap();
        let msg = unpack(&archive, None, &into).unwrap_err().msg;
        assert!(msg.contains("bytes free, etcd has 1152921504606846976") && msg.contains("free space"), "{msg}");
        assert!(!into.join("etcd").exists());
    }
}
