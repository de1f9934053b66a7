//! How many members a situation takes down, and how many were down.
//!
//! A situation may cost the quorum by itself, but its run must not: if the situation leaves a quorum, there must be one all the time.

use super::{HOSTS, Situation};
use crate::sequence::step::Hosts;
use std::collections::BTreeMap;
use std::time::Duration;

/// The maximum number of members that may be down at once.
const SPARE: usize = (HOSTS as usize - 1) / 2;

/// A member without an answer for this long is down. One that refuses connections is down at once.
const SILENCE: Duration = Duration::from_secs(6);

/// The answer of a single member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    /// It serves; with its cluster's ID and its revision, unless it requires a login first.
    Serves(Option<(u64, i64)>),
    /// Nothing listens on its port.
    Refused,
    /// There was no answer in time, or it has no leader.
    Silent,
}

/// An answer with the time of its query.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sample {
    /// The time since the start.
    pub asked: Duration,
    /// The answer.
    pub answer: Answer,
}

/// The hosts that a problem took down at one time, and the time of its correction, if there was one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Taken {
    /// The hosts.
    pub hosts: Hosts,
    /// The time since the start.
    pub from: Duration,
    /// The time of the correction; the start for problems that end by themselves.
    pub until: Option<Duration>,
}

/// All answers of the members, by host and in order.
pub type Samples = BTreeMap<u8, Vec<Sample>>;

impl Situation {
    /// The hosts whose members it takes down for some time.
    #[must_use]
    pub fn takes(&self) -> Hosts {
        self.troubles().flat_map(|trouble| trouble.hosts.iter().copied()).collect()
    }

    /// Whether its run may take one more member down permanently, because no member can serve with the setting.
    #[must_use]
    pub fn may_fail(&self) -> bool {
        self.setting.is_some_and(|setting| setting.wrong)
    }

    /// Whether the situation itself leaves a quorum all the time.
    #[must_use]
    pub fn keeps_quorum(&self) -> bool {
        self.takes().len() + usize::from(self.may_fail()) <= SPARE
    }
}

/// The first time without a quorum that the situation did not cause, with the members that were down.
#[must_use]
pub fn lost(samples: &Samples, taken: &[Taken], may_fail: bool) -> Option<(Duration, Hosts)> {
    let down: Vec<(u8, Duration, Duration)> = samples
        .iter()
        .flat_map(|(host, samples)| down(samples).into_iter().map(|(from, until)| (*host, from, until)))
        .collect();
    let mut moments: Vec<Duration> = down.iter().map(|(_, from, _)| *from).collect();
    moments.sort();
    moments.into_iter().find_map(|moment| {
        let at = |(_, from, until): &&(u8, Duration, Duration)| (*from..=*until).contains(&moment);
        let hosts: Hosts = down.iter().filter(at).map(|(host, ..)| *host).collect();
        let is_taken = |host: &&u8| taken.iter().any(|taken| taken.holds(**host, moment, &samples[*host]));
        // Not only those that count as down: a host that reboots is silent long before it refuses connections.
        let missing = samples.keys().filter(|host| !serves_at(&samples[*host], moment));
        let excused = missing.filter(is_taken).count() + usize::from(may_fail);
        (hosts.len() > SPARE && excused <= SPARE).then_some((moment, hosts))
    })
}

/// Whether the member's last answer up to this time shows that it serves.
fn serves_at(samples: &[Sample], moment: Duration) -> bool {
    samples.iter().rfind(|sample| sample.asked <= moment).is_none_or(|last| matches!(last.answer, Answer::Serves(_)))
}

impl Taken {
    /// Whether the situation has taken the host down at this time. That ends when it serves after the correction.
    fn holds(&self, host: u8, moment: Duration, samples: &[Sample]) -> bool {
        let back = self.until.and_then(|until| {
            samples.iter().find(|sample| sample.asked > until && matches!(sample.answer, Answer::Serves(_)))
        });
        self.hosts.contains(&host) && self.from <= moment && back.is_none_or(|back| moment <= back.asked)
    }
}

