//! The status of a cluster that is known only by its endpoints, and by the jobs of this host. No inventory says how it should be.

use super::recording::{LAG, unshipped};
use super::{FULL, OLD, SOON, WORTH};
use ansible_protocol::{ErrorKind, Failure, clock};
use etcd_advice::Playbook;
use etcd_cluster::guard::quorum;
use etcd_cluster::view::{ClusterView, Health, MemberView};
use etcd_config::version::Version;
use etcd_facts::recorder::STALE_SECONDS;
use etcd_facts::{AlarmKind, Backups, Job};
use etcd_report::status::{MemberStatus, Role, Status};
use etcd_report::text::{Finding, Urgency};
use itertools::Itertools;
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

/// From how many unused bytes a database that has room is worth a defragmentation.
const UNUSED: i64 = 100_000_000;
const DAY: i64 = 86_400;

/// What the endpoints, and the files of this host, have shown.
#[derive(Debug)]
pub struct Observed {
    /// The members.
    pub view: ClusterView,
    /// The quotas of those that report one, in bytes.
    pub quotas: BTreeMap<u64, u64>,
    /// The members that have a connection to one that has answered. `None` if no metrics could be read.
    pub connected: Option<BTreeSet<u64>>,
    /// The endpoints at which no member of this cluster answers, each with the cause.
    pub silent: BTreeMap<String, Failure>,
    /// The client certificate, and when it or its CA expires, in seconds since 1970.
    pub certificate: Option<(PathBuf, i64)>,
    /// The results of this host's jobs, if it has any.
    pub backups: Option<Backups>,
    /// In seconds since 1970.
    pub now: i64,
}

impl Observed {
    /// The table and the findings.
    #[must_use]
    pub fn status(&self) -> Status {
        let members = self.view.members.iter().map(|member| self.row(member)).collect_vec();
        let groups = [
            (Urgency::Critical, Vec::from_iter(self.outage())),
            (Urgency::Critical, self.alarms()),
            (Urgency::Warning, self.absent()),
            (Urgency::Warning, Vec::from_iter(full(&members).filter(|_| self.view.alarms().is_empty()))),
            (Urgency::Warning, Vec::from_iter(self.expiring())),
            (Urgency::Warning, self.jobs()),
            (Urgency::Warning, Vec::from_iter(self.mixed())),
            (Urgency::Note, self.notes(&members)),
        ];
        let findings = groups
            .into_iter()
            .flat_map(|(urgency, all)| all.into_iter().map(move |message| Finding { urgency, message }));
        Status {
            serves: Some(self.serves()),
            backup: self.backups.as_ref().and_then(|backups| backups.taken_at.clone()),
            drill: self.backups.as_ref().and_then(|backups| backups.drilled_at.clone()),
            drilled_copies: BTreeMap::new(),
            findings: findings.collect(),
            members,
        }
    }

    fn serves(&self) -> bool {
        self.view.members.iter().any(|member| member.health.is_healthy())
    }

    /// A member that was not asked is judged by the others.
    fn role(&self, member: &MemberView) -> Role {
        let is_up = match (&member.health, &self.connected) {
            (Health::Healthy, _) => true,
            _ if !is_unasked(member) => false,
            (_, Some(connected)) => connected.contains(&member.id),
            (_, None) if self.view.leader == Some(member.id) => true,
            (_, None) => return Role::Unknown,
        };
        match self.view.leader {
            _ if !is_up => Role::Down,
            _ if member.is_learner => Role::Learner,
            Some(leader) if leader == member.id => Role::Leader,
            _ => Role::Follower,
        }
    }

    fn row(&self, member: &MemberView) -> MemberStatus {
        let status = member.status.as_ref();
        let newest = self.view.members.iter().filter_map(|member| Some(member.status.as_ref()?.raft_index)).max();
        let quota = self.quotas.get(&member.id).map(|quota| quota.cast_signed());
        let is_fragmented = |size: i64, unused: i64| {
            let is_full = quota.is_some_and(|quota| quota > 0 && size >= quota / 100 * FULL);
            unused >= UNUSED && unused >= size / 2 || is_full && unused >= size / 100 * WORTH
        };
        MemberStatus {
            name: if member.name.is_empty() { member.label() } else { member.name.clone() },
            host: status.map(|status| status.endpoint.clone()),
            role: self.role(member),
            version: status.map(|status| status.version.clone()),
            behind: status.zip(newest).map(|(status, newest)| newest.saturating_sub(status.raft_applied_index)),
            db_size: status.map(|status| status.db_size),
            db_size_in_use: status.map(|status| status.db_size_in_use),
            quota,
            fragmented: status
                .is_some_and(|status| is_fragmented(status.db_size, status.db_size - status.db_size_in_use)),
            certificate_days: None,
            disk_free: None,
        }
    }

    fn outage(&self) -> Option<String> {
        if !self.serves() {
            return Some(format!(
                "no endpoint has a leader, so clients are not served: start the other members; if their data is lost or damaged, {} \
                 repairs the cluster from the names of its hosts, and the command salvage makes a snapshot of their data directories",
                Playbook::Recover.run().inventory("HOST1,HOST2,HOST3")
            ));
        }
        let all = self.view.voters().count();
        let serving = self.view.voters().filter(|member| self.role(member) != Role::Down).count();
        (serving <= quorum(all) && all > quorum(all))
            .then(|| format!("no voter is spare: {serving} of {all} serve, and the cluster stops if one more fails; bring the others back"))
    }

