//! Plans the removal of files and directories. Pure.

use crate::disk::{Disk, Entry};
use crate::params::{DesiredFile, DesiredPaths};
use crate::steps::{FilePlan, Step};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// The maximum number of names in a warning.
const NAMED: usize = 5;

/// Whether the content includes a private key.
pub(crate) fn is_private_key(content: &[u8]) -> bool {
    let mark = b"PRIVATE KEY-----";
    content.windows(mark.len()).any(|window| window == mark)
}

/// Plans the removal of a file.
pub(crate) fn file(plan: &mut FilePlan, file: &DesiredFile, disk: &Disk) {
    match disk.at(&file.path) {
        Entry::Missing => {}
        Entry::File(_, content) => {
            let keep_previous = file.backup && !is_private_key(content.bytes());
            plan.steps.push(Step::RemoveFile { path: file.path.clone(), keep_previous });
        }
        Entry::Directory(_) => {
            plan.problem(&file.path, "cannot be removed as a file, because it is a directory: list it in directories");
        }
        Entry::Other(what) => {
            plan.problem(&file.path, format!("cannot be removed, because it {what}: remove it, or use another path"));
        }
    }
}

/// Plans the removal of directories that are empty after the steps planned so far, the deepest first. Others are kept,
/// with a reason.
pub(crate) fn directories(plan: &mut FilePlan, wanted: &DesiredPaths, disk: &Disk) {
    let unwanted = wanted.directories.iter().filter(|directory| directory.attributes.is_none());
    let mut unwanted: Vec<&PathBuf> = unwanted.map(|directory| &directory.path).collect();
    unwanted.sort_by_key(|path| std::cmp::Reverse(path.components().count()));
    for path in unwanted {
        if let Some(inside) = wanted_inside(wanted, path) {
            plan.problem(path, format!("is to be absent, but {} in it is to be present", inside.display()));
            continue;
        }
        match disk.at(path) {
            Entry::Missing => {}
            Entry::File(..) => {
                plan.problem(path, "cannot be removed as a directory, because it is a file: list it in files");
            }
            Entry::Other(what) => plan.keep(path, what),
            Entry::Directory(_) if disk.mount_points.contains(path) => plan.keep(path, "is a mount point"),
            Entry::Directory(_) => match remaining(plan, disk, path) {
                None => plan.steps.push(Step::RemoveDirectory(path.clone())),
                Some(what) => plan.keep(path, format!("still contains {what}")),
            },
        }
    }
}

impl FilePlan {
    fn keep(&mut self, directory: &Path, why: impl std::fmt::Display) {
        self.kept.push(format!("{} is not removed, because it {why}", directory.display()));
    }
}

/// A path that is to be present, in a directory that is to be absent.
fn wanted_inside<'a>(wanted: &'a DesiredPaths, directory: &Path) -> Option<&'a Path> {
    let files = wanted.all_files().filter(|file| file.present.is_some()).map(|file| file.path.as_path());
    let directories = wanted.directories.iter().filter(|directory| directory.attributes.is_some());
    files.chain(directories.map(|directory| directory.path.as_path())).find(|path| path.starts_with(directory))
}

/// What the directory contains after the steps planned so far; none if it is empty.
fn remaining(plan: &FilePlan, disk: &Disk, directory: &Path) -> Option<String> {
    let backups = |step: &&Step| matches!(step, Step::RemoveFile { path, keep_previous: true } if path.parent() == Some(directory));
    let backups = plan.steps.iter().filter(backups).count();
    let removes =
        |step: &&Step| matches!(step, Step::RemoveLeftover(_) | Step::RemoveFile { .. } | Step::RemoveDirectory(_));
    let gone = BTreeSet::from_iter(plan.steps.iter().filter(removes).map(Step::path));
    let held = disk.holds.get(directory).into_iter().flatten();
    let staying: Vec<&Path> = held.map(PathBuf::as_path).filter(|path| !gone.contains(path)).collect();
    let names = staying.iter().take(NAMED).filter_map(|path| path.file_name());
    let mut names: Vec<String> = names.map(|name| name.to_string_lossy().into_owned()).collect();
    if staying.len() > NAMED {
        names.push(format!("{} more", staying.len() - NAMED));
    }
    if backups > 0 {
        names.push("the backup of a removed file".into());
    }
    (!names.is_empty()).then(|| names.join(", "))
}
