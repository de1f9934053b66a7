//! Compacts a cluster, defragments its members one by one, and disarms alarms.
//!
//! A member does not answer requests while it is defragmented, so each one waits until all others serve, and the leader
//! is last, after it has transferred its leadership. An alarm is disarmed only after its cause is gone.

/// Runs the operations.
mod apply;
/// Keeps a defragmentation from beginning during a backup.
mod backups;
/// The revision to compact at.
mod compaction;
/// Finds the leader.
mod leader;
/// Metrics of the last run.
mod metrics;
/// Decides what is allowed, and in which order.
mod plan;
/// Makes a member count the bytes in use.
mod recount;
/// Which members are defragmented, and whether their disks have room for it.
mod room;
/// Single operations, for a caller that decides on each.
pub mod steps;

use etcd_cluster::block_on;
use etcd_cluster::connection::{Connection, Session};
use etcd_errors::Failure;
use etcd_facts::{Context, Outcome, hex};
use itertools::Itertools;
use metrics::Metrics;
use plan::Operations;
use serde::{Deserialize, Serialize};

/// The operation in the cluster's lock while a member is defragmented.
pub const DEFRAGMENTATION: &str = "defragmentation";

/// The options.
#[derive(Debug, Deserialize)]
pub struct MaintenanceParams {
    #[serde(flatten)]
    connection: Connection,
    #[serde(flatten)]
    requested: Operations,
    #[serde(flatten)]
    metrics: Metrics,
}

/// The result of the maintenance of a cluster.
#[derive(Serialize)]
pub struct MaintenanceReport {
    actions: Vec<&'static str>,
    /// The members that were defragmented.
    members: Vec<apply::DatabaseSizes>,
    /// The compacted revision.
    revision: Option<i64>,
    disarmed: Vec<DisarmedAlarm>,
}

#[derive(Serialize)]
struct DisarmedAlarm {
    alarm: plan::Alarm,
    member_id: String,
}

/// Does what the parameters ask for or, in check mode, predicts it.
pub fn run(mut params: MaintenanceParams, context: &Context) -> Result<Outcome<MaintenanceReport>, Failure> {
    if params.requested.only_local {
        etcd_host::running::prefer_running(&params.metrics.member, &mut params.connection.endpoints);
    }
    let mut result = maintain(&params, context);
    if !context.check_mode
        && let Err(unwritten) = params.metrics.write(result.as_ref().map(|done| done.sizes.as_slice()))
    {
        match &mut result {
            Ok(done) => done.warnings.push(unwritten.msg),
            Err(failure) => failure.msg = format!("{}; {}", failure.msg, unwritten.msg),
        }
    }
    result.map(outcome)
}

fn maintain(params: &MaintenanceParams, context: &Context) -> Result<apply::Completed, Failure> {
    let session = Session::new(&params.connection)?;
    block_on(async {
        let mut work = apply::Maintenance::begin(&session, &params.requested).await?;
        if context.check_mode {
            work.predict().await?;
        } else {
            work.run().await?;
        }
        let mut done = work.done;
        if !done.unchecked.is_empty() {
            let names = done.unchecked.iter().join(", ");
            done.warnings.push(format!(
                "the free disk space of {names} was not checked, and a full disk can crash a member: pass it in the option space"
            ));
        }
        Ok(done)
    })
}

fn outcome(done: apply::Completed) -> Outcome<MaintenanceReport> {
    let disarmed = done.disarmed.iter().map(|&(id, alarm)| DisarmedAlarm { alarm, member_id: hex(id) }).collect();
    let report = MaintenanceReport { actions: done.actions(), members: done.sizes, revision: done.compacted, disarmed };
    Outcome { warnings: done.warnings, ..Outcome::of(!report.actions.is_empty(), report) }
}
