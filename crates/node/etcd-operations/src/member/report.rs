//! The member list after a change, and its diff.

use crate::member::params::{Desired, State};
use crate::member::plan::target;
use etcd_cluster::membership::address;
use etcd_cluster::view::{ClusterView, MemberView};
use etcd_facts::{Diff, LiveMember, Outcome, hex};
use std::cmp::Ordering;

/// The cluster after a change of its membership.
#[derive(Debug)]
pub struct MembershipReport {
    /// The requested member; as it was before, if it was removed. One whose addition is only predicted has the ID 0.
    pub member: Option<LiveMember>,
    /// All members.
    pub members: Vec<LiveMember>,
    /// The value of `initial-cluster` for a member that joins.
    pub initial_cluster: String,
    /// The ID of the cluster.
    pub cluster_id: u64,
    /// The changes, in their order.
    pub actions: Vec<&'static str>,
}

/// The report, from the cluster before and after the changes.
pub(crate) fn outcome(
    before: &ClusterView,
    after: &ClusterView,
    desired: &Desired,
    actions: &[&'static str],
) -> Outcome<MembershipReport> {
    let shown = if desired.state == State::Absent { before } else { after };
    let member = target(shown, desired).ok().flatten();
    let report = MembershipReport {
        member: member.map(|member| member.facts(shown.is_corrupt(member.id))),
        members: after.facts().members,
        initial_cluster: initial_cluster(after, desired),
        cluster_id: after.id,
        actions: actions.to_vec(),
    };
    let mut outcome = Outcome::of(!actions.is_empty(), report);
    outcome.diff.push(Diff::of("members", text(before, desired), text(after, desired)));
    if let Some(voter) = member.filter(|member| desired.learner && desired.state != State::Absent && member.is_voter())
    {
        outcome
            .warn(format!("{} is already a voter and stays one: etcd cannot make it a learner again", voter.label()));
    }
    outcome
}

/// `name=url,…` of all members.
pub(crate) fn initial_cluster(view: &ClusterView, desired: &Desired) -> String {
    let pairs = named(view, desired).into_iter();
    let pairs = pairs.flat_map(|(name, member)| member.peer_urls.iter().map(move |url| format!("{name}={url}")));
    pairs.collect::<Vec<_>>().join(",")
}

fn text(view: &ClusterView, desired: &Desired) -> String {
    let line = |(name, member): (String, &MemberView)| {
        let role = if member.is_learner { "learner" } else { "voter" };
        format!("{name} {} {role}\n", member.peer_urls.join(","))
    };
    named(view, desired).into_iter().map(line).collect()
}

/// The members, sorted by unique names. In `initial-cluster`, etcd reads the same name twice as one member with two
/// URLs.
fn named<'a>(view: &'a ClusterView, desired: &Desired) -> Vec<(String, &'a MemberView)> {
    let own = target(view, desired).ok().flatten().map(|member| member.id);
    let mut named: Vec<(String, &MemberView)> = Vec::new();
    let first = view.members.iter().filter(|member| Some(member.id) == own);
    for member in first.chain(view.members.iter().filter(|member| Some(member.id) != own)) {
        let name = name(member, desired, desired.name.as_ref().filter(|_| Some(member.id) == own));
        let taken = named.iter().any(|(other, _)| *other == name);
        named.push((if taken { hex(member.id) } else { name }, member));
    }
    named.sort_by(|(one, a), (other, b)| natural(one, other).then_with(|| a.peer_urls.cmp(&b.peer_urls)));
    named
}

fn name(member: &MemberView, desired: &Desired, own: Option<&String>) -> String {
    if !member.name.is_empty() {
        return member.name.clone();
    }
    let known = desired.names.iter().find(|(url, _)| member.peer_urls.iter().any(|own| address::same_url(own, url)));
    own.or(known.map(|(_, name)| name)).cloned().unwrap_or_else(|| hex(member.id))
}

/// Natural sort order: `etcd-2` before `etcd-10`.
fn natural(one: &str, other: &str) -> Ordering {
    // Equal numbers may have different leading zeros.
    sort_key(one).cmp(sort_key(other)).then_with(|| one.cmp(other))
}

/// Each byte, except that a number counts as one digit, followed by its length and its digits without leading zeros.
fn sort_key(name: &str) -> impl Iterator<Item = (u8, usize, &[u8])> {
    name.as_bytes().chunk_by(|one, next| one.is_ascii_digit() && next.is_ascii_digit()).map(|part| {
        let zeros = part.iter().take_while(|byte| **byte == b'0').count();
        (if part[0].is_ascii_digit() { b'0' } else { part[0] }, part.len() - zeros, &part[zeros..])
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn the_order_does_not_depend_on_the_input(names in proptest::collection::vec("[a-c-]{0,2}[0-9]{0,3}[a-c]?", 1..6)) {
            let mut sorted = names.clone();
            sorted.sort_by(|one, other| natural(one, other));
            let mut reversed: Vec<String> = names.into_iter().rev().collect();
            reversed.sort_by(|one, other| natural(one, other));
            prop_assert_eq!(&sorted, &reversed);
            for (place, one) in sorted.iter().enumerate() {
                prop_assert!(sorted[place..].iter().all(|other| natural(one, other).is_le()));
            }
        }

        #[test]
        fn numbers_are_sorted_by_value(one: u32, other: u32) {
            prop_assert_eq!(natural(&format!("etcd-{one}"), &format!("etcd-{other}")), one.cmp(&other));
        }
    }
}
