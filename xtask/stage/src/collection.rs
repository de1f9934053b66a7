//! Assembling the collection out of galaxy.yml, collection/, roles/ and the built executables.
//!
//! A stage is brought up to date, not made anew: what has not changed keeps its time stamps, and what no longer
//! belongs is removed.

use crate::digest;
use crate::executable::{self, NAME, Profile};
use crate::toolchain::Toolchain;
use anyhow::{Context, Result};
use std::collections::BTreeSet;
use std::env::consts::ARCH;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};

/// What the collection consists of: a path in the checkout, and its place in the collection.
const PARTS: &[(&str, &str)] = &[
    ("galaxy.yml", "galaxy.yml"),
    ("README.md", "README.md"),
    ("CONTRIBUTING.md", "CONTRIBUTING.md"),
    ("SECURITY.md", "SECURITY.md"),
    ("CODE_OF_CONDUCT.md", "CODE_OF_CONDUCT.md"),
    ("REUSE.toml", "REUSE.toml"),
    ("CHANGELOG.rst", "CHANGELOG.rst"),
    ("LICENSES", "LICENSES"),
    // In a collection's bin, ansible-test takes everything for Python.
    ("bin", "scripts"),
    ("collection", ""),
    ("docs", "docs"),
    ("roles", "roles"),
];

/// Where a collection has a directory for each architecture.
pub const EXECUTABLES: &str = "plugins/plugin_utils/_bin";

/// Assembles target/collection with the executable for this machine, for runs from the checkout.
pub fn stage(root: &Path) -> Result<()> {
    let executable = executable::build(root, &Toolchain::install(ARCH)?, Profile::requested()?)?;
    let mut stage = Stage::open(root, "target/collection")?;
    stage.executable(&executable, ARCH)?;
    stage.finish().map(drop)
}

/// A collection that is being assembled.
pub struct Stage {
    directory: PathBuf,
    kept: BTreeSet<PathBuf>,
}

impl Stage {
    /// Copies the checkout's parts of the collection to a collections path `base` in the checkout.
    pub fn open(root: &Path, base: &str) -> Result<Self> {
        let directory = root.join(base).join("ansible_collections/quorum/etcd");
        std::fs::create_dir_all(&directory)?;
        let mut stage = Self { directory, kept: BTreeSet::new() };
        for (from, to) in PARTS {
            let from = root.join(from);
            if from.exists() {
                stage.tree(&from, Path::new(to))?;
            }
        }
        Ok(stage)
    }

    /// Adds an executable, its digest, and a link for each module that has a documentation stub.
    pub fn executable(&mut self, executable: &Path, arch: &str) -> Result<()> {
        let place = Path::new(EXECUTABLES).join(arch);
        let digest = self.file(executable, &place.join(NAME))?;
        self.text(&format!("{digest}\n"), &place.join(format!("{NAME}.sha256")))?;
        let modules = self.directory.join("plugins/modules");
        let stubs = self.kept.iter().filter(|path| path.starts_with(&modules));
        let links: Vec<PathBuf> = stubs.filter_map(|stub| Some(place.join(stub.file_stem()?))).collect();
        links.iter().try_for_each(|link| self.link(NAME, link))
    }

    /// Adds an executable that is packed with xz, and the digest that it has once it is unpacked.
    pub fn packed_executable(&mut self, packed: &[u8], digest: &str, arch: &str) -> Result<()> {
        let path = Path::new(EXECUTABLES).join(arch).join(NAME);
        self.bytes(packed, 0o644, &path.with_extension("xz"))?;
        self.text(&format!("{digest}\n"), &path.with_extension("sha256"))
    }

    fn tree(&mut self, from: &Path, to: &Path) -> Result<()> {
        if !from.is_dir() {
            return self.file(from, to).map(drop);
        }
        for entry in std::fs::read_dir(from).with_context(|| from.display().to_string())? {
            let name = entry?.file_name();
            let skip = ["__pycache__", ".pytest_cache", "output", ".plugin-cache.yaml", "galaxy.yml"];
            if !skip.iter().any(|skipped| name == *skipped) {
                self.tree(&from.join(&name), &to.join(&name))?;
            }
        }
        Ok(())
    }

    /// Puts a file in place unless it is there already, and returns its SHA-256.
    pub fn file(&mut self, from: &Path, to: &Path) -> Result<String> {
        let bytes = std::fs::read(from).with_context(|| from.display().to_string())?;
        let mode = std::fs::metadata(from)?.permissions().mode() & 0o777;
        self.bytes(&bytes, mode, to)?;
        Ok(digest(&bytes))
    }

    /// Puts a file with this content in place.
    pub fn text(&mut self, text: &str, to: &Path) -> Result<()> {
        self.bytes(text.as_bytes(), 0o644, to)
    }

    fn bytes(&mut self, bytes: &[u8], mode: u32, to: &Path) -> Result<()> {
        let path = self.keep(to)?;
        if path.is_symlink() || std::fs::read(&path).ok().as_deref() != Some(bytes) {
            // By rename: a playbook under way may be reading the old one.
            let temporary = path.with_extension("quorum-tmp");
            std::fs::write(&temporary, bytes)?;
            std::fs::rename(&temporary, &path)?;
        }
        if std::fs::metadata(&path)?.permissions().mode() & 0o777 != mode {
            std::fs::set_permissions(&path, PermissionsExt::from_mode(mode))?;
        }
        Ok(())
    }

    fn link(&mut self, target: &str, to: &Path) -> Result<()> {
        let path = self.keep(to)?;
        if std::fs::read_link(&path).ok().as_deref() != Some(Path::new(target)) {
            if path.symlink_metadata().is_ok() {
                std::fs::remove_file(&path)?;
            }
            symlink(target, &path)?;
        }
        Ok(())
    }

    fn keep(&mut self, to: &Path) -> Result<PathBuf> {
        let path = self.directory.join(to);
        if let Some(parent) = path.parent() {
            std::fs::create_dir_all(parent)?;
        }
        self.kept.insert(path.clone());
        Ok(path)
    }

    /// Removes what no longer belongs.
    pub fn finish(self) -> Result<PathBuf> {
        self.sweep(&self.directory)?;
        Ok(self.directory)
    }

    fn sweep(&self, directory: &Path) -> Result<()> {
        for entry in std::fs::read_dir(directory)? {
            let entry = entry?;
            let path = entry.path();
            // Python's caches belong to the playbooks that run meanwhile.
            if entry.file_name() == "__pycache__" {
                continue;
            }
            if entry.file_type()?.is_dir() {
                self.sweep(&path)?;
                if std::fs::read_dir(&path)?.next().is_none() {
                    std::fs::remove_dir(&path)?;
                }
            } else if !self.kept.contains(&path) {
                std::fs::remove_file(&path)?;
            }
        }
        Ok(())
    }
}