/// The times at which the member was first and last observed as down.
fn down(samples: &[Sample]) -> Vec<(Duration, Duration)> {
    let serves = |sample: &Sample| matches!(sample.answer, Answer::Serves(_));
    samples
        .chunk_by(|one, other| serves(one) == serves(other))
        .filter(|chunk| !chunk.iter().any(serves))
        .filter_map(|chunk| {
            let refused = chunk.iter().position(|sample| sample.answer == Answer::Refused);
            let (first, last) = (&chunk[refused.unwrap_or_default()], chunk.last()?);
            let long = last.asked - first.asked >= SILENCE;
            (refused.is_some() || long).then_some((first.asked, last.asked))
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// One answer a second: `+` serves, `-` takes no connection, `.` is silent.
    fn samples(answers: [&str; 3]) -> Samples {
        let sample = |(second, answer)| Sample {
            asked: Duration::from_secs(second),
            answer: match answer {
                '+' => Answer::Serves(None),
                '-' => Answer::Refused,
                _ => Answer::Silent,
            },
        };
        (1..=3).zip(answers.map(|answers| (0..).zip(answers.chars()).map(sample).collect())).collect()
    }

    fn taken(host: u8, from: u64, until: Option<u64>) -> Taken {
        Taken { hosts: Hosts::from([host]), from: Duration::from_secs(from), until: until.map(Duration::from_secs) }
    }

    fn second(answers: [&str; 3], taken: &[Taken], may_fail: bool) -> Option<u64> {
        lost(&samples(answers), taken, may_fail).map(|(moment, _)| moment.as_secs())
    }

    #[test]
    fn members_may_only_restart_one_by_one() {
        assert_eq!(second(["+--++++++", "++++--+++", "++++++--+"], &[], false), None);
        assert_eq!(second(["+---+++++", "+++--++++", "+++++++++"], &[], false), Some(3));
        assert_eq!(second(["+---+++++", "+++--++++", "+++++++++"], &[], true), Some(3));
        assert_eq!(second(["+---+++++", "+++--++++", "+++++++++"], &[taken(2, 3, None)], true), None);
    }

    #[test]
    fn a_member_counts_as_taken_down_until_it_serves_again() {
        let wide = ["+----++++", "+----++++", "+++++++++"];
        assert_eq!(second(wide, &[taken(1, 1, Some(3))], false), Some(1));
        assert_eq!(second(wide, &[taken(1, 1, Some(3)), taken(2, 1, Some(3))], false), None);
        assert_eq!(second(wide, &[taken(1, 1, None), taken(2, 3, None)], false), Some(1));
        let later = ["+--++--++", "+----++--", "+++++++++"];
        assert_eq!(second(later, &[taken(1, 1, Some(2)), taken(2, 1, Some(4))], false), None);
        let again = ["+--++--++", "+----+--+", "+++++++++"];
        assert_eq!(second(again, &[taken(1, 1, Some(2)), taken(2, 1, Some(4))], false), Some(6));
    }

    #[test]
    fn a_host_is_taken_down_while_it_is_silent_before_its_boot() {
        let boots = ["+----------", "+++........", "++.......--"];
        assert_eq!(second(boots, &[taken(3, 2, Some(9))], true), None);
        assert_eq!(second(boots, &[taken(3, 2, Some(9))], false), Some(3));
        assert_eq!(second(boots, &[], true), Some(3));
    }

    #[test]
    fn only_a_long_time_without_an_answer_is_an_outage() {
        assert_eq!(second(["+...+++++", "++...++++", "+++++++++"], &[], false), None);
        assert_eq!(second(["+........", "+........", "+++++++++"], &[], false), Some(1));
        assert_eq!(second(["+-.......", "+++++..+-", "+++++++++"], &[], false), Some(8));
    }
}
