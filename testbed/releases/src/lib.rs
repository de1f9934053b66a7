//! The recorded releases: the public interface of each, and the files that it wrote on a member.
//!
//! Each has a directory beside this crate, named after its commit, which `testbed/releases/record` writes and nobody edits.

/// The list of an interface, and when a later one keeps its promises.
mod interface;
/// Reads the interface of a collection.
mod sources;
/// The tags of roles.
mod tags;

use anyhow::{Context, Result, ensure};
pub use interface::Interface;
use serde_json::Value;
pub use sources::Sources;
use std::path::{Path, PathBuf};

/// A recorded release.
#[derive(Debug)]
pub struct Release {
    /// Its commit.
    pub name: String,
    /// Its public interface.
    pub interface: Interface,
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
    let directories = entries(Path::new(env!("CARGO_MANIFEST_DIR")))?;
    let recorded = directories.into_iter().filter(|directory| directory.join("files").is_dir());
    recorded
        .map(|directory| {
            let interface = Interface::parse(&read(&directory.join("interface.txt"))?);
            Ok(Release {
                name: stem(&directory),
                interface,
                files: directory.join("files"),
                controller: directory.join("controller"),
            })
        })
        .collect()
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

/// The entries of a directory, in order; none if it does not exist.
fn entries(directory: &Path) -> Result<Vec<PathBuf>> {
    if !directory.exists() {
        return Ok(Vec::new());
    }
    let listing = std::fs::read_dir(directory).with_context(|| directory.display().to_string())?;
    let mut paths = listing.map(|entry| Ok(entry?.path())).collect::<Result<Vec<_>>>()?;
    paths.sort();
    Ok(paths)
}

fn stem(path: &Path) -> String {
    path.file_stem().unwrap_or_default().to_string_lossy().into_owned()
}

fn read(path: &Path) -> Result<String> {
    std::fs::read_to_string(path).with_context(|| path.display().to_string())
}

fn yaml(path: &Path) -> Result<Value> {
    serde_saphyr::from_str(&read(path)?).with_context(|| path.display().to_string())
}

/// The items of a list; none for any other value.
fn items(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

/// The entries of a mapping; none for any other value.
fn fields(value: &Value) -> impl Iterator<Item = (&String, &Value)> {
    value.as_object().into_iter().flatten()
}

/// A string as it is, and any other value as JSON.
fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), ToOwned::to_owned)
}
