//! What a run of role `etcd` would change or refuse. It is that role's own plan, so the status cannot miss what the role manages.

use super::cluster::ClusterStatus;
use crate::common::answers::HostResults;
use crate::health::{Check, Finding};
use crate::start::{self, Action, Scope};
use etcd_errors::{Code, Findings, Playbook, Refusal, Work, grouped, listed};
use etcd_facts::{Member, Urgency};
use std::collections::BTreeMap;

/// A run without tags, in check mode.
fn whole_run() -> Scope<'static> {
    let steps = etcd_desired::select(&["all".to_owned()], &[]);
    Scope { starts: true, steps, inspected: true, check_mode: true, ..Scope::default() }
}

impl ClusterStatus<'_> {
    /// The differences from the inventory that are not among the `known` findings.
    pub(super) fn differences(&self, known: &[Finding]) -> Vec<Finding> {
        if self.live.is_none() {
            return Vec::new();
        }
        let clusters = [(self.cluster.name.clone(), self.cluster.clone())].into();
        let (mut findings, converge) = (Findings::default(), Playbook::Etcd.run().limit(&self.cluster.name));
        let nobody = HostResults::from(BTreeMap::new());
        let mut steps = start::plan_clusters(&clusters, self.observed, &nobody, whole_run(), &mut findings).steps;
        steps.retain(|action| !has_own_finding(action));
        let rows = steps.rows();
        let due = rows.iter().filter(|row| self.is_ours_and_serves(&row.host));
        let mut messages = Vec::new();
        for ((step, why), hosts) in grouped(due.map(|row| ((&row.step, &row.why), row.host.as_str()))) {
            let hosts = listed(&hosts);
            messages.push(format!("the inventory is not applied on {hosts} ({why}): {converge} would {step}"));
        }
        // Otherwise, the findings about the members have the cause.
        if self.cluster.members.iter().all(|member| self.is_ours_and_serves(&member.host) || self.is_to_join(member)) {
            // Certificates have findings of their own.
            let counts = |problem: &Refusal| problem.code != Code::CleanForbidden && problem.blocks != [Work::Certify];
            let causes = findings.problems.into_iter().filter(counts).map(String::from);
            let new = causes.filter(|cause| known.iter().all(|finding| finding.message != *cause));
            messages.extend(new.map(|cause| format!("the inventory cannot be applied: {cause}")));
        }
        messages.into_iter().map(|message| Finding::new(Check::Inventory, Urgency::Note, message)).collect()
    }

    fn is_to_join(&self, member: &Member) -> bool {
        member.joins && self.seen.contains_key(member.host.as_str()) && self.listed(member).is_none()
    }

    fn is_ours_and_serves(&self, host: &str) -> bool {
        self.seen.get(host).is_some_and(|observed| observed.serving && !observed.host.has_other_installer())
    }
}

/// Whether the checks of health report the need for this step, with its urgency.
fn has_own_finding(action: Action) -> bool {
    matches!(
        action,
        Action::InstallCertificate
            | Action::CopyCertificates
            | Action::CopyCertificatesFirst
            | Action::RenewCa
            | Action::Start
            | Action::Join { .. }
            | Action::Predict
            | Action::ApplyJobs
    )
}
