//! Finds the revision of a target among the times of a timeline. Pure.
//!
//! A time ends at the first record that is later. Times can go backwards, because they come from the clocks of several
//! members. A restore is meant to leave a mistake out, so it never includes a revision that is dated after the target.

use crate::segment::PROMPT;
use etcd_catalog::recording::{Point, RestorePoint};
use etcd_errors::Setting;
use jiff::Timestamp;

/// The state of a search.
pub(super) struct Search {
    target: RestorePoint,
    /// The last revision that is not after the target.
    pub(super) reached: Point,
    /// Whether no further revision can change that.
    pub(super) is_final: bool,
    /// The revision that has begun last.
    current: Point,
    /// The last revision that is left out, although it may have been written before the target.
    doubtful: Option<i64>,
}

impl Search {
    pub(super) fn new(target: RestorePoint, base: Point) -> Self {
        let is_final = target == RestorePoint::Revision(base.revision);
        Self { target, reached: base, is_final, current: base, doubtful: None }
    }

    pub(super) fn begin(&mut self, revision: i64, earliest: Timestamp, latest: Timestamp) {
        self.current = Point { revision, time: latest };
        self.is_final |= !self.target.admits(self.current);
        if let RestorePoint::Time(time) = self.target
            && self.is_final
            && (latest <= time || (earliest < time && latest.duration_since(earliest) > PROMPT))
        {
            self.doubtful = Some(revision);
        }
    }

    pub(super) fn commit(&mut self) {
        if !self.is_final {
            self.reached = self.current;
            self.is_final = self.target == RestorePoint::Revision(self.current.revision);
        }
    }

    /// Notes a time at which the cluster had no further revision.
    pub(super) fn quiet(&mut self, time: Timestamp) {
        self.is_final |= !self.target.admits(Point { time, ..self.reached });
    }

    /// Whether it has the revision, and the end of the doubtful ones.
    pub(super) fn is_done(&self) -> bool {
        self.is_final && self.doubtful != Some(self.current.revision)
    }

    pub(super) fn warning(&self) -> Option<String> {
        let (RestorePoint::Time(time), Some(last)) = (self.target, self.doubtful) else { return None };
        Some(format!(
            "revisions {} to {last} are left out, but may have been written before {time}: the recorder was catching \
             up, or clocks differed; to include some, set {} instead",
            self.reached.revision + 1,
            Setting::Revision
        ))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    fn at(second: i64) -> Timestamp {
        Timestamp::from_second(second).unwrap()
    }

    #[test_case(&[(8, 9), (9, 10), (10, 11)], 3, None; "the second itself")]
    #[test_case(&[(9, 11)], 1, None; "the base")]
    #[test_case(&[(1, 2), (2, 30), (2, 31), (12, 31)], 2, Some(4); "catching up")]
    #[test_case(&[(8, 9), (10, 11), (7, 8), (11, 12)], 2, Some(4); "a clock that goes back across the target")]
    #[test_case(&[(8, 9), (3, 4), (11, 12)], 3, None; "a clock that goes back before it")]
    fn finds_second_ten(times: &[(i64, i64)], reached: i64, doubtful: Option<i64>) {
        let mut search = Search::new(RestorePoint::Time(at(10)), Point { revision: 1, time: at(0) });
        for (revision, (earliest, latest)) in (2..).zip(times) {
            search.begin(revision, at(*earliest), at(*latest));
            search.commit();
        }
        assert_eq!((search.reached.revision, search.doubtful, search.is_done()), (reached, doubtful, true));
    }
}
