//! The files of a system, as find and sha256sum report them.

use anyhow::{Context, Result};
use std::collections::{BTreeMap, BTreeSet};

/// Lists the tree in the working directory. Of etcd's data it has only the directories, because etcd keeps writing.
pub(super) const SCRIPT: &str = r"ours=$(find var/lib -maxdepth 1 -name 'etcd*')
    find etc opt usr/local var/backups $ours -printf '/%p\t%m\t%y %U:%G %l\n'
    find data -mindepth 1 -maxdepth 2 -type d -printf '/%p\t%m\t%y %U:%G\n'
    find etc opt usr/local var/backups $ours -type f -exec sha256sum {} +";

/// A file, link or directory.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Entry {
    /// Without the special bits, which debugfs does not copy.
    mode: u32,
    /// Its type, its owner, and the target of a link.
    kind: String,
    pub(super) sha256: Option<String>,
}

/// The entries by their paths.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Listing(BTreeMap<String, Entry>);

impl Listing {
    /// Reads the output of [`SCRIPT`].
    pub(super) fn parse(text: &str) -> Result<Self> {
        let mut entries = BTreeMap::new();
        for line in text.lines() {
            if let [path, mode, kind] = line.split('\t').collect::<Vec<_>>()[..] {
                let mode = u32::from_str_radix(mode, 8)? & 0o777;
                entries.insert(path.to_owned(), Entry { mode, kind: kind.to_owned(), sha256: None });
            } else {
                let (sha256, path) = line.split_once("  ").with_context(|| format!("no digest: {line}"))?;
                let entry = entries.get_mut(&format!("/{path}")).with_context(|| format!("{path} was not listed"))?;
                entry.sha256 = Some(sha256.to_owned());
            }
        }
        Ok(Self(entries))
    }

    pub(super) fn get(&self, path: &str) -> Option<&Entry> {
        self.0.get(path)
    }

    pub(super) fn paths(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(String::as_str)
    }

    /// The paths that only one of the two has, or at which they differ.
    pub(super) fn differences<'a>(&'a self, other: &'a Self) -> BTreeSet<&'a str> {
        self.paths().chain(other.paths()).filter(|path| self.get(path) != other.get(path)).collect()
    }
}