    fn alarms(&self) -> Vec<String> {
        let kinds = BTreeSet::from_iter(self.view.alarms().into_iter().map(|alarm| alarm.kind));
        let effect = |kind| match kind {
            AlarmKind::NoSpace => format!("it accepts no writes: {} shows what fills it, and what helps", usage()),
            AlarmKind::Corrupt => {
                "members have different data: etcdctl endpoint hashkv --cluster shows which; replace that member".into()
            }
            AlarmKind::Unknown => "etcd has stopped some of its work: see etcdctl alarm list".into(),
        };
        kinds.into_iter().map(|kind| format!("the cluster has the alarm {kind}, so {}", effect(kind))).collect()
    }

    /// Members and endpoints that do not serve.
    fn absent(&self) -> Vec<String> {
        let down = self.view.members.iter().filter(|member| self.role(member) == Role::Down).collect_vec();
        let members = down.iter().map(|member| match &member.health {
            Health::Unstarted => format!(
                "{} was added, and has never started: start it, or remove it with etcdctl member remove",
                member.label()
            ),
            Health::Unhealthy(_, reason) if !is_unasked(member) => {
                format!("{} does not serve ({reason}): its log has the cause", member.label())
            }
            _ => {
                format!("{} has no connection to the members that were asked: start it, or see its log", member.label())
            }
        });
        let others = self.silent.iter().filter(|(url, _)| down.iter().all(|member| !member.client_urls.contains(url)));
        members
            .chain(others.map(|(_, failure)| format!("{failure}: start its member, or correct the endpoints")))
            .collect()
    }

    fn expiring(&self) -> Option<String> {
        let (path, end) = self.certificate.as_ref()?;
        let days = (end - self.now) / DAY;
        (days < SOON).then(|| {
            format!(
                "{} or its CA expires in {days} days: renew it, and check the members' certificates",
                path.display()
            )
        })
    }

    fn versions(&self) -> BTreeSet<Version> {
        self.view.members.iter().filter_map(MemberView::version).collect()
    }

    fn mixed(&self) -> Option<String> {
        let versions = self.versions();
        (versions.len() > 1)
            .then(|| format!("the members have etcd {}: finish the upgrade", versions.iter().join(" and ")))
    }

    fn jobs(&self) -> Vec<String> {
        let Some(backups) = &self.backups else { return Vec::new() };
        let mut messages = Vec::from_iter(Job::ALL.into_iter().filter_map(|job| {
            let (error, spec) = (backups.error_of(job)?, job.spec());
            Some(format!(
                "the last {} on this host failed ({error}): journalctl -u etcd-{} has more",
                spec.noun, spec.name
            ))
        }));

        let days = backups.taken_at.as_deref().and_then(clock::read).map(|time| (self.now - time.as_second()) / DAY);
        let old = days.filter(|days| *days >= OLD);
        messages.extend(old.map(|days| {
            format!("the last backup is {days} days old: systemctl list-timers shows when the next one is due")
        }));

        let Some(recorder) = &backups.recorder else { return messages };
        let problem = match &recorder.error {
            _ if recorder.age(self.now) > STALE_SECONDS => {
                Some(format!("has written no status since {}", recorder.updated_at))
            }
            Some(error) => Some(format!("has a problem ({error})")),
            None => (recorder.lag_seconds > LAG && !recorder.is_learner)
                .then(|| format!("is {} s behind", recorder.lag_seconds)),
        };
        messages.extend(
            problem.map(|problem| format!("the recorder on this host {problem}: journalctl -u etcd-recorder has more")),
        );
        messages.extend(recorder.destinations.iter().filter_map(|shipped| unshipped("this host", shipped)));
        messages
    }

    fn notes(&self, rows: &[MemberStatus]) -> Vec<String> {
        let unasked = self.view.members.iter().filter(|member| is_unasked(member) && self.role(member) != Role::Down);
        let unasked = unasked
            .map(|member| format!("{} (it advertises {})", member.name, member.client_urls.join(",")))
            .join(", ");
        let fragmented = rows.iter().filter(|row| row.fragmented).map(|row| &row.name).join(", ");
        let insecure =
            self.versions().into_iter().find(|version| etcd_config::upgrade::advisories(*version).next().is_some());

        let notes = [
            (!unasked.is_empty()).then(|| format!("not asked, because no endpoint leads there: {unasked}")),
            (!fragmented.is_empty()).then(|| {
                format!(
                    "much of the database of {fragmented} is unused: etcdctl defrag, for one member after the other"
                )
            }),
            insecure.map(|version| {
                format!(
                    "etcd {version} has known security problems, unless its distribution has fixed them: upgrade it"
                )
            }),
        ];
        notes.into_iter().flatten().collect()
    }
}

/// Its client URLs are not among the endpoints, or lead to another member.
fn is_unasked(member: &MemberView) -> bool {
    member.status.is_none() && matches!(member.health, Health::Unhealthy(ErrorKind::Conflict, _))
}

/// The largest database, if it is near its quota.
fn full(rows: &[MemberStatus]) -> Option<String> {
    let (share, name) =
        rows.iter().filter_map(|row| Some((row.share()?, &row.name))).max().filter(|(share, _)| *share >= FULL)?;
    Some(format!(
        "the database of {name} has {share} % of its quota, and at 100 % the cluster accepts no writes: {} shows what helps",
        usage()
    ))
}

fn usage() -> etcd_advice::Command {
    Playbook::Status.run().tag("etcd_usage")
}
