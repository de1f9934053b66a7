//! The messages that each receiver has yet to get, in their order.

use crate::is_within;
use etcd_monitoring::notify::{Notification, Webhook};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};

/// How many messages wait for one receiver. The oldest ones are dropped.
const MAX_WAITING: usize = 100;
/// After how many seconds a URL that does not work is a finding.
const PROBLEM_AFTER_SECONDS: i64 = 50;

/// By the fingerprints of the receivers.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct Outboxes(BTreeMap<String, Outbox>);

#[derive(Debug, Default, Serialize, Deserialize)]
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
    pub(super) fn add(&mut self, webhooks: &[Webhook], message: &Notification) {
        for webhook in webhooks {
            let waiting = &mut self.0.entry(webhook.fingerprint()).or_default().waiting;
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
            let mut outbox = earlier.remove(&webhook.fingerprint()).unwrap_or_default();
            let Err(cause) = outbox.send_all(webhook) else {
                emptied.push(webhook);
                continue;
            };

            let name = format!("receiver {number} ({})", webhook.format);
            outbox.failure = Some(Undelivered::after(outbox.failure.as_ref(), name, cause, now));
            self.0.insert(webhook.fingerprint(), outbox);
        }
        emptied
    }

    pub(super) fn failures(&self) -> impl Iterator<Item = &Undelivered> {
        self.0.values().filter_map(|outbox| outbox.failure.as_ref())
    }
}

impl Outbox {
    fn send_all(&mut self, webhook: &Webhook) -> Result<(), String> {
        while let Some(message) = self.waiting.front() {
            webhook.send(message)?;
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
            format!("cannot reach {name} ({cause}): correct its URL, or bring it back; each run tries it again")
        })
    }
}
