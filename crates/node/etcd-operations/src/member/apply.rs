//! Applies the steps. The cluster is read again before each one, so a step that another run has completed, or whose
//! answer was lost, is recognized as completed.

use crate::member::calls::{self, MembershipAnswer};
use crate::member::params::Desired;
use crate::member::plan::{self, Step};
use crate::member::rejection::Rejection;
use etcd_cluster::client::MemberClient;
use etcd_cluster::connection::Session;
use etcd_cluster::downgrade;
use etcd_cluster::leader::{self, ViewWithLeader};
use etcd_cluster::view::{self, ClusterView, Health, MemberView};
use etcd_errors::{Failure, Fault, Obstacle, Setting};
use itertools::Itertools;
use std::time::Duration;
use tokio::time::Instant;

/// The interval between checks while waiting.
const POLL: Duration = Duration::from_millis(100);

/// The time that is reserved for undoing a failed step.
const RESERVE: Duration = Duration::from_secs(5);

/// How long to wait for an answer. The leader drops a change that is proposed while another one is in progress, and
/// never answers the request.
const ANSWER: Duration = Duration::from_secs(5);

/// Applies steps until the desired state is reached.
pub(crate) struct Convergence<'a> {
    session: &'a Session,
    /// The session with an earlier deadline, which leaves the reserve.
    waiting: Session,
    desired: &'a Desired,
    started: Instant,
    /// The completed changes.
    pub(crate) actions: Vec<&'static str>,
}

/// Why a step is not completed yet.
enum Delay {
    /// It depends on other tasks, or on time.
    Awaited,
    /// etcd refused it, maybe only for now.
    Refused(Rejection, String),
    /// The answer was lost, so it may have succeeded.
    Lost(Failure),
}

impl<'a> Convergence<'a> {
    pub(crate) fn new(session: &'a Session, desired: &'a Desired) -> Self {
        let started = Instant::now();
        let time = session.deadline().saturating_duration_since(started);
        let patience = session.deadline() - RESERVE.min(time / 4);
        Self { session, waiting: session.with_deadline(patience), desired, started, actions: Vec::new() }
    }

    /// Applies steps until the desired state is reached, and returns the cluster.
    ///
    /// # Errors
    ///
    /// Returns why a step failed or was refused, or what was missing at the deadline.
    pub(crate) async fn converge(&mut self, mut led: ViewWithLeader) -> Result<ClusterView, Failure> {
        let mut last: Option<(Step, Delay)> = None;
        loop {
            let step = plan::next(&led.view, self.desired)?;
            if let Some((lost, Delay::Lost(_))) = &last
                && *lost != step
            {
                self.actions.extend(lost.action());
            }
            let client = led.client.as_ref().ok_or_else(|| leaderless(&led.view))?;
            if step == Step::Done {
                return Ok(led.view);
            }
            match Box::pin(self.apply_step(&led, client, step)).await? {
                Ok(()) => {
                    self.actions.extend(step.action());
                    if let Some(view) = Box::pin(self.confirm_removal(&led.view, client, step)).await {
                        return Ok(view);
                    }
                    last = None;
                }
                Err(trouble) => {
                    if let (Delay::Refused(rejection, endpoint), Some((before, Delay::Refused(again, _)))) =
                        (&trouble, &last)
                        && (step, rejection) == (*before, again)
                        && !is_temporary(step, *rejection)
                    {
                        return Err(rejection.explain(&what(&led.view, step, self.desired), endpoint));
                    }
                    if Instant::now() >= self.waiting.deadline() {
                        return Err(Box::pin(self.give_up(&led.view, step, trouble)).await);
                    }
                    last = Some((step, trouble));
                    tokio::time::sleep(POLL).await;
                }
            }
            let found = Box::pin(leader::find(&self.waiting)).await;
            // If the deadline interrupted this check, the last problem is a better explanation.
            if Instant::now() >= self.waiting.deadline()
                && !found.as_ref().is_ok_and(|led| led.client.is_some())
                && let Some((step, trouble)) = last.take()
            {
                return Err(Box::pin(self.give_up(&led.view, step, trouble)).await);
            }
            led = found?;
        }
    }

