//! A message as each kind of receiver wants it. Pure.

use super::message::{MessageEvent, Notification, ToldFinding};
use etcd_facts::Urgency;
use etcd_http::webhook::Payload;
use serde_json::{Value, json};

/// Above 4,096 bytes, ntfy makes an attachment of a message, and above 4,000 characters Slack splits it.
const MAX_TEXT_BYTES: usize = 3500;

/// What a receiver reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::Display, strum::EnumString, strum::VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum MessageFormat {
    /// The fields of the message.
    Json,
    /// An incoming webhook of Slack or Mattermost.
    Slack,
    /// A topic of ntfy.
    Ntfy,
    /// Version 2 of Alertmanager's API.
    Alertmanager,
}

impl MessageFormat {
    pub(super) fn payload(self, message: &Notification) -> Payload {
        match self {
            Self::Json => {
                let mut fields = json!(message);
                fields["title"] = message.title().into();
                json_payload(&fields)
            }
            Self::Slack => json_payload(&slack(message)),
            Self::Ntfy => ntfy(message),
            Self::Alertmanager => json_payload(&message.findings.iter().map(|one| alert(message, one)).collect()),
        }
    }
}

fn json_payload(body: &Value) -> Payload {
    Payload { headers: vec![("content-type", "application/json".into())], body: body.to_string() }
}

/// In a block of code, the name of a key is no mention or markup. `<` would still begin one, and Mattermost would show an entity as it is.
fn slack(message: &Notification) -> Value {
    let inert = |text: String| text.replace('<', "\u{2039}").replace('`', "'");
    json!({ "text": format!("{}\n```\n{}\n```", inert(message.title()), inert(shortened(message.text()))) })
}

fn ntfy(message: &Notification) -> Payload {
    let priority = match message.urgency() {
        Urgency::Critical => "urgent",
        Urgency::Warning => "high",
        Urgency::Note => "default",
    };
    let title = message.title().replace(|letter: char| !letter.is_ascii() || letter.is_control(), "?");
    let headers = [("content-type", "text/plain; charset=utf-8"), ("title", &title), ("priority", priority)];
    Payload { headers: headers.map(|(name, value)| (name, value.to_owned())).into(), body: shortened(message.text()) }
}

/// An alert that fires has no times, so that a wrong clock cannot hide it. Alertmanager ends it unless it is sent again.
fn alert(message: &Notification, finding: &ToldFinding) -> Value {
    let severity = match finding.urgency {
        Urgency::Critical => "critical",
        Urgency::Warning => "warning",
        Urgency::Note => "info",
    };
    let name = if message.event == MessageEvent::Repaired { "EtcdRepair" } else { "EtcdFinding" };
    let mut alert = json!({
        "labels": { "alertname": name, "cluster": message.cluster, "code": finding.code, "severity": severity },
        "annotations": { "summary": message.title(), "description": finding.message },
    });

    if let Some(member) = &finding.member {
        alert["labels"]["member"] = member.as_str().into();
    }
    if message.event == MessageEvent::Resolved {
        alert["endsAt"] = message.time.as_str().into();
    }
    alert
}

fn shortened(mut text: String) -> String {
    if let Some((end, _)) = text.char_indices().find(|(at, _)| *at > MAX_TEXT_BYTES) {
        text.replace_range(end.., "...");
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    fn firing(text: &str) -> Notification {
        let finding =
            ToldFinding { code: "quota".into(), urgency: Urgency::Critical, member: None, message: text.into() };
        Notification::new(MessageEvent::Firing, "main", "main-1", vec![finding])
    }

    #[test]
    fn the_name_of_a_key_cannot_leave_its_block_in_slack() {
        let body = slack(&firing("``` @channel <!here> <http://a|b> &\0"));
        let text = body["text"].as_str().unwrap();
        let start = "CRITICAL: etcd cluster main\n```\n''' @channel \u{2039}!here> \u{2039}http://a|b> &?\n";
        assert!(text.starts_with(start), "{text}");
        assert_eq!(text.matches("```").count(), 2);
    }

    #[test]
    fn a_long_message_stays_a_message_in_ntfy() {
        let payload = ntfy(&firing(&"€".repeat(5000)));
        assert!(payload.body.len() < 4096 && payload.body.ends_with("€..."));
        assert!(payload.headers.contains(&("priority", "urgent".into())));
    }
}
