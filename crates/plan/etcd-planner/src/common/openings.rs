//! Compares what new members would allow with what the others do. Each member serves all keys.

use super::cluster::ClusterFacts;
use super::observed::Observed;
use etcd_errors::{Force, Refusal, refusal};
use etcd_facts::{Member, Opening};

/// Refuses `new` members that would allow what no `old` one does. `kept` has the hosts whose configuration stays.
pub(crate) fn wider(new: &[&Member], old: &[&Member], kept: &ClusterFacts<'_>) -> Option<Refusal> {
    let (name, model) = (&kept.cluster.name, &old.first()?.host);
    let mut causes = Vec::new();
    let mut has_plain_clients = false;
    for member in new.iter().filter(|member| !member.is_forced(Force::Weaken)) {
        let mut more = member.security.openings.clone();
        more.retain(|opening| !old.iter().any(|other| allows(other, kept.seen(other), *opening)));
        let widest = more.iter().filter(|opening| opening.part_of().is_none_or(|wider| !more.contains(&wider)));
        let effects: Vec<&str> = widest.map(|opening| opening.effect()).collect();
        if !effects.is_empty() {
            causes.push(format!("{} would {}", member.host, effects.join(", and ")));
        }
        has_plain_clients |= member.security.plain_clients && more.contains(&Opening::PlainClients);
    }
    let first = if has_plain_clients { "remove etcd_plain_clients from the inventory, and " } else { "" };
    let advice = format!("{first}give it the settings of {model} in etcd_config_extra, with its own address");
    (!causes.is_empty()).then(|| {
        refusal!(Weakens, name, force = Force::Weaken; "a new member would be more open than the other members of cluster {name}, because {}: {advice}; to let it join as it is: {force}", causes.join("; "))
    })
}

/// Whether a member has an opening after this run.
fn allows(member: &Member, kept: Option<&Observed>, opening: Opening) -> bool {
    let configured = kept.and_then(|kept| kept.configured()?.openings.as_ref());
    member.security.openings.contains(&opening) && configured.is_none_or(|openings| openings.contains(&opening))
}
