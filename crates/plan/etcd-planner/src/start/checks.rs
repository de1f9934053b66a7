//! The checks of a cluster, in the order in which their problems are reported.

use super::action::Action;
use super::cluster::ClusterStart;
use crate::common::hosts::{self, Purpose};
use crate::common::observed::Observed;
use crate::common::restore_record::under_way;
use crate::common::steps::StepList;
use crate::common::{authorities, disk_space, force_new_cluster, jobs};
use etcd_errors::Work::{self, Certify, Configure, Install, Start};
use etcd_errors::{Code, Findings, Refusal, refusal};
use etcd_facts::Member;
use etcd_os::systemd::OLDEST;

/// How far the facts allow a cluster to be planned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stage {
    /// `etcd_clean` removes it first.
    Replaced,
    /// It has to be queried first.
    Unqueried,
    /// A move to TLS has to read the inventory again, with other members that keep http.
    Regrouped,
    /// The facts are sufficient.
    Known,
}

/// Declares that these refusals forbid only this work.
pub(super) fn blocking(
    work: &'static [Work],
    refusals: impl IntoIterator<Item = Refusal>,
) -> impl Iterator<Item = Refusal> {
    refusals.into_iter().map(move |refusal| refusal.blocking(work))
}

impl ClusterStart<'_> {
    /// Makes all checks that the facts allow. `None` if they describe another directory than the members' own, so that these would seem
    /// to have lost their data, or to have moved.
    pub(super) fn check(&self, findings: &mut Findings) -> Option<Stage> {
        let purpose = if self.scope.starts { Purpose::Converge } else { Purpose::Configure };
        let of_hosts = hosts::problems(self, purpose);
        findings.problems.extend(of_hosts.clone());
        if of_hosts.iter().any(|problem| matches!(problem.code, Code::DirectoryChanged | Code::ForeignData)) {
            return None;
        }

        // The files of another instance or installer are part of the refusal about that.
        if !of_hosts.iter().any(is_instance) {
            findings.problems.extend(self.unwritable());
        }
        findings.problems.extend(self.outdated_password());
        authorities::check_rotation(self, findings);
        self.check_firewalls(findings);
        findings.problems.extend(self.refused_jobs());
        if self.scope.starts {
            findings.problems.extend(self.unprotected());
            findings.problems.extend(self.incomplete());
        }

        let stage = self.stage();
        match stage {
            Stage::Replaced => self.check_replacement(findings),
            Stage::Known => {
                findings.problems.extend(self.problems());
                self.warn(&mut findings.warnings);
            }
            Stage::Unqueried | Stage::Regrouped => {}
        }
        Some(stage)
    }

    fn stage(&self) -> Stage {
        match self.scope.starts {
            true if self.cleans() => Stage::Replaced,
            true if !self.is_known() => Stage::Unqueried,
            true if self.other_round().is_some() => Stage::Regrouped,
            _ => Stage::Known,
        }
    }

    /// Whether the facts are sufficient: all hosts serve as configured, or all have queried their cluster. After an
    /// interrupted join, a host serves although the configuration files of members outside of the run may not list it.
    fn is_known(&self) -> bool {
        let all_in_run = self.has_all_hosts();
        let settled = |member: &Member, seen: &Observed| {
            seen.is_settled(member) && (all_in_run || !member.joins) && hosts::replaced(member, seen).is_empty()
        };
        self.members_seen().all(|(member, seen)| settled(member, seen) && !self.may_have_moved(member, seen))
            && !self.needs_other_certificates()
            && !self.enables_authentication()
            && !self.may_migrate()
            || self.seen.values().all(Observed::looked)
    }

    /// Hosts outside of the run that query the cluster for joining hosts, which have no certificate yet, and report their scheduled jobs
    /// and their own certificates.
    pub(super) fn ask(&self) -> impl Iterator<Item = String> {
        let joins = self.members_seen().any(|(member, seen)| member.joins && (!seen.serving || seen.learner));
        let asks = joins || self.needs_other_certificates();
        self.unseen().filter(move |_| asks).map(str::to_owned)
    }

    fn check_replacement(&self, findings: &mut Findings) {
        findings.problems.extend(self.partly_cleaned());
        findings.problems.extend(self.not_recreated());
        findings.warnings.extend(self.lost_jobs());
    }

    fn problems(&self) -> Vec<Refusal> {
        // A wrong name or address in the files takes effect at the next boot.
        let mut of_members = Vec::from_iter(blocking(&[Start, Configure], self.misidentified()));
        of_members.extend(blocking(&[Start], self.without_systemd().chain(self.unreadable()).chain(self.too_old())));
        of_members.extend(self.wrong_releases());
        of_members.extend(blocking(&[Start], self.unready()));
        let of_new_members = self.unfit_without_data(of_members.is_empty());

        let mut problems = Vec::from_iter(self.wrong_access());
        problems.extend(of_members);
        problems.extend(blocking(&[Start], of_new_members));
        problems.extend(self.passwords_while_mixed().filter(|_| self.scope.steps.auth));
        if self.scope.steps.certify {
            problems.extend(blocking(&[Certify], self.certificates()));
        }
        problems
    }

    /// A change of who is let in.
    fn wrong_access(&self) -> Option<Refusal> {
        self.locks_out().or_else(|| self.keeps_authentication()).or_else(|| self.joins_more_open())
    }

    /// Members with a wrong name or address in the inventory, or with wrong data.
    fn misidentified(&self) -> impl Iterator<Item = Refusal> {
        self.contradicted()
            .chain(self.foreign_data())
            .chain(self.renamed())
            .chain(self.renames_cluster())
            .chain(self.moved())
            .chain(self.copies())
    }

    fn without_systemd(&self) -> impl Iterator<Item = Refusal> {
        self.seen.iter().filter_map(|(host, seen)| {
            let reason = seen.unit.error.as_deref()?;
            Some(refusal!(NoSystemd, host;
                "{host} cannot run a member, because that needs systemd: {reason}; correct that, or leave the host out"))
        })
    }

    /// Installing another release under a member is as bad as starting it, and so is writing a unit that starts one.
    fn wrong_releases(&self) -> impl Iterator<Item = Refusal> {
        blocking(&[Start, Install], self.other_versions())
            .chain(blocking(&[Start, Install, Configure], self.other_releases()))
            .chain(self.not_installed().filter(move |_| self.scope.steps.install))
    }

    /// Work of other runs that is unfinished, and members that cannot start together.
    fn unready(&self) -> Vec<Refusal> {
        let mut problems = Vec::from_iter(under_way(self));
        problems.extend(force_new_cluster::interrupted(self, self.live.is_some()));
        problems.extend(self.several_learners());
        problems.extend(self.joins_other_installer());
        problems.extend(self.kept());
        problems.extend(self.batches());
        problems
    }

    /// A join changes the files of the members outside of the run too.
    fn joins_other_installer(&self) -> Option<Refusal> {
        let joins = self.members_seen().any(|(member, seen)| member.joins && !seen.serving);
        hosts::not_taken_over(&self.others).filter(|_| joins)
    }

    /// Hosts without data. Without a running cluster, their plan depends on the others being in order.
    fn unfit_without_data(&self, others_are_in_order: bool) -> Vec<Refusal> {
        let mut problems = Vec::new();
        match &self.live {
            Some(live) => {
                problems.extend(self.fresh_beside_live(live));
                problems.extend(self.other_series(live));
                let joining = self.members_seen().filter(|(member, _)| self.starts_late(member));
                problems.extend(joining.filter_map(|(member, seen)| disk_space::for_joining(member, seen, live)));
            }
            None if !self.scope.starts => problems.extend(self.former_members()),
            None if others_are_in_order => problems.extend(self.fresh_without_live()),
            None => {}
        }
        problems
    }

    fn warn(&self, warnings: &mut Vec<String>) {
        warnings.extend(self.alarm());
        warnings.extend(self.kept_passwords());
        warnings.extend(self.version_warnings());
        warnings.extend(self.not_in_the_inventory());
        warnings.extend(self.unrestricted());
        warnings.extend(jobs::findings(self, jobs::remains));

        // Hosts that join get the cluster's scheduled backups.
        let mut members = self.facts.clone();
        members.seen.retain(|host, _| !self.joining.entries.contains_key(*host));
        warnings.extend(hosts::warnings(&members));
        members.seen.extend(self.others.seen.clone());
        warnings.extend(jobs::unscheduled(&members));
    }

    /// Refuses what would go wrong only when a member starts. A run that leaves the member running warns of it.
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
            findings.refuse_if(seen.has_no_data(), blocking(&[Start], old_systemd(&member.host, seen)));
        }
    }
}

fn is_instance(problem: &Refusal) -> bool {
    matches!(problem.code, Code::ForeignInstance | Code::NotTakenOver | Code::PlainHttp)
}

fn old_systemd(host: &str, seen: &Observed) -> Option<Refusal> {
    let version = seen.host.old_systemd?;
    Some(refusal!(NoSystemd, host;
        "{host} has systemd {version}, and the units of members and jobs need {OLDEST} or newer: use a host with a newer \
         distribution"))
}
