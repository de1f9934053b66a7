//! What leads from one stage of a host to the next: before the user's tasks, after them, and after the boot.

use super::inspect::inspect;
use super::launcher::Launcher;
use super::params::RebootParams;
use super::record::{Phase, RESUMABLE_SECONDS, Record, boot_id};
use super::report::RebootReport;
use super::{kubeadm, report, second};
use crate::service::{guard, wait};
use etcd_cluster::lock::reserved::{self, Reservation};
use etcd_errors::{Failure, Force, Playbook, refused};
use etcd_facts::reboot::{RebootObstacle, RebootProgress};
use etcd_facts::{Outcome, clock};
use etcd_host::patching::{drop_ins, holds, refusal};
use etcd_os::systemd::systemctl;
use etcd_os::wait::{Wait, nothing_pending};
use std::time::Duration;

/// How long the lock lasts during the user's tasks. If they take longer, the member still serves, and waits for it again.
const LOCK_DURING_TASKS: Duration = Duration::from_secs(15 * 60);

/// How long the lock lasts during the shutdown. Then other runs see that the member is down, and may have to repair it.
const LOCK_DURING_SHUTDOWN: Duration = Duration::from_secs(5 * 60);

pub(super) async fn prepare(params: &RebootParams, check_mode: bool) -> Result<Outcome<RebootReport>, Failure> {
    if !check_mode {
        await_package_manager(params).await?;
    }
    let earlier = Record::read()?;
    let inspection = Box::pin(inspect(params, earlier.as_ref())).await?;
    refuse(params, &inspection.obstacles)?;

    let has_returned = inspection.progress == Some(RebootProgress::Returned);
    let tasks = if has_returned { String::new() } else { params.work.tasks.clone() };
    let report = RebootReport::Prepared { tasks, tasks_after: params.work.tasks_after.clone() };
    // Its own lock and holds do not outlast the run, but it ends those of an interrupted one.
    let outcome = Outcome::of(inspection.progress == Some(RebootProgress::Begun), report);
    if check_mode {
        return guard::check(params, &params.session()?).await.map(|_| outcome);
    }

    let holds = match earlier {
        Some(record) if has_returned => {
            return Record { run: params.controller.run.clone(), is_resumed: true, ..record }.write().map(|()| outcome);
        }
        earlier => earlier.map(|record| record.holds).unwrap_or_default(),
    };
    let mut record = Record {
        run: params.controller.run.clone(),
        work: params.work.clone(),
        phase: Phase::Patching,
        at: clock::now().as_second(),
        boot: boot_id()?,
        launcher: Launcher::find(params)?,
        holds,
        reasons: Vec::new(),
        second_instances: Vec::new(),
        is_resumed: false,
    };

    let patches = !params.work.tasks.is_empty();
    if patches {
        record.holds.extend(holds::missing(&record.launcher.executable)?);
    }
    record.write()?;
    lock_and_hand_over(params, LOCK_DURING_TASKS).await?;
    if patches {
        holds::set(&record.holds, true)?;
        drop_ins::write_for_tasks(&record.launcher.executable, record.at + RESUMABLE_SECONDS)?;
    }
    Ok(outcome)
}

/// Begins the reboot, if there is a reason. The cluster and the host may have changed during the tasks.
pub(super) async fn after_tasks(params: &RebootParams, mut record: Record) -> Result<Outcome<RebootReport>, Failure> {
    unprotect(params, &mut record).await?;
    (record.at, record.boot, record.reasons) = (clock::now().as_second(), boot_id()?, params.reasons());

    let closed = etcd_host::access::closed_configuration().into_iter();
    refuse(params, &Vec::from_iter(closed.map(|found| RebootObstacle::Closed(found.path))))?;
    if !params.work.is_empty() {
        refuse(params, kubeadm::kubelet_down(&record.launcher).await?.as_slice())?;
    }
    let has_restarted = !Launcher::find(params).is_ok_and(|now| now.pid == record.launcher.pid);

    let mut outcome = if record.reasons.is_empty() {
        refuse(params, record.launcher.other_release().as_slice())?;
        record.write()?;
        Box::pin(after_boot(params, &record)).await?
    } else {
        Box::pin(reboot(params, &mut record)).await?;
        report::rebooted(&params.host, &record, true)
    };
    if has_restarted {
        outcome.warn(format!("etcd on {} was stopped or restarted during the tasks", params.host));
    }
    Ok(outcome)
}

async fn reboot(params: &RebootParams, record: &mut Record) -> Result<(), Failure> {
    refuse(params, &record.launcher.obstacles()?)?;
    lock_and_hand_over(params, LOCK_DURING_SHUTDOWN).await?;

    // With the lock, because the host of another run may be down until then.
    refuse(params, &Box::pin(kubeadm::api_servers_down(params, &record.launcher)).await?)?;
    let second_instances = second::find(params)?;
    refuse(params, &second::obstacles(&second_instances).await?)?;

    record.second_instances = second_instances.into_iter().map(|instance| instance.identity).collect();
    record.phase = Phase::Rebooting;
    record.write()?;

    let supervisor = record.launcher.supervisor();
    supervisor.prepare_shutdown().await?;
    let Err(failure) = systemctl(&["reboot"]) else { return Ok(()) };
    // The shutdown may have ended systemctl itself.
    if !systemctl(&["show", "--property=SystemState"]).is_ok_and(|state| !state.contains("stopping")) {
        return Ok(());
    }

    record.phase = Phase::Patching;
    record.write()?;
    supervisor.start(&supervisor.state()?).await?;
    // For an inhibitor lock, systemd says only that access is denied.
    Err(refused!(RebootUnsafe;
        "{} has not rebooted ({failure}): to see whether a program blocks that, run there: systemd-inhibit --list",
        params.host))
}

