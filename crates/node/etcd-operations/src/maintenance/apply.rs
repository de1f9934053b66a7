//! Runs the operations. Before each one, it checks the current state of the cluster.

use crate::maintenance::leader::find_leader;
use crate::maintenance::plan::{self, Alarm, Operations};
use crate::maintenance::room::Disks;
use crate::maintenance::{backups, compaction, recount};
use etcd_client::{AlarmAction, AlarmOptions, AlarmType, Client, CompactionOptions};
use etcd_cluster::client::MemberClient;
use etcd_cluster::connection::Session;
use etcd_cluster::leader;
use etcd_cluster::lock::{self, Acquired, Lock, Purpose};
use etcd_cluster::quota::Quotas;
use etcd_cluster::view::{ClusterView, MemberView};
use etcd_errors::{ErrorKind, Failure, Playbook, refused};
use etcd_facts::hex;
use etcd_os::wait::Wait;
use serde::Serialize;
use std::collections::BTreeSet;
use std::time::Duration;
use tokio::time::Instant;

/// A member's database before and after, in bytes.
#[derive(Serialize)]
pub(crate) struct DatabaseSizes {
    pub(crate) id: String,
    pub(crate) name: String,
    pub(crate) before: i64,
    /// None in check mode.
    pub(crate) after: Option<i64>,
}

/// What was done.
#[derive(Default)]
pub(crate) struct Completed {
    /// The compacted revision.
    pub(crate) compacted: Option<i64>,
    pub(crate) sizes: Vec<DatabaseSizes>,
    pub(crate) disarmed: Vec<(u64, Alarm)>,
    pub(crate) moved_leader: bool,
    /// The names of members that were defragmented although their free space was unknown.
    pub(crate) unchecked: BTreeSet<String>,
    /// Databases that are nearly full, revisions that were not compacted, and a missing lock against other runs.
    pub(crate) warnings: Vec<String>,
}

impl Completed {
    pub(crate) fn actions(&self) -> Vec<&'static str> {
        let all = [
            (self.compacted.is_some(), "compacted"),
            (!self.sizes.is_empty(), "defragmented"),
            (!self.disarmed.is_empty(), "disarmed"),
            (self.moved_leader, "moved_leader"),
        ];
        all.into_iter().filter(|(done, _)| *done).map(|(_, word)| word).collect()
    }
}

/// A cluster and the operations on it.
pub(crate) struct Maintenance<'a> {
    session: &'a Session,
    requested: &'a Operations,
    pub(super) view: ClusterView,
    client: MemberClient,
    disks: Disks<'a>,
    /// A lock that cannot be acquired causes only one warning.
    has_warned_of_lock: bool,
    /// Whether a member is defragmented only with the lock.
    pub(super) needs_lock: bool,
    pub(crate) done: Completed,
}

impl<'a> Maintenance<'a> {
    pub(crate) async fn begin(session: &'a Session, requested: &'a Operations) -> Result<Self, Failure> {
        // To end an alarm, a cluster is defragmented in any state.
        let (view, client) = if requested.defragment && !requested.compact && requested.disarm.is_empty() {
            backups::until_none_runs(session, requested).await?
        } else {
            find_leader(session).await?
        };
        let disks = Disks::of(requested, &view)?;
        let work = Self {
            session,
            requested,
            view,
            client,
            disks,
            has_warned_of_lock: false,
            needs_lock: false,
            done: Completed::default(),
        };
        // Before the first member pauses. What a compaction leaves in use is known only afterwards.
        if requested.defragment && !requested.compact {
            let mut due = work.view.members.iter().filter(|member| work.is_due(member));
            due.try_for_each(|member| work.disks.check(member))?;
        }
        Ok(work)
    }

    /// Predicts the changes. How much space a compaction frees is unknown before it runs.
    pub(crate) async fn predict(&mut self) -> Result<(), Failure> {
        if self.requested.compact {
            self.done.compacted = compaction::target(&self.client, i64::MAX, &mut self.done.warnings).await?;
        }
        if self.requested.defragment {
            for member in &self.view.members {
                plan::may_pause(&self.view, member.id)?;
                if self.is_due(member) {
                    self.done.sizes.push(sizes(member));
                }
            }
        }
        let raised = self.raised().await?;
        if raised.iter().any(|(_, alarm)| *alarm == Alarm::Nospace)
            && !self.requested.compact
            && !self.requested.defragment
        {
            plan::has_room(&self.view, &self.quotas().await)?;
        }
        self.done.disarmed = raised;
        self.done.moved_leader = self.next_leader()?.is_some();
        Ok(())
    }

