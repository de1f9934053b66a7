//! The results that earlier releases returned instead of the steps. No role and no decision reads them.

use super::cluster::{ClusterStart, Scope};
use super::plan::Plan;
use crate::observed::Observed;
use etcd_facts::Member;
use serde_json::{Value, json};

/// Those of the whole run.
pub(super) fn of_plan(plan: &Plan, scope: Scope<'_>) -> Value {
    let safe = scope.starts && !plan.inspect_clusters;
    let installs = plan.hosts.values().any(|host| host.released["installs"] == true);
    let mut join_waves: Vec<Vec<&str>> = Vec::new();
    for (host, entry) in plan.hosts.iter().filter_map(|(host, settings)| Some((host, settings.joins.as_ref()?))) {
        join_waves.resize(join_waves.len().max(entry.wave + 1), Vec::new());
        join_waves[entry.wave].push(host);
    }
    json!({
        // A tag of another playbook may select any step.
        "acts": !plan.steps.is_empty() || !scope.steps.known,
        "prepares": (scope.starts || !scope.steps.known) && !safe || installs && scope.steps.install,
        "safe_to_start": safe,
        "installs": installs,
        "cleans": plan.cleans,
        "ask": plan.ask,
        "join_waves": join_waves,
        "neighbours": plan.other_members,
        "speakers": plan.delegates,
        "voices": plan.serving_hosts,
    })
}

impl ClusterStart<'_> {
    /// Those of a host.
    pub(super) fn released(&self, member: &Member, observed: &Observed) -> Value {
        json!({
            "starts_first": self.starts_first() == Some(member),
            "starts_late": self.starts_late(member),
            "has_place": self.has_place(member, observed),
            "forgets": self.forgets(member, observed),
            "installs": self.installs(member, observed),
            "certifies": self.certifies(observed),
            "decrypts": self.certifies(observed) && member.ca_vaulted,
            "settled": self.is_settled(member, observed),
            "serves": observed.serving,
            "peers_serve": self.seen.values().all(|other| other.serving),
        })
    }
}
