//! Alarms of a running cluster. They stay after their cause is gone, and the cluster rejects writes meanwhile.

use super::cluster::ClusterStart;
use crate::common::live::Listing;
use crate::health::QUOTA_WARNING_PERCENT;
use etcd_errors::Playbook;
use etcd_facts::{AlarmKind, Member};

impl ClusterStart<'_> {
    /// The host that disarms `NOSPACE`, once all members run with a quota that leaves room.
    pub(super) fn disarms(&self) -> Option<&Member> {
        let live = self
            .live
            .as_ref()
            .filter(|live| live.has_alarm(AlarmKind::NoSpace) && !live.has_alarm(AlarmKind::Corrupt))?;
        let applies = self.scope.starts && self.scope.steps.conf && self.scope.steps.launch && self.has_all_hosts();
        let quota = self.smallest_quota().and_then(|quota| i64::try_from(quota).ok()).unwrap_or(i64::MAX);
        let fits = |size: i64| size.saturating_mul(100) / quota < QUOTA_WARNING_PERCENT;
        let has_room =
            live.members.iter().all(|listed| listed.status.as_ref().is_some_and(|status| fits(status.db_size)));
        self.members_seen().find(|(_, seen)| seen.serving).map(|(member, _)| member).filter(|_| applies && has_room)
    }

    /// The warning about an alarm that the run leaves.
    pub(super) fn alarm(&self) -> Option<String> {
        let alarm = self.live.as_ref()?.alarms.first().filter(|_| self.disarms().is_none())?;
        let name = &self.cluster.name;
        Some(format!(
            "cluster {name} has the alarm {}, and accepts no writes, also after this run: {recover} repairs it",
            alarm.kind,
            recover = Playbook::Recover.run().limit(name)
        ))
    }
}
