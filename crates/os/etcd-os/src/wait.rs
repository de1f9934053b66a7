//! Waiting for a condition: a question is repeated until its answer is final, or the time is over.

use futures_util::FutureExt;
use std::time::{Duration, Instant};

/// How long to wait, and how often to ask. The first question is asked at once, also after the deadline.
#[derive(Clone, Copy, Debug)]
#[must_use]
pub struct Wait {
    deadline: Instant,
    period: Duration,
    shares_deadline: bool,
}

impl Wait {
    /// Waits no longer than until this moment, and asks five times a second.
    pub fn deadline(deadline: impl Into<Instant>) -> Self {
        Self { deadline: deadline.into(), period: Duration::from_millis(200), shares_deadline: false }
    }

    /// A wait whose deadline counts from now.
    pub fn timeout(timeout: Duration) -> Self {
        Self::deadline(Instant::now() + timeout)
    }

    /// Sets the time from the start of one question to that of the next.
    pub fn every(self, period: Duration) -> Self {
        Self { period, ..self }
    }

    /// For questions that the deadline interrupts. The last answer then only says that the time is over, so the one before it is
    /// returned, which has the cause.
    pub fn sharing_deadline(self) -> Self {
        Self { shares_deadline: true, ..self }
    }

    /// Returns the first answer that is final, or else the last one.
    pub async fn until<T>(self, ask: impl AsyncFnMut() -> T, is_final: impl FnMut(&T) -> bool) -> T {
        self.repeat(ask, is_final, tokio::time::sleep).await
    }

    /// Like [`Self::until`], but blocks the thread, and needs no runtime.
    pub fn block_until<T>(self, mut ask: impl FnMut() -> T, is_final: impl FnMut(&T) -> bool) -> T {
        let answer = self.repeat(async || ask(), is_final, async |pause| std::thread::sleep(pause));
        answer.now_or_never().unwrap_or_else(|| unreachable!("neither the question nor the pause yields"))
    }

    /// Blocks the thread while a condition holds, for a caller that goes on either way.
    pub fn block_while(self, condition: impl FnMut() -> bool) {
        self.block_until(condition, |holds| !holds);
    }

    async fn repeat<T>(
        self,
        mut ask: impl AsyncFnMut() -> T,
        mut is_final: impl FnMut(&T) -> bool,
        sleep: impl AsyncFn(Duration),
    ) -> T {
        let mut previous = None;
        loop {
            let asked = Instant::now();
            // In a box, because the futures of a gRPC client are large.
            let answer = Box::pin(ask()).await;
            if is_final(&answer) {
                return answer;
            }
            if Instant::now() >= self.deadline {
                return previous.unwrap_or(answer);
            }

            previous = self.shares_deadline.then_some(answer);
            sleep(self.period.saturating_sub(asked.elapsed())).await;
        }
    }
}

/// For a question about what is still in the way: its answer is final if nothing is, or if it has failed.
pub fn nothing_pending<T, E>(answer: &Result<Option<T>, E>) -> bool {
    !matches!(answer, Ok(Some(_)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_final_answer_ends_the_wait() {
        let mut numbers = 1..;
        let wait = Wait::timeout(Duration::from_secs(3600)).every(Duration::ZERO);
        assert_eq!(wait.block_until(|| numbers.next(), |number| *number == Some(3)), Some(3));
        assert_eq!(numbers.next(), Some(4));
    }

    #[test]
    fn one_question_is_asked_after_the_deadline() {
        let mut numbers = 1..;
        assert_eq!(Wait::timeout(Duration::ZERO).sharing_deadline().block_until(|| numbers.next(), |_| false), Some(1));
    }

    #[test]
    fn an_answer_that_the_deadline_has_interrupted_does_not_count() {
        let mut numbers = 1..;
        let wait = Wait::timeout(Duration::from_millis(100)).every(Duration::from_millis(10)).sharing_deadline();
        let answer = wait.block_until(|| numbers.next(), |_| false);
        let last = numbers.start - 1;
        assert_eq!(answer, Some(1.max(last - 1)));
    }
}
