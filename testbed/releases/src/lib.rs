//! The recorded releases: the files that each wrote on a member and on the controller.
//!
//! Each has a directory beside this crate, named after its commit, which `testbed/releases/record` writes and nobody edits.

use anyhow::{Context, Result, ensure};
use std::path::PathBuf;

/// A recorded release.
#[derive(Debug)]
pub struct Release {
    /// Its commit.
    pub name: String,
    /// The directory that stands for the root of a member's host.
    pub files: PathBuf,
    /// The directory with its files on the controller, if it has written any.
    pub controller: PathBuf,
}

/// All recorded releases.
///
/// # Errors
///
/// When one of them cannot be read.
pub fn releases() -> Result<Vec<Release>> {
    let home = env!("CARGO_MANIFEST_DIR");
    let mut releases = Vec::new();
    for entry in std::fs::read_dir(home).context(home)? {
        let entry = entry?;
        let (files, controller) = (entry.path().join("files"), entry.path().join("controller"));
        if files.is_dir() {
            releases.push(Release { name: entry.file_name().to_string_lossy().into_owned(), files, controller });
        }
    }
    releases.sort_by(|one, other| one.name.cmp(&other.name));
    Ok(releases)
}

/// The file at this path of a member's host, from each release that has written one.
///
/// # Errors
///
/// When none has.
pub fn written(path: &str) -> Result<Vec<PathBuf>> {
    let files: Vec<PathBuf> =
        releases()?.iter().map(|release| release.files.join(path)).filter(|file| file.exists()).collect();
    ensure!(!files.is_empty(), "no release has written {path}");
    Ok(files)
}
