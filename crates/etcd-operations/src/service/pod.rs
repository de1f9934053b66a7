//! Stops and starts a member that is a static pod of kubeadm. Its manifest is never changed.

use super::params::{Params, State};
use super::transient::Transient;
use super::{dead_peers, force_new_cluster, outcome_of, password_reset, restart, wait};
use ansible_protocol::{Context, Diff, ErrorKind, Failure, Fault, Outcome};
use etcd_advice::{Command, Playbook, refused};
use etcd_cluster::connection::Session;
use etcd_cluster::view::{self, ClusterView};
use etcd_cluster::{block_on, hex};
use etcd_host::datadir::{self, DataDir};
use etcd_host::kubernetes::logs::{self, Log};
use etcd_host::kubernetes::{Component, MemberPod, kubelet};
use etcd_host::systemd::Unit;
use etcd_host::{files, programs, startup};
use std::time::Duration;
use tokio::time::Instant;

const POLL: Duration = Duration::from_millis(200);
/// As long as the kubelet would wait for the exit.
const GRACE: Duration = Duration::from_secs(30);

pub(super) fn run(params: &Params, pod: &MemberPod, context: &Context) -> Result<Outcome, Failure> {
    let manifest = pod.path.display();
    match params.state {
        State::Stopped => block_on(Box::pin(stop(params, pod, context))),
        State::Started => block_on(Box::pin(start(params, pod, context))),
        State::ForceNewCluster | State::PasswordReset if kubelet::may_run(pod) && !context.check_mode => {
            Err(refused!(StillRunning; "the kubelet runs {manifest}: stop the member first, with state=stopped"))
        }
        State::ForceNewCluster => force_new_cluster::run(params, &as_unit(params, pod), context),
        State::PasswordReset => password_reset::run(params, &as_unit(params, pod), context),
        State::Restarted | State::Upgraded | State::TakeoverPrepared | State::TakenOver | State::TakeoverSettled => {
            Err(refused!(NotTakenOver; "the member is the static pod {manifest}: change it with kubeadm"))
        }
    }
}

fn as_unit(params: &Params, pod: &MemberPod) -> Unit {
    Unit { name: params.name.clone(), main_pid: pod.pid().unwrap_or_default(), ..Unit::default() }
}

fn outcome(pod: &MemberPod, action: Option<&str>, [before, after]: [&str; 2]) -> Outcome {
    let mut outcome = outcome_of(action);
    outcome.diff.extend(action.map(|_| Diff::of(pod.path.to_string_lossy(), before, after)));
    outcome
}

async fn stop(params: &Params, pod: &MemberPod, context: &Context) -> Result<Outcome, Failure> {
    let outcome = outcome(pod, kubelet::may_run(pod).then_some("stop"), ["running\n", "stopped\n"]);
    let asks = !params.force && pod.pid().is_some();
    if context.check_mode {
        if asks {
            restart::guard(params, &params.session()?).await?;
        }
        return Ok(outcome);
    }
    let _turn = if asks { Some(restart::prepare_stop(params).await?) } else { None };
    // Only containerd provides them once the pod is down. A step that needs them reports a failure.
    let _ = programs::provided_etcd(&params.binary);
    if let Some(pid) = pod.pid() {
        dead_peers::disconnect(pid);
    }
    kubelet::stop(&[pod], if params.kill { Duration::ZERO } else { GRACE })?;
    Ok(outcome)
}

async fn start(params: &Params, pod: &MemberPod, context: &Context) -> Result<Outcome, Failure> {
    let is_down =
        kubelet::is_down(pod) || context.check_mode && params.predicted.iter().any(super::predicted::Written::stops);
    let mut outcome = outcome(pod, is_down.then_some("start"), ["stopped\n", "running\n"]);
    if context.check_mode {
        return Ok(outcome);
    }
    if datadir::observe(&params.data_dir, params.wal_dir.as_deref()) == DataDir::Absent {
        join(params, pod).await?;
    }
    let earlier = logs::of(Component::Etcd).into_iter().next().filter(|_| is_down);
    kubelet::start(&[pod])?;
    if !params.wait {
        return Ok(outcome);
    }
    let (view, id) = until_serving(params, pod, earlier.as_ref()).await?;
    outcome.changed |= datadir::is_marked_force_new_cluster(&params.data_dir);
    datadir::unmark_force_new_cluster(&params.data_dir)
        .map_err(|error| Failure::io(format!("unmark {}", params.data_dir.display()), error))?;
    Ok(outcome
        .with("member", view.member_facts(id))
        .with("is_leader", view.leader == Some(id))
        .with("cluster_id", hex(view.id)))
}

