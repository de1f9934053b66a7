//! The messages that each receiver has yet to get, in their order.

use crate::is_within;
use etcd_monitoring::notify::{MessageEvent, MessageFormat, Notification, Webhook};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

/// How many messages wait for one receiver. The oldest ones are dropped.
const MAX_WAITING: usize = 100;
/// ntfy refuses more than 12 messages a minute, after a first burst.
const MAX_SENT_IN_A_ROW: usize = 10;
/// Slack may drop messages that follow each other faster.
const SLACK_PAUSE: Duration = Duration::from_secs(1);
/// After how many seconds a URL that does not work is a finding.
const PROBLEM_AFTER_SECONDS: i64 = 50;

/// By the fingerprints of the receivers.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct Outboxes(BTreeMap<String, Outbox>);

#[derive(Debug, Serialize, Deserialize)]
struct Outbox {
    waiting: VecDeque<Notification>,
    failure: Option<Undelivered>,
}

/// A URL whose last call has failed.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Undelivered {
    /// What messages call it.
    name: String,
    cause: String,
    since: i64,
}

impl Outboxes {
    /// Gives each new receiver, as after its URL was corrected, the findings that last.
    pub(super) fn welcome(&mut self, webhooks: &[Webhook], lasting: &Notification) {
        for webhook in webhooks {
            let waiting = VecDeque::from_iter((!lasting.findings.is_empty()).then(|| lasting.clone()));
            self.0.entry(webhook.fingerprint()).or_insert(Outbox { waiting, failure: None });
        }
    }

    /// Queues a message for the receivers that were welcomed.
    pub(super) fn add(&mut self, webhooks: &[Webhook], message: &Notification) {
        for webhook in webhooks {
            let Some(Outbox { waiting, .. }) = self.0.get_mut(&webhook.fingerprint()) else { continue };
            // The same receiver may be named twice.
            if waiting.back() != Some(message) {
                waiting.push_back(message.clone());
            }
            waiting.drain(..waiting.len().saturating_sub(MAX_WAITING));
        }
    }

    /// Sends each receiver its messages, up to the first one that fails. Returns the receivers for which none waits.
    pub(super) fn deliver<'a>(&mut self, webhooks: &'a [Webhook], now: i64) -> Vec<&'a Webhook> {
        let (mut earlier, mut emptied) = (std::mem::take(&mut self.0), Vec::new());
        for (webhook, number) in webhooks.iter().zip(1..) {
            let Some(mut outbox) = earlier.remove(&webhook.fingerprint()) else { continue };
            let name = format!("receiver {number} ({})", webhook.format);
            let cause = outbox.send_some(webhook).err();
            outbox.failure = cause.map(|cause| Undelivered::after(outbox.failure.as_ref(), name, cause, now));

            emptied.extend(outbox.waiting.is_empty().then_some(webhook));
            self.0.insert(webhook.fingerprint(), outbox);
        }
        emptied
    }

    pub(super) fn failures(&self) -> impl Iterator<Item = &Undelivered> {
        self.0.values().filter_map(|outbox| outbox.failure.as_ref())
    }
}

impl Outbox {
    /// Alertmanager tells nobody of an alert that ends at once, so the end of one that has just arrived waits for the next run.
    fn send_some(&mut self, webhook: &Webhook) -> Result<(), String> {
        let mut has_fired = false;
        for count in 0..MAX_SENT_IN_A_ROW {
            let Some(message) = self.waiting.front() else { break };
            if has_fired && message.event == MessageEvent::Resolved && webhook.format == MessageFormat::Alertmanager {
                break;
            }
            if count > 0 && webhook.format == MessageFormat::Slack {
                std::thread::sleep(SLACK_PAUSE);
            }

            webhook.send(message)?;
            has_fired |= message.event == MessageEvent::Firing;
            self.waiting.pop_front();
        }
        Ok(())
    }
}

impl Undelivered {
    /// A failure, which continues an earlier one.
    pub(super) fn after(earlier: Option<&Self>, name: String, cause: String, now: i64) -> Self {
        Self { name, cause, since: earlier.map_or(now, |earlier| earlier.since) }
    }

    /// The problem for the status, once the failure has outlasted a run.
    pub(super) fn problem(&self, now: i64) -> Option<String> {
        let Self { name, cause, since } = self;
        (!is_within(PROBLEM_AFTER_SECONDS, *since, now)).then(|| {
            format!("cannot reach {name} ({cause}): check its URL, its server and its limits; each run tries it again")
        })
    }
}