    async fn apply_step(
        &self,
        led: &ViewWithLeader,
        client: &MemberClient,
        step: Step,
    ) -> Result<Result<(), Delay>, Failure> {
        let what = what(&led.view, step, self.desired);
        let urls = &self.desired.peer_urls;
        let client = &client.with_deadline(self.waiting.deadline().min(Instant::now() + ANSWER));
        let answer: MembershipAnswer = match step {
            Step::Done | Step::AwaitStart(_) => return Ok(Err(Delay::Awaited)),
            Step::AwaitServing(id) => {
                if led.view.member(id).is_some_and(wants_new_login) {
                    client.log_in().await?;
                }
                return Ok(Err(Delay::Awaited));
            }
            Step::Announce | Step::AnnounceVoter => {
                // During a downgrade, etcd only lets members with the older release join.
                downgrade::cancel(client).await?;
                calls::add(client, &what, urls, step == Step::Announce).await
            }
            Step::Update(id) => calls::update(client, &what, id, urls).await,
            Step::Promote(id) => calls::promote(client, &what, id).await,
            Step::MoveLeadership(id) => leader::hand_over(self.session, &led.view, id).await.map(|_| Ok(())),
            Step::Remove(id) => calls::remove(client, &what, id).await,
        };
        match answer {
            Ok(Ok(())) => Ok(Ok(())),
            Ok(Err(rejection)) => Ok(Err(Delay::Refused(rejection, client.endpoint().to_owned()))),
            // The leader has changed without our request.
            Err(failure) if failure.obstacle == Some(Obstacle::NotLeader) => {
                Ok(Err(Delay::Refused(Rejection::NotLeader, client.endpoint().to_owned())))
            }
            Err(failure) if failure.is_passing() => Ok(Err(Delay::Lost(failure))),
            Err(failure) => Err(failure),
        }
    }

    /// After a removal, returns the new state of the cluster, if the client that removed the member confirms it. The
    /// endpoints may only be those of the removed member, so it could not be read later.
    async fn confirm_removal(&self, view: &ClusterView, client: &MemberClient, step: Step) -> Option<ClusterView> {
        let Step::Remove(id) = step else { return None };
        let listed = leader::list(client).await.ok()?;
        let after = plan::after(view.clone(), step, self.desired);
        let same = listed.len() == after.members.len() && listed.iter().all(|member| member.id != id);
        same.then_some(after)
    }

    /// At the deadline, removes a learner that has never started, and returns what was missing.
    async fn give_up(&mut self, view: &ClusterView, step: Step, trouble: Delay) -> Failure {
        let seconds = self.started.elapsed().as_secs();
        match (step, trouble) {
            (Step::AwaitStart(id), _) => self.not_started(view, id, seconds).await,
            (Step::Promote(id), Delay::Refused(Rejection::NotInSync, _)) => behind(view, id, seconds),
            (_, Delay::Refused(rejection, endpoint)) => {
                rejection.explain(&what(view, step, self.desired), &endpoint).context(format!("after {seconds} s"))
            }
            (_, Delay::Lost(failure)) => failure,
            (Step::AwaitServing(id), Delay::Awaited) => not_serving(view, id, seconds),
            (_, Delay::Awaited) => {
                let msg = format!("{} did not reach the requested state within {seconds} s", self.desired.label());
                Failure::new(Fault::Timeout, msg)
            }
        }
    }

