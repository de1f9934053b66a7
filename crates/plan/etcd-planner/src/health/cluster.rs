//! The leader, the alarms, the members and their releases.

use super::checks::{Check, Checks, NOT_SERVING};
use crate::common::live::{Listing, stalled, versions};
use etcd_cluster::guard::quorum;
use etcd_config::upgrade::advisories;
use etcd_config::version::Version;
use etcd_errors::{Command, ErrorKind, Invocation, Playbook};
use etcd_facts::{AlarmKind, Live, LiveMember, Urgency};
use itertools::Itertools;
use std::collections::BTreeSet;

const PROXIED: &str = "a gRPC proxy hides the members";

impl<'a> Checks<'a> {
    pub(super) fn leader(&mut self) {
        let has_cause = self.findings.iter().any(|finding| finding.urgency == Urgency::Critical);
        if self.evidence.serves == Some(true) || has_cause {
            return;
        }
        if let Some(member) = self.evidence.live.as_ref().and_then(stalled) {
            let message = format!(
                "{} completes no write: unless its disk hangs, it was started with a log that was deleted or cut; stop it, and make a \
                 snapshot of its data with quorum-etcd salvage DATA_DIR rescued.db, which prints the steps that restore it",
                member.label()
            );
            return self.add(Check::Leader, Urgency::Critical, [message]);
        }

        let next = without_quorum(self.evidence.live.as_ref().and_then(survivor));
        let message = format!("no endpoint has a leader, so clients are not served: {next}");
        self.add(Check::Leader, Urgency::Critical, [message]);
    }

    /// Members report alarms without a leader too.
    pub(super) fn alarms(&mut self) {
        let Some(live) = &self.evidence.live else { return self.skip(Check::Alarms, NOT_SERVING) };
        if self.has_finding(Check::Alarms) {
            return;
        }
        for kind in alarm_kinds(live) {
            let next = match kind {
                AlarmKind::NoSpace => format!("{} shows what fills it, and what helps", usage()),
                AlarmKind::Corrupt => format!(
                    "{} shows which; replace that member, then run {}",
                    etcdctl("endpoint hashkv --cluster"),
                    etcdctl("alarm disarm")
                ),
                AlarmKind::Unknown => format!("see {}", etcdctl("alarm list")),
            };
            let message = format!("{}: {next}", alarm_cause(&self.evidence.name, kind));
            self.add(Check::Alarms, Urgency::Critical, [message]);
        }
    }

    /// A cluster that was built to survive the loss of a voter, and no longer does.
    pub(super) fn quorum(&mut self) {
        let Some(live) = self.listed_cluster(Check::Quorum) else { return };
        let voters = Vec::from_iter(live.voting());
        let serving = voters.iter().filter(|listed| listed.healthy).count();
        let built = voters.len() + self.evidence.removed_voters;
        if serving <= quorum(voters.len()) && built > quorum(built) {
            let (name, recover) = (&self.evidence.name, self.run(Playbook::Recover));
            let next = self.next_step("bring the others back", |_| {
                format!("bring the others back; {recover} repairs them, or says what they need")
            });
            let message = format!(
                "cluster {name} has no spare voter: {serving} of {built} serve, and it stops if one more fails: {next}"
            );
            self.add(Check::Quorum, Urgency::Critical, [message]);
        }
    }

    /// An inventory has a finding for each of its members that is down, with the cause on the host.
    pub(super) fn members(&mut self) {
        if self.inventory.is_some() {
            return;
        }
        let evidence = self.evidence;
        if evidence.is_proxied || evidence.live.is_none() {
            self.listed_cluster(Check::Members);
        }

        let listed = evidence.live.iter().flat_map(|live| &live.members);
        let has_quorum = evidence.serves == Some(true);
        let down = listed.clone().filter(|member| !member.healthy).map(|member| down(member, has_quorum));
        self.add(Check::Members, Urgency::Warning, down);

        let silent = evidence.silent_endpoints.iter();
        let silent = silent.map(|cause| format!("{cause}: start its member, or correct the endpoints"));
        self.add(Check::Members, Urgency::Warning, silent);

        let unasked = listed.filter(|member| member.healthy && member.status.is_none());
        let unasked = unasked
            .map(|member| format!("{} (it advertises {})", member.name, member.client_urls.join(",")))
            .join(", ");
        if !unasked.is_empty() {
            self.add(Check::Members, Urgency::Note, [format!("not asked, because no endpoint leads there: {unasked}")]);
        }
    }

