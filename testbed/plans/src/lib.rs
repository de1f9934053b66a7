//! Only tests: plans from inventories and facts, through the modules `etcd_inventory` and `etcd_plan`.

use ansible_protocol::Failure;
use etcd_advice::Code;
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
