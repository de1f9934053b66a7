//! The planners through the module's public interface: inventories and facts in, plans or refusals out. Clusters and steps are
//! what `etcd_inventory` really returns.

#![expect(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "a helper that fails fails its test")]

/// Whole results from a few fields.
mod facts;
/// `state=fetch`.
mod fetch;
/// `state=maintain`.
mod maintain;
/// `state=perf`.
mod perf;
/// `state=preflight`.
mod preflight;
/// `state=recover`.
mod recover;
/// `state=remove`.
mod remove;
/// `state=restore`, and what follows it.
mod restore;
/// Free space.
mod space;
/// `state=start` and `state=restart`.
mod start;
/// How clusters are.
mod status;
/// `state=upgrade`.
mod upgrade;

use ansible_protocol::{Module, read_arguments};
use etcd_errors::{Code, Failure};
use etcd_facts::{Context, Outcome};
use etcd_modules::{EtcdInventory, EtcdPlan};
use serde_json::{Map, Value, json};
use std::cell::RefCell;
use std::collections::HashMap;

thread_local! {
    /// The inventories that this test has read, because properties plan for the same ones thousands of times. A test that changes the
    /// files that an inventory names uses `call`.
    static INVENTORIES: RefCell<HashMap<String, Result<Outcome, Failure>>> = RefCell::default();
}

/// Calls the module that takes these arguments: with a `state`, `etcd_plan`; else `etcd_inventory`. Facts are handed over as
/// Ansible registers them, with all that the test does not say.
fn run(arguments: Value) -> Result<Outcome, Failure> {
    run_in(arguments, &Context::default())
}

fn run_in(mut arguments: Value, context: &Context) -> Result<Outcome, Failure> {
    for option in ["observed", "outside"] {
        for (host, facts) in arguments.get_mut(option).and_then(Value::as_object_mut).into_iter().flatten() {
            if facts.get("failed").is_none() {
                *facts = Value::from_iter([("etcd", facts::whole(host, facts.take()))]);
            }
        }
    }
    for result in arguments.get_mut("predicted").and_then(Value::as_object_mut).into_iter().flat_map(Map::values_mut) {
        *result = facts::restored(result.take());
    }
    if arguments.get("state").is_some() {
        return call::<EtcdPlan>(arguments, context);
    }
    let inventory = format!("{arguments} {context:?}");
    let read = INVENTORIES.with_borrow(|read| read.get(&inventory).cloned());
    read.unwrap_or_else(|| {
        let read = call::<EtcdInventory>(arguments, context);
        INVENTORIES.with_borrow_mut(|all| all.insert(inventory, read.clone()));
        read
    })
}

fn call<M: Module>(arguments: Value, context: &Context) -> Result<Outcome, Failure> {
    let Value::Object(arguments) = arguments else { panic!("the arguments are not an object") };
    let (read, _) = read_arguments(&M::SPEC, arguments);
    let params = serde_json::from_value(read?.options.into()).unwrap();
    M::run(params, context)
}

/// What these tags select.
fn steps(tags: &[&str]) -> Value {
    let one = json!({ "groups": { "etcd": ["10.0.0.1"] }, "hosts": { "10.0.0.1": { "etcd_seq": 1 } }, "play_hosts": ["10.0.0.1"],
                      "run_tags": tags });
    run(one).unwrap().values["steps"].clone()
}

/// Asserts that the run was refused before any change, with exactly these codes, and with all these parts in its message.
#[track_caller]
fn refused<T: std::fmt::Debug>(result: Result<T, Failure>, codes: &[Code], parts: &[&str]) {
    let failure = result.expect_err("it must be refused");
    etcd_plans::assert_refused(&failure, codes, parts);
    assert!(failure.msg.ends_with("Nothing was changed on any host."), "{failure}");
}
