//! When revisions happened. Events have no time, and the time of receipt is too late while a watch catches up. Pure.

use jiff::Timestamp;
use std::collections::VecDeque;
use std::time::Instant;

/// A linearizable read: its revision was the cluster's last at some moment between question and answer.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Probe {
    pub(crate) cluster_id: u64,
    pub(crate) revision: i64,
    pub(crate) began: Instant,
    pub(crate) asked: Timestamp,
    pub(crate) answered: Timestamp,
}

/// Dates the next revision.
#[derive(Debug)]
pub(crate) struct Dating {
    /// A time at which the cluster did not have it.
    pub(crate) earliest: Timestamp,
    /// The probes whose revisions have not been passed, oldest first.
    pub(crate) ahead: VecDeque<Probe>,
}

impl Dating {
    /// Notes that all up to this revision is recorded. Returns the last probe that this has caught up with.
    pub(crate) fn pass(&mut self, revision: i64) -> Option<Probe> {
        let count = self.ahead.partition_point(|probe| probe.revision <= revision);
        self.ahead.drain(..count).next_back().inspect(|probe| self.earliest = probe.asked)
    }

    /// The earliest and the latest time of the revision after the passed one.
    pub(crate) fn next(&self, received: Timestamp) -> (Timestamp, Timestamp) {
        let latest = self.ahead.front().map_or(received, |probe| probe.answered);
        // The clock may have been set back.
        (self.earliest.min(latest), latest)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(second: i64) -> Timestamp {
        Timestamp::from_second(second).unwrap()
    }

    #[test]
    fn probes_date_what_arrives_late() {
        let probes = [(5, 100), (7, 110)].map(|(revision, second)| Probe {
            cluster_id: 1,
            revision,
            began: Instant::now(),
            asked: at(second),
            answered: at(second + 1),
        });
        let mut dating = Dating { earliest: at(10), ahead: probes.into() };
        for (passed, earliest, latest) in [(4, 10, 101), (5, 100, 111), (6, 100, 111), (7, 110, 200)] {
            dating.pass(passed);
            assert_eq!(dating.next(at(200)), (at(earliest), at(latest)));
        }
    }
}
