//! The reboot of a member's host. It takes several tasks, with those of the user between them, so the host has a record,
//! and the cluster a reserved turn. After an interruption, the next run takes both over.

/// The run that calls the module.
mod controller;
/// The kubelet and the API servers.
mod kubeadm;
/// How the member is started.
mod launcher;
/// The options.
mod params;
/// How far the host has come.
mod record;
/// Members of other clusters on the host.
mod second;
/// What happens in the host's turn.
mod turn;

pub use params::Params;

use ansible_protocol::{Context, Failure, Outcome};
use etcd_cluster::block_on;
use etcd_facts::reboot::{Inspection, Obstacle, When};
use etcd_host::patching::{holds, needs};
use launcher::Launcher;
use params::State;
use record::{Phase, Record, boot_id};

/// Does what the parameters ask for or, in check mode, predicts it.
///
/// # Errors
///
/// The failure to report.
pub fn run(params: Params, context: &Context) -> Result<Outcome, Failure> {
    let record = Record::read()?;
    match params.state {
        State::Inspected => {
            Ok(Outcome::new(false).with("etcd", block_on(Box::pin(inspect(&params, record.as_ref())))?))
        }
        State::Prepared => block_on(Box::pin(turn::prepare(&params, context.check_mode))),
        State::Rebooted if context.check_mode => turn::predict(&params, record.as_ref()),
        State::Rebooted => block_on(Box::pin(turn::reboot(&params, record))),
        State::Completed | State::Released | State::Finished if context.check_mode => Ok(Outcome::new(false)),
        State::Completed => block_on(Box::pin(turn::complete(&params, record))),
        State::Released => block_on(Box::pin(turn::release(&params, record))),
        State::Finished => {
            if record.is_some_and(|record| record.phase == Phase::Done) {
                Record::delete()?;
            }
            Ok(Outcome::new(false))
        }
    }
}

async fn inspect(params: &Params, record: Option<&Record>) -> Result<Inspection, Failure> {
    let (launcher, mut obstacles) = (Launcher::find(params)?, Vec::new());
    if !params.work.tasks.is_empty() {
        // A host that cannot hold packages fails now, before any other has rebooted.
        holds::missing(&launcher.executable)?;
    }
    if params.work.reboot_when != When::Never {
        obstacles = launcher.obstacles()?;
        obstacles.extend(launcher.unapplied()?);
        obstacles.extend(kubeadm::kubelet_down(&launcher).await?);
        obstacles.extend(second::obstacles(&second::find(params)?).await?);
        obstacles.extend((params.controller.run.boot == boot_id()?).then_some(Obstacle::Controller));
    }
    if !params.work.is_empty() {
        obstacles.extend(Box::pin(kubeadm::api_servers_down(params, &launcher)).await?);
    }
    obstacles.extend(record.map(|record| record.other_run(params)).transpose()?.flatten());
    let progress = record.map(|record| record.progress(&params.work)).transpose()?.flatten();
    Ok(Inspection { work: params.work.clone(), needs: needs::all(), progress, obstacles })
}
