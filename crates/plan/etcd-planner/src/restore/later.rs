//! The writes in the hosts' logs that a snapshot lacks.

use super::cluster::ClusterRestore;
use crate::common::observed::Observed;
use etcd_catalog::recording::TimelineFile;
use etcd_cluster::guard::quorum;
use etcd_errors::{Force, Playbook};
use etcd_facts::Snapshot;

impl ClusterRestore<'_> {
    /// Says how many there are, and how to get them. Positions in a log mean something only for a snapshot of its own
    /// members. One that was rebuilt has the position of its base, and not each write after that has made a revision.
    pub(super) fn later_writes(&self, snapshot: &Snapshot) -> Option<String> {
        let is_saved = |seen: &Observed| snapshot.members.iter().any(|saved| seen.has_data_of(&saved.id));
        let own = self.seen.iter().filter(|(_, seen)| is_saved(seen));
        let counted = own.filter_map(|(host, seen)| Some((host, seen.data.later_writes?)));
        let (host, later) = counted.max_by_key(|(_, later)| (later.count, later.continue_it))?;

        let rebuilt = self.request.rebuilt.as_ref();
        let recorded =
            rebuilt.map_or(Some(0), |recipe| Some(recipe.revision - TimelineFile::read_any(&recipe.base)?.1.last))?;
        let at_most = if rebuilt.is_some() { "up to " } else { "" };
        let count = match later.count.saturating_sub(recorded.unsigned_abs()) {
            0 => return None,
            1 => format!("{at_most}1 write"),
            count => format!("{at_most}{count} writes"),
        };
        let rollback = Playbook::Restore.run().tag("etcd_rollback");
        let salvage = Playbook::Recover.run().force(Force::Salvage);
        let empty = self.seen.values().filter(|seen| seen.has_no_data()).count();
        let afterwards = if empty == 0 || self.seen.len() >= empty + quorum(self.seen.len()) {
            format!(", or after {rollback}")
        } else {
            format!(
                "; most hosts have no data, so afterwards {rollback} only names the steps that salvage what is kept"
            )
        };
        let way = match (self.live(), later.continue_it) {
            (Some(_), _) => format!("the cluster has them, and {rollback} brings it back"),
            // It finds the base itself.
            (None, true) if rebuilt.is_some() => format!("to keep them, run {salvage} instead{afterwards}"),
            (None, true) => {
                format!("to keep them, run {} instead{afterwards}", salvage.set("etcd_snapshot", &snapshot.path))
            }
            (None, false) => format!(
                "earlier ones are no longer there; to take what the members' databases give, run {salvage} instead{afterwards}"
            ),
        };
        Some(format!(
            "the log of {host} has {count} after snapshot {}, which this restore leaves out: {way}",
            snapshot.path
        ))
    }
}
