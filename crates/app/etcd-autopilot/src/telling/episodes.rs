//! When a finding begins and ends, and which host tells that. Pure.
//!
//! Every host follows every finding that it sees. The one that gets its claim tells the beginning and the end. If that host dies, the
//! claim expires, and another one tells the finding again.

use crate::claims::Claimant;
use crate::is_within;
use etcd_facts::Urgency;
use etcd_monitoring::notify::ToldFinding;
use etcd_planner::health::{Check, Finding};
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A finding that returns within this many seconds is flapping, and ends only after it has been gone for as long.
const FLAPPING_SECONDS: i64 = 3600;

/// For how many seconds the first host may claim what it has told, once the cluster accepts claims again.
const FIRST_HOST_SECONDS: i64 = 300;

/// The checks of one host. Each host tells its own findings.
const OF_HOST: [Check; 3] = [Check::Disks, Check::Jobs, Check::Autopilot];
/// The checks whose findings the first host need not see. Each host tells them while nothing can be claimed.
const OF_OWN_FACTS: [Check; 3] = [Check::Backups, Check::Certificates, Check::Recording];
/// The checks that need a cluster that serves. Their findings neither begin nor end without one.
const OF_SERVING_CLUSTER: [Check; 9] = [
    Check::Backups,
    Check::Clocks,
    Check::Alarms,
    Check::Data,
    Check::Quorum,
    Check::Members,
    Check::Quota,
    Check::Versions,
    Check::Recording,
];
/// The checks that a restart or an upgrade fails for a while.
const OF_OUTAGE: [Check; 5] = [Check::Leader, Check::Quorum, Check::Members, Check::Versions, Check::Recording];

/// The time of a run, and what it knows besides the findings.
pub(super) struct Circumstances<'a> {
    pub now: i64,
    pub sender: &'a str,
    pub serves: bool,
    pub accepts_claims: bool,
    /// Whether somebody works on the cluster.
    pub is_excused: bool,
    /// Whether this host tells what cannot be claimed.
    pub is_first_host: bool,
    /// Whether a voter is not in the member list, as during its replacement. What was found of it has not ended then.
    pub lacks_voter: bool,
    /// Whether the host that has this claim has left the cluster.
    pub is_abandoned: &'a dyn Fn(&str) -> bool,
}

/// The findings that last, and those that have just ended, by the names of their claims.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Episodes {
    open: BTreeMap<String, Episode>,
    ended_at: BTreeMap<String, i64>,
}

/// The time for which a check has findings of one urgency.
#[derive(Debug, Serialize, Deserialize)]
struct Episode {
    code: Check,
    finding: ToldFinding,
    /// Its messages without their next steps, by their [`subject`].
    headlines: BTreeMap<String, String>,
    teller: Teller,
    is_flapping: bool,
    gone_since: Option<i64>,
}

/// Who tells an episode.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Teller {
    Undecided,
    ThisHost,
    /// The host that has the claim.
    Claimant,
    /// The first host, because nothing could be claimed, last at this time.
    FirstHost {
        at: i64,
    },
}

/// What this host has to tell and to release.
#[derive(Debug, Default)]
pub(super) struct EpisodeChanges {
    pub begun: Vec<ToldFinding>,
    pub ended: Vec<ToldFinding>,
    pub released: Vec<String>,
}

impl Episodes {
    /// Whether the findings have an outage that is not followed yet.
    pub(super) fn has_new_outage(&self, findings: &[Finding]) -> bool {
        let is_followed = |code| self.open.values().any(|episode| episode.code == code);
        let has_lost_leader = findings.iter().any(|finding| finding.code == Check::Leader);
        let outages = worst(findings).filter(|finding| OF_OUTAGE.contains(&finding.code));
        outages
            .filter(|finding| !has_lost_leader || finding.code == Check::Leader)
            .any(|finding| !is_followed(finding.code))
    }

