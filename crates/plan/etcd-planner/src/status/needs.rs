//! The checks that need the inventory, and the causes that only it and the hosts show. Those for any cluster are in `health`.

use super::cluster::{ClusterStatus, has_process};
use super::{perf, pods};
use crate::common::hosts::{self, Purpose};
use crate::common::live::{Listing, is_at};
use crate::common::moved::Moved;
use crate::common::observed::{Observed, runs};
use crate::common::restore_record::under_way;
use crate::common::{displaced, force_new_cluster, jobs, kubernetes, releases, shutdowns, v2, zones};
use crate::health::{Check, Finding, alarm_cause, alarm_kinds, version_range};
use etcd_errors::{Code, Force, Playbook, Refusal, grouped, refusal};
use etcd_facts::{AlarmKind, Job, Live, LiveMember, Member, Urgency};
use itertools::Itertools;

impl ClusterStatus<'_> {
    /// All needs, in no particular order.
    pub(super) fn needs(&self) -> Vec<Finding> {
        let mut needs = self.slow();
        needs.extend(super::logins::findings(self));
        let mut add = |code, urgency, messages: Vec<String>| {
            needs.extend(messages.into_iter().map(|message| Finding::new(code, urgency, message)));
        };

        // First, because it is the cause of an outage, and a cluster that started empty has no other finding.
        let displaced = displaced::refusal(self);
        add(Check::Members, Urgency::Critical, Refusal::messages(displaced.as_slice()));

        let (outage, alarms) = (self.outage(), self.alarms());
        let by_hand = Vec::from_iter(hosts::manual_repair(self));
        for cause in &outage {
            add(check_of(cause), Urgency::Critical, vec![cause.message.clone()]);
        }
        add(Check::Alarms, Urgency::Critical, Refusal::messages(&alarms));
        add(Check::Members, Urgency::Critical, Refusal::messages(&by_hand));
        let critical = [outage, alarms, by_hand].concat();

        let mut of_hosts = hosts::problems(self, Purpose::Repair);
        let unmanaged = hosts::not_taken_over(self);
        of_hosts.retain(|problem| !critical.contains(problem) && Some(problem) != unmanaged.as_ref());
        let unmanaged = unmanaged.filter(|problem| !critical.contains(problem));
        add(Check::Inventory, Urgency::Note, unmanaged.into_iter().map(String::from).collect());
        add(Check::Hosts, Urgency::Warning, Refusal::messages(&of_hosts));
        add(Check::Hosts, Urgency::Warning, self.disabled_units());
        add(Check::Hosts, Urgency::Warning, self.pods());
        add(Check::Hosts, Urgency::Warning, self.external_control_plane().into_iter().collect());
        add(Check::Hosts, Urgency::Note, zones::risks(self.cluster, |_| true));
        add(Check::Hosts, Urgency::Note, Refusal::messages(&shutdowns::scheduled(self)));
        add(Check::Hosts, Urgency::Note, shutdowns::automatic(self).into_iter().collect());
        add(Check::Disks, Urgency::Warning, self.small_disks());

        if !self.is_hidden() && self.split_pods().is_none() {
            // With another directory in the inventory, a member would seem to have lost its data.
            let relocated = Vec::from_iter(of_hosts.iter().filter(|problem| problem.code == Code::DirectoryChanged));
            let members =
                self.cluster.members.iter().filter(|member| relocated.iter().all(|one| one.subject != member.host));
            add(Check::Members, Urgency::Warning, members.filter_map(|member| self.absent(member)).collect());
        }
        let unknown = self.unknown_members().map(|listed| self.unknown(listed).message);
        add(Check::Members, Urgency::Warning, unknown.collect());

        add(Check::Certificates, Urgency::Warning, self.rotating().into_iter().collect());
        // An expired CA issues nothing, and its renewal replaces all certificates. A move to TLS issues them too.
        if self.with_expired_ca().is_none() && hosts::plain(self).is_none() {
            add(Check::Certificates, Urgency::Warning, self.certificates());
        }

        match self.mixed() {
            Some(mixed) => add(Check::Versions, Urgency::Warning, vec![mixed.message]),
            None => add(Check::Advisories, Urgency::Warning, self.insecure().into_iter().collect()),
        }
        add(Check::Jobs, Urgency::Warning, self.differing_jobs());
        add(Check::Backups, Urgency::Warning, v2::finding(self).into_iter().collect());
        add(Check::Backups, Urgency::Note, self.without_backups().into_iter().collect());
        add(Check::Inventory, Urgency::Note, self.pending());
        needs
    }

    /// Why the cluster does not serve, or must not be changed otherwise.
    pub(crate) fn outage(&self) -> Vec<Refusal> {
        let restoring = under_way(self);
        let alone = force_new_cluster::interrupted(self, self.live.is_some());
        let mut urgent: Vec<Refusal> = restoring.into_iter().chain(alone).chain(self.unclear()).collect();
        if urgent.is_empty() {
            urgent.extend(self.leaderless().map(|usual| hosts::or_repair(self, usual)));
        }
        urgent
    }

    /// Why it is not known whether the cluster serves.
    pub(crate) fn unclear(&self) -> Vec<Refusal> {
        if let Some(split) = self.split_pods() {
            return vec![split];
        }
        if let Some(unmanaged) = self.unmanaged().filter(|_| self.live.is_none()) {
            return self.two.clone().into_iter().chain([unmanaged]).collect();
        }
        // Members with expired certificates reject each other, and us.
        let expired = kubernetes::expired(self).or_else(|| self.expired().map(|usual| hosts::or_repair(self, usual)));
        let denied = self.denied().filter(|_| expired.is_none() && self.live.is_none()).map(|reason| {
            let name = &self.cluster.name;
            if self.is_undescribed() {
                return refusal!(AccessDenied, name, adopt = Playbook::Adopt.run().limit(name);
                    "cannot ask cluster {name} how it is ({reason}), because another installer has set up its etcd: have an \
                     inventory written that describes it: {adopt}");
            }
            refusal!(AccessDenied, name;
                "cannot ask cluster {name} how it is, because the connection or the login fails ({reason}): correct that first")
        });
        self.two.clone().into_iter().chain(expired).chain(denied).collect()
    }

    /// Why there is no leader.
    fn leaderless(&self) -> Option<Refusal> {
        let name = &self.cluster.name;
        if self.live.is_some() {
            return None;
        }
        if self.seen.is_empty() {
            return Some(refusal!(NoLeader, name;
                "nothing is known of cluster {name}, because none of its hosts answers: bring them back"));
        }
        let of_pod = self.seen.iter().find_map(|(host, seen)| kubernetes::lost_address(host, seen));
        if let Some(moved) = of_pod.or_else(|| Moved::of(self).all()) {
            return Some(moved);
        }
        if self.seen.values().any(|seen| seen.host.dormant().is_some() && !seen.is_supervised()) {
            return hosts::not_taken_over(self);
        }
        let are_ours = self.seen.len() == self.cluster.members.len() && !self.are_supervised();
        let all = |is: fn(&Observed) -> bool| are_ours && self.seen.values().all(is);
        if all(|seen| seen.has_no_data() && seen.note.is_none() && seen.data.unmounted.is_none()) {
            let mut problems = hosts::problems(self, Purpose::Repair).into_iter();
            let other = problems.find(|problem| problem.code == Code::ForeignInstance);
            return other.or(Some(refusal!(NoLeader, name, converge = Playbook::Etcd, recover = Playbook::Recover;
                "cluster {name} does not exist yet: create it with {converge}; if its hosts replace lost ones, see \
                 first what {recover} says")));
        }
        if all(|seen| seen.has_member_data() && !has_process(seen)) {
            return Some(refusal!(NoLeader, name, converge = Playbook::Etcd;
                "cluster {name} is stopped on all its hosts: start it with {converge}"));
        }
        let reason = |(host, seen): (&&str, &Observed)| {
            let trouble = if has_process(seen) { seen.cluster_trouble()? } else { "etcd does not run" };
            Some(format!("{host}: {trouble}{}", seen.logged_failure()))
        };
        let reasons: Vec<String> = self.seen.iter().filter_map(reason).collect();
        let because = if reasons.is_empty() { String::new() } else { format!(" ({})", reasons.join("; ")) };
        if self.is_unreached() {
            return Some(refusal!(NoLeader, name, recover = Playbook::Recover;
                "etcd runs, but no host can connect to it, so the state of cluster {name} is unknown{because}: check that etcd_address and etcd_port are where the members listen, and that no firewall is in the way; if so, {recover} says what it needs"));
        }
        Some(refusal!(NoLeader, name, recover = Playbook::Recover;
            "cluster {name} has no leader that its hosts know{because}: {recover} repairs it, or says what it needs"))
    }

    /// The hosts whose files the runs write.
    pub(crate) fn managed(&self) -> impl Iterator<Item = (&&str, &Observed)> {
        self.seen.iter().filter(|(_, seen)| !seen.host.has_other_installer())
    }

    pub(crate) fn alarms(&self) -> Vec<Refusal> {
        let kinds = self.live.iter().flat_map(alarm_kinds);
        let alarm = |kind: AlarmKind| {
            let name = &self.cluster.name;
            let helps = if kind == AlarmKind::NoSpace { format!("; {}", self.what_helps()) } else { String::new() };
            refusal!(Alarm, name, recover = Playbook::Recover;
                "{}: {recover} repairs it{helps}", alarm_cause(name, kind))
            .suggesting((kind == AlarmKind::NoSpace).then(|| self.usage_command()))
        };
        kinds.map(|kind| hosts::or_repair(self, alarm(kind))).dedup().collect()
    }

    /// Operations that are too slow for etcd.
    fn slow(&self) -> Vec<Finding> {
        let measured = |member: &Member| self.seen(member)?.perf.as_ref()?.known().cloned();
        let perfs = self.cluster.members.iter().filter_map(|member| Some((member, Ok(measured(member)?))));
        perf::Measurements { perfs: perfs.collect(), compares: false }.findings()
    }

    fn without_backups(&self) -> Option<String> {
        let has_none = self.seen.values().all(|seen| seen.backups.is_none() && !jobs::differs(seen, Job::Backup));
        (self.live.is_some() && has_none).then(|| jobs::without_backups(self.cluster))
    }

    /// Why a host of the inventory has no serving member, or will not have one after a restart.
    fn absent(&self, member: &Member) -> Option<String> {
        let (name, host) = (&self.cluster.name, &member.host);
        let listed = self.listed(member);
        let healthy = listed.is_some_and(|listed| listed.healthy);
        let reason = listed.and_then(|listed| listed.error.as_ref());
        let reason = reason.map(|error| format!(" ({})", error.reason)).unwrap_or_default();
        let Some(seen) = self.seen.get(host.as_str()) else {
            if self.observed.asked(host) {
                let serves = if healthy { ", but its member serves" } else { "" };
                return Some(format!("{host} {}{serves}: bring it back", self.observed.why_unknown(host)));
            }
            return (listed.is_some() && !healthy)
                .then(|| format!("the member of {host} does not serve{reason}: to see why, run this without -l"));
        };
        if let Some(unmounted) = seen.unmounted(host).filter(|_| !healthy) {
            return Some(unmounted.message);
        }

        // Without a leader, the member list is unknown.
        let live = self.live.as_ref()?;
        let Some(listed) = listed else {
            let rest = if self.are_supervised() {
                format!(": {} repairs that, or says how", Playbook::Recover)
            } else if self.seen.values().any(|seen| seen.unmanaged().is_some()) {
                format!(", which another installer has set up: {}", hosts::JOIN)
            } else {
                format!(": let it join with {}", Playbook::Etcd.run().limit(host).set("etcd_init", "existing"))
            };
            return Some(format!("{host} is not a member of cluster {name}{rest}"));
        };

        self.trouble_of_listed(member, seen, listed, live, &reason)
    }

    /// What is wrong with a member that is in the member list. `reason` is its error, as a suffix for the message.
    fn trouble_of_listed(
        &self,
        member: &Member,
        seen: &Observed,
        listed: &LiveMember,
        live: &Live,
        reason: &str,
    ) -> Option<String> {
        let (name, host, healthy) = (&self.cluster.name, &member.host, listed.healthy);
        let label = listed.label();
        if !listed.peer_urls.is_empty() && !is_at(listed, &member.peer_url) {
            let (id, url) = (&listed.id, &member.peer_url);
            let rest = if seen.pod().is_some() {
                format!("where no node can join it: in its pod, run etcdctl member update {id} --peer-urls={url}")
            } else {
                format!("and the inventory puts it at {url}: correct etcd_address or etcd_peer_port of {host}")
            };
            return Some(format!("{label} of cluster {name} is at {}, {rest}", listed.peer_urls.join(",")));
        }
        let own = seen.has_data_of(&listed.id);
        match (healthy, own) {
            (true, false) => Some(format!(
                "{label} serves on {host}, but {} there does not have its data, which may be lost when etcd stops: save a snapshot now with {backup}, then see what {recover} says",
                member.data_dir,
                backup = Playbook::Backup,
                recover = Playbook::Recover
            )),
            (true, true) if !self.cluster.votes(member) && !listed.is_learner => Some(format!(
                "{label} votes although etcd_learner is true, because only a member that joins can be a learner: {remove}; then: {join}",
                remove = Playbook::Remove.run().limit(host),
                join = Playbook::Etcd.run().limit(host).set("etcd_init", "existing")
            )),
            (true, true) => (listed.is_learner && !member.learns).then(|| {
                let run = if seen.is_supervised() { Playbook::Recover.run() } else { Playbook::Etcd.run().limit(host) };
                format!("{label} is still a learner: promote it with {run}")
            }),
            (false, _) => {
                let next = next_step_when_down(member, seen, listed, live);
                Some(format!("{label} on {host} does not serve{reason}: {next}"))
            }
        }
    }

    /// A member that the inventory lacks.
    pub(crate) fn unknown(&self, listed: &LiveMember) -> Refusal {
        refusal!(DefragUnsafe, self.cluster.name, remove = Playbook::Remove.run().set("etcd_rm_members", [&listed.id]);
            "{} of cluster {} is not in the inventory: add it there, or remove it: {remove}", listed.label(),
            self.cluster.name)
    }

    /// An unfinished upgrade.
    pub(crate) fn mixed(&self) -> Option<Refusal> {
        let name = &self.cluster.name;
        let (oldest, newest) = &version_range(self.live.as_ref()?)?;
        if self.is_kubeadm() {
            return Some(refusal!(UpgradeUnfinished, name;
                "the members of cluster {name} have etcd {oldest} to {newest}: finish the upgrade with kubeadm upgrade node"));
        } else if self.managed().next().is_none() {
            return Some(refusal!(UpgradeUnfinished, name;
                "the members of cluster {name} have etcd {oldest} to {newest}: give all the same release with their installer"));
        }
        let upgrade_to = |version| releases::upgrade(self.cluster, self.seen.values(), version);
        Some(
            refusal!(UpgradeUnfinished, name, upgrade = upgrade_to(newest), back = upgrade_to(oldest).force(Force::Downgrade);
            "the members of cluster {name} have etcd {oldest} to {newest}: finish the upgrade with {upgrade}, or go back with {back}"),
        )
    }

    /// A release with known security problems.
    fn insecure(&self) -> Option<String> {
        let name = &self.cluster.name;
        let seen = self.seen.values().find(|seen| !seen.advisories.is_empty())?;
        let problems = match seen.advisories.len() {
            1 => "a known security problem".to_owned(),
            count => format!("{count} known security problems"),
        };
        let next = if let Some(own) = seen.supervised().filter(|_| !seen.is_configurable()) {
            format!("upgrade it with {}", own.tool)
        } else if seen.host.has_other_installer() {
            "upgrade it with its installer, or take it over first".to_owned()
        } else if let Some(floor) = &seen.security_floor {
            releases::upgrade(self.cluster, [seen], floor).to_string()
        } else {
            "upgrade it to a newer series".to_owned()
        };
        Some(format!("etcd {} of cluster {name} has {problems}: {next}", seen.version.as_deref().unwrap_or_default()))
    }

    /// What a restart would change.
    fn pending(&self) -> Vec<String> {
        let behind = self.managed().filter(|(_, seen)| seen.serving && !seen.pending.is_empty());
        let older = grouped(behind.map(|(host, seen)| (seen.pending.join(", "), *host)));
        let restart = |(what, hosts): (String, Vec<&str>)| {
            let (hosts, converge) = (hosts.join(", "), Playbook::Etcd);
            format!("{hosts} started before the changes of {what}: {converge} restarts them one by one")
        };
        older.into_iter().map(restart).collect()
    }
}

