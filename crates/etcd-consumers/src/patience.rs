//! Asking a server again until its answer is good.

use std::time::{Duration, Instant};

const POLL: Duration = Duration::from_millis(500);

/// The first answer that is final, or else the last one when the time is up.
pub(crate) fn ask_until<T>(patience: Duration, mut ask: impl FnMut() -> T, is_final: impl Fn(&T) -> bool) -> T {
    let deadline = Instant::now() + patience;
    loop {
        let answer = ask();
        if is_final(&answer) || Instant::now() >= deadline {
            return answer;
        }
        std::thread::sleep(POLL);
    }
}