    /// The findings that last, and that this host has told.
    pub(super) fn told(&self) -> Vec<ToldFinding> {
        let told = self.open.values().filter(|episode| episode.teller == Teller::ThisHost);
        told.map(Episode::as_told).sorted_by_key(|finding| finding.urgency).collect()
    }

    /// Follows the findings of a run. `hold` makes or renews a claim.
    pub(super) fn update(
        &mut self,
        findings: &[Finding],
        circumstances: &Circumstances<'_>,
        hold: impl Fn(&str) -> Claimant,
    ) -> EpisodeChanges {
        self.ended_at.retain(|_, at| is_within(FLAPPING_SECONDS, *at, circumstances.now));
        let mut changes = self.end(findings, circumstances);
        self.begin(findings, circumstances);

        for (name, episode) in &mut self.open {
            let was_told = episode.teller == Teller::ThisHost;
            if was_told || episode.is_among(findings) && episode.teller.may_be_replaced(circumstances) {
                let claimant = if OF_HOST.contains(&episode.code) { Claimant::ThisHost } else { hold(name) };
                episode.teller = episode.teller.after(claimant, circumstances, OF_OWN_FACTS.contains(&episode.code));
            }

            let has_grown = circumstances.may_begin(episode.code) && episode.add(findings);
            if episode.teller == Teller::ThisHost && (has_grown || !was_told) {
                changes.begun.push(episode.as_told());
            }
        }
        changes.begun.sort_by_key(|finding| finding.urgency);
        changes
    }

    fn begin(&mut self, findings: &[Finding], circumstances: &Circumstances<'_>) {
        for finding in worst(findings).filter(|finding| circumstances.may_begin(finding.code)) {
            let name = format!("{}.{}", finding.code, finding.urgency).to_lowercase();
            // Each alarm stops all writes, and lasts until a repair.
            let is_flapping = self.ended_at.contains_key(&name) && finding.code != Check::Alarms;
            self.open.entry(name).or_insert_with(|| Episode::new(finding, circumstances.sender, is_flapping));
        }
    }

    fn end(&mut self, findings: &[Finding], circumstances: &Circumstances<'_>) -> EpisodeChanges {
        let (now, mut changes) = (circumstances.now, EpisodeChanges::default());
        for (name, mut episode) in std::mem::take(&mut self.open) {
            if circumstances.may_end(episode.code) {
                episode.gone_since = (!episode.is_among(findings)).then(|| episode.gone_since.unwrap_or(now));
            }
            if !episode.is_over(now) {
                self.open.insert(name, episode);
                continue;
            }

            if episode.teller == Teller::ThisHost || circumstances.is_first_host && (circumstances.is_abandoned)(&name)
            {
                changes.ended.push(ToldFinding {
                    message: format!("no longer true: {}", episode.headlines.values().join("; ")),
                    ..episode.finding
                });
                changes.released.push(name.clone());
            }
            self.ended_at.insert(name, now);
        }
        changes
    }
}

impl Circumstances<'_> {
    fn can_check(&self, code: Check) -> bool {
        self.serves || !OF_SERVING_CLUSTER.contains(&code)
    }

    fn may_end(&self, code: Check) -> bool {
        self.can_check(code) && !(self.lacks_voter && matches!(code, Check::Members | Check::Data))
    }

    fn may_begin(&self, code: Check) -> bool {
        self.can_check(code) && !(self.is_excused && OF_OUTAGE.contains(&code))
    }
}

impl Episode {
    fn new(worst: &Finding, sender: &str, is_flapping: bool) -> Self {
        let finding = ToldFinding {
            code: worst.code.to_string(),
            urgency: worst.urgency,
            member: OF_HOST.contains(&worst.code).then(|| sender.to_owned()),
            message: String::new(),
        };
        let headlines = BTreeMap::new();
        Self { code: worst.code, finding, headlines, teller: Teller::Undecided, is_flapping, gone_since: None }
    }

