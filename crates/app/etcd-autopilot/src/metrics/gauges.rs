//! The metrics. What is not known has no series, so that no alert relies on a guess.

use crate::member::MemberSettings;
use crate::memory::Memory;
use etcd_facts::recorder::STALE_SECONDS;
use etcd_facts::{AlarmKind, AuthState, Backups, Facts, Hashes, Job, Live, Urgency, clock};
use etcd_local::space;
use etcd_os::exposition::{family, gauge};
use etcd_planner::health::{Check, HealthReport};
use std::fmt::Display;

/// The file's content.
pub(crate) fn text(settings: &MemberSettings, facts: &Facts, report: &HealthReport, memory: &Memory) -> String {
    let mut file =
        File { labels: [("cluster", &settings.cluster), ("member", &settings.own.member)], text: String::new() };
    file.one("last_run_timestamp_seconds", "When the host was inspected.", facts.clock);
    file.flag("serving", "Whether its member serves.", facts.serving);
    file.flag("cluster_readable", "Whether it could query its cluster.", facts.cluster.is_some());
    file.one("advisories", "The known security problems of its release.", facts.advisories.len());
    if let Some(live) = &facts.cluster {
        file.cluster(live, settings, memory, facts.clock);
    }
    // The unit and the files of another installer are not known.
    if !facts.host.has_other_installer() {
        let is_pending = facts.serving && !facts.pending.is_empty();
        file.flag("restart_pending", "Whether a restart would apply changes.", is_pending);
        file.flag(
            "starts_at_boot",
            "Whether the member's unit is neither disabled nor masked.",
            !facts.unit.is_disabled(),
        );
    }
    file.certificates(settings);
    file.disks(facts);
    file.jobs(facts, settings, memory);
    file.recorder(facts);
    let levels = Vec::from_iter(Check::general().filter_map(|code| Some((code.to_string(), level(report, code)?))));
    let levels = levels.iter().map(|(code, level)| (code.as_str(), level));
    file.each("finding", "The worst finding of the check: 0 none, 1 note, 2 warning, 3 critical.", "code", levels);
    file.text
}

/// The level of a check's worst finding. `None` if it has none, and was not made completely.
fn level(report: &HealthReport, code: Check) -> Option<u8> {
    match report.findings.iter().find(|finding| finding.code == code).map(|finding| finding.urgency) {
        Some(Urgency::Critical) => Some(3),
        Some(Urgency::Warning) => Some(2),
        Some(Urgency::Note) => Some(1),
        None => report.not_checked.iter().all(|skipped| skipped.code != code).then_some(0),
    }
}

/// In seconds since 1970; 0 without a time.
fn seconds(time: Option<&String>) -> i64 {
    time.and_then(|time| clock::read(time)).map_or(0, jiff::Timestamp::as_second)
}

struct File<'a> {
    labels: [(&'a str, &'a str); 2],
    text: String,
}

