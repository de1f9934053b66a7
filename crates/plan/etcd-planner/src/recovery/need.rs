//! Determines what each host of a running cluster needs.

use super::cluster::ClusterRecovery;
use crate::common::kubernetes;
use crate::common::live::Listing;
use crate::common::observed::{Observed, runs};
use etcd_errors::{Force, Manual, Playbook, Refusal, refusal};
use etcd_facts::{DataState, Live, LiveMember, Member};

/// The repair of a host.
pub(super) enum Need<'a> {
    Nothing,
    /// Start the member, or wait for it.
    Start(String),
    /// Recreate the member from the others. Contains the member to remove, and the reason.
    Replace(&'a LiveMember, String),
    /// Join the cluster: the host is no longer a member, or was added and has never served.
    Join(String),
    /// Rename the data directory, then join the cluster.
    ClearAndJoin(String),
    /// The user has to decide.
    Left(Refusal),
}

impl ClusterRecovery<'_> {
    pub(super) fn need<'b>(&self, live: &'b Live, member: &Member) -> Need<'b> {
        let listed = live.of_host(member, self.seen(member));
        let need = match (self.seen(member), listed) {
            (Some(seen), Some(listed)) => self.need_of_member(live, member, seen, listed),
            (Some(seen), None) => self.no_member(live, member, seen),
            (None, _) => self.need_of_uninspected(member, listed),
        };
        self.need_of_node(member, listed, need)
    }

    /// The need of an inspected host whose member is in the member list.
    fn need_of_member<'b>(&self, live: &Live, member: &Member, seen: &Observed, listed: &'b LiveMember) -> Need<'b> {
        let (name, host, label) = (&self.cluster.name, &member.host, listed.label());
        if let Some(sentence) = self.unmounted(member).filter(|_| !listed.healthy) {
            return Need::Left(sentence);
        }
        if !listed.started {
            let why = format!("{host} was added to cluster {name} and has never served");
            return if seen.data.left_wal { Need::ClearAndJoin(why) } else { Need::Join(why) };
        }
        if listed.healthy {
            return self.need_of_serving(member, seen, listed);
        }

        match (seen.data.state, &seen.data.member_id, &seen.data.cluster_id) {
            (DataState::Absent, ..) => Need::Replace(listed, format!("the data of {label} on {host} is gone")),
            (DataState::Member, Some(id), Some(cluster)) if *id == listed.id && *cluster == live.id => {
                self.silent(live, member, seen, listed)
            }
            (DataState::Member, _, Some(cluster)) if *cluster == live.id => Need::Replace(
                listed,
                format!("{} of {host} holds the data of a removed member, and not that of {label}", member.data_dir),
            ),
            (DataState::Member, _, Some(cluster)) => {
                Need::Left(refusal!(ForeignData, host, recover = Playbook::Recover;
                    "{} of {host} holds the data of another cluster ({cluster}), and not that of {label} of cluster {name}: {}; then run {recover} again",
                    member.data_dir, seen.moving(&member.data_dir)))
            }
            _ => {
                let reason = seen.data.reason.as_deref().unwrap_or_default();
                Need::Replace(listed, format!("the data of {label} on {host} cannot be read ({reason})"))
            }
        }
    }

    /// The need of a host that has returned no facts.
    fn need_of_uninspected<'b>(&self, member: &Member, listed: Option<&LiveMember>) -> Need<'b> {
        let host = &member.host;
        let why = self.why_unseen(host);
        match listed {
            Some(listed) if !listed.healthy => Need::Left(refusal!(HostNotInspected, host,
                    recover = Playbook::Recover, remove = Playbook::Remove.run().limit(host);
                    "{host} {why}, and its member {} is down: correct that, and run {recover} again; if it never comes back: {remove}",
                    listed.label())),
            None => Need::Left(self.left_behind(member)),
            // The host can be reached, and its problem may affect the member next.
            Some(listed) if self.failed().contains(&host.as_str()) => {
                Need::Left(refusal!(HostNotInspected, host, recover = Playbook::Recover;
                        "{host} {why}, although its member {} serves: correct that, and run {recover} again",
                        listed.label()))
            }
            Some(_) => Need::Nothing,
        }
    }

    /// The need of a member that serves.
    fn need_of_serving<'b>(&self, member: &Member, seen: &Observed, listed: &LiveMember) -> Need<'b> {
        let (name, host, label) = (&self.cluster.name, &member.host, listed.label());
        if let Some(sentence) = self.serves_without_data(member, seen, listed) {
            return Need::Left(sentence);
        }
        if listed.is_learner && !member.learns {
            Need::Join(format!("{host} is still a learner of cluster {name}"))
        } else if seen.may_be_own_cluster() {
            Need::Start(format!("force-new-cluster was interrupted for {label} on {host}, which serves now"))
        } else if seen.supervised().is_some_and(|own| own.stopped) {
            Need::Start(format!("a run was interrupted while it stopped {label} on {host}"))
        } else {
            Need::Nothing
        }
    }

    /// A host that is neither inspected nor a member, as after force-new-cluster without it.
    fn left_behind(&self, member: &Member) -> Refusal {
        let (host, name) = (&member.host, &self.cluster.name);
        let node = if self.is_kubeadm() {
            format!(", run kubectl delete node {}, and add another node with {}", member.name, kubernetes::JOIN)
        } else {
            String::new()
        };
        refusal!(HostNotInspected, host, recover = Playbook::Recover;
            "{host} {}, and is not a member of cluster {name}, which serves without it: correct that, and run {recover} again; \
             if it was a member, first {}; if it is gone for good, take it out of the inventory{node}",
            self.why_unseen(host), self.retiring(member))
    }

    /// Refuses to stop a member that serves although its data directory is empty or contains other data. Its data may
    /// only exist in memory and open files, and would be lost when the process ends.
    fn serves_without_data(&self, member: &Member, seen: &Observed, listed: &LiveMember) -> Option<Refusal> {
        let data = &seen.data;
        let what = match (data.state, data.member_id.as_deref()) {
            (DataState::Member, Some(id)) if *id == listed.id => return None,
            (DataState::Member, id) => format!("the data of another member ({})", id.unwrap_or("unknown")),
            (DataState::Absent, _) => "no data".to_owned(),
            _ => format!("no readable data ({})", data.reason.as_deref().unwrap_or_default()),
        };
        Some(refusal!(ServesWithoutData, member.host, backup = Playbook::Backup,
            recover = Playbook::Recover.run().after(Manual::RepairHost);
            "{label} serves on {host}, but {data_dir} there holds {what}: save a snapshot now ({backup}), because its data may be lost when the process ends; then correct etcd_data if it is wrong; otherwise stop etcd on {host}, and on no other host before all members serve again, and run {recover}, which recreates the member from the others",
            label = listed.label(), host = member.host, data_dir = member.data_dir))
    }

    /// The repair of a member that has its data and does not serve.
    fn silent<'b>(&self, live: &Live, member: &Member, seen: &Observed, listed: &'b LiveMember) -> Need<'b> {
        let (name, host, label) = (&self.cluster.name, &member.host, listed.label());
        if seen.may_be_own_cluster() {
            let cause = format!("force-new-cluster was interrupted or failed for {label} on {host}");
            return Need::Replace(listed, format!("{cause}, so its data may belong to a cluster of its own"));
        }
        if crate::common::live::stalled(live).is_some() {
            return Need::Left(
                refusal!(MemberDoesNotStart, host, recover = Playbook::Recover.run().after(Manual::RepairHost);
                "{label} on {host} completes no write: unless its disk hangs, its database does not fit its log; \
                 stop etcd there, so that its data can be examined, and run {recover}"),
            );
        }

        let trouble = listed.error.as_ref().map_or("", |error| error.reason.as_str());
        // A member that was stopped because its data differs must not start with that data again.
        if !runs(seen) && seen.is_disabled() && live.accuses(listed) {
            let alarm = format!("cluster {name} has the alarm CORRUPT because of its data");
            return Need::Replace(listed, format!("{label} on {host} is stopped and disabled, and {alarm}"));
        }
        let Some(tried) = self.tried(member) else {
            let state = seen.activity();
            return Need::Start(format!("{label} on {host} does not serve ({trouble}; {state})"));
        };
        let msg = tried.msg.trim_end_matches('.');
        if tried.damaged {
            return Need::Replace(listed, format!("the data of {label} on {host} is damaged: {msg}"));
        }
        if let Some(first) = self.before_replacing(member, seen) {
            return Need::Left(first);
        }
        let cause =
            format!("{label} on {host} does not start, and its log does not report damaged data: {msg}; correct that");
        match self.forced_to_replace(live, member) {
            Ok(true) => Need::Replace(listed, format!("{label} on {host} does not start: {msg}")),
            Ok(false) => {
                Need::Left(refusal!(MemberDoesNotStart, host; "{cause}").or("to replace it anyway:", Force::Replace))
            }
            Err(way) => Need::Left(refusal!(MemberDoesNotStart, host; "{cause}; {way}")),
        }
    }

    /// What the user has to do before a member that could not be started may be replaced. It may only need more time,
    /// or a restart to apply its newer configuration. No value of `etcd_force` overrides this.
    pub(super) fn before_replacing(&self, member: &Member, seen: &Observed) -> Option<Refusal> {
        let tried = self.tried(member).filter(|tried| !tried.damaged)?;
        let host = &member.host;
        let msg = tried.msg.trim_end_matches('.');
        if tried.loading {
            let wait = if seen.is_supervised() { Playbook::Recover.run() } else { Playbook::Etcd.run().limit(host) };
            return Some(refusal!(MemberStarting, host,
                converge = wait.set("etcd_timeout", "SECONDS");
                "the member on {host} is still starting, and is not replaced: {msg}; wait for it with {converge}"));
        }
        (!seen.pending.is_empty()).then(|| {
            refusal!(MemberStarting, host, converge = Playbook::Etcd.run().limit(host), recover = Playbook::Recover;
                "the member on {host} does not serve, and runs with an older configuration than the one on its disk ({}): restart it with {converge}, then run {recover} again ({msg})",
                seen.pending.join(", "))
        })
    }

    /// Whether `etcd_force=replace` applies to this member. Fails if it is set for all members, and several are down.
    fn forced_to_replace(&self, live: &Live, member: &Member) -> Result<bool, String> {
        let of_all = self.cluster.members.iter().all(|member| member.is_forced(Force::Replace));
        let qualifies = |member: &&Member| {
            let down = live.by_url(&member.peer_url).is_some_and(|listed| !listed.healthy);
            let ready = self.seen(member).is_some_and(|seen| self.before_replacing(member, seen).is_none());
            down && ready && self.tried(member).is_some_and(|tried| !tried.damaged)
        };
        let hosts: Vec<&str> =
            self.cluster.members.iter().filter(qualifies).map(|member| member.host.as_str()).collect();
        if of_all && hosts.len() > 1 {
            return Err(format!(
                "etcd_force=replace is set for all members, and would replace those of {}: set it only for the host in question",
                hosts.join(" and ")
            ));
        }
        Ok(member.is_forced(Force::Replace))
    }

    /// The repair of a host that is not a member. If it has a certificate, it was one, or was about to join.
    fn no_member(&self, live: &Live, member: &Member, seen: &Observed) -> Need<'static> {
        let host = &member.host;
        let name = &self.cluster.name;
        let data_dir = &member.data_dir;
        if let Some(sentence) = self.unmounted(member) {
            return Need::Left(sentence);
        }
        if let Some(problem) = self.awaits_installer(member).filter(|_| seen.has_no_data()) {
            return Need::Left(problem);
        }
        match (seen.data.state, seen.data.cluster_id.as_ref()) {
            (DataState::Absent, _) if seen.is_prepared() => {
                let why = format!("{host} is not in the member list of cluster {name}, and has no data");
                if seen.data.left_wal { Need::ClearAndJoin(why) } else { Need::Join(why) }
            }
            (DataState::Absent, _) => Need::Left(refusal!(NotAMember, host,
                join = Playbook::Etcd.run().limit(host).set("etcd_init", "existing");
                "{host} has no data, and is not in the member list of cluster {name}: to add it: {join}")),
            (DataState::Member, Some(id)) if *id == live.id => {
                let why = format!("{host} is no longer in the member list of cluster {name}; its old data is kept");
                // Role `etcd` does not rename the data of an interrupted force-new-cluster.
                if seen.may_be_own_cluster() { Need::ClearAndJoin(why) } else { Need::Join(why) }
            }
            (DataState::Member, id) => Need::Left(refusal!(ForeignData, host, recover = Playbook::Recover;
                "{data_dir} of {host} holds the data of another cluster ({}), and {host} is not a member of cluster {name}: {}; then run {recover} again",
                id.map_or("unknown", String::as_str), seen.moving(data_dir))),
            // An earlier run was interrupted after it had removed the member.
            _ if seen.is_prepared() => Need::ClearAndJoin(format!(
                "{host} is no longer in the member list of cluster {name}; its data, which cannot be read, is kept"
            )),
            _ => Need::Left(refusal!(UnreadableData, host, recover = Playbook::Recover;
                "{data_dir} of {host} holds no readable etcd data ({}), and {host} is not a member of cluster {name}: {}; then run {recover} again",
                seen.data.reason.as_deref().unwrap_or_default(), seen.moving(data_dir))),
        }
    }
}
