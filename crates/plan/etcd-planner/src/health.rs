//! The one set of checks of health, which turns facts into findings.
//!
//! The playbook, the command line and the metrics differ only in the [`Evidence`] that they collect, and in whether they have an
//! inventory. A check that lacks its facts is reported as not made.

/// Backups, and the timers of jobs.
mod backups;
/// The list of checks, and their findings.
mod checks;
/// The leader, the members and their releases.
mod cluster;
/// The members' data, and its room within the quota.
mod data;
/// The facts that the checks read.
mod evidence;
/// Certificates, disks and clocks.
mod hosts;
/// The recorders.
mod recording;
/// Next steps, and their words for a user without Ansible.
mod remedy;
/// Members that form several clusters.
mod split;

pub(crate) use cluster::{alarm_cause, alarm_kinds, version_range};
pub(crate) use evidence::{DefragLimits, row};
pub use evidence::{Disk, Evidence, Expiry, HostFacts};
pub(crate) use remedy::Remedy;
pub use split::Witness;

use checks::{Check, NotChecked};
use etcd_facts::text::{Finding, Urgency};
use etcd_facts::{Backups, Live};
use etcd_report::status::Status;
use std::collections::BTreeMap;

/// The share of the quota, in percent, from which the database needs attention.
pub(crate) const FULL: i64 = 80;
/// The share of a database that is unused, in percent, from which defragmentation helps.
pub(crate) const WORTH: i64 = 10;
/// Below how many days of validity a certificate needs attention, whenever the inventory renews it.
pub(crate) const CERTIFICATE_WARNING_DAYS: i64 = 7;
const SECONDS_PER_DAY: i64 = 86_400;
/// Why a check that needs the current member list was not made.
const NOT_SERVING: &str = "the cluster is not known to serve";

/// What an inventory adds to the checks.
pub(crate) trait Inventory {
    /// The findings of the checks that need it. They include the causes of an outage, an alarm or a member that is down, as far as
    /// the inventory and the hosts explain those.
    fn findings(&self) -> Vec<Finding>;
    /// A next step, with playbooks and variables.
    fn next_step(&self, remedy: Remedy<'_>) -> String;
}

impl Evidence {
    /// Makes all checks that need no inventory.
    #[must_use]
    pub fn status(self) -> Status {
        self.status_with(None)
    }

    pub(crate) fn status_with(self, inventory: Option<&dyn Inventory>) -> Status {
        let findings = inventory.map(Inventory::findings).unwrap_or_default();
        let mut checks = Checks { evidence: &self, inventory, findings, not_checked: Vec::new() };
        checks.make_all();

        let Checks { mut findings, not_checked, .. } = checks;
        findings.sort();
        findings.dedup_by(|one, other| (one.urgency, &one.message) == (other.urgency, &other.message));

        let backups = Vec::from_iter(self.hosts.iter().filter_map(|host| host.backups.as_ref()));
        Status {
            serves: self.serves,
            backup: backups.iter().filter_map(|backups| backups.taken_at.clone()).max(),
            drill: backups.iter().filter_map(|backups| backups.drilled_at.clone()).max(),
            drilled_copies: drilled_copies(&backups),
            members: self.members,
            findings,
            not_checked,
        }
    }
}

/// The checks of one cluster, and their results so far.
struct Checks<'a> {
    evidence: &'a Evidence,
    inventory: Option<&'a dyn Inventory>,
    findings: Vec<Finding>,
    not_checked: Vec<NotChecked>,
}

impl<'a> Checks<'a> {
    fn make_all(&mut self) {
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

        if self.inventory.is_none() {
            for code in Check::OF_INVENTORY {
                self.skip(code, "no inventory");
            }
        }
    }

    fn add(&mut self, code: Check, urgency: Urgency, messages: impl IntoIterator<Item = String>) {
        self.findings.extend(messages.into_iter().map(|message| Finding::new(code, urgency, message)));
    }

    fn skip(&mut self, code: Check, reason: impl Into<String>) {
        self.not_checked.push(NotChecked { code, reason: reason.into() });
    }

    /// Whether a check has a finding already, which the inventory has worded with its cause.
    fn has_finding(&self, code: Check) -> bool {
        self.findings.iter().any(|finding| finding.code == code)
    }

    /// The current member list, for a check that cannot be made without it.
    fn serving_cluster(&mut self, code: Check) -> Option<&'a Live> {
        let live = self.evidence.live.as_ref().filter(|_| self.evidence.serves == Some(true));
        if live.is_none() {
            self.skip(code, NOT_SERVING);
        }
        live
    }

    fn next_step(&self, remedy: Remedy<'_>) -> String {
        self.inventory.map_or_else(|| remedy.by_hand(), |inventory| inventory.next_step(remedy))
    }
}

/// When a copy from each destination last passed a drill, on any host.
fn drilled_copies(all: &[&Backups]) -> BTreeMap<String, Option<String>> {
    let mut drilled = BTreeMap::new();
    for copied in all.iter().flat_map(|backups| &backups.destinations) {
        let times = all.iter().filter_map(|backups| backups.drilled_copies.get(&copied.destination));
        drilled.insert(copied.destination.clone(), times.max().cloned());
    }
    drilled
}