/// Also for a host that needs no reboot.
pub(super) async fn after_boot(params: &RebootParams, record: &Record) -> Result<Outcome<RebootReport>, Failure> {
    await_members(params, record).await?;
    if !params.work.tasks_after.is_empty() {
        // The lock has expired if the boot took long, or if an earlier run has rebooted the host.
        lock_and_hand_over(params, LOCK_DURING_TASKS).await?;
    }
    Ok(report::rebooted(&params.host, record, false))
}

/// A host is finished only now, so that the next run does not skip one whose API server or last tasks have failed.
pub(super) async fn complete(params: &RebootParams, record: Record) -> Result<Outcome<RebootReport>, Failure> {
    await_members(params, &record).await?;
    if !params.work.tasks_after.is_empty() {
        refuse(params, kubeadm::kubelet_down(&record.launcher).await?.as_slice())?;
    }

    let outcome = unlock(params).await?;
    Record { phase: Phase::Done, ..record }.write()?;
    Ok(outcome)
}

/// Undoes the preparation.
pub(super) async fn abandon(params: &RebootParams, mut record: Record) -> Result<Outcome<RebootReport>, Failure> {
    let outcome = unlock(params).await?;
    unprotect(params, &mut record).await?;

    if record.work.tasks_after.is_empty() {
        Record::delete()?;
    } else {
        // The next run begins here, and does not drain another node while this one is cordoned.
        Record { phase: Phase::Failed, ..record }.write()?;
    }
    Ok(outcome)
}

/// The result has a warning if the cluster does not answer.
pub(super) async fn unlock(params: &RebootParams) -> Result<Outcome<RebootReport>, Failure> {
    let mut outcome = Outcome::default();
    if !reserved::release(&params.session()?, params.purpose()).await {
        outcome.warn(format!("the lock of {} could not be released: other runs wait until it expires", params.host));
    }
    Ok(outcome)
}

fn refuse(params: &RebootParams, obstacles: &[RebootObstacle]) -> Result<(), Failure> {
    obstacles.first().map_or(Ok(()), |obstacle| Err(refusal(&params.host, obstacle).into()))
}

/// Reserves the lock, checks that the cluster can spare the member, and transfers its leadership.
async fn lock_and_hand_over(params: &RebootParams, lasts: Duration) -> Result<(), Failure> {
    let member_id = params.id(&params.session()?).await;
    reserved::reserve(&params.session()?, params.purpose(), Reservation { lasts, member_id }).await?;

    let session = params.session()?;
    guard::check(params, &session).await?.hand_over(&session).await
}

async fn unprotect(params: &RebootParams, record: &mut Record) -> Result<(), Failure> {
    await_package_manager(params).await?;
    drop_ins::remove_for_tasks()?;
    holds::set(&std::mem::take(&mut record.holds), false)
}

/// A reboot in the middle of an upgrade can leave a host that does not boot. That of a killed run goes on.
async fn await_package_manager(params: &RebootParams) -> Result<(), Failure> {
    let busy =
        Wait::timeout(Duration::from_secs(params.reboot_timeout)).until(async || holds::busy(), Vec::is_empty).await;
    if busy.is_empty() {
        return Ok(());
    }
    Err(refused!(RebootUnsafe;
        "{} still changes the packages of {}: run the same command again when it has ended",
        busy.join(", "), params.host))
}

/// A member serves once it answers a linearizable read, so it has caught up. After a boot, its disk or its address may be
/// late, so a start that fails does not end the wait.
async fn await_members(params: &RebootParams, record: &Record) -> Result<(), Failure> {
    let wait = Wait::timeout(Duration::from_secs(params.reboot_timeout));
    wait.until(async || not_serving(params, record).await, nothing_pending).await?.map_or(Ok(()), Err)
}

/// What the run fails with if the host stays as it is now. None if all its members serve.
async fn not_serving(params: &RebootParams, record: &Record) -> Result<Option<Failure>, Failure> {
    let (host, timeout) = (&params.host, params.reboot_timeout);
    let unit = record.launcher.unit.as_deref().unwrap_or(etcd_host::supervisor::USUAL_UNIT);
    if let Err(cause) = Box::pin(async { wait::serving(params, &params.session()?).await }).await {
        return Ok(Some(refused!(MemberNotReady as Timeout, status = Playbook::Status;
            "{host} is up, but its member does not serve within {timeout} s ({cause}): see journalctl -u {unit} there; once it \
             serves, the same command goes on with the remaining hosts; this says what it needs: {status}")));
    }

    for instance in record.second_instances.iter().filter(|_| !params.ignore_second_instances) {
        if let Some(cause) = Box::pin(second::trouble(params, instance)).await? {
            return Ok(Some(refused!(MemberNotReady as Timeout, force = Force::SecondInstance;
                "{host} is up, but {}, a member of another cluster, does not serve within {timeout} s ({cause}): once it \
                 serves, the same command goes on with the remaining hosts; to go on without it: {force}",
                instance.name)));
        }
    }
    Ok(None)
}