    /// Takes the present messages of its check, unless a more urgent episode has them. Returns whether one has a new subject.
    fn add(&mut self, findings: &[Finding]) -> bool {
        let own =
            Vec::from_iter(findings.iter().filter(|other| other.code == self.code && other.urgency != Urgency::Note));
        if own.iter().map(|finding| finding.urgency).min() != Some(self.finding.urgency) {
            return false;
        }

        let known = self.headlines.len();
        for finding in &own {
            self.headlines.entry(subject(finding)).or_insert_with(|| finding.headline().to_owned());
        }
        self.finding.message = own.iter().map(|finding| &finding.message).join("\n");
        self.headlines.len() > known
    }

    fn as_told(&self) -> ToldFinding {
        let present = &self.finding.message;
        let message = match (self.is_flapping, self.gone_since) {
            (false, _) => present.clone(),
            (true, None) => {
                format!("{present}\nThis has returned within an hour, so its end is told after an hour without it.")
            }
            (true, Some(_)) => {
                format!("not true at the moment, but twice within an hour: {}", self.headlines.values().join("; "))
            }
        };
        ToldFinding { message, ..self.finding.clone() }
    }

    /// A finding that has become worse has not ended.
    fn is_among(&self, findings: &[Finding]) -> bool {
        findings.iter().any(|finding| finding.code == self.code && finding.urgency <= self.finding.urgency)
    }

    fn is_over(&self, now: i64) -> bool {
        self.gone_since.is_some_and(|since| !self.is_flapping || !is_within(FLAPPING_SECONDS, since, now))
    }
}

impl Teller {
    /// The first host may lack the job, or have died.
    fn may_be_replaced(self, circumstances: &Circumstances<'_>) -> bool {
        let Self::FirstHost { at } = self else { return true };
        !circumstances.accepts_claims || !is_within(FIRST_HOST_SECONDS, at, circumstances.now)
    }

    fn after(self, claimant: Claimant, circumstances: &Circumstances<'_>, is_of_own_facts: bool) -> Self {
        match (claimant, self) {
            (Claimant::ThisHost, _) => Self::ThisHost,
            (Claimant::AnotherHost, _) => Self::Claimant,
            (Claimant::Nobody, Self::Undecided) if circumstances.is_first_host || is_of_own_facts => Self::ThisHost,
            (Claimant::Nobody, Self::Undecided | Self::FirstHost { .. }) => Self::FirstHost { at: circumstances.now },
            (Claimant::Nobody, _) => self,
        }
    }
}

/// What stays the same while a finding lasts: its headline without numbers, times, and the details in parentheses.
fn subject(finding: &Finding) -> String {
    // It names whichever database is the largest.
    if finding.code == Check::Quota {
        return String::new();
    }

    let mut depth = 0;
    let is_outside = |letter: &char| {
        depth += i32::from(*letter == '(') - i32::from(*letter == ')');
        depth == 0 && *letter != ')'
    };
    let outside = String::from_iter(finding.headline().chars().filter(is_outside));
    outside.split_whitespace().filter(|word| !word.starts_with(|first: char| first.is_ascii_digit())).join(" ")
}

