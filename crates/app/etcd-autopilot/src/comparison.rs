//! When the members' data is compared. That reads all of it, so it happens at an interval, and when there is a reason to doubt a member.

use crate::claims::Claims;
use crate::is_within;
use crate::observation::{Observation, ObservedCluster};
use crate::settings::AutopilotSettings;
use etcd_cluster::block_on;
use etcd_cluster::view::ClusterView;
use etcd_config::hash_check;
use etcd_errors::Failure;
use etcd_facts::{AlarmKind, Facts, Hashes, clock, hex};
use etcd_observed::hashes::is_large;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// The claim of a host that has found a difference. It makes the others compare, because each host repairs only its own member.
const DIFFERENCE: &str = "difference";
/// The seconds between comparisons while there is a doubt.
const DOUBT_INTERVAL_SECONDS: i64 = 300;
/// After this many failures in a row, that is a finding.
const MAX_QUICK_ATTEMPTS: u8 = 3;
const TIMEOUT: Duration = Duration::from_secs(1800);

/// The last comparison of this host, and its circumstances.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Comparison {
    /// Its result. One that has failed leaves the earlier result.
    pub hashes: Option<Hashes>,
    at: i64,
    /// The voters that served.
    voters: Vec<u64>,
    /// The process of this host's member. Its data may have been changed while none ran.
    process: Option<String>,
    /// Whether an alarm or another host had raised a doubt.
    was_doubted: bool,
    /// How many comparisons in a row have failed.
    failures: u8,
    /// Why the last one has failed.
    cause: Option<String>,
}

impl Comparison {
    pub(crate) fn has_difference(&self) -> bool {
        self.hashes.as_ref().is_some_and(|hashes| !hashes.agree())
    }

    /// Whether the last comparison had a result. `None` if this host has made none.
    pub(crate) fn has_succeeded(&self) -> Option<bool> {
        (self.hashes.is_some() || self.failures > 0).then_some(self.failures == 0)
    }

    /// What findings and metrics show of it.
    pub(crate) fn outcome(&self) -> (Option<bool>, bool) {
        (self.has_succeeded(), self.has_difference())
    }

    /// Leaves out the members that the cluster no longer has.
    pub(crate) fn forget_removed(&mut self, view: &ClusterView) {
        if let Some(hashes) = &mut self.hashes {
            hashes.members.retain(|id, _| view.members.iter().any(|member| hex(member.id) == *id));
        }
    }

    pub(crate) fn problem(&self) -> Option<String> {
        let cause = self.cause.as_ref().filter(|_| self.failures >= MAX_QUICK_ATTEMPTS)?;
        Some(format!(
            "cannot compare the members' data ({cause}): correct that, or a member that differs goes unnoticed"
        ))
    }

    /// Compares the members if that is due.
    pub(crate) fn update(&mut self, settings: &AutopilotSettings<'_>, seen: &Observation) {
        let Some(cluster) = seen.serving() else { return };
        let claims = Claims::of(settings, seen);
        let present = Self {
            at: seen.now,
            voters: cluster.view.voters().filter(|member| member.health.is_healthy()).map(|member| member.id).collect(),
            process: seen.facts.as_ref().filter(|facts| facts.serving).map(process_of),
            was_doubted: claims.exists(DIFFERENCE) || cluster.has_alarm(AlarmKind::Corrupt),
            ..Self::default()
        };
        let leads =
            settings.member().is_none() || cluster.member(&settings.sender).map(|own| own.id) == cluster.view.leader;
        let keeps_interval = leads && !is_left_to_etcd(settings, seen, cluster);

        if present.voters.len() < 2 {
            self.hashes = None;
        } else if self.is_due(&present, settings.hash_interval, keeps_interval) {
            let (hashes, cause) = match compare(settings, cluster) {
                Ok(hashes) => (Some(hashes), None),
                Err(failure) => (self.hashes.take(), Some(failure.msg)),
            };
            let failures = if cause.is_some() { self.failures.saturating_add(1) } else { 0 };
            *self = Self { hashes, at: clock::now().as_second(), failures, cause, ..present };
        } else {
            self.was_doubted &= present.was_doubted;
            self.process = self.process.take().or(present.process);
        }

        if self.has_difference() {
            claims.hold(DIFFERENCE);
        } else {
            claims.release(DIFFERENCE);
        }
    }

