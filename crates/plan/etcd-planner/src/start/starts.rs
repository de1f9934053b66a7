//! What would go wrong only when a member starts. A run that leaves the member running warns of it.

use super::action::Action;
use super::checks::blocking;
use super::cluster::ClusterStart;
use crate::common::hosts;
use crate::common::observed::Observed;
use crate::common::steps::StepList;
use etcd_errors::{Findings, Refusal, Work, refusal};
use etcd_os::systemd::OLDEST;

impl ClusterStart<'_> {
    pub(super) fn check_starts(&self, steps: &StepList<Action>, findings: &mut Findings) {
        if steps.iter().any(|(action, _)| action == Action::PlanAgain) {
            return;
        }

        for (member, seen) in self.members_seen() {
            let has = |action| steps.has(action, &member.host);
            let starts = has(Action::Start) || has(Action::PlanRestarts);
            findings.refuse_if(starts, hosts::replaced_release(&member.host, seen));

            if !has(Action::Configure) && !has(Action::WriteDirectories) {
                findings.refuse_if(starts, hosts::paths::closed_configuration(member, seen));
            }
            findings.refuse_if(seen.has_no_data(), blocking(&[Work::Start], old_systemd(&member.host, seen)));
        }
    }
}

fn old_systemd(host: &str, seen: &Observed) -> Option<Refusal> {
    let version = seen.host.old_systemd?;
    Some(refusal!(NoSystemd, host;
        "{host} has systemd {version}, and the units of members and jobs need {OLDEST} or newer: use a host with a newer \
         distribution"))
}
