//! Small file systems.

use std::path::{Path, PathBuf};
use std::process::Command;

/// A small file system, which is unmounted when dropped.
#[derive(Debug)]
pub struct Tmpfs(PathBuf);

impl Tmpfs {
    /// Mounts one of this size, such as `40m`.
    ///
    /// # Panics
    ///
    /// Without root.
    #[must_use]
    pub fn mount(dir: &Path, size: &str) -> Self {
        let options = format!("size={size},mode=0700");
        crate::require_root();
        let mounted = Command::new("mount").args(["-t", "tmpfs", "-o", &options, "tmpfs"]).arg(dir).status();
        assert!(mounted.is_ok_and(|status| status.success()), "cannot mount a file system on {}", dir.display());
        Self(dir.to_owned())
    }
}

impl Drop for Tmpfs {
    fn drop(&mut self) {
        let _ = Command::new("umount").arg("--lazy").arg(&self.0).status();
    }
}
