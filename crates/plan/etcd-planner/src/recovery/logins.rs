//! Plans the repair of logins. It comes first, because all other repairs log in.

use super::cluster::ClusterRecovery;
use super::tasks::{Action, Recovery};
use crate::common::logins::{Problem, problems, unknown_password};
use crate::common::observed::{Observed, runs};
use etcd_errors::{Findings, Force, Playbook, Refusal, refusal};
use etcd_facts::Member;
use itertools::Itertools;

impl ClusterRecovery<'_> {
    /// Returns whether the logins are the repair of this pass, so that the others have to wait.
    pub(super) fn repairs_logins(&self, recovery: &mut Recovery, findings: &mut Findings) -> Result<bool, Refusal> {
        let name = &self.cluster.name;
        let tried = recovery.logins_tried.contains(name);
        let is_theirs = self.are_supervised();
        let has_default = self.cluster.members.iter().any(|member| member.has_default_password);
        let is_forced = self.cluster.is_forced(Force::RootPassword);
        let mut repairs = Vec::new();
        for problem in problems(self) {
            match &problem {
                // The public password must not replace a password that somebody has chosen.
                Problem::Rejected if is_forced && has_default || !is_forced && is_theirs => {
                    return Err(unknown_password(name));
                }
                Problem::Rejected if is_forced && !tried => return self.reset(recovery).map(|()| true),
                Problem::Rejected => return Err(problem.refusal(name)),
                Problem::NotSetUp if is_theirs => {}
                // Enabling it would lock out clients that never had a login.
                Problem::NotSetUp | Problem::Unchecked { .. } => findings.warnings.push(problem.refusal(name).message),
                Problem::PartlyDisabled(_) => recovery.left.push(problem.refusal(name)),
                Problem::Empty { .. } if tried => recovery.left.push(refusal!(LoginsBroken, name,
                    converge = Playbook::Etcd.run().limit(name).tag("etcd_auth"), recover = Playbook::Recover;
                    "{}: add them to etcd_users with a password, or with state: absent, and run {converge}; then run {recover} again",
                    problem.cause(name))),
                Problem::Disabled | Problem::PartlyRejected(_) if tried => recovery.left.push(refusal!(LoginsBroken,
                    name, recover = Playbook::Recover;
                    "{}: correct the error of the task \"Repair the logins\", and run {recover} again",
                    problem.cause(name))),
                Problem::Disabled | Problem::Empty { .. } | Problem::PartlyRejected(_) => repairs.push(problem),
            }
        }
        let Some(host) = self.lets_root_in().filter(|_| !repairs.is_empty()) else { return Ok(false) };
        recovery.found.extend(repairs.iter().map(|problem| problem.cause(name)));
        recovery.intends.push(if repairs.contains(&Problem::Disabled) {
            format!("cluster {name}: enable authentication, with the users and roles of the inventory")
        } else {
            format!("cluster {name}: set these passwords again, on all members")
        });
        recovery.add(Action::RepairLogins, host, "try to repair the logins");
        recovery.logins_tried.insert(name.clone());
        Ok(true)
    }

    /// A host on whose member the repair can log in.
    fn lets_root_in(&self) -> Option<&str> {
        self.seen.iter().find_map(|(host, seen)| {
            let logins = seen.logins()?;
            let open = logins.empty_password.iter().any(|user| user == "root");
            (!logins.enabled || logins.accepted || open).then_some(*host)
        })
    }

    /// Plans to set root's password through one member, which is stopped for that.
    fn reset(&self, recovery: &mut Recovery) -> Result<(), Refusal> {
        let name = &self.cluster.name;
        let serves = |member: &&Member| self.seen(member).is_some_and(|seen| seen.serving || seen.logins.is_some());
        let (up, down): (Vec<&Member>, Vec<&Member>) = self.cluster.members.iter().partition(serves);
        let votes = |member: &&Member| self.seen(member).is_some_and(|seen| !seen.learner);
        let member = match down.as_slice() {
            [] => up.into_iter().filter(votes).max_by_key(|member| !self.leads(member)),
            // An interrupted run has stopped it.
            [member] if self.seen(member).is_some_and(is_stopped) => Some(*member),
            _ => None,
        };
        let Some(member) = member else {
            let hosts = down.iter().map(|member| member.host.as_str()).join(", ");
            return Err(refusal!(LoginsBroken, name;
                "resetting root's password of cluster {name} restarts a member, and {hosts} does not serve: start etcd there (systemctl start etcd), and run the same command again"));
        };
        recovery.found.push(Problem::Rejected.cause(name));
        recovery.intends.push(format!(
            "{}: stop its member, set root's password to etcd_root_password with a temporary certificate, start the member again, and write the password to the files of all members",
            member.host
        ));
        recovery.add(Action::ResetPassword, &member.host, "reset the password of root");
        recovery.logins_tried.insert(name.clone());
        Ok(())
    }

    fn leads(&self, member: &Member) -> bool {
        let leader = self.live.as_ref().and_then(|live| live.leader.as_ref());
        leader.is_some() && leader == self.seen(member).and_then(|seen| seen.data.member_id.as_ref())
    }
}

/// Whether the member is stopped, and may be started with its data.
fn is_stopped(seen: &Observed) -> bool {
    let enabled = seen.supervised().is_some() || seen.unit.unit_file_state == "enabled";
    !runs(seen) && enabled && seen.has_member_data() && !seen.data.alone && seen.data.unmounted.is_none()
}
