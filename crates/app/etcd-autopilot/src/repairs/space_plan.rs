//! Which step makes room next. Pure. Sizes are in bytes, and percentages are of the quota.
//!
//! etcd compares its quota with the size of the file. A compaction stops that from growing, because freed pages are used again, and a
//! defragmentation makes it smaller. Each host derives the same order from the same sizes, which matters with `NOSPACE`, because the
//! cluster then accepts no lock.

use crate::observation::ObservedCluster;
use etcd_cluster::view::MemberView;
use etcd_facts::AlarmKind;
use itertools::Itertools;

/// From here on, a database is near its quota. Churn that fills it in ten minutes leaves three more.
pub(super) const NEAR_PERCENT: i64 = 70;
/// From here on, `NOSPACE` is near, and is not disarmed.
const FULL_PERCENT: i64 = 90;
/// What a defragmentation has to release. With `NOSPACE`, less is worth it.
const MIN_UNUSED_PERCENT: i64 = 10;
const MIN_UNUSED_WITHOUT_SPACE_PERCENT: i64 = 2;

/// The database of one member.
#[derive(Clone, Debug)]
pub(super) struct MemberDatabase {
    pub id: u64,
    pub name: String,
    pub size: i64,
    pub in_use: i64,
    pub quota: i64,
    pub leads: bool,
}

/// The databases of a cluster.
#[derive(Debug)]
pub(super) struct ClusterSpace {
    /// Those whose size and quota are known, the leader's last.
    pub databases: Vec<MemberDatabase>,
    pub has_alarm: bool,
    /// Whether the others have a quorum while one voter does not answer.
    can_spare_voter: bool,
    /// Whether all members serve, with the same release, and have reported their quota.
    is_complete: bool,
}

impl MemberDatabase {
    pub(super) fn percent(&self, bytes: i64) -> i64 {
        bytes.saturating_mul(100) / self.quota
    }
}

impl ClusterSpace {
    pub(super) fn of(cluster: &ObservedCluster) -> Self {
        let view = &cluster.view;
        let serving = view.members.iter().filter(|member| member.health.is_healthy());
        let databases = serving.filter_map(|member| {
            let (status, quota) = (member.status.as_ref()?, *cluster.quotas.get(&member.id)?);
            let (id, name, leads) = (member.id, member.name.clone(), view.leader == Some(member.id));
            Some(MemberDatabase { id, name, size: status.db_size, in_use: status.db_size_in_use, quota, leads })
        });
        let databases = databases.sorted_by_key(|database| database.leads).collect_vec();

        Self {
            is_complete: databases.len() == view.members.len()
                && view.members.iter().map(MemberView::version).all_equal(),
            databases,
            has_alarm: cluster.has_alarm(AlarmKind::NoSpace),
            can_spare_voter: view.voters().count() >= 3,
        }
    }

    pub(super) fn needs_room(&self) -> bool {
        self.has_alarm || self.databases.iter().any(|database| database.percent(database.size) >= NEAR_PERCENT)
    }

    /// The database whose host compacts, and tells what keeps the cluster full. Not the leader's, because a defragmentation moves that.
    pub(super) fn first(&self) -> Option<&MemberDatabase> {
        self.databases.iter().min_by_key(|database| &database.name)
    }

    /// The first database with the smallest quota of all, if its data is near that.
    pub(super) fn crowded(&self) -> Option<MemberDatabase> {
        let quota = self.databases.iter().map(|database| database.quota).min()?;
        let first = MemberDatabase { quota, ..self.first()?.clone() };
        (first.percent(first.in_use) >= NEAR_PERCENT).then_some(first)
    }

    /// Whether `NOSPACE` has to last until a member is back.
    pub(super) fn awaits_member(&self) -> bool {
        self.has_alarm && !self.is_complete
    }

    /// The databases that need a defragmentation, in their order.
    pub(super) fn fragmented(&self) -> impl Iterator<Item = &MemberDatabase> {
        let from = if self.can_spare_voter || self.has_alarm { NEAR_PERCENT } else { FULL_PERCENT };
        let unused = if self.has_alarm { MIN_UNUSED_WITHOUT_SPACE_PERCENT } else { MIN_UNUSED_PERCENT };
        let all = self.databases.iter();
        all.filter(move |one| one.percent(one.size) >= from && one.percent(one.size - one.in_use) >= unused)
    }

    /// Whether this member may be defragmented now. With the lock, followers need no order.
    pub(super) fn has_turn(&self, id: u64) -> bool {
        let Some((place, database)) = self.fragmented().find_position(|database| database.id == id) else {
            return false;
        };
        self.is_complete && (place == 0 || !self.has_alarm && !database.leads)
    }

    pub(super) fn may_disarm(&self) -> bool {
        let has_room = self.databases.iter().all(|database| database.percent(database.size) < FULL_PERCENT);
        self.has_alarm && self.is_complete && has_room && self.fragmented().next().is_none()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use test_case::test_case;

    /// Sizes and bytes in use, with a quota of 100. The last member leads.
    fn cluster(sizes: &[(i64, i64)], has_alarm: bool) -> ClusterSpace {
        let database = |(&(size, in_use), id): (&(i64, i64), u64)| MemberDatabase {
            id,
            name: id.to_string(),
            size,
            in_use,
            quota: 100,
            leads: id == sizes.len() as u64,
        };
        let databases = sizes.iter().zip(1..).map(database).collect();
        ClusterSpace { databases, has_alarm, can_spare_voter: sizes.len() >= 3, is_complete: true }
    }

    fn turns(space: &ClusterSpace) -> Vec<u64> {
        (1..=7).filter(|id| space.has_turn(*id)).collect()
    }

    #[test_case(&[(69, 1); 3], false, &[]; "far from the quota")]
    #[test_case(&[(80, 75); 3], false, &[]; "little is unused")]
    #[test_case(&[(70, 60); 3], false, &[1, 2]; "followers first")]
    #[test_case(&[(40, 40), (40, 40), (70, 40)], false, &[3]; "the leader last")]
    #[test_case(&[(100, 40); 3], true, &[1]; "one at a time without a lock")]
    #[test_case(&[(89, 10)], false, &[]; "a single member with room")]
    #[test_case(&[(89, 10); 2], false, &[]; "two members with room")]
    #[test_case(&[(90, 10)], false, &[1]; "a single member near NOSPACE")]
    fn members_take_turns(sizes: &[(i64, i64)], has_alarm: bool, expected: &[u64]) {
        assert_eq!(turns(&cluster(sizes, has_alarm)), expected);
    }

    proptest! {
        #[test]
        fn nospace_ends_exactly_if_the_data_fits_and_nothing_happens_while_a_member_is_down(
            in_use in proptest::collection::vec(1i64..98, 1..8),
        ) {
            let mut sizes = Vec::from_iter(in_use.iter().map(|in_use| (100, *in_use)));
            while let Some(&id) = turns(&cluster(&sizes, true)).first() {
                let space = cluster(&sizes, true);
                prop_assert!(turns(&space).len() == 1 && !space.may_disarm());
                let incomplete = ClusterSpace { is_complete: false, ..space };
                prop_assert!(turns(&incomplete).is_empty());
                let (size, in_use) = &mut sizes[usize::try_from(id).unwrap() - 1];
                *size = *in_use;
            }
            prop_assert_eq!(cluster(&sizes, true).may_disarm(), in_use.iter().all(|in_use| *in_use < 90));
        }
    }
}