    pub(super) fn versions(&mut self) {
        let Some(live) = self.listed_cluster(Check::Versions) else { return };
        let Some((oldest, newest)) = version_range(live).filter(|_| !self.has_finding(Check::Versions)) else { return };
        let name = &self.evidence.name;
        let message = format!("the members of cluster {name} have etcd {oldest} to {newest}: finish the upgrade");
        self.add(Check::Versions, Urgency::Warning, [message]);
    }

    /// The version alone does not show whether a distribution has fixed the problems, so it only gives a note.
    pub(super) fn advisories(&mut self) {
        if self.inventory.is_some() {
            return;
        }
        let Some(live) = self.serving_cluster(Check::Advisories) else { return };
        let insecure = versions(live).into_iter().find(|version| advisories(*version).next().is_some());
        let message = insecure.map(|version| {
            format!("etcd {version} has known security problems, unless its distribution has fixed them: upgrade it")
        });
        self.add(Check::Advisories, Urgency::Note, message);
    }

    /// The current member list, for a check that needs all members in it.
    pub(super) fn listed_cluster(&mut self, code: Check) -> Option<&'a Live> {
        if self.evidence.is_proxied {
            self.skip(code, PROXIED);
            return None;
        }
        self.serving_cluster(code)
    }
}

/// The voter with the longest log among those that still answer.
fn survivor(live: &Live) -> Option<&LiveMember> {
    let has_no_leader =
        |member: &LiveMember| member.error.as_ref().is_some_and(|error| error.kind == ErrorKind::NoLeader);
    let answering = live.voting().filter(|member| member.status.is_some() || has_no_leader(member));
    answering.max_by_key(|member| member.status.as_ref().map(|status| status.raft_index))
}

fn down(member: &LiveMember, has_quorum: bool) -> String {
    let label = member.label();
    match &member.error {
        None if has_quorum => format!(
            "{label} was added, and has never started: start it, or remove it with {}",
            etcdctl(&format!("member remove {}", member.id))
        ),
        None => format!("{label} was added, has never started, and counts for the quorum: start it"),
        Some(error) if error.kind == ErrorKind::Conflict && member.status.is_none() => {
            format!("{label} has no connection to the members that were asked: start it, or see its log")
        }
        Some(error) => format!("{label} does not serve ({}): its log has the cause", error.reason),
    }
}

/// The kinds of the active alarms.
pub(crate) fn alarm_kinds(live: &Live) -> BTreeSet<AlarmKind> {
    live.alarms.iter().map(|alarm| alarm.kind).collect()
}

/// An alarm, and what it means.
pub(crate) fn alarm_cause(cluster: &str, kind: AlarmKind) -> String {
    let effect = match kind {
        AlarmKind::NoSpace => "it accepts no writes, because a database has reached its quota",
        AlarmKind::Corrupt => "members have different data",
        AlarmKind::Unknown => "etcd has stopped some of its work",
    };
    format!("cluster {cluster} has the alarm {kind}, so {effect}")
}

/// The oldest and the newest release of the members, if they differ.
pub(crate) fn version_range(live: &Live) -> Option<(Version, Version)> {
    let versions = versions(live);
    versions.first().copied().zip(versions.last().copied()).filter(|(oldest, newest)| oldest != newest)
}

/// The command that shows what fills a database.
pub(super) fn usage() -> Command {
    Playbook::Status.run().tag("etcd_usage")
}

/// A call of etcdctl for the same cluster.
pub(super) fn etcdctl(words: &str) -> String {
    Invocation::current().etcdctl(words)
}

/// The steps for a cluster without a leader. None of them needs a quorum, as `etcdctl member remove` and a login would.
fn without_quorum(survivor: Option<&LiveMember>) -> String {
    let survivor = survivor.map_or_else(|| "the member with the newest data".to_owned(), LiveMember::label);
    format!(
        "start the other members; if they are lost for good, make sure that they stay off, and go on with {survivor} alone: stop its \
         etcd, copy its data directory, and start it once with --force-new-cluster added (with a configuration file: \
         force-new-cluster: true); when it serves, take that setting out, and add members with etcdctl member add --learner; if it does \
         not start, the command salvage makes a snapshot of the copy"
    )
}
