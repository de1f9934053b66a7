//! The reboot of a member's host. It takes several tasks, with those of the user between them, so the host has a record,
//! and the cluster a reserved lock. After an interruption, the next run takes both over.

/// The run that calls the module.
mod controller;
/// What would go wrong.
mod inspect;
/// The kubelet and the API servers.
mod kubeadm;
/// How the member is started.
mod launcher;
/// The options.
mod params;
/// How far the host has come.
mod record;
/// The result.
mod report;
/// Members of other clusters on the host.
mod second;
/// What leads from one stage to the next.
mod transitions;

pub use params::RebootParams;
pub use report::RebootReport;

use etcd_cluster::block_on;
use etcd_errors::{Failure, refused};
use etcd_facts::{Context, Outcome};
use params::State;
use record::{Phase, Record, Stage};

/// Does what the parameters ask for or, in check mode, predicts it.
pub fn run(params: RebootParams, context: &Context) -> Result<Outcome<RebootReport>, Failure> {
    block_on(Box::pin(advance(&params, context.check_mode)))
}

/// What each state does at each stage of the host. The role asks for the states in this order.
async fn advance(params: &RebootParams, check_mode: bool) -> Result<Outcome<RebootReport>, Failure> {
    use Stage::{Ended, Patching, Returned, ShuttingDown, Unprepared};

    let record = Record::read()?;
    match (params.state, Stage::of(record.clone(), &params.controller.run)?) {
        (State::Inspected, _) => {
            Ok(Outcome::of(false, RebootReport::Inspected { etcd: inspect::inspect(params, record.as_ref()).await? }))
        }
        (State::Prepared, _) => Box::pin(transitions::prepare(params, check_mode)).await,

        // Check mode writes no record, so the host stays unprepared.
        (State::Rebooted, _) if check_mode => report::predict(params, record.as_ref()),
        (_, _) if check_mode => Ok(Outcome::default()),
        (State::Rebooted | State::Completed, Unprepared) => Err(refused!(TurnTaken;
            "this run has not prepared the reboot of {}, or another run has taken it over since: let that one finish",
            params.host)),

        (State::Rebooted, Patching(record)) => Box::pin(transitions::after_tasks(params, record)).await,
        (State::Rebooted, ShuttingDown(record)) => Ok(report::rebooted(&params.host, &record, true)),
        (State::Rebooted, Returned(record) | Ended(record)) => Box::pin(transitions::after_boot(params, &record)).await,

        (State::Completed, Patching(record) | ShuttingDown(record) | Returned(record) | Ended(record)) => {
            Box::pin(transitions::complete(params, record)).await
        }

        // After a failure. While the host shuts down, the lock has to stay. The record of a reboot stays too.
        (State::Released, Patching(record)) => transitions::abandon(params, record).await,
        (State::Released, Returned(_)) => transitions::unlock(params).await,
        (State::Released, Unprepared | ShuttingDown(_) | Ended(_)) => Ok(Outcome::default()),

        // An earlier run may have finished the host.
        (State::Finished, _) if record.is_some_and(|record| record.phase == Phase::Done) => {
            Record::delete().map(|()| Outcome::default())
        }
        (State::Finished, _) => Ok(Outcome::default()),
    }
}
