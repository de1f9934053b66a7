//! Turns the report of a change of membership into the module's result.

use ansible_protocol::ResultValues;
use etcd_errors::Failure;
use etcd_facts::{Context, LiveMember, Outcome, hex};
use etcd_operations::member::{self, MemberParams};
use serde_json::{Value, json};

pub(crate) fn run(params: MemberParams, context: &Context) -> Result<Outcome, Failure> {
    let mut outcome = Outcome::new(false);
    let report = outcome.add(member::run(params, context)?);
    Ok(outcome
        .with("member", report.member.as_ref().map(documented))
        .with("members", Vec::from_iter(report.members.iter().map(documented)))
        .with("initial_cluster", report.initial_cluster)
        .with("cluster_id", hex(report.cluster_id))
        .with("actions", report.actions))
}

/// A member whose addition is only predicted has no ID yet.
fn documented(member: &LiveMember) -> Value {
    let mut value = json!(member);
    if member.id == hex(0) {
        value["id"] = Value::Null;
    }
    value
}
