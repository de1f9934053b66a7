//! Waits until the member serves, or explains why it does not.

use super::local::LocalMember;
use super::params::{Desired, ServiceParams};
use super::quorum;
use etcd_cluster::connection::Session;
use etcd_cluster::view::{self, ClusterView, Health};
use etcd_errors::{Command, ErrorKind, Failure, Fault, refused};
use etcd_facts::Tried;
use etcd_host::startup;
use etcd_host::supervisor::{Exit, LogTail, ProcessPhase, SupervisedState, Supervisor};
use etcd_local::space;
use etcd_os::wait::Wait;
use std::time::Duration;
use tokio::time::Instant;

/// The interval between checks.
const POLL: Duration = Duration::from_millis(50);

/// How often to look whether a member has to be restarted, which would otherwise serve after 7 s.
const ANNOUNCEMENT_POLL: Duration = Duration::from_millis(300);

/// Which process to wait for, by [`SupervisedState::run`].
#[derive(Clone, Copy, Debug)]
pub enum AwaitedRun<'a> {
    /// Any process.
    Any,
    /// The one after this. Until it has started, answers may come from the old process, and its exit status does not
    /// matter.
    Replaced(&'a str),
    /// This one, which was already starting, or a later one.
    Earlier(&'a str),
}

/// Why the member does not serve.
#[derive(Debug, derive_more::From)]
pub enum StartFailure {
    /// The process that was already starting has exited. It may have read a configuration that was corrected since.
    EarlierRunEnded(Failure),
    /// The member still loads its data, which must not be interrupted.
    Loading(Failure),
    /// Any other problem.
    #[from]
    Failed(Failure),
}

impl From<StartFailure> for Failure {
    fn from(trouble: StartFailure) -> Self {
        let (StartFailure::EarlierRunEnded(failure) | StartFailure::Loading(failure) | StartFailure::Failed(failure)) =
            trouble;
        failure
    }
}

/// Waits until the member at the session's first endpoint serves. Returns the cluster, and the member's ID.
///
/// # Errors
///
/// Kind `io` as soon as the process has failed, with etcd's own message; `timeout` or the member's own problem at the
/// deadline.
pub async fn until_serving(
    params: &ServiceParams,
    supervisor: &dyn Supervisor,
    session: &Session,
    run: AwaitedRun<'_>,
) -> Result<(ClusterView, u64), StartFailure> {
    let start = Start { params, supervisor, run };
    let wait = Wait::deadline(session.deadline()).every(POLL).sharing_deadline();
    let mut session = session.clone();
    let mut announcement = Announcement { next: Instant::now() + ANNOUNCEMENT_POLL, missing: false, repeated: false };

    let progress = wait.until(
        async || start.progress(&mut session, &mut announcement).await,
        |progress| !matches!(progress, Ok(Progress::Pending(_))),
    );
    match progress.await? {
        Progress::Serving(view, id) => Ok((view, id)),
        Progress::Pending(cause) => Err(start.too_late(&supervisor.state()?, cause)),
    }
}

/// The cluster and the ID of the member, if that serves.
pub(super) async fn serving(local: &LocalMember, session: &Session) -> Result<(ClusterView, u64), Failure> {
    let endpoint = session.first_endpoint();
    let view = ClusterView::observe(session).await?;
    let id = match local.stored_id() {
        Some(id) => id,
        None => view::status(&session.connect(endpoint).await?).await?.0,
    };
    match view.member(id).map(|member| &member.health) {
        Some(Health::Healthy) => Ok((view, id)),
        Some(Health::Unhealthy(kind, reason)) => Err(view::not_serving(*kind, reason)),
        Some(Health::Unstarted) => {
            Err(Failure::new(Fault::NoLeader, format!("{endpoint} has not joined its cluster yet")))
        }
        None => Err(refused!(RemovedMember; "the member on {endpoint} is not in the member list of its cluster")),
    }
}

/// The start that is waited for.
struct Start<'a> {
    params: &'a ServiceParams,
    supervisor: &'a dyn Supervisor,
    run: AwaitedRun<'a>,
}

enum Progress {
    Serving(ClusterView, u64),
    /// It does not serve yet, for this cause.
    Pending(Failure),
}

