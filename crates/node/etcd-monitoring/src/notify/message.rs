//! What a message says, in any format. Its fields are those of the format `json`.

use etcd_facts::{Urgency, clock};
use serde::{Deserialize, Serialize};

/// Why a message is sent.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum MessageEvent {
    /// Findings have begun.
    Firing,
    /// Findings have ended.
    Resolved,
    /// The autopilot has repaired something.
    Repaired,
    /// A person has asked for it.
    Test,
}

/// A finding, or a repair, in a message.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct ToldFinding {
    /// The check, or the kind of repair.
    pub code: String,
    /// How urgent it is, or was.
    pub urgency: Urgency,
    /// The member whose host it concerns. `None` if it concerns the cluster.
    pub member: Option<String>,
    /// The cause and the next step.
    pub message: String,
}

/// One message.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Notification {
    /// Why it is sent.
    pub event: MessageEvent,
    /// The name of the cluster.
    pub cluster: String,
    /// The member or the machine that sends it.
    pub sender: String,
    /// When it was written. It may arrive much later.
    pub time: String,
    /// What it is about.
    pub findings: Vec<ToldFinding>,
    /// The command that shows the present state.
    pub status_command: String,
}

impl Notification {
    /// A message of the present time.
    #[must_use]
    pub fn new(event: MessageEvent, cluster: &str, sender: &str, findings: Vec<ToldFinding>) -> Self {
        let status_command = etcd_errors::Playbook::Status.run().limit(cluster).to_string();
        let (cluster, sender, time) = (cluster.to_owned(), sender.to_owned(), clock::now().to_string());
        Self { event, cluster, sender, time, findings, status_command }
    }

    /// The message that shows whether a receiver works.
    #[must_use]
    pub fn test(cluster: &str, sender: &str) -> Self {
        let message = "this is a test, which says nothing about the cluster".to_owned();
        let finding = ToldFinding { code: "test".into(), urgency: Urgency::Note, member: None, message };
        Self::new(MessageEvent::Test, cluster, sender, vec![finding])
    }

    /// The urgency of its worst finding, while that lasts.
    pub(super) fn urgency(&self) -> Urgency {
        let worst = self.findings.iter().map(|finding| finding.urgency).min();
        worst.filter(|_| self.event == MessageEvent::Firing).unwrap_or(Urgency::Note)
    }

    /// Its first line.
    #[must_use]
    pub fn title(&self) -> String {
        let state = match self.event {
            MessageEvent::Firing => self.urgency().to_string(),
            MessageEvent::Resolved => "RESOLVED".into(),
            MessageEvent::Repaired => "REPAIRED".into(),
            MessageEvent::Test => "TEST".into(),
        };
        format!("{state}: etcd cluster {}", self.cluster)
    }

    /// The lines after the title.
    pub(super) fn text(&self) -> String {
        let mut lines = Vec::from_iter(self.findings.iter().map(|finding| finding.message.clone()));
        lines.push(format!("Sent by {} at {}. For the present state: {}", self.sender, self.time, self.status_command));
        // Mattermost rejects some, each time.
        lines.join("\n\n").replace(|letter: char| letter.is_control() && letter != '\n', "?")
    }
}
