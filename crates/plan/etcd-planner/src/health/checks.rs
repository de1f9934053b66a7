//! The list of the checks of health, and their findings. The names of checks are the codes of findings, so a released variant keeps
//! its name.

use super::evidence::Evidence;
use derive_more::Display;
use etcd_errors::{Command, Playbook};
use etcd_facts::{Job, Live, Urgency};
use serde::{Deserialize, Serialize};
use strum::{EnumIter, IntoEnumIterator};

/// A check of health.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, PartialOrd, Ord, Display, EnumIter)]
#[serde(rename_all = "snake_case")]
#[display(rename_all = "snake_case")]
pub enum Check {
    /// The cluster has a leader, and can be queried.
    Leader,
    /// All members belong to one cluster.
    Split,
    /// The cluster has no alarm.
    Alarms,
    /// All voters have the same keys and values.
    Data,
    /// The cluster survives the loss of a voter, if it was built for that.
    Quorum,
    /// Each member serves.
    Members,
    /// The databases have room within their quotas.
    Quota,
    /// Little of each database is unused.
    Fragmentation,
    /// All members run the same release.
    Versions,
    /// The release has no known security problem.
    Advisories,
    /// No certificate expires soon.
    Certificates,
    /// The disks of data and WAL have room.
    Disks,
    /// The clocks of the hosts agree.
    Clocks,
    /// Backups are recent, and arrive at their destinations.
    Backups,
    /// The scheduled jobs will run, and their last runs succeeded.
    Jobs,
    /// The recorders keep up, without gaps.
    Recording,
    /// The autopilots can make the repairs that are needed, and their messages arrive.
    Autopilot,
    /// Authentication is enabled and works.
    Logins,
    /// Disks and network are fast enough.
    Speed,
    /// The hosts can run their members, also after a boot.
    Hosts,
    /// The hosts are as the inventory says.
    Inventory,
    /// The applications have current certificates and files.
    Applications,
    /// The monitoring hosts watch the cluster.
    Monitoring,
    /// What fills a database. Only the report of usage has it.
    Usage,
}

impl Check {
    /// The checks that need no inventory, without the one that only the report of usage makes.
    pub fn general() -> impl Iterator<Item = Self> {
        Self::iter().filter(|check| !Self::OF_INVENTORY.contains(check) && *check != Self::Usage)
    }

    /// The checks that compare with an inventory, or take their limits from it.
    pub const OF_INVENTORY: [Self; 6] =
        [Self::Logins, Self::Speed, Self::Hosts, Self::Inventory, Self::Applications, Self::Monitoring];
}

/// A check that was not made, or not for all members, because its facts are missing.
#[derive(Clone, Debug, Deserialize, Serialize, PartialEq, Eq)]
pub struct NotChecked {
    /// The check.
    pub code: Check,
    /// Which facts are missing.
    pub reason: String,
}

/// Something that a cluster needs: what, why, and the next step.
#[derive(Clone, Debug, Deserialize, Serialize, PartialEq, Eq, PartialOrd, Ord, Display)]
#[display("{urgency}: {message}")]
pub struct Finding {
    /// How urgent it is.
    pub urgency: Urgency,
    /// The whole sentence.
    pub message: String,
    /// The check that has found it.
    pub code: Check,
}

impl Finding {
    /// A finding of this check.
    #[must_use]
    pub fn new(code: Check, urgency: Urgency, message: String) -> Self {
        Self { urgency, message, code }
    }

    /// Its message without the next step, which follows the first colon. A member's error in parentheses may have colons too.
    #[must_use]
    pub fn headline(&self) -> &str {
        let mut starts = self.message.match_indices(": ").map(|(end, _)| &self.message[..end]);
        starts.find(|start| start.matches('(').count() == start.matches(')').count()).unwrap_or(&self.message)
    }
}

/// Why a check that needs the current member list was not made.
pub(super) const NOT_SERVING: &str = "the cluster is not known to serve";

/// What an inventory adds to the checks.
pub(crate) trait Inventory {
    /// The findings of the checks that need it. They include the causes of an outage, an alarm or a member that is down, as far as
    /// the inventory and the hosts explain those.
    fn findings(&self) -> Vec<Finding>;
    /// The steps that make room within the quota.
    fn making_room(&self, is_fragmented: bool) -> String;
    /// The steps that defragment the databases.
    fn defragmenting(&self) -> String;
    /// The steps that renew the certificate of this host, if it was read.
    fn renewing(&self, host: &str) -> Option<String>;
    /// The run that writes the files of a job again, and starts it.
    fn repairing(&self, job: Job) -> Command;
    /// Whether the member of this host is another installer's.
    fn has_other_installer(&self, host: &str) -> bool;
}

/// The checks of one cluster, and their results so far.
pub(super) struct Checks<'a> {
    pub(super) evidence: &'a Evidence,
    pub(super) inventory: Option<&'a dyn Inventory>,
    pub(super) findings: Vec<Finding>,
    pub(super) not_checked: Vec<NotChecked>,
}

impl<'a> Checks<'a> {
    pub(super) fn make_all(&mut self) {
        self.split();
        self.leader();
        self.alarms();
        self.data();
        self.quorum();
        self.members();
        self.quota();
        self.fragmentation();
        self.versions();
        self.advisories();
        self.certificates();
        self.disks();
        self.clocks();
        self.backups();
        self.jobs();
        self.recording();
        self.autopilot();

        if self.inventory.is_none() {
            for code in Check::OF_INVENTORY {
                self.skip(code, "no inventory");
            }
        }
    }

    pub(super) fn add(&mut self, code: Check, urgency: Urgency, messages: impl IntoIterator<Item = String>) {
        self.findings.extend(messages.into_iter().map(|message| Finding::new(code, urgency, message)));
    }

    pub(super) fn skip(&mut self, code: Check, reason: impl Into<String>) {
        self.not_checked.push(NotChecked { code, reason: reason.into() });
    }

    /// Whether a check has a finding already, which the inventory has worded with its cause.
    pub(super) fn has_finding(&self, code: Check) -> bool {
        self.findings.iter().any(|finding| finding.code == code)
    }

    /// The current member list, for a check that cannot be made without it.
    pub(super) fn serving_cluster(&mut self, code: Check) -> Option<&'a Live> {
        let live = self.evidence.live.as_ref().filter(|_| self.evidence.serves == Some(true));
        if live.is_none() {
            self.skip(code, NOT_SERVING);
        }
        live
    }

    /// A next step: with playbooks and variables if there is an inventory, and otherwise by hand.
    pub(super) fn next_step(&self, by_hand: &str, with_inventory: impl FnOnce(&dyn Inventory) -> String) -> String {
        self.inventory.map_or_else(|| by_hand.to_owned(), with_inventory)
    }

    /// A run of a playbook for this cluster.
    pub(super) fn run(&self, playbook: Playbook) -> Command {
        playbook.run().limit(&self.evidence.name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("a is slow: move it: now", "a is slow"; "a next step")]
    #[test_case("a is down (connect: refused): start it", "a is down (connect: refused)"; "an error in parentheses")]
    #[test_case("a is slow", "a is slow"; "no next step")]
    fn a_headline_ends_before_the_next_step(message: &str, expected: &str) {
        assert_eq!(Finding::new(Check::Members, Urgency::Warning, message.into()).headline(), expected);
    }
}