    pub(crate) async fn run(&mut self) -> Result<(), Failure> {
        if self.requested.compact {
            self.compact(i64::MAX).await?;
        }
        if self.requested.defragment {
            for id in plan::turns(&self.view) {
                self.defragment(id, false).await?;
            }
        }
        if self.requested.defragment && self.requested.compact {
            self.defragment_again().await?;
        }
        self.disarm().await?;
        if let Some(next) = self.next_leader()? {
            self.done.moved_leader = leader::transfer(self.session, &self.view, next).await?;
        }
        Ok(())
    }

    /// The member to which the leadership is transferred.
    fn next_leader(&self) -> Result<Option<u64>, Failure> {
        if self.requested.leader.is_empty() {
            return Ok(None);
        }
        let member = self.view.members.iter().find(|member| hex(member.id) == self.requested.leader);
        let Some(member) = member.filter(|member| !member.is_learner && member.health.is_healthy()) else {
            return Err(refused!(LeaderUnavailable;
                "{} cannot lead, because it is no voting member that serves", self.requested.leader));
        };
        Ok(Some(member.id).filter(|id| self.view.leader != Some(*id)))
    }

    fn is_due(&self, member: &MemberView) -> bool {
        let wasteful = plan::needs_defragmentation(member, self.requested.unused_above, self.requested.unused_bytes);
        self.disks.selects(member) && (self.requested.compact || wasteful)
    }

    /// Compacts at the newest safe revision that is not after `limit`.
    pub(super) async fn compact(&mut self, limit: i64) -> Result<(), Failure> {
        let Some(revision) = compaction::target(&self.client, limit, &mut self.done.warnings).await? else {
            return Ok(());
        };
        // With this option, etcd answers only after the compaction is completed.
        let options = CompactionOptions::new().with_physical();
        let compact = async |mut etcd: Client| etcd.compact(revision, Some(options.clone())).await;
        match self.client.ask("compact", compact).await? {
            Ok(_) => self.done.compacted = Some(revision),
            // Another client has compacted meanwhile.
            Err(status) if etcd_cluster::is_compacted(&status) => {}
            Err(status) => return Err(self.client.refused("compact", &status)),
        }
        Ok(())
    }

    /// Defragments members again that had not completed the compaction before. Only the member that was asked has
    /// compacted when it answers; the others follow later. Their reported usage does not show this, because it is
    /// updated only by the next write. There is a time limit, because the quota is checked at the end anyway.
    async fn defragment_again(&mut self) -> Result<(), Failure> {
        let patience = self.session.deadline().min(Instant::now() + Duration::from_secs(300));
        while let Some(id) = plan::larger(&self.view, |member| self.disks.selects(member))
            && Instant::now() < patience
        {
            self.defragment(id, true).await?;
        }
        Ok(())
    }

    /// Defragments a member, if all members serve, and waits until all serve again.
    pub(super) async fn defragment(&mut self, id: u64, again: bool) -> Result<(), Failure> {
        self.view = self.until_all_serve(id).await?;
        let Some(member) = self.view.member(id).filter(|member| again || self.is_due(member)) else { return Ok(()) };
        let before = sizes(member);
        self.until_room(member).await.map_err(|failure| self.with_completed(failure))?;
        let lock = self.lock(member).await?;
        if let Acquired::Unavailable { reason, .. } = &lock
            && !std::mem::replace(&mut self.has_warned_of_lock, true)
        {
            self.done.warnings.push(lock::unavailable_warning(reason));
        }
        // Another run may have taken one down while this one waited.
        self.view = self.until_all_serve(id).await?;
        let Some(member) = self.view.member(id) else { return Ok(()) };
        leader::hand_over(self.session, &self.view, id).await?;
        let urls = member.reached_at();
        let url = urls.first().map_or("", String::as_str);
        let client = self.session.connect(url).await?;
        if let Acquired::Held(lock) = &lock {
            lock.check_lease()?;
        }
        client.call("defragment", async |mut etcd| etcd.defragment().await).await?;
        self.done.unchecked.extend(self.disks.is_unknown(id).then(|| member.name.clone()));
        self.view = self.until_all_serve(id).await?;
        drop(lock);
        let after = self.view.member(id).and_then(|member| member.status.as_ref()).map(|status| status.db_size);
        match self.done.sizes.iter_mut().find(|sizes| sizes.id == before.id) {
            Some(sizes) => sizes.after = after,
            None => self.done.sizes.push(DatabaseSizes { after, ..before }),
        }
        Ok(())
    }

