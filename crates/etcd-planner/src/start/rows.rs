//! The steps on each host for the table of the plan.

use super::{ClusterStart, HostPlan, Scope};
use crate::observed::Observed;
use crate::report::Row;
use etcd_facts::{DataState, Member};

impl ClusterStart<'_> {
    /// The steps on a host.
    pub(super) fn rows(&self, member: &Member, seen: &Observed, plan: &HostPlan, scope: Scope<'_>) -> Vec<Row> {
        let mut rows: Vec<Row> = Vec::new();
        let mut row = |step: String, why: String| rows.push(Row::new(&member.host, step, why));
        if scope.starts {
            for unit in &plan.replaces {
                row(format!("stop {unit}"), "it is another instance of etcd, and etcd_force has foreign".into());
            }
        }
        if scope.steps.install && plan.installs {
            let why = match (&seen.version, &member.version) {
                (Some(installed), Some(wanted)) => format!("{installed} is installed, and etcd_version is {wanted}"),
                _ => "it is not installed".to_owned(),
            };
            row("install etcd".into(), why);
        }
        if scope.steps.certify && plan.certifies {
            let why = if seen.certificate.is_none() {
                "it has none"
            } else {
                "it expires soon, or has other names or another CA"
            };
            row("issue its certificate".into(), why.into());
        }
        // All files of a new member are new.
        let changes = seen.configuration_changes.as_ref().filter(|changes| !changes.is_empty());
        if let Some(changes) = changes.filter(|_| scope.steps.conf && seen.data.state == DataState::Member) {
            row("write its files".into(), format!("changes in {}", changes.join(", ")));
        }
        if plan.restriction.begins && seen.data.state == DataState::Member {
            row("restrict its peer port to members".into(), "it accepts every certificate of the CA".into());
        }
        let changes = seen.authentication_changes.as_ref().filter(|changes| !changes.is_empty());
        if let Some(changes) = changes.filter(|_| scope.steps.auth) {
            row("change users, roles or permissions".into(), changes.join(", "));
        }
        // A tag of another playbook may select any step.
        let steps = scope.steps;
        if scope.starts && (!steps.known || if plan.joins.is_some() { steps.member } else { steps.launch }) {
            rows.extend(self.member_row(member, seen, plan));
            rows.extend(plan.schedules.as_ref().map(|schedules| {
                Row::new(&member.host, format!("install {}", schedules.units.join(", ")), "the other members have them")
            }));
            let host = &member.host;
            rows.extend(plan.moves.then(|| Row::new(host, "move its member", format!("to {}", member.peer_url))));
            rows.extend(plan.disarms.then(|| Row::new(host, "disarm NOSPACE", "the quota leaves room for writes")));
        }
        rows
    }

    /// What happens to its member. Restarts are planned later, when all files are known.
    fn member_row(&self, member: &Member, seen: &Observed, plan: &HostPlan) -> Option<Row> {
        let name = &self.cluster.name;
        let (step, why) = match &plan.joins {
            Some(entry) if entry.stale => (
                format!("join cluster {name}"),
                "its member was removed; its data is kept under another name".to_owned(),
            ),
            Some(entry) if entry.starts => (format!("join cluster {name}"), "it is not a member yet".to_owned()),
            Some(_) => ("promote its member".to_owned(), "it is a learner, and etcd_learner is false".to_owned()),
            None if self.cleans() => (format!("create cluster {name} again"), "etcd_clean is true".to_owned()),
            None if plan.founds => (format!("create cluster {name}"), "no host has data of this cluster".to_owned()),
            None if seen.serving => return None,
            None if seen.unit.active_state == "active" => {
                ("start its member".to_owned(), "it does not serve".to_owned())
            }
            None => ("start its member".to_owned(), format!("{} is {}", seen.unit.name, seen.unit.active_state)),
        };
        Some(Row::new(&member.host, step, why))
    }
}
