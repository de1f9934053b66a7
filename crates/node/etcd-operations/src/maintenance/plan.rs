//! Decides what is allowed, and in which order. Pure.

use etcd_client::AlarmType;
use etcd_cluster::quota::Quotas;
use etcd_cluster::view::{ClusterView, MemberView};
use etcd_errors::{Failure, Playbook, refusal, refused};
use etcd_facts::Space;
use etcd_host::supervisor::applying_quota;
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

/// The requested operations.
#[derive(Clone, Debug, Default, Deserialize)]
pub(crate) struct Operations {
    pub(crate) compact: bool,
    pub(crate) defragment: bool,
    /// The percentage of a database that must be unused, and the bytes.
    pub(crate) unused_above: u64,
    pub(crate) unused_bytes: u64,
    /// Whether only the member on this host is defragmented.
    pub(crate) only_local: bool,
    /// The free space by member ID. If it has any, other members are not defragmented.
    pub(crate) space: BTreeMap<String, Option<Space>>,
    /// The configuration of this host's member, which names its directories.
    pub(crate) config_file: PathBuf,
    pub(crate) disarm: Vec<Alarm>,
    /// In bytes; 0 for etcd's default.
    pub(crate) quota: u64,
    /// The ID of the member that becomes the leader; empty if the leader stays.
    pub(crate) leader: String,
}

/// An alarm of etcd.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "UPPERCASE")]
pub(crate) enum Alarm {
    Nospace,
    Corrupt,
}

impl Alarm {
    pub(crate) fn kind(self) -> AlarmType {
        match self {
            Self::Nospace => AlarmType::Nospace,
            Self::Corrupt => AlarmType::Corrupt,
        }
    }
}

/// The members in the order in which they are defragmented: the leader last.
pub(crate) fn turns(view: &ClusterView) -> Vec<u64> {
    view.members.iter().map(|member| member.id).sorted_by_key(|id| view.leader == Some(*id)).collect()
}

/// Whether more of the member's database is unused than this percentage, and at least that many bytes.
pub(crate) fn needs_defragmentation(member: &MemberView, unused_above: u64, unused_bytes: u64) -> bool {
    let Some(status) = &member.status else { return false };
    let size = u64::try_from(status.db_size).unwrap_or(0);
    let used = u64::try_from(status.db_size_in_use).unwrap_or(0);
    let unused = size.saturating_sub(used);
    unused.saturating_mul(100) > size.saturating_mul(unused_above) && unused >= unused_bytes
}

/// A selected member whose database is still clearly larger than the smallest one after both were defragmented.
pub(crate) fn larger(view: &ClusterView, is_selected: impl Fn(&MemberView) -> bool) -> Option<u64> {
    let size = |member: &MemberView| Some(member.status.as_ref()?.db_size);
    let least = view.members.iter().filter_map(size).min()?;
    let most = least.saturating_add(least / 10).saturating_add(4 << 20);
    let mut selected = view.members.iter().filter(|member| is_selected(member));
    selected.find(|member| size(member).is_some_and(|size| size > most)).map(|member| member.id)
}

/// Checks that nothing is the matter with a cluster that is only defragmented, and that no member takes a `backup`.
///
/// # Errors
///
/// Kind `conflict`, with the reason.
pub(crate) fn may_begin(view: &ClusterView, backup: Option<&str>) -> Result<(), Failure> {
    let statuses = view.members.iter().filter_map(|member| member.status.as_ref());
    let versions: BTreeSet<&str> = statuses.map(|status| status.version.as_str()).collect();
    let what = "cannot defragment the cluster";
    if let Some(alarm) = view.alarms().first() {
        return Err(refused!(Alarm, recover = Playbook::Recover;
            "{what}, because it has the alarm {}: {recover} repairs it", alarm.kind));
    }
    if versions.len() > 1 {
        let versions = Vec::from_iter(versions).join(" and ");
        return Err(refused!(UpgradeUnfinished, upgrade = Playbook::Upgrade;
            "{what}, because its members have etcd {versions}: finish the upgrade first with {upgrade}"));
    }
    let Some(member) = backup else { return Ok(()) };
    Err(refused!(OtherRun;
        "{what}, because {member} takes a backup, which would be interrupted: run it again when that has ended"))
}

