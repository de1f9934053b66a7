//! Waits until the member serves, or explains why it does not.

use crate::service::{Params, State, own_id, start};
use ansible_protocol::{ErrorKind, Failure, Fault};
use etcd_advice::{Command, refused};
use etcd_cluster::connection::Session;
use etcd_cluster::view::{self, ClusterView, Health};
use etcd_facts::Tried;
use etcd_host::startup;
use etcd_host::systemd::{self, Unit, systemctl};
use std::time::Duration;
use tokio::time::Instant;

/// The interval between checks.
const POLL: Duration = Duration::from_millis(50);

/// How often to look whether a member has to be restarted, which would otherwise serve after 7 s.
const ANNOUNCES: Duration = Duration::from_millis(300);

/// The number of lines to read from the unit's log.
const LINES: usize = 200;

/// Which process of the unit to wait for, by systemd's invocation ID.
#[derive(Clone, Copy, Debug)]
pub enum Run<'a> {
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
pub enum Trouble {
    /// The process that was already starting has exited. It may have read a configuration that was corrected since.
    EarlierRunEnded(Box<Unit>),
    /// The member still loads its data, which must not be interrupted.
    Loading(Failure),
    /// Any other problem.
    #[from]
    Failed(Failure),
}

impl From<Trouble> for Failure {
    fn from(trouble: Trouble) -> Self {
        match trouble {
            Trouble::Loading(failure) | Trouble::Failed(failure) => failure,
            Trouble::EarlierRunEnded(unit) => {
                Self::new(Fault::Io, format!("{} does not stay up (systemd: {})", unit.name, unit.active_state))
            }
        }
    }
}

