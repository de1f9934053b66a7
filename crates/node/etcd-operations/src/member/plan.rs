//! The steps from the current state to the desired one.

use crate::member::params::{Desired, State};
use etcd_cluster::guard;
use etcd_cluster::membership::{Roster, address};
use etcd_cluster::view::{ClusterView, Health, MemberView};
use etcd_errors::{Command, Failure, Playbook, refused};
use etcd_facts::hex;
use itertools::Itertools;

/// The next step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    /// Nothing: the member is in the desired state.
    Done,
    /// Add the member as a learner.
    Announce,
    /// Add it as a voter, because it cannot be a learner.
    AnnounceVoter,
    /// Change its peer URLs.
    Update(u64),
    /// Wait until another task has started it.
    AwaitStart(u64),
    /// Wait until it serves.
    AwaitServing(u64),
    /// Promote the learner.
    Promote(u64),
    /// Transfer its leadership to another member.
    MoveLeadership(u64),
    /// Remove it from the member list.
    Remove(u64),
}

impl Step {
    /// The action in the result; none for waiting.
    pub(crate) fn action(self) -> Option<&'static str> {
        match self {
            Self::Announce | Self::AnnounceVoter => Some("announced"),
            Self::Update(_) => Some("updated"),
            Self::Promote(_) => Some("promoted"),
            Self::MoveLeadership(_) => Some("leadership_moved"),
            Self::Remove(_) => Some("removed"),
            Self::Done | Self::AwaitStart(_) | Self::AwaitServing(_) => None,
        }
    }
}

/// Finds the member of the options in the member list.
///
/// # Errors
///
/// Kind `conflict` if several members match, or if name, peer URLs and ID belong to different members.
pub(crate) fn target<'a>(view: &'a ClusterView, desired: &Desired) -> Result<Option<&'a MemberView>, Failure> {
    let named = |member: &MemberView| !member.name.is_empty() && Some(&member.name) == desired.name.as_ref();
    let shares = |member: &MemberView| address::share_url(&member.peer_urls, &desired.peer_urls);
    if let Some(id) = desired.id {
        let Some(member) = view.member(id) else { return Ok(None) };
        if let Some(name) = desired.name.as_ref().filter(|name| !member.name.is_empty() && **name != member.name) {
            return Err(refused!(MemberMismatch;
                "ID {} belongs to {}, not to {name}: correct id or name", hex(id), member.label()));
        }
        return Ok(Some(member));
    }
    let found: Vec<&MemberView> = view.members.iter().filter(|member| named(member) || shares(member)).collect();
    let [member] = found.as_slice() else {
        if found.is_empty() {
            return Ok(None);
        }
        let labels =
            found.iter().map(|member| format!("{} at {}", member.label(), member.peer_urls.join(","))).join(" and ");
        return Err(refused!(MemberMismatch;
            "{} matches several members, {labels}: set id, or remove the wrong ones",
            desired.label()));
    };
    if let Some(name) = desired.name.as_ref().filter(|_| !named(member) && !member.name.is_empty()) {
        let peer = etcd_cluster::membership::Peer::from(*member);
        return Err(refused!(MemberMismatch, remove = Command::remove_member(peer.address());
            "the peer URL {} belongs to {}, not to {name}: correct name or peer_urls, or remove that member first: \
             {remove}", member.peer_urls.join(","), member.label()));
    }
    let elsewhere = !desired.peer_urls.is_empty() && !shares(member);
    if elsewhere && desired.state == State::Announced && member.health != Health::Unstarted {
        return Err(refused!(NameTaken, remove = Playbook::Remove.run().set("etcd_rm_members", [hex(member.id)]);
            "{} is at {}, not at {}, and has data there, so another host cannot replace it; if it is lost, remove it \
             first: {remove}", member.label(), member.peer_urls.join(","), desired.peer_urls.join(",")));
    }
    if elsewhere && (member.health.is_healthy() || desired.state == State::Absent) {
        return Err(refused!(MemberMismatch;
            "{} is at {}, not at {}: use another name, correct peer_urls, or set id if this is the right member",
            member.label(), member.peer_urls.join(","), desired.peer_urls.join(",")));
    }
    Ok(Some(member))
}