/// Checks that all members serve, so that this one can be defragmented.
///
/// # Errors
///
/// Kind `quorum_risk`, with the members that do not serve.
pub(crate) fn may_pause(view: &ClusterView, id: u64) -> Result<(), Failure> {
    let down: Vec<String> =
        view.members.iter().filter(|member| !member.health.is_healthy()).map(MemberView::trouble).collect();
    if down.is_empty() {
        return Ok(());
    }
    let who = view.label(id);
    Err(refused!(DefragUnsafe;
        "cannot defragment {who}, because it does not answer requests meanwhile, and all others must serve: {}; \
         bring all members back first, then run it again", down.join("; ")))
}

/// Checks that all databases are smaller than their quotas. Otherwise the next write would raise the alarm again.
///
/// # Errors
///
/// Kind `conflict`, with the sizes and the next step.
pub(crate) fn has_room(view: &ClusterView, quotas: &Quotas) -> Result<(), Failure> {
    let used = |member: &MemberView| member.status.as_ref().map_or(0, |status| status.db_size_in_use);
    let full: Vec<String> = quotas
        .sizes(view)
        .filter(|(_, size, quota)| size >= quota)
        .map(|(member, size, quota)| {
            format!("{} has {size} bytes, {} of them in use, and a quota of {quota}", member.label(), used(member))
        })
        .collect();
    if full.is_empty() {
        return Ok(());
    }
    let (apply, command) = applying_quota();
    let refusal = refusal!(QuotaExceeded, "";
        "cannot disarm NOSPACE, because databases are larger than the quota that the members run with: {}; raise \
         etcd_quota_backend_bytes and {apply}, or delete keys, then run it again", full.join("; "));
    Err(refusal.suggesting(command).into())
}