/// The check to which a cause of an outage belongs.
fn check_of(cause: &Refusal) -> Check {
    match cause.code {
        Code::SplitCluster => Check::Split,
        Code::CertificateExpired => Check::Certificates,
        _ => Check::Leader,
    }
}

/// What brings back a member that does not serve.
fn next_step_when_down(member: &Member, seen: &Observed, listed: &LiveMember, live: &Live) -> String {
    let own = seen.has_data_of(&listed.id);
    // A member that was stopped because of its data must not start with that again.
    let starts = own && !runs(seen) && !seen.data.alone && !live.accuses(listed);
    if let Some(next) = pods::starting(seen) {
        next
    } else if seen.foreign_unit().is_some() {
        format!("{}; {} repairs it", seen.activity(), Playbook::Recover)
    } else if seen.host.dormant().is_some() && seen.has_no_data() {
        format!("its data is gone, so run etcdctl member remove {}; then {}", listed.id, hosts::JOIN)
    } else if let Some(installer) = seen.host.dormant() {
        installer.starting()
    } else if let Some(unit) = seen.unmanaged().and_then(|process| process.unit.as_ref()) {
        format!("journalctl -u {} says why", etcd_errors::quoted(unit))
    } else if let Some(closed) = hosts::paths::closed_configuration(member, seen) {
        closed.message
    } else if starts && !seen.is_supervised() {
        format!("start it with {converge}", converge = Playbook::Etcd)
    } else {
        format!("{recover} repairs it", recover = Playbook::Recover)
    }
}