    /// Checks that the member's disk has room for the copy. After a compaction, a member counts the deleted revisions as in
    /// use until it has compacted too, and has counted again.
    async fn until_room(&self, member: &MemberView) -> Result<(), Failure> {
        if !self.requested.compact || self.disks.check(member).is_ok() {
            return self.disks.check(member);
        }

        let (mut member, mut unchanged) = (member.clone(), 0);
        let in_use = |member: &MemberView| member.status.as_ref().map(|status| status.db_size_in_use);
        let is_shrinking = async || {
            let before = in_use(&member);
            member.status = Some(recount::status(self.session, &member).await?);
            unchanged = if in_use(&member) < before { 0 } else { unchanged + 1 };
            Ok::<_, Failure>(unchanged < 5 && self.disks.check(&member).is_err())
        };
        let wait = Wait::deadline(self.session.deadline()).every(Duration::from_secs(1));
        wait.until(is_shrinking, |answer| !matches!(answer, Ok(true))).await?;
        self.disks.check(&member)
    }

    /// Claims the lock to take a member down. A cluster without space accepts no claims, and is defragmented anyway.
    async fn lock(&self, member: &MemberView) -> Result<Acquired<Lock>, Failure> {
        let label = member.label();
        let purpose = Purpose { operation: super::DEFRAGMENTATION, member: &label, avoid: &member.client_urls };
        let others = self.view.members.iter().flat_map(|member| &member.client_urls);
        match lock::acquire(&self.session.beside(others), purpose).await? {
            Acquired::Unavailable { reason, serves: false } => Err(reason),
            // Other hosts that have waited for the lock would go on too.
            Acquired::Unavailable { reason, .. } if self.needs_lock => {
                Err(refused!(Alarm; "cannot defragment {label}, because the cluster accepts no lock: {reason}"))
            }
            asked => Ok(asked),
        }
    }

    /// Waits until all members serve. The one that was just defragmented may need a moment.
    async fn until_all_serve(&self, id: u64) -> Result<ClusterView, Failure> {
        let patience = self.session.deadline().min(Instant::now() + Duration::from_secs(30));
        let ask =
            async || find_leader(self.session).await.and_then(|(view, _)| plan::may_pause(&view, id).map(|()| view));
        let wait = Wait::deadline(patience).sharing_deadline();
        wait.until(ask, |view| !view.as_ref().is_err_and(|failure| failure.kind != ErrorKind::Auth)).await
    }

    /// The active alarms to disarm, with their members.
    async fn raised(&self) -> Result<Vec<(u64, Alarm)>, Failure> {
        let all = async |mut etcd: Client| etcd.alarm(AlarmAction::Get, AlarmType::None, None).await;
        let answer = self.client.call("list the alarms", all).await?;
        let requested = |kind| self.requested.disarm.iter().copied().find(|alarm| alarm.kind() == kind);
        Ok(answer.alarms().iter().filter_map(|raised| Some((raised.member_id(), requested(raised.alarm())?))).collect())
    }

    pub(super) async fn disarm(&mut self) -> Result<(), Failure> {
        (self.view, self.client) = find_leader(self.session).await?;
        for (member, alarm) in self.raised().await? {
            if alarm == Alarm::Nospace {
                plan::has_room(&self.view, &self.quotas().await).map_err(|failure| self.with_completed(failure))?;
            }
            let mut of = AlarmOptions::new();
            of.with_member(member);
            let end =
                async |mut etcd: Client| etcd.alarm(AlarmAction::Deactivate, alarm.kind(), Some(of.clone())).await;
            self.client.call("disarm the alarm", end).await?;
            self.done.disarmed.push((member, alarm));
            if alarm == Alarm::Nospace {
                self.done.warnings.extend(plan::nearly_full(&self.view, &self.quotas().await));
            }
        }
        if self.requested.disarm.is_empty() || self.raised().await?.is_empty() {
            return Ok(());
        }
        Err(refused!(VerificationFailed, recover = Playbook::Recover;
            "the alarm was raised again at once: check the members with {recover}"))
    }

    async fn quotas(&self) -> Quotas {
        Quotas::observe(self.session, &self.view, self.requested.quota).await
    }

    /// Adds the completed operations to the failure.
    fn with_completed(&self, failure: Failure) -> Failure {
        failure.with("changed", !self.done.actions().is_empty()).with("actions", self.done.actions())
    }
}

fn sizes(member: &MemberView) -> DatabaseSizes {
    let before = member.status.as_ref().map_or(0, |status| status.db_size);
    DatabaseSizes { id: hex(member.id), name: member.name.clone(), before, after: None }
}
