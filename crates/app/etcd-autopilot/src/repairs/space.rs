//! Makes room within the quota: the first host compacts, each host defragments its own member, and the last one disarms `NOSPACE`.
//!
//! No step needs a record, because the sizes show which one is next.

use super::space_plan::{ClusterSpace, MemberDatabase};
use super::{Repairing, compaction};
use crate::observation::ObservedCluster;
use etcd_cluster::block_on;
use etcd_errors::Failure;
use etcd_facts::autopilot::RepairKind::Space;
use etcd_facts::{AlarmKind, size};
use etcd_local::space;
use etcd_operations::maintenance::{DEFRAGMENTATION, steps};
use std::time::{Duration, Instant};

/// For how long a host waits for its turn while the cluster has `NOSPACE`. The next run begins soon after that.
const WAIT_FOR_TURN: Duration = Duration::from_secs(50);
/// For how long it lets the first host compact first, so that its member is not defragmented twice.
const WAIT_FOR_COMPACTION: Duration = Duration::from_secs(20);
/// With `NOSPACE`, a turn has to last for this long, by when another member that has begun no longer answers.
const POLL: Duration = Duration::from_secs(2);
const STEP_TIMEOUT: Duration = Duration::from_secs(900);
/// Defragmentations within this many seconds of a compaction belong to its message.
const SAME_REPAIR_SECONDS: i64 = 300;

/// A step that this host takes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SpaceStep {
    Defragment(u64),
    Disarm,
}

/// Takes the steps that are this host's, and returns the message if it is the one that tells the repair.
pub(super) fn make(repairing: &mut Repairing<'_>, cluster: &ObservedCluster) -> Option<String> {
    let space = ClusterSpace::of(cluster);
    if !space.needs_room() {
        repairing.note_no_need(Space);
        repairing.memory.repairs.examined = None;
        return None;
    }
    if cluster.has_alarm(AlarmKind::Corrupt)
        || cluster.locked_for.as_ref().is_some_and(|operation| operation != DEFRAGMENTATION)
    {
        return None;
    }

    let _permit = repairing.permit(Space)?;
    let mut work = SpaceRepair {
        repairing,
        taken: Vec::new(),
        done: Vec::new(),
        has_compacted: false,
        is_finished: false,
        awaits_member: false,
        obstacle: None,
    };
    match work.run(cluster) {
        Err(failure) => work.repairing.note_failure(Space, "make room in the database", &failure),
        Ok(()) if !work.done.is_empty() => drop(work.repairing.memory.repairs.failed.remove(&Space)),
        Ok(()) => {}
    }
    work.report(&space)
}

struct SpaceRepair<'a, 'b> {
    repairing: &'a mut Repairing<'b>,
    taken: Vec<SpaceStep>,
    done: Vec<String>,
    has_compacted: bool,
    /// Whether no step is left for any host.
    is_finished: bool,
    /// Whether `NOSPACE` lasts until a member is back.
    awaits_member: bool,
    obstacle: Option<String>,
}

impl SpaceRepair<'_, '_> {
    fn run(&mut self, first: &ObservedCluster) -> Result<(), Failure> {
        let compacted = self.compact(first)?;
        let (mut later, mut proposed) = (if compacted { Some(first.again()?) } else { None }, None);
        let mut waiting_since = Instant::now();
        loop {
            let cluster = later.as_ref().unwrap_or(first);
            let space = ClusterSpace::of(cluster);
            self.is_finished = !space.has_alarm && space.fragmented().next().is_none();
            // A member that is being defragmented does not answer either, but for less than a whole wait.
            self.awaits_member = space.awaits_member() && self.taken.is_empty();

            let awaits_compaction = space.has_alarm
                && space.crowded().is_some_and(|first| !self.acts_for(&first))
                && waiting_since.elapsed() < WAIT_FOR_COMPACTION;
            let step = self.next(&space).filter(|step| !awaits_compaction && !self.taken.contains(step));
            let is_confirmed =
                !space.has_alarm || step == proposed || step == Some(SpaceStep::Disarm) && !self.taken.is_empty();
            match step {
                Some(step) if is_confirmed => {
                    self.take(cluster, &space, step)?;
                    self.taken.push(step);
                    waiting_since = Instant::now();
                }
                None if !self.awaits_others(&space) || waiting_since.elapsed() > WAIT_FOR_TURN => return Ok(()),
                _ => std::thread::sleep(POLL),
            }
            proposed = step;
            later = Some(cluster.again()?);
        }
    }