impl Start<'_> {
    /// Asks the member once. Fails if waiting does not help.
    async fn progress(&self, session: &mut Session, announcement: &mut Announcement) -> Result<Progress, StartFailure> {
        let answer = tokio::select! {
            answer = Box::pin(self.ask(session)) => answer,
            // The member accepts connections and does not answer them yet.
            state = announcement.lost(self.supervisor) => {
                if quorum::is_dispensable(self.params, session).await {
                    self.supervisor.restart(&state, Exit::Clean).await?;
                    announcement.repeated = true;
                }
                Err(Failure::new(Fault::Timeout, "it has not announced itself to its cluster"))
            }
        };
        let cause = match answer {
            Ok((view, id)) => return Ok(Progress::Serving(view, id)),
            Err(failure) if failure.kind == ErrorKind::Auth => return Err(failure.into()),
            Err(failure) => failure,
        };

        if view::wants_new_login(&cause.msg) {
            *session = session.afresh();
        }
        let state = self.supervisor.state()?;
        match self.run {
            _ if !state.has_failed => Ok(Progress::Pending(cause)),
            AwaitedRun::Replaced(before) if state.run == before => Ok(Progress::Pending(cause)),
            AwaitedRun::Earlier(before) if state.run == before => Err(StartFailure::EarlierRunEnded(cause)),
            _ => Err(self.failed(&state).into()),
        }
    }

    async fn ask(&self, session: &Session) -> Result<(ClusterView, u64), Failure> {
        if let AwaitedRun::Replaced(before) = self.run
            && self.supervisor.state()?.run == before
        {
            return Err(Failure::new(Fault::Timeout, "it has not started yet"));
        }
        serving(self.params, session).await
    }

    fn too_late(&self, state: &SupervisedState, cause: Failure) -> StartFailure {
        if state.has_failed {
            return self.failed(state).into();
        }
        let (name, status) = (self.supervisor.name(), &state.status);
        let LogTail { lines, source, .. } = self.supervisor.log(state);

        if let Some(stage) = slow_stage(state.phase, &lines) {
            let msg = format!(
                "{name} is {status}: {stage}, which takes longer than {} s; it continues by itself, and the next run \
                 waits for it again; to wait longer: {}",
                self.params.connection.timeout,
                Command::wait_longer()
            );
            return StartFailure::Loading(tried(
                Failure::new(Fault::Timeout, msg),
                Tried { loading: true, ..Tried::default() },
            ));
        }

        let logged = self.cause(state, &lines);
        let see = if lines.is_empty() { format!("; see {source}") } else { String::new() };
        let msg = format!("{name} is {status} but the member does not serve in time: {}{logged}{see}", cause.msg);
        let kind = if cause.kind == ErrorKind::Unreachable { ErrorKind::Timeout } else { cause.kind };
        tried(Failure { kind, msg, ..cause }, self.shown_by_log(state, &lines)).into()
    }

    fn failed(&self, state: &SupervisedState) -> Failure {
        let (name, status) = (self.supervisor.name(), &state.status);
        let LogTail { lines, source, supervisor } = self.supervisor.log(state);

        let logged = self.cause(state, &lines);
        let msg = format!("{name} does not stay up ({supervisor}: {status}){logged}; see {source}");
        tried(Failure::new(Fault::Io, msg), self.shown_by_log(state, &lines))
    }

    /// Whether the log puts the failure down to the data or to the host.
    fn shown_by_log(&self, state: &SupervisedState, lines: &[String]) -> Tried {
        let host_error = startup::has_host_error(lines, self.advised_host(state).is_some());
        Tried { damaged: startup::is_damaged(lines), host_error, ..Tried::default() }
    }

    /// What the log gives as the cause, and for a full disk, whether the WAL has filled it.
    fn cause(&self, state: &SupervisedState, lines: &[String]) -> String {
        let logged = cause_in_log(lines, self.advised_host(state));
        let wal = space::large_wal(&self.params.data_dir, self.params.wal_dir.as_deref());
        match wal.filter(|_| startup::lacks_space(lines)) {
            Some(wal) => format!("{logged}; {}", wal.explanation()),
            None => logged,
        }
    }

    /// The host, if runs that change its configuration can be advised. A failed takeover puts the old unit back.
    fn advised_host(&self, state: &SupervisedState) -> Option<&str> {
        let is_takeover = matches!(self.params.state, Desired::TakenOver | Desired::TakeoverSettled);
        (state.configurable().is_ok() && !is_takeover).then_some(&self.params.host)
    }
}

