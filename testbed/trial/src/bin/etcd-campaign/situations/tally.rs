//! Counts situations by kind.

use std::collections::BTreeMap;
use std::fmt::{Display, Formatter, Result};

/// How many situations there were of each kind, and which failed.
#[derive(Clone, Debug, Default)]
pub(crate) struct Tally {
    kinds: BTreeMap<&'static str, u32>,
    failed: BTreeMap<&'static str, Vec<String>>,
    situations: u32,
    /// The command that repeats each failed one, and the reason.
    failures: Vec<String>,
}

impl Tally {
    /// Adds a situation of these kinds; if it failed, with the command that repeats it, and the reason.
    pub(super) fn add(&mut self, kinds: &[&'static str], seed: &str, failure: Option<String>) {
        self.situations += 1;
        for kind in kinds {
            *self.kinds.entry(kind).or_default() += 1;
            if failure.is_some() {
                self.failed.entry(kind).or_default().push(seed.to_owned());
            }
        }
        self.failures.extend(failure);
    }

    /// How many failed.
    pub(crate) fn failed(&self) -> usize {
        self.failures.len()
    }
}

impl Display for Tally {
    fn fmt(&self, out: &mut Formatter<'_>) -> Result {
        writeln!(
            out,
            "{} situations, {} failed; a situation counts for each of its kinds:",
            self.situations,
            self.failed()
        )?;
        for (kind, count) in &self.kinds {
            let failed = self.failed.get(kind).map(Vec::as_slice).unwrap_or_default();
            let seeds = if failed.is_empty() { String::new() } else { format!("  ({})", failed.join(", ")) };
            writeln!(out, "  {kind:<24} {count:>3}, {:>3} failed{seeds}", failed.len())?;
        }
        self.failures.iter().try_for_each(|failure| writeln!(out, "{failure}"))
    }
}