impl File<'_> {
    fn one(&mut self, name: &str, help: &str, value: impl Display) {
        self.text.push_str(&gauge(&format!("etcd_status_{name}"), help, &self.labels, &value.to_string()));
    }

    fn flag(&mut self, name: &str, help: &str, value: bool) {
        self.one(name, help, u8::from(value));
    }

    /// A series for each value of a label.
    fn each<'a>(
        &mut self,
        name: &str,
        help: &str,
        label: &'a str,
        series: impl IntoIterator<Item = (&'a str, impl Display)>,
    ) {
        let series = series.into_iter().map(|(own, value)| ((label, own), value.to_string()));
        self.text.push_str(&family(&format!("etcd_status_{name}"), help, &self.labels, series));
    }

    fn cluster(&mut self, live: &Live, settings: &MemberSettings, memory: &Memory, now: i64) {
        let has = |kind| u8::from(live.alarms.iter().any(|alarm| alarm.kind == kind));
        let alarms = [("NOSPACE", has(AlarmKind::NoSpace)), ("CORRUPT", has(AlarmKind::Corrupt))];
        self.each("alarm", "Whether the cluster has this alarm.", "kind", alarms);
        let voters = || live.members.iter().filter(|member| !member.is_learner);
        self.one("members", "The members of the cluster.", live.members.len());
        self.one("voters", "The members that vote.", voters().count());
        self.one("voters_serving", "The voters that serve.", voters().filter(|member| member.healthy).count());
        let age = memory.metrics.learners.values().min().map_or(0, |since| (now - since).max(0));
        self.one("learner_age_seconds", "For how long a learner has waited for its promotion.", age);
        if let Some(compared) = memory.comparison.has_succeeded() {
            self.flag("hashes_compared", "Whether the last comparison of the members' hashes had a result.", compared);
        }
        if let Some(agree) = memory.comparison.hashes.as_ref().map(Hashes::agree) {
            self.flag("hashes_agree", "Whether all members had the same hash of their keys.", agree);
        }
        if settings.own.authentication {
            let is_safe = live.auth != Some(AuthState::Off) && !memory.metrics.has_empty_password;
            self.flag("logins_safe", "Whether authentication is enabled, and no password is empty.", is_safe);
        }
    }

    fn certificates(&mut self, settings: &MemberSettings) {
        let found = settings.expiries();
        let own = found.iter().map(|(kind, expiry)| (*kind, expiry.certificate));
        self.each("certificate_expiry_timestamp_seconds", "When the certificate expires.", "kind", own);
        let issuers = found.iter().filter_map(|(kind, expiry)| Some((*kind, expiry.authority?)));
        self.each("ca_expiry_timestamp_seconds", "When the first CA of its chain expires.", "kind", issuers);
    }

    fn disks(&mut self, facts: &Facts) {
        let Some(free) = facts.space else { return };
        let series = [("data", free.data)].into_iter().chain(free.wal.map(|bytes| ("wal", bytes)));
        self.each("disk_free_bytes", "What the member can still write there.", "directory", series);
        if let Some(status) = facts.cluster.as_ref().and_then(|live| live.local_member.as_ref()?.status.as_ref()) {
            let lacking = space::lacking(free, space::defragmented(status.db_size_in_use)).unwrap_or(0);
            self.one("defrag_lacking_bytes", "The space that a defragmentation would need in addition.", lacking);
        }
    }

    fn recorder(&mut self, facts: &Facts) {
        if facts.learner || !facts.timers.iter().flatten().any(|timer| timer.job == Job::Recorder) {
            return;
        }
        let status = facts.backups.as_ref().and_then(|backups| backups.recorder.as_ref());
        let records = status.is_some_and(|status| status.is_recording && status.age(facts.clock) <= STALE_SECONDS);
        self.flag("recorder_recording", "Whether the host records the changes of keys.", records);
        let Some(status) = status else { return };
        let lag = status.lag_seconds.saturating_add(status.age(facts.clock));
        self.one("recorder_lag_seconds", "How far its recording may be behind the cluster.", lag);
        self.flag("recorder_shortened", "Whether that was shortened for lack of room.", status.is_shortened);
        let copies = status.destinations.iter().map(|copy| (copy.destination.as_str(), copy.lag_seconds));
        self.each("recorder_copy_lag_seconds", "How far the destination is behind the host.", "destination", copies);
        let Some(oldest) = &status.oldest else { return };
        let gap = status.gaps.last();
        let (begun, ended) = (gap.map(|gap| &gap.after), gap.map_or(oldest, |gap| &gap.before));
        self.one("recorder_gap_timestamp_seconds", "When its last gap began; 0 without any.", seconds(begun));
        self.one("recorder_unbroken_timestamp_seconds", "Since when it has no gap.", seconds(Some(ended)));
    }

    /// The schedule of the defragmentation counts as a timer.
    fn jobs(&mut self, facts: &Facts, settings: &MemberSettings, memory: &Memory) {
        let none = Backups::default();
        let backups = facts.backups.as_ref().unwrap_or(&none);
        let timers = || facts.timers.iter().flatten();
        let has_schedule = settings.defrag_schedule().is_some();

        let has = Job::ALL.map(|job| (job.spec().name, u8::from(timers().any(|timer| timer.job == job))));
        let has = has.into_iter().chain([("defrag", u8::from(has_schedule))]);
        self.each("timer_installed", "Whether the job is scheduled.", "timer", has);

        let ready = timers().map(|timer| (timer.job.spec().name, u8::from(timer.obstacle().is_none())));
        let ready = ready.chain(has_schedule.then(|| ("defrag", u8::from(memory.schedule.has_next_time()))));
        self.each("timer_ready", "Whether it will run at its next time, and after a boot.", "timer", ready);

        let has_failed = |job| {
            backups.error_of(job).is_some()
                || timers().any(|timer| timer.job == job && timer.service.active_state == "failed")
        };
        let failed = Job::ALL.into_iter().map(|job| (job.spec().name, u8::from(has_failed(job))));
        let failed = failed.chain([("defrag", u8::from(memory.schedule.problem().is_some()))]);
        self.each("timer_failed", "Whether its last run has failed.", "timer", failed);
        self.backups(backups);
    }

    fn backups(&mut self, backups: &Backups) {
        let (taken, drilled) = (seconds(backups.taken_at.as_ref()), seconds(backups.drilled_at.as_ref()));
        self.one("backup_timestamp_seconds", "When the cluster's last backup was taken; 0 if never.", taken);
        self.one("drill_timestamp_seconds", "When a drill last succeeded on the host; 0 if never.", drilled);

        let copies =
            backups.destinations.iter().map(|copy| (copy.destination.as_str(), seconds(copy.taken_at.as_ref())));
        let help = "When the last backup was taken that has arrived there.";
        self.each("backup_copy_timestamp_seconds", help, "destination", copies);
    }
}