/// The most urgent finding of each check, unless it can wait.
fn worst(findings: &[Finding]) -> impl Iterator<Item = &Finding> {
    let urgent = findings.iter().filter(|finding| finding.urgency != Urgency::Note);
    urgent.sorted_by_key(|finding| (finding.code, finding.urgency)).dedup_by(|one, other| one.code == other.code)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use std::cell::RefCell;

    /// Three hosts that see the same findings.
    #[derive(Default)]
    struct Hosts {
        episodes: [Episodes; 3],
        claims: RefCell<BTreeMap<String, usize>>,
        is_read_only: bool,
        is_excused: bool,
        lacks_voter: bool,
        removed: Option<usize>,
        minute: i64,
    }

    impl Hosts {
        /// The messages of a minute in which these hosts run, in this order.
        fn minute(&mut self, order: &[usize], findings: &[(Check, Urgency)]) -> Vec<String> {
            self.minute += 1;
            let serves = findings.iter().all(|(code, _)| *code != Check::Leader);
            let findings = Vec::from_iter(
                findings.iter().map(|(code, urgency)| Finding::new(*code, *urgency, "cause: step".into())),
            );

            let mut messages = Vec::new();
            for &host in order {
                let hold = |name: &str| match self.claims.borrow_mut().entry(name.to_owned()) {
                    _ if !serves => Claimant::Nobody,
                    std::collections::btree_map::Entry::Vacant(_) if self.is_read_only => Claimant::Nobody,
                    entry => [Claimant::AnotherHost, Claimant::ThisHost][usize::from(*entry.or_insert(host) == host)],
                };
                let (now, is_excused) = (self.minute * 60, self.is_excused);
                let circumstances = Circumstances {
                    now,
                    sender: "a",
                    serves,
                    accepts_claims: serves && !self.is_read_only,
                    is_excused,
                    is_first_host: host == 0,
                    lacks_voter: self.lacks_voter,
                    is_abandoned: &|name| {
                        self.claims.borrow().get(name) == self.removed.as_ref() && self.removed.is_some()
                    },
                };
                let changes = self.episodes[host].update(&findings, &circumstances, hold);
                self.claims.borrow_mut().retain(|name, _| !changes.released.contains(name));
                messages.extend(changes.ended.iter().map(|finding| format!("{host} ends {}", finding.code)));
                messages.extend(changes.begun.iter().map(|finding| format!("{host} begins {}", finding.code)));
            }
            messages
        }
    }

    const DOWN: (Check, Urgency) = (Check::Members, Urgency::Warning);
    const NONE: [&str; 0] = [];

    #[test]
    fn the_host_that_tells_the_beginning_tells_the_end() {
        let mut hosts = Hosts::default();
        assert_eq!(hosts.minute(&[1, 0, 2], &[DOWN, (Check::Backups, Urgency::Note)]), ["1 begins members"]);
        assert_eq!(hosts.minute(&[2, 0, 1], &[DOWN]), NONE);
        assert_eq!(hosts.minute(&[0, 2, 1], &[]), ["1 ends members"]);
        assert!(hosts.claims.borrow().is_empty());
    }

    #[test]
    fn a_lost_quorum_is_told_by_the_first_host_and_ends_no_other_finding() {
        let mut hosts = Hosts::default();
        hosts.minute(&[1, 0], &[DOWN]);
        assert_eq!(hosts.minute(&[1, 0], &[(Check::Leader, Urgency::Critical)]), ["0 begins leader"]);
        assert_eq!(hosts.minute(&[1, 0], &[DOWN]), ["0 ends leader"]);
    }

    #[test]
    fn a_finding_from_the_time_of_an_alarm_is_not_told_again_after_it() {
        let mut hosts = Hosts { is_read_only: true, ..Hosts::default() };
        assert_eq!(hosts.minute(&[2, 1, 0], &[DOWN]), ["0 begins members"]);
        hosts.is_read_only = false;
        assert_eq!(hosts.minute(&[2, 1, 0], &[DOWN]), NONE);
    }

    #[test]
    fn another_host_takes_over_from_a_dead_one() {
        let mut hosts = Hosts::default();
        hosts.minute(&[0, 1, 2], &[DOWN]);
        hosts.claims.borrow_mut().clear();
        assert_eq!(hosts.minute(&[1, 2], &[DOWN]), ["1 begins members"]);
    }

    #[test]
    fn the_first_host_tells_the_end_for_one_that_was_removed() {
        let mut hosts = Hosts::default();
        hosts.minute(&[2, 1, 0], &[DOWN]);
        hosts.removed = Some(2);
        assert_eq!(hosts.minute(&[1, 0], &[]), ["0 ends members"]);
    }

    #[test]
    fn a_member_that_is_being_replaced_is_not_back() {
        let mut hosts = Hosts::default();
        hosts.minute(&[0], &[DOWN]);
        hosts.lacks_voter = true;
        assert_eq!(hosts.minute(&[0], &[]), NONE);
        hosts.lacks_voter = false;
        assert_eq!(hosts.minute(&[0], &[]), ["0 ends members"]);
    }

    #[test]
    fn each_alarm_is_told() {
        let mut hosts = Hosts::default();
        for _ in 0..4 {
            assert_eq!(hosts.minute(&[0], &[(Check::Alarms, Urgency::Critical)]), ["0 begins alarms"]);
            assert_eq!(hosts.minute(&[0], &[]), ["0 ends alarms"]);
        }
    }

    #[test]
    fn a_finding_that_gets_worse_is_told_again_and_has_not_ended() {
        let mut hosts = Hosts::default();
        hosts.minute(&[0], &[(Check::Disks, Urgency::Warning)]);
        assert_eq!(hosts.minute(&[0], &[(Check::Disks, Urgency::Critical)]), ["0 begins disks"]);
    }

    #[test]
    fn another_cause_is_told_while_its_check_has_a_finding_and_another_number_is_not() {
        let circumstances = Circumstances {
            now: 0,
            sender: "a",
            serves: true,
            accepts_claims: true,
            is_excused: false,
            is_first_host: true,
            lacks_voter: false,
            is_abandoned: &|_| false,
        };
        let mut episodes = Episodes::default();
        let mut begun = |messages: &[&str]| {
            let findings = Vec::from_iter(
                messages.iter().map(|text| Finding::new(Check::Autopilot, Urgency::Warning, (*text).into())),
            );
            episodes.update(&findings, &circumstances, |_| Claimant::ThisHost).begun.len()
        };
        assert_eq!(begun(&["etcd-1 lacks 5 MB (connect: (a)): free them"]), 1);
        assert_eq!(begun(&["etcd-1 lacks 70 MB (refused): free 70 MB"]), 0);
        assert_eq!(begun(&["etcd-1 lacks 5 MB: free them", "etcd-2 lacks 5 MB: free them"]), 1);
    }

    #[test]
    fn a_finding_that_the_first_host_has_not_claimed_is_told_later() {
        let mut hosts = Hosts { is_read_only: true, ..Hosts::default() };
        assert_eq!(hosts.minute(&[1, 2], &[DOWN]), NONE);
        hosts.is_read_only = false;
        assert_eq!(Vec::from_iter((0..6).flat_map(|_| hosts.minute(&[1, 2], &[DOWN]))), ["1 begins members"]);
    }

    #[test]
    fn work_on_the_cluster_excuses_only_an_outage() {
        let mut hosts = Hosts { is_excused: true, ..Hosts::default() };
        assert_eq!(hosts.minute(&[0], &[DOWN, (Check::Quota, Urgency::Warning)]), ["0 begins quota"]);
    }

    proptest! {
        #[test]
        fn a_flapping_finding_gives_three_messages_in_an_hour_and_its_end_is_told(
            minutes in proptest::collection::vec((any::<bool>(), Just(vec![0, 1, 2]).prop_shuffle()), 1..60),
        ) {
            let (mut hosts, mut messages) = (Hosts::default(), Vec::new());
            for (is_down, order) in &minutes {
                messages.extend(hosts.minute(order, if *is_down { &[DOWN] } else { &[] }));
            }
            prop_assert!(messages.len() <= 3, "{messages:?}");

            messages.extend((0..61).flat_map(|_| hosts.minute(&[0, 1, 2], &[])));
            prop_assert_eq!(messages.is_empty(), minutes.iter().all(|(is_down, _)| !is_down));
            for pair in messages.chunks(2) {
                prop_assert_eq!(pair[0].replace("begins", "ends"), pair[1].clone());
            }
        }
    }
}
