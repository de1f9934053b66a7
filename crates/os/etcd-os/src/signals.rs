//! Removes the temporary files of a process that a signal ends. They may contain secrets.
//!
//! Such a process runs no destructors, so each temporary path is also in a list, which one thread works through.

use crate::process::status_field;
use signal_hook::consts::{SIGHUP, SIGINT, SIGQUIT, SIGTERM};
use signal_hook::iterator::Signals;
use std::collections::BTreeSet;
use std::ffi::c_int;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, Once, PoisonError, mpsc};
use std::time::Duration;
use std::{fs, thread};

/// After this time the process ends anyway, because a removal from a mount that hangs never returns.
const REMOVAL_TIMEOUT: Duration = Duration::from_secs(10);
/// Another thread, or a scratch server, may add a file to a directory while that is removed.
const REMOVAL_ATTEMPTS: usize = 10;

static TEMPORARY_PATHS: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());
static STOPS_GRACEFULLY: AtomicBool = AtomicBool::new(false);

/// While this value exists, a signal that ends the process removes a file, or a directory with its content.
#[derive(Debug)]
pub struct RemovalOnSignal(PathBuf);

impl RemovalOnSignal {
    /// The path need not exist yet.
    #[must_use]
    pub fn of(path: &Path) -> Self {
        temporary_paths().insert(path.to_owned());
        Self(path.to_owned())
    }
}

impl Drop for RemovalOnSignal {
    fn drop(&mut self) {
        temporary_paths().remove(&self.0);
    }
}

/// Lets SIGHUP, SIGINT, SIGQUIT and SIGTERM remove the temporary files before they end the process. A signal that the process was
/// started to ignore, as by `nohup`, stays ignored.
pub fn watch() {
    static WATCH: Once = Once::new();
    WATCH.call_once(|| {
        let ignored = ignored_signals();
        let handled = [SIGHUP, SIGINT, SIGQUIT, SIGTERM].into_iter().filter(|signal| ignored >> (signal - 1) & 1 == 0);
        // Without the handlers, a signal acts like SIGKILL, and the next run removes the files.
        let Ok(mut signals) = Signals::new([0; 0]) else { return };
        let handlers = signals.handle();
        if thread::Builder::new().spawn(move || signals.forever().for_each(handle)).is_ok() {
            handled.for_each(|signal| _ = handlers.add_signal(signal));
        }
    });
}

/// From now on, SIGINT and SIGTERM do not end the process. The caller has its own handlers for them, and finishes its work first.
pub fn leave_stop_to_caller() {
    STOPS_GRACEFULLY.store(true, Ordering::SeqCst);
}

/// Removes the temporary files of threads that still work, for a process that is about to exit.
pub fn remove_temporary_files() {
    remove_in_time(&temporary_paths());
}

fn handle(signal: c_int) {
    if matches!(signal, SIGINT | SIGTERM) && STOPS_GRACEFULLY.load(Ordering::SeqCst) {
        return;
    }

    // The lock is held to the end. So other threads create no more temporary files, and do not report that theirs are gone.
    let paths = temporary_paths();
    remove_in_time(&paths);
    let _ = signal_hook::low_level::emulate_default_handler(signal);
}

fn remove_in_time(paths: &BTreeSet<PathBuf>) {
    let (working, ended) = mpsc::channel::<()>();
    for path in paths {
        let (path, working) = (path.clone(), working.clone());
        thread::spawn(move || {
            remove(&path);
            drop(working);
        });
    }
    drop(working);
    let _ = ended.recv_timeout(REMOVAL_TIMEOUT);
}

fn remove(path: &Path) {
    for _ in 0..REMOVAL_ATTEMPTS {
        let Ok(metadata) = path.symlink_metadata() else { return };
        let _ = if metadata.is_dir() { fs::remove_dir_all(path) } else { fs::remove_file(path) };
    }
}

fn temporary_paths() -> MutexGuard<'static, BTreeSet<PathBuf>> {
    TEMPORARY_PATHS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// A mask whose lowest bit is signal 1. `sigaction` would tell the same, but is unsafe.
fn ignored_signals() -> u64 {
    let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
    status_field(&status, "SigIgn").and_then(|mask| u64::from_str_radix(mask, 16).ok()).unwrap_or_default()
}
