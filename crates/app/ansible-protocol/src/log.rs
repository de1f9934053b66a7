//! Collects the log for the result of a module, because Ansible shows nothing else of a task.

use std::sync::{Mutex, PoisonError};

/// The number of `-v` from which a result has the log. Ansible shows the arguments of a module from there on too.
pub(crate) const MIN_VERBOSITY: u8 = 3;
/// Reading all keys of a large cluster makes many requests. The last lines say the most about a failure.
const MAX_LINES: usize = 2_000;

static TEXT: Mutex<Vec<u8>> = Mutex::new(Vec::new());

/// Collects the log from now on.
pub(crate) fn collect() {
    etcd_os::log::collect_in(&TEXT);
}

/// The last lines that were collected.
pub(crate) fn lines() -> Vec<String> {
    let text = TEXT.lock().unwrap_or_else(PoisonError::into_inner);
    let mut lines = Vec::from_iter(String::from_utf8_lossy(&text).lines().map(|line| line.trim().to_owned()));
    lines.split_off(lines.len().saturating_sub(MAX_LINES))
}
