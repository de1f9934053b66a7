//! Reproducible random numbers.

use fastrand::Rng;
use std::time::Duration;

/// Random choices that a seed repeats.
#[derive(Clone, Debug)]
pub struct Chance(Rng);

impl Chance {
    /// The sequence of the seed.
    #[must_use]
    pub fn new(seed: u64) -> Self {
        Self(Rng::with_seed(seed))
    }

    /// The next number.
    pub fn number(&mut self) -> u64 {
        self.0.u64(..)
    }

    /// One of these, if there are any.
    pub fn pick<T: Clone>(&mut self, choices: &[T]) -> Option<T> {
        self.0.choice(choices).cloned()
    }

    /// A random moment in this one of several equal parts of the time.
    pub fn moment(&mut self, whole: Duration, part: u32, parts: u32) -> Duration {
        let width = whole / parts.max(1);
        width * part + width * self.0.u32(..1000) / 1000
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_seed_repeats_its_moments_and_each_is_in_its_part() {
        let whole = Duration::from_secs(8);
        let moments = |seed| {
            let mut chance = Chance::new(seed);
            (0..4).map(|part| chance.moment(whole, part, 4)).collect::<Vec<_>>()
        };
        assert_eq!(moments(7), moments(7));
        assert_ne!(moments(7), moments(8));
        for (part, moment) in (0..4).zip(moments(7)) {
            assert!(moment >= Duration::from_secs(2 * part) && moment < Duration::from_secs(2 * part + 2));
        }
    }
}
