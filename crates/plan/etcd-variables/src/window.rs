//! A window of time, for which a bare number counts days. Its plain form has a unit, because it may be a part of a day.

use crate::unit::{VariableUnit, whole};

const HOUR: u64 = 3600;
const DAY: u64 = 24 * HOUR;

/// What a value must be.
pub(crate) const DESCRIBED: &str = "a number of days, or a duration such as 36h or 2w, from 1h to 5y";

/// The length of a valid window. The limits catch `6m` for months, and a number that is meant as seconds.
#[must_use]
pub fn seconds(text: &str) -> Option<u64> {
    let seconds = match text.parse::<f64>() {
        Ok(days) => whole((days * 86_400.0).round()),
        Err(_) => VariableUnit::Seconds.count(text),
    };
    seconds.filter(|seconds| (HOUR..=5 * 365 * DAY).contains(seconds))
}
