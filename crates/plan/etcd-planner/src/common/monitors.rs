//! How monitoring hosts differ from the inventory, as the rows and refusals of a run, and as findings.

use super::answers::LoopResults;
use super::steps::Row;
use etcd_errors::{Command, Refusal, refusal};
use etcd_facts::Monitor;
use etcd_facts::desired::CertificateSettings;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The results of `etcd_monitor` in check mode.
pub(crate) type Servers = LoopResults<Inspected>;

/// The result on one monitoring host.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct Inspected {
    pub(crate) item: Monitor,
    pub(crate) changes: Vec<String>,
    certificates: Vec<CertificateSettings>,
    pub(crate) scrapes: bool,
    pub(crate) evaluates: bool,
    pub(crate) missing: Vec<String>,
    unreachable: bool,
    /// Why the host was not inspected.
    pub(crate) msg: Option<String>,
}

/// A monitoring host in the step `register`.
#[derive(Debug, Serialize)]
pub(crate) struct Update<'a> {
    #[serde(flatten)]
    monitor: &'a Monitor,
    certificates: &'a [CertificateSettings],
}

impl Servers {
    /// The monitoring hosts with a difference, or `all`. One whose inspection has failed fails the run after the members' steps.
    pub(crate) fn updates(&self, all: bool) -> Vec<Update<'_>> {
        let due = self.all().filter(|one| !one.unreachable && (all || !one.changes.is_empty() || one.msg.is_some()));
        due.map(|one| Update { monitor: &one.item, certificates: &one.certificates }).collect()
    }

    pub(crate) fn rows(&self) -> impl Iterator<Item = Row> {
        let changed = self.all().filter(|one| !one.changes.is_empty());
        changed
            .map(|one| Row::new(&one.item.host, "update monitoring", format!("changes in {}", one.changes.join(", "))))
    }

    /// Refuses servers with which no alert could fire.
    pub(crate) fn useless(&self) -> Option<Refusal> {
        let (lack, next) = if !self.all().any(|one| one.scrapes) {
            (
                "scrapes targets",
                "install Prometheus or VictoriaMetrics, and start it as a service of systemd (on Debian: apt install prometheus)",
            )
        } else if !self.all().any(|one| one.evaluates) {
            (
                "evaluates rules, so no alert could fire",
                "start vmalert with -rule='/etc/etcd-monitor/rules/*.yml', or add its host to the group infra",
            )
        } else {
            return None;
        };
        let hosts: Vec<&str> = self.all().map(|one| one.item.host.as_str()).collect();
        let missing: BTreeSet<&str> = self.all().flat_map(|one| &one.missing).map(String::as_str).collect();
        let next = if missing.is_empty() { next.to_owned() } else { Vec::from_iter(missing).join("; ") };
        Some(
            refusal!(ServerMissing, hosts.join(","), elsewhere = Command::again().set("etcd_monitor_dir", "DIRECTORY");
            "no server on {} {lack}: {next}; for one elsewhere or in a container, {elsewhere} writes its files on the \
             controller", hosts.join(", ")),
        )
    }
}
