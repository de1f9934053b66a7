//! The directory for temporary files. They have all keys of a cluster, so only its owner can enter it, and a signal removes it too.

use ansible_protocol::{ErrorKind, Failure};
use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM};
use signal_hook::iterator::Signals;
use std::cell::OnceCell;
use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::thread;
use tempfile::TempDir;

/// It is created by its first use.
#[derive(Default)]
pub(crate) struct Scratch(OnceCell<TempDir>);

impl Scratch {
    /// Where it is created. /tmp is often in memory.
    pub(crate) fn parent() -> PathBuf {
        std::env::var_os("TMPDIR").filter(|path| !path.is_empty()).map_or_else(|| "/var/tmp".into(), PathBuf::from)
    }

    pub(crate) fn path(&self) -> Result<&Path, Failure> {
        if let Some(directory) = self.0.get() {
            return Ok(directory.path());
        }

        let parent = Self::parent();
        let failed = |error| {
            Failure::io(format_args!("create a directory in {}", parent.display()), format_args!("{error}; set TMPDIR"))
        };
        let mut signals = Signals::new([SIGHUP, SIGINT, SIGTERM]).map_err(failed)?;
        let directory = tempfile::Builder::new()
            .prefix("quorum-etcd-")
            .permissions(Permissions::from_mode(0o700))
            .tempdir_in(&parent);
        let directory = directory.map_err(failed)?;

        let path = directory.path().to_owned();
        thread::spawn(move || {
            for signal in signals.forever() {
                // The process ends either way.
                let _ = std::fs::remove_dir_all(&path);
                let _ = signal_hook::low_level::emulate_default_handler(signal);
            }
        });
        Ok(self.0.get_or_init(|| directory).path())
    }

    /// What follows the message of a failure to write there.
    pub(crate) fn advice(&self, failure: &Failure) -> &'static str {
        let is_there = self.0.get().is_some_and(|directory| failure.msg.contains(&*directory.path().to_string_lossy()));
        let lacks_room =
            failure.kind == ErrorKind::Io && failure.msg.contains("space") && !failure.msg.contains("TMPDIR");
        if is_there && lacks_room { "; or set TMPDIR to a directory that has room" } else { "" }
    }
}
