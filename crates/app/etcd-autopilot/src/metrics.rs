//! Writes what etcd does not export itself to a file for node_exporter's textfile collector.

/// The metrics of what was found.
mod gauges;

use crate::is_within;
use crate::member::MemberSettings;
use crate::memory::Memory;
use crate::observation::Observation;
use etcd_cluster::connection::Connection;
use etcd_errors::Failure;
use etcd_facts::{Fact, Facts, Job};
use etcd_observed::info::{self, InfoRequest};
use etcd_os::files::write_public;
use etcd_planner::health::HealthReport;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// What only the metrics need of earlier runs. Times are in seconds since 1970.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct MetricsMemory {
    /// When each learner was first seen, by its ID.
    learners: BTreeMap<String, i64>,
    logins_checked_at: i64,
    /// Whether a user could log in with an empty password.
    has_empty_password: bool,
}

/// Writes the file, if the member is set up for that. A cluster that is down is a result, and no failure.
pub(crate) fn export(
    member: &MemberSettings,
    connection: &Connection,
    seen: &Observation,
    report: &HealthReport,
    memory: &mut Memory,
) -> Result<(), Failure> {
    let Some((directory, facts)) = member.metrics_dir().filter(|_| member.exports).zip(seen.facts.as_ref()) else {
        return Ok(());
    };
    memory.metrics.note_learners(facts, &member.own.learners);
    memory.metrics.check_logins(member, connection, facts)?;
    write_public(&directory.join(Job::Autopilot.spec().metrics), gauges::text(member, facts, report, memory))
}

impl MetricsMemory {
    /// Notes the learners, except those that are meant to be.
    fn note_learners(&mut self, facts: &Facts, intended: &[String]) {
        let Some(live) = &facts.cluster else { return };
        let learners = live.members.iter().filter(|member| member.is_learner && !intended.contains(&member.name));
        let since = |id: &String| *self.learners.get(id).unwrap_or(&facts.clock);
        self.learners = learners.map(|member| (member.id.clone(), since(&member.id))).collect();
    }

    /// Only at an interval, because etcd logs each login that it rejects. A problem is checked in each run, so that its alert ends soon.
    fn check_logins(&mut self, member: &MemberSettings, connection: &Connection, facts: &Facts) -> Result<(), Failure> {
        let is_time = member.hash_interval > 0 && !is_within(member.hash_interval, self.logins_checked_at, facts.clock);
        if !facts.serving || !(is_time || self.has_empty_password) {
            return Ok(());
        }

        let checked =
            info::observe(&mut InfoRequest { logins: true, timers: false, ..member.request(connection.clone()) })?;
        if let Some(logins) = checked.logins.as_ref().and_then(Fact::known) {
            self.has_empty_password = !logins.empty_password.is_empty();
        }
        self.logins_checked_at = facts.clock;
        Ok(())
    }
}