/// Gives the member its data, in one run outside of the pod. The manifest lists the members of the day on which the node joined: with
/// those, etcd would fail, or create an empty cluster. Once it has data, it ignores them.
async fn join(params: &Params, pod: &MemberPod) -> Result<(), Failure> {
    let data_dir = params.data_dir.display();
    let Some(members) = params.initial_cluster.as_deref().filter(|_| !kubelet::may_run(pod)) else {
        return Err(refused!(DataLost, recover = Playbook::Recover;
            "{data_dir} has no data, and the pod could create an empty cluster: {recover}"));
    };
    let etcd = programs::provided_etcd(&params.binary)?
        .ok_or_else(|| Failure::new(Fault::Io, format!("{} is not installed: install it", params.binary)))?;
    files::create_directories(&params.data_dir, 0o700).map_err(|error| files::unwritten(&params.data_dir, error))?;
    let mut member = Transient::start(params, &etcd, "join", |config, _| {
        config.insert("initial-cluster".into(), members.into());
        config.insert("initial-cluster-state".into(), "existing".into());
    })?;
    let session = Session::new(&member.connection(params))?;
    // It answers once it has applied its own announcement, and so all that came before.
    let answered = member.retry(&session, POLL, async || view::status(&session.connect_any().await?).await).await;
    answered.map(drop).map_err(|failure| {
        let (recover, longer) = (Playbook::Recover, Command::wait_longer());
        let msg =
            format!("the member has not got its data ({failure}): run {recover} again; for a large database: {longer}");
        Failure { msg, ..failure }
    })
}

/// `earlier` is the log of a container that had ended before.
async fn until_serving(params: &Params, pod: &MemberPod, earlier: Option<&Log>) -> Result<(ClusterView, u64), Failure> {
    let (mut session, mut poll) = (params.session()?, etcd_cluster::polling(POLL));
    let mut previous = None;
    loop {
        poll.tick().await;
        let failure = match Box::pin(wait::serving(params, &session)).await {
            Err(failure) if failure.kind != ErrorKind::Auth => failure,
            result => return result,
        };
        let log = logs::of(Component::Etcd).into_iter().next().filter(|log| Some(log) != earlier);
        // In this order: the file exists before the process does, and its last lines arrive after the exit.
        if let Some(log) = log.as_ref().filter(|log| !log.end().is_empty() && pod.pid().is_none()) {
            poll.reset();
            poll.tick().await;
            return Err(explained(Failure::new(Fault::Io, "the pod of etcd does not stay up"), log, false));
        }
        if Instant::now() >= session.deadline() {
            // The deadline may have interrupted the last attempt.
            return Err(too_late(pod, &previous.unwrap_or(failure), log.as_ref()));
        }
        if view::wants_new_login(&failure.msg) {
            session = session.afresh();
        }
        previous = Some(failure);
    }
}

fn too_late(pod: &MemberPod, cause: &Failure, log: Option<&Log>) -> Failure {
    let late = Failure::new(Fault::Timeout, format!("the pod of etcd runs, but does not serve in time: {cause}"));
    match log {
        Some(log) => explained(late, log, true),
        None if pod.pid().is_some() => wait::tried(late, false, false),
        None => {
            let msg = format!("the kubelet has not started {} in time: see journalctl -u kubelet", pod.path.display());
            wait::tried(Failure::new(Fault::Timeout, msg), false, false)
        }
    }
}

fn explained(failure: Failure, log: &Log, runs: bool) -> Failure {
    let lines = log.end();
    let complaint = startup::complaint(&lines).unwrap_or_default();
    let msg = format!("{failure}; its log says: {complaint}; see {}", log.0.display());
    let is_loading = runs && startup::loading("start", &lines).is_some();
    wait::tried(Failure { msg, ..failure }, startup::is_damaged(&lines), is_loading)
}