/// What is known of the message with which a member announces itself to its cluster.
struct Announcement {
    /// When to look next.
    next: Instant,
    missing: bool,
    /// Whether the member was restarted to send it again, which is done only once.
    repeated: bool,
}

impl Announcement {
    /// Returns once the message is lost. A restarted member sends it again at once, and no client misses it, because it does not answer yet.
    async fn lost(&mut self, supervisor: &dyn Supervisor) -> SupervisedState {
        while !self.repeated {
            tokio::time::sleep_until(self.next).await;
            self.next = Instant::now() + ANNOUNCEMENT_POLL;

            let starting = supervisor.state().ok().filter(|state| state.phase == ProcessPhase::Starting);
            let unannounced = starting.filter(|state| startup::is_unannounced(&supervisor.log(state).lines));
            // Twice, because the message may be on its way.
            if std::mem::replace(&mut self.missing, unannounced.is_some())
                && let Some(state) = unannounced
            {
                return state;
            }
        }
        std::future::pending().await
    }
}

/// What a member without errors is waiting for before it contacts the other members.
fn slow_stage(phase: ProcessPhase, lines: &[String]) -> Option<&'static str> {
    match phase {
        ProcessPhase::Preparing => Some("the commands before etcd's start (ExecStartPre) still run"),
        ProcessPhase::Starting | ProcessPhase::Running if startup::is_loading(lines) => {
            Some("etcd is still loading its data")
        }
        _ => None,
    }
}

/// The failure of a start, with what decides whether the member can be kept.
fn tried(failure: Failure, found: Tried) -> Failure {
    let msg = failure.msg.clone();
    failure.with_fields(Tried { failed: true, msg, ..found })
}

/// The explanation of a known problem, which advises runs for the host; otherwise the most severe message.
fn cause_in_log(lines: &[String], advised_host: Option<&str>) -> String {
    let known = advised_host.and_then(|host| startup::explain(lines, host)).map(|reason| format!("; {reason}"));
    known.or_else(|| Some(format!("; its log says: {}", startup::complaint(lines)?))).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    const REMOVED: &str =
        r#"{"level":"warn","msg":"server error","error":"the member has been permanently removed from the cluster"}"#;
    const ODD: &str = r#"{"level":"fatal","msg":"discovery failed","error":"something new"}"#;

    #[test_case(&[ODD, REMOVED, ODD], "; it was removed from its cluster, and its data is no longer used: "; "a known problem")]
    #[test_case(&[ODD, "{}"], "; its log says: discovery failed: something new"; "an unknown problem")]
    #[test_case(&["started"], "; its log says: started"; "no problem")]
    #[test_case(&[], ""; "no journal")]
    fn known_problems_are_explained_and_others_quoted(lines: &[&str], wanted: &str) {
        let lines: Vec<String> = lines.iter().map(|line| (*line).to_owned()).collect();
        let cause = cause_in_log(&lines, Some("10.0.0.1"));
        assert!(cause.starts_with(wanted) && cause.is_empty() == wanted.is_empty(), "{cause}");
    }

    #[test]
    fn a_takeover_advises_no_run_that_is_refused_before_it() {
        let lines = [r#"{"level":"fatal","msg":"no start","error":"open /k: permission denied"}"#.to_owned()];
        assert!(cause_in_log(&lines, Some("10.0.0.1")).contains("-t etcd_dir"));
        assert_eq!(cause_in_log(&lines, None), "; its log says: no start: open /k: permission denied");
    }

    #[test_case(ProcessPhase::Preparing, true)]
    #[test_case(ProcessPhase::Starting, true)]
    #[test_case(ProcessPhase::Ready, false)]
    #[test_case(ProcessPhase::BetweenRuns, false)]
    fn only_a_start_can_be_slow(phase: ProcessPhase, wanted: bool) {
        assert_eq!(slow_stage(phase, &[r#"{"level":"info","msg":"opened backend db"}"#.to_owned()]).is_some(), wanted);
    }
}
