//! What happens in a host's turn: before the user's tasks, after them, and after the boot.

use super::Params;
use super::launcher::Launcher;
use super::record::{Phase, RESUMABLE, Record, boot_id};
use super::{kubeadm, second};
use crate::service::{exit, restart, wait};
use ansible_protocol::{Failure, Outcome, clock};
use etcd_advice::{Playbook, refused};
use etcd_cluster::polling;
use etcd_cluster::turn::reserved::{self, Reservation};
use etcd_facts::Force;
use etcd_facts::reboot::{Obstacle, Progress};
use etcd_host::kubernetes::Manifests;
use etcd_host::patching::{drop_ins, holds, needs, refusal};
use etcd_host::systemd::systemctl;
use std::time::Duration;
use tokio::time::Instant;

/// How long the turn lasts during the user's tasks. If they take longer, the member still serves, and waits for another turn.
const PATCHING: Duration = Duration::from_secs(15 * 60);
/// The same during the shutdown. Then other runs see that the member is down, and may have to repair it.
const SHUTDOWN: Duration = Duration::from_secs(5 * 60);
const POLL: Duration = Duration::from_millis(250);

fn outcome(host: &str, reasons: &[String], check_mode: bool) -> Outcome {
    let summary = match (reasons.join(", and ").as_str(), check_mode) {
        ("", false) => match needs::all().first() {
            Some(need) => format!("{host} has not rebooted, although {need}"),
            None => format!("{host} has not rebooted, and does not need to"),
        },
        ("", true) => format!("{host} would not reboot as it is now"),
        (why, false) => format!("{host} has rebooted, because {why}"),
        (why, true) => format!("{host} would reboot, because {why}"),
    };
    result(reasons, &summary)
}

/// For a host that an interrupted run has rebooted.
fn resumed(host: &str) -> Outcome {
    result(&[], &format!("{host} has rebooted in an earlier run, so it does not reboot again"))
}

fn result(reasons: &[String], summary: &str) -> Outcome {
    Outcome::new(!reasons.is_empty())
        .with("reasons", reasons)
        .with("summary", summary)
        .with("control_plane", !Manifests::read().control_plane().is_empty())
}

pub(super) fn predict(params: &Params, record: Option<&Record>) -> Result<Outcome, Failure> {
    Ok(match record.map(|record| record.progress(&params.work)).transpose()?.flatten() {
        Some(Progress::Returned) => resumed(&params.host),
        _ => outcome(&params.host, &params.reasons(), true),
    })
}