/// The next step from the current state to the desired one. Pure. After each step, the caller reads the state again.
///
/// # Errors
///
/// Returns why the step is refused, or why the member cannot be identified.
pub(crate) fn next(view: &ClusterView, desired: &Desired) -> Result<Step, Failure> {
    let roster = Roster::from(view);
    let target = target(view, desired)?;
    match (desired.state, target) {
        (State::Absent | State::Withdrawn, None) => Ok(Step::Done),
        (State::Withdrawn, Some(member)) => {
            let is_new = member.is_learner || (joins_as_voter(view, desired) && roster.remove(member.id).is_ok());
            let waiting = is_new && member.health == Health::Unstarted;
            Ok(if waiting { Step::Remove(member.id) } else { Step::Done })
        }
        (State::Absent, Some(member)) => {
            if desired.force {
                roster.remove_forced(member.id)?;
            } else {
                roster.remove(member.id)?;
            }
            let leads = view.leader == Some(member.id) && guard::successor(view, member.id).is_some();
            Ok(if leads { Step::MoveLeadership(member.id) } else { Step::Remove(member.id) })
        }
        (_, None) => {
            if let Some(id) = desired.id {
                return Err(refused!(NoSuchMember;
                    "cluster {} has no member {}: etcd assigns new IDs, so omit id", hex(view.id), hex(id)));
            }
            if desired.peer_urls.is_empty() {
                let msg = format!("{} is not a member yet: set peer_urls to add it", desired.label());
                return Err(Failure::invalid_option(msg));
            }
            let learns = !joins_as_voter(view, desired);
            roster
                .add(learns, desired.max_learners)
                .map_err(|refusal| refusal.context(format!("cannot add {}", desired.label())))?;
            Ok(if learns { Step::Announce } else { Step::AnnounceVoter })
        }
        (_, Some(member)) if !is_at(member, desired) => {
            roster.update(member.id)?;
            Ok(Step::Update(member.id))
        }
        (State::Announced, Some(_)) => Ok(Step::Done),
        (State::Present, Some(member)) => start_and_promote(&roster, member, desired),
    }
}

/// Whether learners that are never promoted take all places. A single voter would lose its quorum to a second one that has not started.
fn joins_as_voter(view: &ClusterView, desired: &Desired) -> bool {
    let stands =
        |member: &&MemberView| member.is_learner && address::share_url(&member.peer_urls, &desired.standing_learners);
    !desired.learner && view.voters().count() > 1 && view.members.iter().filter(stands).count() >= desired.max_learners
}

fn start_and_promote(roster: &Roster, member: &MemberView, desired: &Desired) -> Result<Step, Failure> {
    let stays = member.is_voter() || desired.learner;
    match member.health {
        Health::Unstarted => Ok(Step::AwaitStart(member.id)),
        _ if stays => Ok(Step::Done),
        // The leader could promote it if it is in sync, but a voter that does not serve is useless.
        Health::Unhealthy(..) => Ok(Step::AwaitServing(member.id)),
        Health::Healthy => roster.promote(member.id).map(|()| Step::Promote(member.id)),
    }
}

fn is_at(member: &MemberView, desired: &Desired) -> bool {
    desired.peer_urls.is_empty() || address::same_urls(&member.peer_urls, &desired.peer_urls)
}

/// The cluster after the step, if it succeeds.
pub(crate) fn after(mut view: ClusterView, step: Step, desired: &Desired) -> ClusterView {
    let mut change = |id: u64, change: &dyn Fn(&mut MemberView)| {
        view.members.iter_mut().filter(|member| member.id == id).for_each(change);
    };
    match step {
        Step::Done => {}
        Step::Announce | Step::AnnounceVoter => view.members.push(MemberView {
            peer_urls: desired.peer_urls.clone(),
            is_learner: step == Step::Announce,
            ..MemberView::default()
        }),
        Step::Update(id) => change(id, &|member| member.peer_urls.clone_from(&desired.peer_urls)),
        Step::AwaitStart(id) | Step::AwaitServing(id) => change(id, &|member| {
            member.health = Health::Healthy;
            if let (true, Some(name)) = (member.name.is_empty(), &desired.name) {
                member.name.clone_from(name);
            }
        }),
        Step::Promote(id) => change(id, &|member| member.is_learner = false),
        Step::MoveLeadership(id) => view.leader = guard::successor(&view, id),
        Step::Remove(id) => view.members.retain(|member| member.id != id),
    }
    view
}

/// All steps, and the cluster after them.
///
/// # Errors
///
/// Returns why a step is refused.
pub(crate) fn predict(view: &ClusterView, desired: &Desired) -> Result<(Vec<Step>, ClusterView), Failure> {
    let (mut steps, mut view) = (Vec::new(), view.clone());
    loop {
        let step = next(&view, desired)?;
        if step == Step::Done {
            return Ok((steps, view));
        }
        view = after(view, step, desired);
        steps.push(step);
    }
}
