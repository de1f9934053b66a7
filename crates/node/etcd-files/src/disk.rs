//! The files and directories on the host.

use crate::content::{Content, is_executable};
use crate::params::{Attributes, DesiredPaths};
use etcd_os::mounts::is_mount_point;
use etcd_os::{files, temporary};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::Metadata;
use std::io::{self, Read, Seek};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

impl Attributes {
    pub(crate) fn of(metadata: &Metadata) -> Self {
        Self { uid: metadata.uid(), gid: metadata.gid(), mode: metadata.mode() & 0o7777 }
    }
}

/// What exists at a path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Entry {
    /// Nothing.
    Missing,
    /// A directory, or a trusted link to one.
    Directory(Attributes),
    /// A regular file.
    File(Attributes, Content),
    /// Something else, as the end of a sentence: `is a symbolic link to /x`.
    Other(String),
}

/// The state of all relevant paths.
#[derive(Clone, Debug, Default)]
pub(crate) struct Disk {
    /// The paths of the options, and all their parent directories.
    pub(crate) entries: BTreeMap<PathBuf, Entry>,
    /// Temporary files of interrupted runs.
    pub(crate) leftovers: Vec<PathBuf>,
    /// The content of the directories that are to be absent.
    pub(crate) holds: BTreeMap<PathBuf, BTreeSet<PathBuf>>,
    /// Directories to be absent that are mount points.
    pub(crate) mount_points: BTreeSet<PathBuf>,
    /// What another user owns, in the directories with the option `recurse`.
    pub(crate) others: BTreeMap<PathBuf, BTreeMap<PathBuf, Attributes>>,
}

impl Disk {
    /// Inspects the paths of the options.
    pub(crate) fn observe(wanted: &DesiredPaths) -> Self {
        let mut disk = Self::default();
        for directory in &wanted.directories {
            disk.inspect(&directory.path, directory.attributes.is_some(), None);
            if directory.attributes.is_none() {
                disk.list(&directory.path);
            }
            disk.inspect_parents(&directory.path);
            if let Some(attributes) = directory.attributes.filter(|_| directory.recurse) {
                let mut others = BTreeMap::new();
                // An error does not matter here: it shows when the directory is used.
                let _ = find_other_owners(&directory.path, attributes.uid, &mut others);
                disk.others.insert(directory.path.clone(), others);
            }
        }
        for file in wanted.all_files() {
            disk.inspect(&file.path, false, file.present.as_ref().map(|present| &present.content));
            disk.inspect_parents(&file.path);
            disk.leftovers.extend(leftovers(&file.path));
        }
        disk
    }

    pub(crate) fn at(&self, path: &Path) -> &Entry {
        self.entries.get(path).unwrap_or(&Entry::Missing)
    }

    fn inspect(&mut self, path: &Path, follow: bool, wanted: Option<&Content>) {
        let entry = inspect(path, follow, wanted).unwrap_or_else(|error| {
            // A parent that is a file is a problem only if something is to be created here.
            if files::is_missing(&error) { Entry::Missing } else { Entry::Other(format!("cannot be read: {error}")) }
        });
        self.entries.insert(path.to_owned(), entry);
    }

    /// Ignores errors, because only empty directories can be removed anyway.
    fn list(&mut self, path: &Path) {
        if let (Entry::Directory(_), Ok(entries)) = (self.at(path), std::fs::read_dir(path)) {
            self.holds.insert(path.to_owned(), BTreeSet::from_iter(entries.flatten().map(|entry| entry.path())));
        }
        if is_mount_point(path).is_ok_and(|mounted| mounted) {
            self.mount_points.insert(path.to_owned());
        }
    }

    fn inspect_parents(&mut self, path: &Path) {
        for above in path.ancestors().skip(1) {
            if self.entries.contains_key(above) {
                break;
            }
            let entry = match std::fs::metadata(above) {
                Ok(metadata) if metadata.is_dir() => Entry::Directory(Attributes::of(&metadata)),
                Ok(_) => Entry::Other("is not a directory".into()),
                Err(error) if error.kind() == io::ErrorKind::NotFound && !above.is_symlink() => Entry::Missing,
                Err(error) => Entry::Other(format!("cannot be read: {error}")),
            };
            self.entries.insert(above.to_owned(), entry);
        }
    }
}

/// Finds what another user owns in the directory, on the same file system.
fn find_other_owners(directory: &Path, uid: u32, others: &mut BTreeMap<PathBuf, Attributes>) -> io::Result<()> {
    let device = directory.metadata()?.dev();
    for entry in std::fs::read_dir(directory)? {
        let path = entry?.path();
        let metadata = std::fs::symlink_metadata(&path)?;
        if metadata.is_symlink() || metadata.dev() != device || path.ends_with("lost+found") {
            continue;
        }
        if metadata.uid() != uid {
            others.insert(path.clone(), Attributes::of(&metadata));
        }
        if metadata.is_dir() {
            find_other_owners(&path, uid, others)?;
        }
    }
    Ok(())
}

/// Follows a link only to a directory, and only if its owner is root or the current user.
fn inspect(path: &Path, follow: bool, wanted: Option<&Content>) -> io::Result<Entry> {
    let metadata = std::fs::symlink_metadata(path)?;
    if metadata.is_symlink() {
        let target = std::fs::read_link(path)?;
        let behind = std::fs::metadata(path).ok().filter(|_| follow && trusted(&metadata));
        return Ok(match behind {
            Some(behind) if behind.is_dir() => Entry::Directory(Attributes::of(&behind)),
            _ => Entry::Other(format!("is a symbolic link to {}", target.display())),
        });
    }
    if metadata.is_dir() {
        return Ok(Entry::Directory(Attributes::of(&metadata)));
    }
    if !metadata.is_file() {
        return Ok(Entry::Other("is neither a file nor a directory".into()));
    }
    let mut file = files::open_unfollowed(path)?;
    let attributes = Attributes::of(&file.metadata()?);
    if wanted == Some(&Content::Executable) && is_executable(&file)? {
        return Ok(Entry::File(attributes, Content::Executable));
    }
    let mut content = Vec::new();
    file.rewind()?;
    file.read_to_end(&mut content)?;
    Ok(Entry::File(attributes, content.into()))
}

fn trusted(link: &Metadata) -> bool {
    link.uid() == 0 || link.uid() == nix::unistd::geteuid().as_raw()
}

/// Temporary files that interrupted runs have left next to the file.
fn leftovers(path: &Path) -> Vec<PathBuf> {
    let (Some(name), Some(parent)) = (path.file_name(), path.parent()) else { return Vec::new() };
    temporary::left(parent, Some(&name.to_string_lossy()), files::END)
}