pub(super) async fn prepare(params: &Params, check_mode: bool) -> Result<Outcome, Failure> {
    if !check_mode {
        until_packages_rest(params).await?;
    }
    let earlier = Record::read()?;
    let inspection = Box::pin(super::inspect(params, earlier.as_ref())).await?;
    refuse(params, &inspection.obstacles)?;
    let has_returned = inspection.progress == Some(Progress::Returned);
    // Its own turn and holds do not outlast the run, but it ends those of an interrupted one.
    let outcome = Outcome::new(inspection.progress == Some(Progress::Begun))
        .with("tasks", if has_returned { "" } else { &params.work.tasks })
        .with("tasks_after", &params.work.tasks_after);
    if check_mode {
        let member = params.restart(None);
        return restart::guard(&member, &member.session()?).await.map(|_| outcome);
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
    step_aside(params, PATCHING).await?;
    if patches {
        holds::set(&record.holds, true)?;
        drop_ins::write_for_tasks(&record.launcher.executable, record.at + RESUMABLE)?;
    }
    Ok(outcome)
}

/// The action plugin calls this again while the result is `pending`, or the host does not answer.
pub(super) async fn reboot(params: &Params, record: Option<Record>) -> Result<Outcome, Failure> {
    let (mut record, mut warnings) = (of_this_run(params, record)?, Vec::new());
    if record.phase == Phase::Patching {
        Box::pin(after_tasks(params, &mut record, &mut warnings)).await?;
    }
    let pending = record.phase == Phase::Rebooting && record.boot == boot_id()?;
    if !pending {
        until_serving(params, &record).await?;
        if !params.work.tasks_after.is_empty() {
            // The turn has ended if the boot took long, or if an earlier run has rebooted the host.
            step_aside(params, PATCHING).await?;
        }
    }
    let outcome = if record.is_resumed { resumed(&params.host) } else { outcome(&params.host, &record.reasons, false) };
    Ok(Outcome { warnings, ..outcome }.with("pending", pending))
}

/// A host is finished only now, so that the next run does not skip one whose API server or last tasks have failed.
pub(super) async fn complete(params: &Params, record: Option<Record>) -> Result<Outcome, Failure> {
    let record = of_this_run(params, record)?;
    until_serving(params, &record).await?;
    if !params.work.tasks_after.is_empty() {
        refuse(params, kubeadm::kubelet_down(&record.launcher).await?.as_slice())?;
    }
    let warnings = Vec::from_iter(end_turn(params).await?);
    Record { phase: Phase::Done, ..record }.write()?;
    Ok(Outcome { warnings, ..Outcome::new(false) })
}

fn of_this_run(params: &Params, record: Option<Record>) -> Result<Record, Failure> {
    record.filter(|record| record.run == params.controller.run).ok_or_else(|| {
        refused!(TurnTaken;
            "this run has not prepared the reboot of {}, or another run has taken it over since: let that one finish",
            params.host)
    })
}

/// Begins the reboot, if there is a reason. The cluster and the host may have changed during the tasks.
async fn after_tasks(params: &Params, record: &mut Record, warnings: &mut Vec<String>) -> Result<(), Failure> {
    unprotect(params, record).await?;
    (record.at, record.boot, record.reasons) = (clock::now().as_second(), boot_id()?, params.reasons());
    let closed = etcd_host::access::closed_configuration().into_iter();
    refuse(params, &Vec::from_iter(closed.map(|found| etcd_facts::reboot::Obstacle::Closed(found.path))))?;
    if !Launcher::find(params).is_ok_and(|now| now.pid == record.launcher.pid) {
        warnings.push(format!("etcd on {} was stopped or restarted during the tasks", params.host));
    }
    if !params.work.is_empty() {
        refuse(params, kubeadm::kubelet_down(&record.launcher).await?.as_slice())?;
    }
    if record.reasons.is_empty() {
        refuse(params, record.launcher.other_release().as_slice())?;
        return record.write();
    }
    refuse(params, &record.launcher.obstacles()?)?;
    step_aside(params, SHUTDOWN).await?;
    // Within the turn, because the host of another run may be down until then.
    refuse(params, &Box::pin(kubeadm::api_servers_down(params, &record.launcher)).await?)?;
    let second_instances = second::find(params)?;
    refuse(params, &second::obstacles(&second_instances).await?)?;
    record.second_instances = second_instances.into_iter().map(|instance| instance.identity).collect();
    record.phase = Phase::Rebooting;
    record.write()?;
    let unit = record.launcher.unit.clone().filter(|_| !record.launcher.is_pod());
    if let Some(unit) = &unit {
        exit::before_stop(unit).await?;
    }
    let Err(failure) = systemctl(&["reboot"]) else { return Ok(()) };
    // The shutdown may have ended systemctl itself.
    if !systemctl(&["show", "--property=SystemState"]).is_ok_and(|state| !state.contains("stopping")) {
        return Ok(());
    }
    record.phase = Phase::Patching;
    record.write()?;
    unit.map(|unit| systemctl(&["start", "--no-block", &unit])).transpose()?;
    // For an inhibitor lock, systemd says only that access is denied.
    Err(refused!(RebootUnsafe;
        "{} has not rebooted ({failure}): to see whether a program blocks that, run there: systemd-inhibit --list",
        params.host))
}

/// Undoes the preparation after a failure. While the host shuts down, the turn has to stay. The record of a reboot stays too.
pub(super) async fn release(params: &Params, record: Option<Record>) -> Result<Outcome, Failure> {
    let mut outcome = Outcome::new(false);
    let Some(mut record) = record.filter(|record| record.run == params.controller.run) else { return Ok(outcome) };
    match record.phase {
        Phase::Patching => {
            outcome.warnings.extend(end_turn(params).await?);
            unprotect(params, &mut record).await?;
            // The next run begins here then, and does not drain another node while this one is cordoned.
            if record.work.tasks_after.is_empty() {
                Record::delete()?;
            } else {
                Record { phase: Phase::Failed, ..record }.write()?;
            }
        }
        Phase::Rebooting if record.boot != boot_id()? => outcome.warnings.extend(end_turn(params).await?),
        Phase::Rebooting | Phase::Failed | Phase::Done => {}
    }
    Ok(outcome)
}

fn refuse(params: &Params, obstacles: &[Obstacle]) -> Result<(), Failure> {
    obstacles.first().map_or(Ok(()), |obstacle| Err(refusal(&params.host, obstacle).into()))
}

/// Takes the turn, checks that the cluster can spare the member, and moves the leadership away.
async fn step_aside(params: &Params, lasts: Duration) -> Result<(), Failure> {
    let member = params.restart(None);
    let member_id = restart::member_id(&member, &member.session()?).await;
    reserved::reserve(&member.session()?, params.purpose(), Reservation { lasts, member_id }).await?;
    let session = member.session()?;
    restart::hand_over(&session, &restart::guard(&member, &session).await?).await
}

/// Returns a warning if the cluster does not answer.
async fn end_turn(params: &Params) -> Result<Option<String>, Failure> {
    let is_over = reserved::release(&params.restart(None).session()?, params.purpose()).await;
    Ok((!is_over)
        .then(|| format!("the turn of {} could not be given back: other runs wait until it expires", params.host)))
}

async fn unprotect(params: &Params, record: &mut Record) -> Result<(), Failure> {
    until_packages_rest(params).await?;
    drop_ins::remove_for_tasks()?;
    holds::set(&std::mem::take(&mut record.holds), false)
}

/// A reboot in the middle of an upgrade can leave a host that does not boot. That of a killed run goes on.
async fn until_packages_rest(params: &Params) -> Result<(), Failure> {
    let (until, mut poll) = (Instant::now() + Duration::from_secs(params.reboot_timeout), polling(POLL));
    loop {
        let (now, busy) = (poll.tick().await, holds::busy());
        if busy.is_empty() {
            return Ok(());
        } else if now >= until {
            return Err(
                refused!(RebootUnsafe; "{} still changes the packages of {}: run the same command again when it has ended", busy.join(", "), params.host),
            );
        }
    }
}

/// A member serves once it answers a linearizable read, so it has caught up. After a boot, its disk or its address may be
/// late, and a first start may fail.
async fn until_serving(params: &Params, record: &Record) -> Result<(), Failure> {
    let (until, mut poll) = (Instant::now() + Duration::from_secs(params.reboot_timeout), polling(POLL));
    loop {
        poll.tick().await;
        let Some(failure) = Box::pin(not_serving(params, record)).await? else { return Ok(()) };
        if Instant::now() >= until {
            return Err(failure);
        }
    }
}

/// What the run fails with if the host stays as it is now. None if all its members serve.
async fn not_serving(params: &Params, record: &Record) -> Result<Option<Failure>, Failure> {
    let (host, timeout) = (&params.host, params.reboot_timeout);
    let member = params.restart(record.launcher.unit.as_deref());
    if let Err(cause) = Box::pin(async { wait::serving(&member, &member.session()?).await }).await {
        return Ok(Some(refused!(MemberNotReady as Timeout, status = Playbook::Status;
            "{host} is up, but its member does not serve within {timeout} s ({cause}): see journalctl -u {} there; once it \
             serves, the same command goes on with the remaining hosts; this says what it needs: {status}",
            member.name)));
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
