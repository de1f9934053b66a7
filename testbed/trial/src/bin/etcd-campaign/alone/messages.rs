//! What the receiver has got, and whether that tells a fault once.

use anyhow::{Result, ensure};
use etcd_testbed::Receiver;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

/// A message in the format `json`.
#[derive(Debug, Deserialize)]
pub(super) struct Message {
    event: String,
    findings: Vec<Finding>,
}

#[derive(Debug, Deserialize)]
struct Finding {
    code: String,
    urgency: String,
    member: Option<String>,
    #[expect(dead_code, reason = "a failure prints it")]
    message: String,
}

/// What a round has to tell.
pub(super) struct Expected {
    /// The codes of the findings that have to begin and to end.
    pub(super) told: &'static [&'static str],
    /// Those that may, because a repair can come before another host looks.
    pub(super) perhaps: &'static [&'static str],
    /// The number of repairs.
    pub(super) repairs: RangeInclusive<usize>,
}

pub(super) fn take(receiver: &Receiver) -> Result<Vec<Message>> {
    receiver.take("messages").iter().map(|request| Ok(serde_json::from_str(&request.body)?)).collect()
}

impl Expected {
    /// Returns a summary of the messages.
    pub(super) fn judge(&self, messages: &[Message]) -> Result<String> {
        let mut events = BTreeMap::<_, Vec<&str>>::new();
        for message in messages.iter().filter(|message| message.event != "repaired") {
            for Finding { code, urgency, member, .. } in &message.findings {
                events.entry((code.as_str(), urgency, member)).or_default().push(&message.event);
            }
        }

        for ((code, ..), events) in &events {
            ensure!(
                self.told.contains(code) || self.perhaps.contains(code),
                "{code} is told without a cause: {messages:?}"
            );
            // Under churn, the quota is a finding that flaps, and ends an hour later.
            ensure!(*code == "quota" || *events == ["firing", "resolved"], "{code} is not told once: {messages:?}");
        }
        for code in self.told {
            ensure!(events.keys().any(|(told, ..)| told == code), "{code} is not told: {messages:?}");
        }
        let repairs = messages.iter().filter(|message| message.event == "repaired").count();
        ensure!(self.repairs.contains(&repairs), "{repairs} repairs are told: {messages:?}");

        let summary = |message: &Message| {
            let codes = Vec::from_iter(message.findings.iter().map(|finding| finding.code.as_str()));
            format!("{} {}", message.event, codes.join("+"))
        };
        Ok(Vec::from_iter(messages.iter().map(summary)).join(", "))
    }
}