/// A warning if a database has used more than 80 % of its quota.
pub(crate) fn nearly_full(view: &ClusterView, quotas: &Quotas) -> Option<String> {
    let nearly = |(_, size, quota): &(&MemberView, u64, u64)| u128::from(*size) * 100 > u128::from(*quota) * 80;
    let (member, size, quota) = quotas.sizes(view).find(nearly)?;
    Some(format!(
        "the database of {} uses {size} of the {quota} bytes of its quota: raise etcd_quota_backend_bytes and \
         {apply}, or delete keys, before the alarm is raised again",
        member.label(),
        apply = applying_quota().0
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_cluster::view::EndpointStatus;
    use etcd_cluster::view::Health;
    use etcd_errors::ErrorKind;
    use proptest::prelude::*;

    fn view(members: &[(bool, i64, i64)], leader: u64) -> ClusterView {
        let members = members.iter().zip(1..).map(|((healthy, size, used), id)| MemberView {
            id,
            name: format!("etcd-{id}"),
            peer_urls: vec![],
            client_urls: vec![],
            is_learner: false,
            health: if *healthy { Health::Healthy } else { Health::Unhealthy(ErrorKind::Unreachable, "x".into()) },
            status: Some(EndpointStatus {
                endpoint: String::new(),
                version: "3.6.14".into(),
                db_size: *size,
                db_size_in_use: *used,
                leader,
                raft_term: 1,
                raft_index: 1,
                raft_applied_index: 1,
                errors: vec![],
                downgrade_to: None,
            }),
        });
        ClusterView {
            id: 1,
            members: members.collect(),
            leader: Some(leader),
            auth: None,
            endpoint: "https://x:1".into(),
        }
    }

    proptest! {
        /// All members are defragmented, the leader last, and none while another one is down.
        #[test]
        fn the_leader_is_last_and_all_must_serve(healthy in proptest::collection::vec(any::<bool>(), 1..8), pick in 0u64..8) {
            let members: Vec<_> = healthy.iter().map(|healthy| (*healthy, 10, 5)).collect();
            let leader = pick % members.len() as u64 + 1;
            let view = view(&members, leader);
            let turns = turns(&view);
            prop_assert_eq!(turns.last(), Some(&leader));
            prop_assert_eq!(turns.len(), members.len());
            prop_assert_eq!(may_pause(&view, 1).is_ok(), healthy.iter().all(|healthy| *healthy));
        }

        /// The alarm is disarmed only if the next write would not raise it again.
        #[test]
        fn the_alarm_is_disarmed_only_below_the_quota(
            members in proptest::collection::vec((0i64..100, proptest::option::of(0u64..100)), 1..5),
            configured in 1u64..100,
        ) {
            let sizes: Vec<_> = members.iter().map(|(size, _)| (true, *size, *size)).collect();
            let running = members.iter().zip(1..).filter_map(|((_, quota), id)| Some((id, (*quota)?))).collect();
            let room = has_room(&view(&sizes, 1), &Quotas { running, configured }).is_ok();
            let fits = |(size, running): &(i64, Option<u64>)| {
                *running == Some(0) || u64::try_from(*size).unwrap() < running.unwrap_or(configured)
            };
            prop_assert_eq!(room, members.iter().all(fits));
        }
    }

    #[test]
    fn a_cluster_that_needs_something_else_is_not_defragmented() {
        let refused = |change: fn(&mut EndpointStatus), backup| {
            let mut view = view(&[(true, 1, 1); 3], 1);
            change(view.members[1].status.as_mut().unwrap());
            may_begin(&view, backup).err().map(|failure| failure.msg).unwrap_or_default()
        };
        assert_eq!(refused(|_| (), None), "");
        assert!(refused(|_| (), Some("etcd-2")).contains("etcd-2 takes a backup"));
        assert!(
            refused(|status| status.version = "3.5.9".into(), None).contains("3.5.9 and 3.6.14: finish the upgrade")
        );
        let alarm = refused(|status| status.errors = vec!["memberID:7 alarm:CORRUPT".into()], None);
        assert!(alarm.contains("the alarm CORRUPT: ./etcd-recover.yml"), "{alarm}");
    }

    #[test]
    fn a_member_that_has_not_compacted_yet_is_larger() {
        assert_eq!(larger(&view(&[(true, 60 << 20, 0), (true, 66 << 20, 0)], 1), |_| true), None);
        assert_eq!(larger(&view(&[(true, 400 << 10, 0), (true, 40 << 20, 0)], 1), |_| true), Some(2));
        assert_eq!(
            larger(&view(&[(true, 100, 0), (true, 900, 0)], 1), |_| true),
            None,
            "differences of small databases are ignored"
        );
    }

    #[test]
    fn a_nearly_full_database_causes_a_warning() {
        let view = view(&[(true, 70, 70), (true, 70, 70)], 1);
        let warning = |running| nearly_full(&view, &Quotas { running, configured: 100 });
        assert_eq!(warning(BTreeMap::new()), None);
        assert_eq!(warning([(2, 0)].into()), None);
        assert!(warning([(2, 80)].into()).unwrap().contains("of etcd-2 (2) uses 70 of the 80 bytes"));
    }

    #[test]
    fn a_member_is_defragmented_above_the_percentage_of_unused_space() {
        let view = view(&[(true, 100, 90), (true, 100, 89)], 1);
        let needed = |index: usize, percentage, bytes| needs_defragmentation(&view.members[index], percentage, bytes);
        assert!(!needed(0, 10, 0) && needed(1, 10, 0) && needed(0, 0, 0));
        assert!(needed(1, 10, 11) && !needed(1, 10, 12));
    }
}
