//! Times, ages and revisions, as people write them.

use etcd_catalog::recording::RestorePoint;
use etcd_facts::clock;
use jiff::{SignedDuration, Span, SpanRelativeTo};
use std::str::FromStr;
use std::time::Duration;

/// A point in the past of a source.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Moment {
    pub(crate) target: RestorePoint,
    written: String,
}

impl FromStr for Moment {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let target = match text.parse() {
            Ok(revision @ 1..) => RestorePoint::Revision(revision),
            Ok(_) => return Err("the first revision is 1"),
            Err(_) if ["now", "latest"].contains(&text) => RestorePoint::Latest,
            Err(_) => RestorePoint::Time(clock::read_written(text).ok_or(
                "write a time as 2026-01-02T09:00:05 for UTC, or with an offset such as +01:00; an age as 90m or 2d; a revision as its number",
            )?),
        };
        Ok(Self { target, written: text.to_owned() })
    }
}

impl Moment {
    /// The moment as the start of a period, which includes all of a day.
    pub(crate) fn as_start(&self) -> RestorePoint {
        match self.target {
            RestorePoint::Time(time) => RestorePoint::Time(clock::start_of(&self.written, time)),
            other => other,
        }
    }
}

/// Reads `5s`, `1m30s` or `7d`.
pub(crate) fn duration(text: &str) -> Result<Duration, &'static str> {
    let length = text.parse::<Span>().ok().and_then(|span| span.to_duration(SpanRelativeTo::days_are_24_hours()).ok());
    length
        .filter(SignedDuration::is_positive)
        .map(SignedDuration::unsigned_abs)
        .ok_or("write it with its unit, as 30s, 10m or 7d")
}
