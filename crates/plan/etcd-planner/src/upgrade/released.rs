//! Results that repeat the steps. Earlier releases returned them, and no role reads them.

use super::{Action, Planned, Request};
use crate::steps::StepList;
use serde_json::{Value, json};
use std::collections::BTreeMap;

pub(super) fn result(planned: &Planned<'_>, steps: &StepList<Action>, request: &Request) -> Value {
    let wave = |(action, host)| if let Action::Upgrade { wave } = action { Some((host, wave)) } else { None };
    let waves: BTreeMap<&str, usize> = steps.iter().filter_map(wave).collect();
    let saves = request.clusters.iter().filter_map(|(name, cluster)| {
        Some((name, cluster.hosts.iter().find(|host| steps.has(Action::Snapshot, host))?.as_str()))
    });
    let mut result = json!(planned);
    result["acts"] = (!planned.steps.is_empty()).into();
    result["saves"] = saves.collect();
    result["wave_count"] = waves.values().max().map_or(0, |last| last + 1).into();
    result["waves"] = json!(waves);
    for host in planned.hosts.keys() {
        let flags = &mut result["hosts"][host];
        flags["upgrades"] = (waves.contains_key(host.as_str()) || steps.has(Action::StartAll, host)).into();
        flags["installs"] = steps.has(Action::Install, host).into();
        flags["outage"] = steps.has(Action::StartAll, host).into();
    }
    result
}
