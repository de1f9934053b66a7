//! Plans the repair of clusters without a quorum. Members with data are started first. After that, the user decides
//! which data to continue with.

use super::cluster::ClusterRecovery;
use super::remains::{Found, Remains, with_logs};
use super::tasks::Recovery;
use crate::common::force_new_cluster;
use crate::common::moved::Moved;
use crate::common::observed::Observed;
use crate::common::refused::{Refused, refuse};
use crate::restore;
use etcd_cluster::guard::quorum;
use etcd_errors::{Command, Force, Manual, Playbook, Refusal, refusal};
use etcd_facts::Member;
use itertools::Itertools;

impl ClusterRecovery<'_> {
    /// Plans the next repair, or fails with what the user has to do or decide first.
    pub(super) fn lost(&self, recovery: &mut Recovery) -> Result<(), Refused> {
        if let Some(accepted) = self.salvaged()? {
            self.restore_salvaged(accepted, recovery);
            return Ok(());
        }
        if self.readdresses(recovery)? {
            return Ok(());
        }

        // Starting members would only fail, with errors that look like damage.
        refuse(Moved::of(self).all().filter(|_| self.request.snapshot.is_empty()))?;
        // Without access, nothing shows whether there is a quorum.
        refuse(self.access_denied())?;

        let remains = self.remains()?;
        // An interrupted force-new-cluster has to be finished or replaced before its member is started.
        refuse(force_new_cluster::interrupted(self, false).filter(|_| !self.request.names_data()))?;

        let finishing =
            self.wants_data_of().filter(|member| self.seen(member).is_some_and(Observed::may_be_own_cluster));
        // Start all members with data before the quorum counts as lost, because the inventory may have hosts that never were members.
        let idle = remains.whole.iter().filter(|found| finishing.is_none() && self.is_idle(**found)).collect_vec();
        let voters = self.voters(&remains);
        let hopeless = remains.whole.len() + self.alive_elsewhere().len() < quorum(voters);
        // A salvage takes the data as it is. The user who names a backup for it has seen what a start gives.
        let is_salvage_due = self.wants_salvage(&remains) && (hopeless || !self.request.snapshot.is_empty());
        if !idle.is_empty() && !is_salvage_due {
            return self.start_idle(&remains, &idle, hopeless, recovery);
        }

        refuse(self.members_seen().filter_map(|(member, _)| self.unmounted(member)))?;
        refuse(remains.whole.iter().filter_map(|(member, seen)| self.before_replacing(member, seen)))?;
        if remains.whole.is_empty() && !self.wants_salvage(&remains) {
            return Ok(self.no_data(&remains, recovery)?);
        }

        match self.all_moved(&remains, voters) {
            Some(_) if self.cluster.is_forced(Force::Salvage) => return self.salvage(&remains, recovery),
            problem => refuse(problem)?,
        }
        refuse(self.has_enough(&remains, voters, finishing))?;
        if self.wants_salvage(&remains) {
            return self.salvage(&remains, recovery);
        }
        self.continue_without_quorum(&remains, voters, recovery)
    }

    /// Starts the members that have data. `hopeless` is whether they are too few for a quorum.
    fn start_idle(
        &self,
        remains: &Remains<'_>,
        idle: &[&Found<'_>],
        hopeless: bool,
        recovery: &mut Recovery,
    ) -> Result<(), Refused> {
        // Members that cannot reach a quorum take minutes to fail, and then hosts that are away prevent the restore.
        let absent = self.unseen().collect_vec();
        let restores = hopeless && !self.request.snapshot.is_empty();
        refuse(restore::without(&absent).filter(|_| restores))?;
        self.bring_up(remains, idle, recovery);
        if hopeless && !restores {
            self.mention_recording(recovery);
        }
        Ok(())
    }

    /// Restores the named snapshot, or continues with the data of the named member. Without either, the user has to choose.
    fn continue_without_quorum(
        &self,
        remains: &Remains<'_>,
        voters: usize,
        recovery: &mut Recovery,
    ) -> Result<(), Refused> {
        let found = self.describe_loss(remains, voters);
        if !self.request.snapshot.is_empty() {
            self.restore_snapshot(found, recovery);
            return Ok(());
        }
        let from = self.wants_data_of().ok_or_else(|| self.options(&found, remains))?;
        refuse(self.force_problems(from, remains))?;

        recovery.found.push(found);
        self.mention_recording(recovery);
        self.force_new_cluster(from, remains, recovery);
        Ok(())
    }

    /// What is left of a cluster that has lost its quorum.
    fn describe_loss(&self, remains: &Remains<'_>, voters: usize) -> String {
        let name = &self.cluster.name;
        let mut found = format!(
            "cluster {name} has lost its quorum: of {voters} members, data is left on {}",
            with_logs(&remains.whole)
        );
        if !remains.damaged.is_empty() {
            found = format!("{found}, it is damaged on {}", with_logs(&remains.damaged));
        }
        if let Some(away) = self.away() {
            found = format!("{found}, and {away}");
        }
        found
    }

    /// Lets role `etcd_restore` finish an interrupted restore.
    pub(super) fn finish_restore(&self, recovery: &mut Recovery) -> Result<(), Refused> {
        refuse(self.access_denied())?;
        self.restore_snapshot(format!("a restore of cluster {} was interrupted", self.cluster.name), recovery);
        Ok(())
    }

    /// Whether the member has data, is stopped, and was not started by this run. After an interrupted
    /// force-new-cluster, it must stay stopped.
    fn is_idle(&self, (member, seen): Found<'_>) -> bool {
        self.tried(member).is_none() && !seen.is_active() && !seen.may_be_own_cluster()
    }

    /// Refuses if a member rejects the password or the certificate.
    fn access_denied(&self) -> Option<Refusal> {
        let (host, reason) =
            self.seen.iter().find_map(|(host, seen)| Some((host, seen.rejection(seen.is_active())?)))?;
        Some(refusal!(AccessDenied, self.cluster.name;
            "cannot ask from {host} whether cluster {} has a quorum, because an etcd rejects the host: {reason}; correct that first",
            self.cluster.name))
    }

    /// Refuses to discard a quorum of members that have their data. Data of an interrupted force-new-cluster does not
    /// count. If the run only finishes that (`finishing`), the other members were not started yet.
    fn has_enough(&self, remains: &Remains<'_>, voters: usize, finishing: Option<&Member>) -> Option<Refusal> {
        let name = &self.cluster.name;
        let sure = remains.whole.iter().copied().filter(|(_, seen)| !seen.may_be_own_cluster());
        let voting: Vec<Found<'_>> = sure.filter(|found| self.votes(remains, *found)).collect();
        let reason = |(member, seen): &Found<'_>| {
            let tried = self.tried(member).map(|tried| tried.msg.trim_end_matches('.'));
            Some(format!("{}: {}", member.host, tried.or_else(|| seen.cluster_trouble())?))
        };
        let reasons = || voting.iter().filter_map(reason).join("; ");
        let runs = |(member, seen): &&Found<'_>| self.tried(member).is_none() && seen.is_active();
        let running = voting.iter().filter(runs).count();
        if running >= quorum(voters) {
            return Some(refusal!(QuorumOfData, name;
                "cluster {name} has no leader, although {running} of its {voters} members run with their data, which is a quorum: check the network, certificates and clocks between them, because a recovery would not help ({})",
                reasons()));
        }
        let salvages_anyway = self.cluster.is_forced(Force::Salvage) && self.request.from.is_empty();
        let is_overridden = self.cluster.is_forced(Force::Replace) || salvages_anyway;
        (voting.len() >= quorum(voters) && !is_overridden).then(|| {
            if let Some(from) = finishing {
                return refusal!(QuorumOfData, name, recover_from = Command::again().set("etcd_recover_from", "HOST"),
                    option = Command::again().force(Force::Replace).set("etcd_recover_from", &from.host);
                    "force-new-cluster was interrupted on {}, but {} have their data, which is a quorum of cluster {name} without it: to start these, and continue with one of them if they do not serve: {recover_from} with one of them; to continue with {0} anyway: {option}",
                    from.host, with_logs(&voting));
            }
            let refusal = refusal!(QuorumOfData, name, recover = Playbook::Recover.run().after(Manual::RepairHost);
                "cluster {name} does not serve, although {} of its {voters} members have their data, which is a quorum, and no log reports damaged data: correct what keeps them from starting ({}), then run {recover} again",
                voting.len(), reasons());
            let has_host_error = voting.iter().filter_map(|(member, _)| self.tried(member)).any(|tried| tried.host_error);
            if has_host_error { refusal } else { self.or_without_them(refusal, voters) }
        })
    }

    /// Adds the ways to give up a quorum of data.
    fn or_without_them(&self, refusal: Refusal, voters: usize) -> Refusal {
        let refusal = refusal.or("to make a new cluster from their data:", self.salvaging());
        let replace = Command::again().force(Force::Replace);
        if !self.request.snapshot.is_empty() {
            refusal.or("to restore the snapshot anyway:", replace)
        } else if voters > 1 {
            refusal.or("to continue with the data of one of them anyway:", replace.set("etcd_recover_from", "HOST"))
        } else {
            // force-new-cluster would start the only voter with the same data.
            refusal
        }
    }

    fn no_data(&self, remains: &Remains<'_>, recovery: &mut Recovery) -> Result<(), Refusal> {
        let name = &self.cluster.name;
        let away = self.away();
        let bare = |seen: &Observed| !seen.is_set_up() && !seen.data.left_wal;
        let can_create = !self.are_supervised();
        if can_create && self.seen.values().all(bare) && away.is_none() && remains.damaged.is_empty() {
            return Err(refusal!(NoData, name, converge = Playbook::Etcd,
                prepare = Playbook::Etcd.run().tag("etcd_install").tag("etcd_config"),
                restore = self.restore("latest").after(Manual::RepairHost);
                "cluster {name} does not exist yet on these hosts, as far as their enabled units show: if another installer's \
                 unit is disabled there, enable it without starting it, and repeat this command; if they replace lost ones, prepare them: {prepare}; then restore your backup, which may be a file: {restore}; to create it, \
                 empty: {converge}"));
        }
        let mut found = match &away {
            None if remains.damaged.is_empty() => {
                format!("all data of cluster {name} is lost: no host has usable data")
            }
            None => format!("no member of cluster {name} can start with its data"),
            Some(away) => {
                format!("cluster {name} does not serve, none of the inspected hosts has data of it, and {away}")
            }
        };
        if !remains.damaged.is_empty() {
            found = format!("{found}; the data of {} is damaged", with_logs(&remains.damaged));
        }
        if !self.request.snapshot.is_empty() {
            self.restore_snapshot(found, recovery);
            return Ok(());
        }

        let restore = Playbook::Recover.run().set("etcd_snapshot", "latest");
        Err(if away.is_some() {
            refusal!(NoData, name, restore = restore;
                "{found}; bring these hosts back first; if their data is lost too: {restore}")
        } else if remains.damaged.is_empty() && !can_create {
            refusal!(NoData, name, restore = restore; "{found}; restore a snapshot: {restore}")
        } else if remains.damaged.is_empty() {
            refusal!(NoData, name, restore = restore, converge = Playbook::Etcd.run().force(Force::Bootstrap);
                "{found}; restore a snapshot: {restore}; to create a new, empty cluster: {converge}")
        } else {
            refusal!(NoData, name, restore = restore, salvage = self.salvaging();
                "{found}; restore a snapshot: {restore}; to take what the damaged data still gives: {salvage}")
        })
    }

    fn restore_snapshot(&self, found: String, recovery: &mut Recovery) {
        recovery.found.push(found);
        recovery.intends.push(format!(
            "cluster {}: restore {} on all hosts; any current data is kept under another name",
            self.cluster.name,
            self.request.source()
        ));
        recovery.restore.clone_from(&self.cluster.name);
    }

    /// Plans to start the members that have data.
    fn bring_up(&self, remains: &Remains<'_>, idle: &[&Found<'_>], recovery: &mut Recovery) {
        let hosts: Vec<&str> = idle.iter().map(|(member, _)| member.host.as_str()).collect();
        let (name, left) = (&self.cluster.name, with_logs(&remains.whole));
        recovery.found.push(format!("cluster {name} does not serve, but data of it is left on {left}"));
        recovery.found.extend(remains.damaged.iter().map(|found| self.damage_of(*found)));
        let failed = idle.iter().copied().chain(&remains.damaged).filter(|(_, seen)| seen.is_supervised());
        recovery.found.extend(failed.map(|(member, seen)| format!("on {}, {}", member.host, seen.activity())));
        let then = match (self.request.snapshot.as_str(), self.request.from.as_str()) {
            ("", "") => "without a quorum, report the options".to_owned(),
            (_, "") => {
                format!("without a quorum, restore {}, which is read and verified only then", self.request.source())
            }
            (_, from) => {
                format!("without a quorum, continue with the data of {from}, and let the others join it again")
            }
        };
        recovery.intends.push(format!("{}: start the members, and wait until they serve; {then}", hosts.join(", ")));
        hosts.into_iter().for_each(|host| recovery.start(host));
    }

    fn options(&self, found: &str, remains: &Remains<'_>) -> Refusal {
        let (newest, recover_from) = self.newest(remains, &remains.whole).map_or_else(
            || ("HOST", Playbook::Recover.run().set("etcd_recover_from", "HOST")),
            |found| (found.0.host.as_str(), self.continuing_with(remains, found)),
        );
        let bring_back = "bring these hosts back first if you can (a restore needs each host of the inventory); ";
        let back = if self.away().is_some() { bring_back } else { "" };
        let refusal = refusal!(NoQuorum, self.cluster.name, recover_from = recover_from,
            restore = Playbook::Recover.run().set("etcd_snapshot", "FILE");
            "{found}; {back}to continue with the data of {newest}, which may lack the newest writes: {recover_from}; \
             to restore a snapshot, which lacks all that was written after it: {restore}");
        let can_salvage = !remains.damaged.is_empty() && self.away().is_none();
        let purpose = "to take what the damaged data gives too:";
        self.or_recording(if can_salvage { refusal.or(purpose, self.salvaging()) } else { refusal })
    }

    /// Adds the restore of the recording as a remedy, if there is one.
    pub(super) fn or_recording(&self, refusal: Refusal) -> Refusal {
        self.recorded().into_iter().fold(refusal, |refusal, (purpose, latest)| refusal.or(&purpose, latest))
    }

    fn mention_recording(&self, recovery: &mut Recovery) {
        recovery.found.extend(self.recorded().map(|(purpose, latest)| format!("{purpose} {latest}")));
    }

    /// The way to the writes that lost members have recorded. Nothing is listed for it, so that no store can hold up a recovery.
    fn recorded(&self) -> Option<(String, Command)> {
        self.seen.values().find_map(Observed::recorder)?;
        let purpose = format!(
            "the recording may have later writes than the remaining members, as {} shows; to restore all of it instead:",
            Playbook::Backup.run().limit(&self.cluster.name).tag("etcd_list")
        );
        Some((purpose, Playbook::Recover.run().limit(&self.cluster.name).set("etcd_snapshot", "latest")))
    }
}
