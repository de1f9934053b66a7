//! Puts releases in the place of an etcd that a package or a person has installed.

use super::{CURRENT, MODE, PROGRAMS, Releases, create, link};
use crate::mark;
use etcd_config::version::Version;
use etcd_os::files::{parent, write_atomic};
use std::io;
use std::path::Path;

impl Releases {
    /// Makes an installed etcd the current release, whether it comes from a package or was copied by hand. Its
    /// executables are copied, unless it is one of the releases already. Returns its version.
    ///
    /// # Errors
    ///
    /// Fails if it does not exist, does not report its version, or cannot be copied. The current release is then
    /// unchanged.
    pub fn adopt(&self, etcd: &Path) -> io::Result<Version> {
        let etcd = etcd.canonicalize()?;
        let version = etcd_local::executable::etcd_version(&etcd)
            .ok_or_else(|| io::Error::other(format!("{} does not report its version", etcd.display())))?;
        if !self.has(version) {
            create(&self.directory.join(version.to_string()))?;
            // A directory without etcd counts as incomplete, so etcd comes last.
            for name in PROGRAMS.into_iter().rev() {
                let from = if name == "etcd" { etcd.clone() } else { parent(&etcd).join(name) };
                if from.is_file() {
                    write_atomic(&self.program(version, name), &std::fs::read(&from)?, None, MODE)?;
                }
            }
        }
        if self.current() != Some(version) {
            self.switch(version)?;
        }
        Ok(version)
    }

    /// Links the executables that this release has, through the link to the current one. Files of the same names are
    /// replaced, and kept under another name unless the current release has them.
    ///
    /// # Errors
    ///
    /// Fails if a link cannot be created.
    pub fn link_programs(&self, release: Version) -> io::Result<()> {
        create(&self.bin_dir)?;
        for name in PROGRAMS.into_iter().filter(|name| self.program(release, name).is_file()) {
            let (target, path) = (self.directory.join(CURRENT).join(name), self.bin_dir.join(name));
            if std::fs::read_link(&path).ok().as_ref() != Some(&target) {
                if path.is_symlink() || std::fs::read(&path).is_ok_and(|old| std::fs::read(&target).ok() != Some(old)) {
                    mark::keep(&path)?;
                }
                link(&target, &path)?;
            }
        }
        Ok(())
    }
}