    /// One host at most `keeps_interval`. The others compare only for a reason.
    fn is_due(&self, present: &Self, interval: i64, keeps_interval: bool) -> bool {
        if present.was_doubted || self.has_difference() {
            let is_new =
                present.was_doubted && !self.was_doubted && !self.has_difference() || present.voters != self.voters;
            return is_new || !is_within(DOUBT_INTERVAL_SECONDS, self.at, present.at);
        }
        // One that keeps failing may overload a member, and waits for its interval.
        let has_failed = self.failures > 0
            && !is_within(
                if self.failures < MAX_QUICK_ATTEMPTS { DOUBT_INTERVAL_SECONDS } else { interval },
                self.at,
                present.at,
            );
        let has_restarted = self.process.is_some() && present.process.is_some() && self.process != present.process;
        interval > 0 && (has_failed || has_restarted || keeps_interval && !is_within(interval, self.at, present.at))
    }
}

/// Whether etcd's own check takes the place of the comparisons at an interval. For a large database, each of those would write snapshots
/// of all members to the leader's disk. The metrics report them, so they are made for those who have asked for metrics.
fn is_left_to_etcd(settings: &AutopilotSettings<'_>, seen: &Observation, cluster: &ObservedCluster) -> bool {
    let is_checked = || {
        let file = seen.facts.as_ref()?.host.process()?.config_file.as_ref()?;
        let config = etcd_config::file::parse(&std::fs::read_to_string(file).ok()?).ok()?;
        let version = cluster.member(&settings.sender)?.status.as_ref()?.version.parse().ok()?;
        Some(hash_check::is_regular(version, &config))
    };
    is_large(&cluster.view) && settings.member().is_some_and(|member| !member.exports) && is_checked() == Some(true)
}

/// Tells one process of the member from the next. A boot may repeat a process ID, and another installer's member may have no unit.
fn process_of(facts: &Facts) -> String {
    format!("{} {}", facts.unit.invocation_id, facts.host.process().map_or(0, |process| process.pid))
}

/// Compares the voters that serve. It holds up no write.
pub(crate) fn compare(settings: &AutopilotSettings<'_>, cluster: &ObservedCluster) -> Result<Hashes, Failure> {
    let data_dir = settings.member().map(|member| member.own.data_dir.clone());
    let scratch = Vec::from_iter([settings.state_dir.clone()].into_iter().chain(data_dir));
    block_on(Box::pin(etcd_observed::hashes::compare(&cluster.session(TIMEOUT), &cluster.view, &scratch)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(time: i64, process: &str, was_doubted: bool) -> Comparison {
        Comparison {
            at: time,
            voters: vec![1, 2, 3],
            process: Some(process.into()),
            was_doubted,
            ..Comparison::default()
        }
    }

    #[test]
    fn only_the_leader_compares_without_a_reason() {
        let last = at(1000, "a", false);
        assert!(!last.is_due(&at(4599, "a", false), 3600, true));
        assert!(last.is_due(&at(4600, "a", false), 3600, true));
        assert!(!last.is_due(&at(4600, "a", false), 3600, false));
        assert!(last.is_due(&at(-9000, "a", false), 3600, true), "the clock was set back");
    }

    #[test]
    fn a_restart_and_a_new_doubt_are_reasons() {
        assert!(at(1000, "a", false).is_due(&at(1060, "b", false), 3600, false));
        assert!(!at(1000, "a", false).is_due(&at(1060, "b", false), 0, false));
        assert!(at(1000, "a", false).is_due(&at(1060, "a", true), 0, false));
        assert!(!at(1000, "a", true).is_due(&at(1060, "a", true), 3600, true));
    }
}
