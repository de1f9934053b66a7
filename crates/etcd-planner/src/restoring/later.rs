//! The writes in the hosts' logs that a snapshot lacks.

use super::{ClusterRestore, Snapshot};
use crate::observed::Observed;
use etcd_advice::Playbook;
use etcd_facts::Force;

impl ClusterRestore<'_> {
    /// Says how many there are, and how to get them. Positions in a log mean something only for a snapshot of its own
    /// members, and not for one that was rebuilt, which has the position of its base.
    pub(super) fn later_writes(&self, snapshot: &Snapshot) -> Option<String> {
        let is_saved =
            |seen: &Observed| snapshot.members.iter().any(|saved| seen.data.member_id.as_ref() == Some(&saved.id));
        let own = self.seen.iter().filter(|(_, seen)| is_saved(seen) && self.request.rebuilt.is_none());
        let counted = own.filter_map(|(host, seen)| Some((host, seen.data.later_writes?)));
        let (host, later) = counted.max_by_key(|(_, later)| (later.count, later.continue_it))?;

        let count = match later.count {
            0 => return None,
            1 => "1 write".to_owned(),
            count => format!("{count} writes"),
        };
        let rollback = Playbook::Restore.run().tag("etcd_rollback");
        let salvage = Playbook::Recover.run().force(Force::Salvage);
        let way = match (self.live(), later.continue_it) {
            (Some(_), _) => format!("the cluster has them, and {rollback} brings it back"),
            (None, true) => format!(
                "to keep them, run {} instead, or after {rollback}",
                salvage.set("etcd_snapshot", &snapshot.path)
            ),
            (None, false) => format!(
                "earlier ones are no longer there; to take what the members' databases give, run {salvage} instead, or after {rollback}"
            ),
        };
        Some(format!(
            "the log of {host} has {count} after snapshot {}, which this restore leaves out: {way}",
            snapshot.path
        ))
    }
}
