//! Only tests: plans from inventories and facts, through the modules `etcd_inventory` and `etcd_plan`.

use etcd_errors::{Code, Failure};
use serde_json::Value;
use std::collections::BTreeSet;

/// Asserts that the failure has refusals with exactly these codes, and that its message has all these parts.
///
/// # Panics
///
/// If it does not.
#[track_caller]
pub fn assert_refused(failure: &Failure, codes: &[Code], parts: &[&str]) {
    let refusals = failure.details.get("refusals").and_then(Value::as_array).into_iter().flatten();
    let found: BTreeSet<String> = refusals.filter_map(|refusal| refusal["code"].as_str()).map(String::from).collect();
    assert_eq!(found, codes.iter().map(Code::to_string).collect(), "{failure}");
    for part in parts {
        assert!(failure.msg.contains(part), "{part:?} is not in: {failure}");
    }
}

fn all_steps(plan: &Value) -> impl Iterator<Item = &Value> {
    assert!(plan["steps"].is_array(), "no steps in {plan}");
    plan["steps"].as_array().into_iter().flatten()
}

fn steps<'a>(plan: &'a Value, name: &'a str) -> impl Iterator<Item = &'a Value> {
    all_steps(plan).filter(move |step| step["name"] == name)
}

fn hosts(step: &Value) -> impl Iterator<Item = &str> {
    step["hosts"].as_array().into_iter().flatten().filter_map(Value::as_str)
}

/// The list of the hosts that have this step.
#[must_use]
pub fn hosts_of(plan: &Value, name: &str) -> Value {
    steps(plan, name).flat_map(hosts).collect()
}

/// Whether the host has this step.
#[must_use]
pub fn has_step(plan: &Value, name: &str, host: &str) -> bool {
    steps(plan, name).flat_map(hosts).any(|other| other == host)
}

/// Whether any host has a step.
#[must_use]
pub fn acts(plan: &Value) -> bool {
    all_steps(plan).flat_map(hosts).next().is_some()
}

/// The wave in which each host is upgraded.
#[must_use]
pub fn upgrade_waves(plan: &Value) -> Value {
    steps(plan, "upgrade").flat_map(|step| hosts(step).map(|host| (host, step["wave"].clone()))).collect()
}

/// The number of those waves.
#[must_use]
pub fn wave_count(plan: &Value) -> u64 {
    steps(plan, "upgrade").count() as u64
}