    /// The failure for a member that has never started. A learner is removed, unless it has started in the meantime.
    async fn not_started(&mut self, view: &ClusterView, id: u64, seconds: u64) -> Failure {
        let late = format!("{} has not started within {seconds} s", view.label(id));
        if !view.member(id).is_some_and(|member| member.is_learner) {
            let msg = format!("voter {late}, but counts towards the quorum; start etcd there, then run it again");
            return Failure::new(Fault::Timeout, msg);
        }

        let out = async {
            let led = Box::pin(leader::find(self.session)).await?;
            let client = led.client.as_ref().ok_or_else(|| leaderless(&led.view))?;
            if plan::next(&led.view, self.desired)? != Step::AwaitStart(id) {
                return Ok(false);
            }
            let what = what(&led.view, Step::Remove(id), self.desired);
            calls::remove(client, &what, id).await?.map_err(|rejection| rejection.explain(&what, client.endpoint()))?;
            Ok(true)
        };
        let rest = match out.await {
            Ok(true) => {
                self.actions.push("removed");
                "it was removed from the member list again; find out why etcd does not start there, then run it again"
                    .to_owned()
            }
            Ok(false) => "it has just started; run it again to continue".to_owned(),
            Err(Failure { msg, .. }) => format!("it could not be removed from the member list again: {msg}"),
        };
        Failure::new(Fault::Timeout, format!("learner {late}; {rest}"))
    }
}

/// Whether a retry may succeed after a rejection.
fn is_temporary(step: Step, rejection: Rejection) -> bool {
    match rejection {
        // etcd counts peers as connected only after a while, and learners catch up.
        Rejection::Unhealthy | Rejection::NotInSync | Rejection::NotLeader => true,
        // An ID is a hash of the peer URLs and the current second, and a removed one cannot be used again.
        Rejection::NotFound | Rejection::IdExists => matches!(step, Step::Announce | Step::AnnounceVoter),
        Rejection::TooManyLearners | Rejection::NotLearner | Rejection::NotEnoughStarted | Rejection::PeerUrlExists => {
            false
        }
    }
}

fn wants_new_login(learner: &MemberView) -> bool {
    matches!(&learner.health, Health::Unhealthy(_, trouble) if view::wants_new_login(trouble))
}

fn what(view: &ClusterView, step: Step, desired: &Desired) -> String {
    match step {
        Step::Announce => format!("add {} as a learner", desired.label()),
        Step::AnnounceVoter => format!("add {} as a voter", desired.label()),
        Step::Update(id) => format!("change the peer URLs of {}", view.label(id)),
        Step::Promote(id) => format!("promote {}", view.label(id)),
        Step::MoveLeadership(id) => format!("move leadership away from {}", view.label(id)),
        Step::Remove(id) => format!("remove {}", view.label(id)),
        Step::AwaitStart(id) | Step::AwaitServing(id) => format!("wait for {}", view.label(id)),
        Step::Done => format!("find {}", desired.label()),
    }
}

/// The failure for a cluster without a leader, whose member list may be outdated.
pub(crate) fn leaderless(view: &ClusterView) -> Failure {
    let roster = etcd_cluster::membership::Roster::from(view);
    let down = roster.voters().filter(|peer| !peer.serves()).map(etcd_cluster::membership::Peer::trouble).join("; ");
    let msg = format!(
        "cluster {} has no leader, so its member list may be out of date: {down}; bring its members back, then run it again",
        etcd_facts::hex(view.id)
    );
    Failure::new(Fault::NoLeader, msg)
}

pub(crate) fn behind(view: &ClusterView, id: u64, seconds: u64) -> Failure {
    let index = |id: u64| view.member(id).and_then(|member| member.status.as_ref()).map(|status| status.raft_index);
    let shown = |index: Option<u64>| index.map_or_else(|| "unknown".to_owned(), |index| index.to_string());
    let msg = format!(
        "learner {} is not in sync with its leader after {seconds} s: it has log entry {} of {}; it stays a learner and \
         keeps catching up; run it again, with a higher {timeout}",
        view.label(id),
        shown(index(id)),
        shown(view.leader.and_then(index)),
        timeout = Setting::Timeout
    );
    Failure::new(Fault::Timeout, msg)
}

fn not_serving(view: &ClusterView, id: u64, seconds: u64) -> Failure {
    let trouble = view.member(id).map(MemberView::trouble).unwrap_or_default();
    let msg = format!(
        "learner {trouble}, and did not recover within {seconds} s; it stays a learner; bring it back, then run it again"
    );
    Failure::new(Fault::Timeout, msg)
}