/// Waits until the member at the session's first endpoint serves. `state` reads the state of the unit, to stop waiting
/// if its process has failed.
///
/// # Errors
///
/// Kind `io` as soon as the process has failed, with etcd's own message; `timeout` or the member's own problem at the
/// deadline.
pub async fn until_serving(
    params: &Params,
    session: &Session,
    run: Run<'_>,
    state: &impl Fn() -> Result<Unit, Failure>,
) -> Result<(ClusterView, u64), Trouble> {
    let mut poll = etcd_cluster::polling(POLL);
    let mut session = session.clone();
    let mut previous: Option<Failure> = None;
    let mut announcement = Announcement { next: Instant::now() + ANNOUNCES, missing: false, repeated: false };
    loop {
        poll.tick().await;
        let found = tokio::select! {
            // In a box, because it is large, and an upgrade waits several times.
            found = Box::pin(attempt(params, &session, run, state)) => found,
            // The member accepts connections and does not answer them yet.
            () = announcement.lost(params, state) => {
                if start::is_dispensable(params, &session).await {
                    systemctl(&["restart", "--no-block", &params.name])?;
                    announcement.repeated = true;
                }
                continue;
            }
        };
        let trouble = match found {
            Ok(found) => return Ok(found),
            // The last attempt may have been interrupted by the deadline, so the previous error is more useful.
            Err(failure) if Instant::now() >= session.deadline() => previous.take().unwrap_or(failure),
            // Waiting does not help against a wrong password.
            Err(failure) if failure.kind == ErrorKind::Auth => return Err(failure.into()),
            Err(failure) => failure,
        };
        let state = state()?;
        let in_time = Instant::now() < session.deadline();
        if has_ended(&state) {
            match run {
                Run::Replaced(before) if state.invocation_id == before && in_time => {}
                Run::Earlier(before) if state.invocation_id == before && in_time => {
                    return Err(Trouble::EarlierRunEnded(Box::new(state)));
                }
                _ => return Err(failed(params, &state).into()),
            }
        }
        if !in_time {
            return Err(too_late(params, &state, trouble));
        }
        if view::wants_new_login(&trouble.msg) {
            session = session.afresh();
        }
        previous = Some(trouble);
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
    async fn lost(&mut self, params: &Params, state: &impl Fn() -> Result<Unit, Failure>) {
        while !self.repeated {
            tokio::time::sleep_until(self.next).await;
            self.next = Instant::now() + ANNOUNCES;
            let starting = state().ok().filter(|unit| unit.sub_state == "start");
            let is_missing = starting.is_some_and(|unit| {
                startup::is_unannounced(&systemd::journal_of_run(&params.name, &unit.invocation_id, LINES))
            });
            // Twice, because the message may be on its way.
            if std::mem::replace(&mut self.missing, is_missing) && is_missing {
                return;
            }
        }
        std::future::pending::<()>().await;
    }
}

/// Whether the unit's process has failed, even if systemd will start it again.
fn has_ended(unit: &Unit) -> bool {
    unit.active_state == "failed" || unit.is_between_runs() || unit.result_failed()
}

async fn attempt(
    params: &Params,
    session: &Session,
    run: Run<'_>,
    state: &impl Fn() -> Result<Unit, Failure>,
) -> Result<(ClusterView, u64), Failure> {
    if let Run::Replaced(before) = run {
        let unit = state()?;
        if unit.invocation_id == before {
            let msg = format!("{} has not started yet, it is {}", params.name, unit.active_state);
            return Err(Failure::new(Fault::Timeout, msg));
        }
    }
    serving(params, session).await
}

/// The cluster and the ID of the member, if that serves.
pub(super) async fn serving(params: &Params, session: &Session) -> Result<(ClusterView, u64), Failure> {
    let endpoint = session.endpoints().first().map(String::as_str).unwrap_or_default();
    let view = ClusterView::observe(session).await?;
    let id = match own_id(params) {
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

fn too_late(params: &Params, unit: &Unit, trouble: Failure) -> Trouble {
    let (name, state) = (&params.name, &unit.active_state);
    let lines = systemd::journal_of_run(name, &unit.invocation_id, LINES);
    if let Some(stage) = startup::loading(&unit.sub_state, &lines) {
        let seconds = params.connection.timeout;
        let msg = format!(
            "{name} is {state}: {stage}, which takes longer than {seconds} s; it continues by itself, and the next run waits for it again; to wait longer: {longer}",
            longer = Command::wait_longer()
        );
        return Trouble::Loading(tried(Failure::new(Fault::Timeout, msg), false, true));
    }
    let cause = format!("{}{}", trouble.msg, cause_in_log(&lines, &params.host, params.state));
    let msg = format!("{name} is {state} but the member does not serve in time: {cause}");
    let kind = if trouble.kind == ErrorKind::Unreachable { ErrorKind::Timeout } else { trouble.kind };
    tried(Failure { kind, msg, ..trouble }, startup::is_damaged(&lines), false).into()
}

fn failed(params: &Params, unit: &Unit) -> Failure {
    let (name, state) = (&params.name, &unit.active_state);
    let lines = systemd::journal_of_run(name, &unit.invocation_id, LINES);
    let cause = cause_in_log(&lines, &params.host, params.state);
    let msg = format!("{name} does not stay up (systemd: {state}){cause}; see journalctl -u {name}");
    tried(Failure::new(Fault::Io, msg), startup::is_damaged(&lines), false)
}

/// The failure of a start, with what decides whether the member can be kept.
pub(super) fn tried(failure: Failure, damaged: bool, loading: bool) -> Failure {
    let msg = failure.msg.clone();
    failure.with_fields(Tried { failed: true, msg, damaged, loading })
}

/// The cause according to the unit's log: an explanation of a known problem, otherwise the most severe message.
fn cause_in_log(lines: &[String], host: &str, state: State) -> String {
    // An explanation advises runs for a member with the collection's unit, and a failed takeover puts the old one back.
    let is_takeover = matches!(state, State::TakenOver | State::TakeoverSettled);
    let known = startup::explain(lines, host).filter(|_| !is_takeover).map(|reason| format!("; {reason}"));
    let quoted = || startup::complaint(lines).map(|said| format!("; its log says: {said}"));
    known.or_else(quoted).unwrap_or_default()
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
        let cause = cause_in_log(&lines, "10.0.0.1", State::Started);
        assert!(cause.starts_with(wanted) && cause.is_empty() == wanted.is_empty(), "{cause}");
    }

    #[test]
    fn a_takeover_advises_no_run_that_is_refused_before_it() {
        let lines = [r#"{"level":"fatal","msg":"no start","error":"open /k: permission denied"}"#.to_owned()];
        assert!(cause_in_log(&lines, "10.0.0.1", State::Started).contains("-t etcd_dir"));
        assert_eq!(
            cause_in_log(&lines, "10.0.0.1", State::TakenOver),
            "; its log says: no start: open /k: permission denied"
        );
    }
}
