//! What would go wrong in a reboot.

use super::launcher::Launcher;
use super::params::RebootParams;
use super::record::{Record, boot_id};
use super::{kubeadm, second};
use etcd_errors::Failure;
use etcd_facts::reboot::{Inspection, RebootObstacle, When};
use etcd_host::patching::holds;
use etcd_os::reboot_needs;

pub(super) async fn inspect(params: &RebootParams, record: Option<&Record>) -> Result<Inspection, Failure> {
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
        obstacles.extend((params.controller.run.boot == boot_id()?).then_some(RebootObstacle::Controller));
    }

    if !params.work.is_empty() {
        obstacles.extend(Box::pin(kubeadm::api_servers_down(params, &launcher)).await?);
    }

    obstacles.extend(record.map(|record| record.other_run(params)).transpose()?.flatten());
    let progress = record.map(|record| record.progress(&params.work)).transpose()?.flatten();
    Ok(Inspection { work: params.work.clone(), needs: reboot_needs::all(), progress, obstacles })
}