    fn compact(&mut self, cluster: &ObservedCluster) -> Result<bool, Failure> {
        let space = ClusterSpace::of(cluster);
        let Some(first) = space.crowded().filter(|first| self.acts_for(first)) else {
            self.repairing.memory.repairs.examined = None;
            return Ok(false);
        };

        let outcome = compaction::make(self.repairing, cluster, &first, space.has_alarm)?;
        self.has_compacted = outcome.done.is_some();
        self.done.extend(outcome.done);
        self.obstacle = outcome.obstacle;
        Ok(self.has_compacted)
    }

    fn acts_for(&self, database: &MemberDatabase) -> bool {
        self.repairing.settings.member().is_none_or(|member| member.own.member == database.name)
    }

    /// Whether other hosts may soon take a step, after which this one has its turn.
    fn awaits_others(&self, space: &ClusterSpace) -> bool {
        space.has_alarm
            && self.taken.is_empty()
            && self.obstacle.is_none()
            && self.repairing.settings.member().is_some()
    }

    fn next(&mut self, space: &ClusterSpace) -> Option<SpaceStep> {
        let mut own = space.databases.iter().filter(|database| self.acts_for(database));
        if space.may_disarm() {
            return (!self.taken.is_empty() || own.any(|database| database.leads)).then_some(SpaceStep::Disarm);
        }

        let database = own.find(|database| space.has_turn(database.id))?;
        let lacking = self.disk().and_then(|disk| space::lacking(disk, space::defragmented(database.in_use)));
        let Some(lacking) = lacking else { return Some(SpaceStep::Defragment(database.id)) };
        self.obstacle = Some(format!(
            "cannot defragment {}, because its disk has no room for a second copy of the data: free {} MB there",
            database.name,
            lacking.div_ceil(1_000_000)
        ));
        None
    }

    /// The free space of this host's member now, because a snapshot may have taken some.
    fn disk(&self) -> Option<etcd_facts::Space> {
        let own = &self.repairing.settings.member()?.own;
        space::observe(&own.data_dir, own.wal_dir.as_deref())
    }

    fn take(&mut self, cluster: &ObservedCluster, space: &ClusterSpace, step: SpaceStep) -> Result<(), Failure> {
        let session = cluster.session(STEP_TIMEOUT);
        let SpaceStep::Defragment(id) = step else {
            block_on(Box::pin(steps::disarm(&session, AlarmKind::NoSpace)))?;
            self.done.push("disarmed NOSPACE".into());
            return Ok(());
        };

        let sizes = block_on(Box::pin(steps::defragment(&session, id, self.disk(), space.has_alarm)))?;
        let name = cluster.view.member(id).map_or("", |member| &member.name);
        self.done.extend(
            sizes.map(|(before, after)| format!("defragmented {name} from {} to {}", size(before), size(after))),
        );
        Ok(())
    }

    fn is_first(&self, space: &ClusterSpace) -> bool {
        space.first().is_some_and(|first| self.acts_for(first))
    }

    /// One message stands for the steps of all hosts: that of the compaction, if there is one.
    fn tells(&self, before: &ClusterSpace) -> bool {
        let is_new = self.repairing.recent(Space, SAME_REPAIR_SECONDS).is_none();
        if !before.has_alarm {
            return self.has_compacted || self.is_finished && is_new;
        }
        if self.is_first(before) {
            let has_disarmed = self.taken.contains(&SpaceStep::Disarm);
            return !self.awaits_member && (self.has_compacted || has_disarmed || is_new);
        }
        // After a compaction, the leader's host would be the last one.
        let leads = before.databases.iter().any(|database| database.leads && self.acts_for(database));
        self.taken.contains(&SpaceStep::Disarm) && !leads
    }

    fn report(self, before: &ClusterSpace) -> Option<String> {
        let is_told = self.tells(before);
        let tells_wait = self.awaits_member && self.is_first(before);
        let wait = "cannot end NOSPACE, because it defragments only while all members serve, with one release: bring the others back";
        self.repairing.note_obstacle(Space, self.obstacle.or_else(|| tells_wait.then(|| wait.to_owned())));
        if self.done.is_empty() {
            return None;
        }
        let fullest = before.databases.iter().map(|database| database.percent(database.size)).max().unwrap_or(0);
        let cause = if before.has_alarm {
            "a database had reached its quota".to_owned()
        } else {
            format!("a database had {fullest} % of its quota")
        };
        let message = format!("{}, because {cause}", self.done.join(", and "));

        self.repairing.note_completion(Space, &message);
        if !is_told {
            (self.repairing.settings.log)(&message);
        }
        is_told.then_some(message)
    }
}
