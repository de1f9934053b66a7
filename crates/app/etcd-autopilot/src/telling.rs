//! Turns findings and repairs into messages, of which the cluster sends each once.

/// When a finding begins and ends, and which host tells that.
mod episodes;
/// The messages that a receiver has yet to get.
mod outbox;

use crate::claims::{Claimant, Claims};
use crate::is_within;
use crate::observation::Observation;
use crate::settings::AutopilotSettings;
use episodes::{Circumstances, Episodes};
use etcd_facts::Urgency;
use etcd_facts::autopilot::RepairKind;
use etcd_monitoring::notify::{MessageEvent, MessageFormat, Notification, ToldFinding};
use etcd_planner::health::Finding;
use outbox::{Outboxes, Undelivered};
use serde::{Deserialize, Serialize};

/// For how many seconds work on the cluster explains a member that is down.
const EXCUSE_SECONDS: i64 = 600;

/// What was told, and what has not arrived.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct TellingMemory {
    episodes: Episodes,
    outboxes: Outboxes,
    heartbeat: Option<Undelivered>,
    /// Since when there has been an outage that is not told.
    excused_since: Option<i64>,
}

impl TellingMemory {
    pub(crate) fn has_new_outage(&self, findings: &[Finding]) -> bool {
        self.episodes.has_new_outage(findings)
    }

    /// Queues a message for the findings that have begun, and one for those that have ended.
    pub(crate) fn tell_findings(
        &mut self,
        settings: &AutopilotSettings<'_>,
        seen: &Observation,
        findings: &[Finding],
        is_worked_on: bool,
    ) {
        self.excused_since = self.has_new_outage(findings).then(|| self.excused_since.unwrap_or(seen.now));
        let claims = Claims::of(settings, seen);
        let circumstances = Circumstances {
            now: seen.now,
            sender: &settings.sender,
            serves: seen.serving().is_some(),
            accepts_claims: seen.serving().is_some_and(|cluster| cluster.view.alarms().is_empty()),
            is_excused: is_worked_on
                && self.excused_since.is_none_or(|since| is_within(EXCUSE_SECONDS, since, seen.now)),
            is_first_host: is_first_host(settings, seen),
            lacks_voter: seen.missing_voters(settings) > 0,
            is_abandoned: &|name| claims.is_abandoned(name),
        };

        // Without a receiver, each host writes to its journal, and no key is written.
        let has_receivers = !settings.receivers.notify.is_empty();
        let hold = |name: &str| if has_receivers { claims.hold(name) } else { Claimant::ThisHost };
        let changes = self.episodes.update(findings, &circumstances, hold);
        changes.released.iter().for_each(|name| claims.release(name));

        self.queue(settings, MessageEvent::Resolved, changes.ended);
        self.queue(settings, MessageEvent::Firing, changes.begun);
        self.outboxes
            .welcome(&settings.receivers.notify, &message(settings, MessageEvent::Firing, self.episodes.told()));
    }

    /// Queues a message for each repair.
    pub(crate) fn tell_repairs(&mut self, settings: &AutopilotSettings<'_>, repairs: Vec<(RepairKind, String)>) {
        for (kind, message) in repairs {
            let (member, message) =
                (Some(settings.sender.clone()), format!("the autopilot of {} {message}", settings.sender));
            let repair = ToldFinding { code: kind.to_string(), urgency: Urgency::Note, member, message };
            self.queue(settings, MessageEvent::Repaired, vec![repair]);
        }
    }

    /// Sends what is queued. Alertmanager also gets the findings that last, because it ends an alert that is not repeated.
    pub(crate) fn deliver(&mut self, settings: &AutopilotSettings<'_>, now: i64) {
        let emptied = self.outboxes.deliver(&settings.receivers.notify, now);
        let lasting = message(settings, MessageEvent::Firing, self.episodes.told());

        for webhook in emptied
            .iter()
            .filter(|webhook| webhook.format == MessageFormat::Alertmanager && !lasting.findings.is_empty())
        {
            // The next run repeats it.
            let _ = webhook.send(&lasting);
        }
    }

    /// Notes why the call of the heartbeat has failed, if it has.
    pub(crate) fn note_heartbeat(&mut self, cause: Option<String>, now: i64) {
        self.heartbeat =
            cause.map(|cause| Undelivered::after(self.heartbeat.as_ref(), "etcd_heartbeat_url".into(), cause, now));
    }

    /// The URLs that have not worked for some time.
    pub(crate) fn problems(&self, now: i64) -> impl Iterator<Item = String> {
        self.outboxes.failures().chain(&self.heartbeat).filter_map(move |failure| failure.problem(now))
    }

    fn queue(&mut self, settings: &AutopilotSettings<'_>, event: MessageEvent, findings: Vec<ToldFinding>) {
        if findings.is_empty() {
            return;
        }
        let message = message(settings, event, findings);
        for finding in &message.findings {
            (settings.log)(&format!("{}: {}", message.title(), finding.message));
        }
        self.outboxes.add(&settings.receivers.notify, &message);
    }
}

fn message(settings: &AutopilotSettings<'_>, event: MessageEvent, findings: Vec<ToldFinding>) -> Notification {
    Notification::new(event, &settings.cluster, &settings.sender, findings)
}

/// Whether this host tells what cannot be claimed. That is the first one whose member runs; if none is known to, each host does.
fn is_first_host(settings: &AutopilotSettings<'_>, seen: &Observation) -> bool {
    let first = seen.cluster.as_ref().ok().and_then(|cluster| cluster.running().next());
    settings.member().is_none() || first.is_none_or(|member| member.name == settings.sender)
}
