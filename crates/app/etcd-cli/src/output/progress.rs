//! One line on a terminal that names the current work, and how far it has come. Work that ends within a second shows nothing.
//!
//! `indicatif` has no such delay, so its line would flash before the output of every short command.

use etcd_os::progress::{self, FileProgress};
use std::io::{self, IsTerminal, Write};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::thread;
use std::time::{Duration, Instant};

const QUIET: Duration = Duration::from_secs(1);
const TICK: Duration = Duration::from_millis(250);
/// A line that wraps could not be erased.
const WIDTH: usize = 78;
const ERASE: &str = "\r\x1b[K";

pub(super) struct ProgressLine(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    /// What is done, and since when.
    work: Option<(String, Instant)>,
    is_drawn: bool,
}

impl ProgressLine {
    pub(super) fn new() -> Self {
        let state = Arc::default();
        if io::stderr().is_terminal() {
            let shared = Arc::downgrade(&state);
            thread::spawn(move || draw(&shared));
        }
        Self(state)
    }

    pub(super) fn show(&self, what: String) {
        let mut state = lock(&self.0);
        let since = state.work.as_ref().map_or_else(Instant::now, |(_, since)| *since);
        state.work = Some((what, since));
    }

    pub(super) fn clear(&self) {
        if std::mem::take(&mut *lock(&self.0)).is_drawn {
            // Errors of a closed terminal are ignored.
            let _ = write!(io::stderr(), "{ERASE}");
        }
    }
}

fn lock(state: &Mutex<State>) -> MutexGuard<'_, State> {
    state.lock().unwrap_or_else(PoisonError::into_inner)
}

fn draw(shared: &Weak<Mutex<State>>) {
    while let Some(state) = shared.upgrade() {
        thread::sleep(TICK);
        let (mut state, progress) = (lock(&state), progress::take());
        let Some((what, since)) = state.work.as_ref().filter(|(_, since)| since.elapsed() > QUIET) else { continue };

        let line = format!("{} s{}: {what}", since.elapsed().as_secs(), progress.map(described).unwrap_or_default());
        let line = String::from_iter(line.chars().take_while(|letter| *letter != '\n').take(WIDTH));
        let _ = write!(io::stderr(), "{ERASE}{line}");
        state.is_drawn = true;
    }
}

fn described(FileProgress { verb, done, total }: FileProgress) -> String {
    let total = total.map(|total| format!(" of {}", total / 1_000_000)).unwrap_or_default();
    format!(", {}{total} MB {verb}", done / 1_000_000)
}
