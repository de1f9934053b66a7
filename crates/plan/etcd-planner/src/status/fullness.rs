//! What helps a full database, as far as the sizes that members report can tell.

use super::cluster::ClusterStatus;
use crate::common::observed::Observed;
use crate::health::{MemberStatus, QUOTA_WARNING_PERCENT};
use etcd_errors::Playbook;
use etcd_facts::size;

impl ClusterStatus<'_> {
    pub(super) fn usage_command(&self) -> etcd_errors::Command {
        Playbook::Status.run().limit(&self.cluster.name).tag("etcd_usage")
    }

    /// The next step for a database that is near its quota.
    pub(super) fn making_room(&self, is_fragmented: bool) -> String {
        let next = if is_fragmented {
            self.defragmentation()
        } else if let Some(own) = self.seen.values().find_map(Observed::supervised) {
            format!("make room, or raise etcd_quota_backend_bytes, and {}", own.applying_quota())
        } else {
            format!("make room, or raise etcd_quota_backend_bytes and run {converge}", converge = Playbook::Etcd)
        };
        format!("{next}; {}", self.what_helps())
    }

    /// Whether defragmentation is enough, and the command that tells the history from live keys.
    pub(super) fn what_helps(&self) -> String {
        let usage = self.usage_command();
        let defragmented =
            self.member_rows().into_iter().map(|row| MemberStatus { db_size: row.db_size_in_use, ..row });
        match defragmented.filter_map(|row| row.share().zip(row.db_size)).max() {
            Some((QUOTA_WARNING_PERCENT.., in_use)) => format!(
                "{} are in use, so defragmentation is not enough: {usage} shows what fills it, and whether compaction \
                 or only deleting helps",
                size(in_use)
            ),
            Some((share, _)) => format!("defragmentation leaves {share} % of the quota in use; {usage} shows by what"),
            None => format!("{usage} shows what fills it, and what helps"),
        }
    }
}
