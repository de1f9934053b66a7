//! Rules that protect the quorum. They are pure functions of a [`ClusterView`].

use crate::view::{ClusterView, MemberView};
use etcd_errors::{Playbook, Refusal, refusal};
use itertools::Itertools;

/// The quorum of a cluster with this number of voters.
#[must_use]
pub fn quorum(voters: usize) -> usize {
    voters / 2 + 1
}

/// The voters that do not serve, except this member.
#[must_use]
pub fn other_voters_down(view: &ClusterView, id: u64) -> Vec<&MemberView> {
    view.voters().filter(|member| member.id != id && !member.health.is_healthy()).collect()
}

/// Checks whether this member may restart. All other voters must serve: if one is down, a restart would leave no spare
/// member, and a cluster of three would lose its quorum. While the members' data differs, none may restart, because
/// comparing it needs all of them.
///
/// # Errors
///
/// Fails with kind `quorum_risk`. The message names the alarm, or each member that is down and why.
pub fn may_restart(view: &ClusterView, id: u64) -> Result<(), Refusal> {
    let who = view.label(id);
    if let Some(alarm) = view.corruption() {
        return Err(refusal!(RestartUnsafe, "", recover = Playbook::Recover;
            "member {who} is not restarted: {alarm}; run {recover} first, which finds out whose data is right, then \
             run the same command again"));
    }
    let down = other_voters_down(view, id);
    if down.is_empty() {
        return Ok(());
    }
    let reasons = down.iter().map(|member| member.trouble()).join("; ");
    let voters = view.voters().count();
    let them = if down.len() == 1 { "it" } else { "them" };
    Err(refusal!(RestartVoterDown, "";
        "member {who} is not restarted: {reasons}; {} of {voters} voters would serve, and the quorum is {}: bring {them} back \
         first, then run the same command again", voters.saturating_sub(down.len() + 1), quorum(voters)))
}

/// The best member to transfer the leadership to: a healthy voter that no `CORRUPT` alarm names, with the highest applied index.
#[must_use]
pub fn successor(view: &ClusterView, id: u64) -> Option<u64> {
    view.voters()
        .filter(|member| member.id != id && member.health.is_healthy() && !view.is_corrupt(member.id))
        .max_by_key(|member| (member.status.as_ref().map_or(0, |status| status.raft_applied_index), member.id))
        .map(|member| member.id)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::EndpointStatus;
    use crate::view::Health;
    use etcd_errors::ErrorKind;
    use proptest::prelude::*;

    fn view(members: Vec<(bool, bool)>) -> ClusterView {
        let members = members
            .into_iter()
            .enumerate()
            .map(|(index, (is_learner, healthy))| MemberView {
                id: index as u64 + 1,
                name: format!("etcd-{}", index + 1),
                peer_urls: vec![],
                client_urls: vec![],
                is_learner,
                health: if healthy { Health::Healthy } else { Health::Unhealthy(ErrorKind::Unreachable, "x".into()) },
                status: None,
            })
            .collect();
        ClusterView { id: 1, members, leader: Some(1), auth: None, endpoint: "https://x:1".into() }
    }

    proptest! {
        /// An accepted restart keeps the quorum, if the cluster has enough members for that.
        #[test]
        fn an_accepted_restart_keeps_the_quorum(members in proptest::collection::vec(any::<(bool, bool)>(), 1..9), pick in 0usize..9) {
            let view = view(members);
            let id = (pick % view.members.len()) as u64 + 1;
            let others = view.voters().filter(|member| member.id != id && member.health.is_healthy()).count();
            let voters = view.voters().count();
            match may_restart(&view, id) {
                Ok(()) => prop_assert!(voters < 3 || others >= quorum(voters)),
                Err(refusal) => {
                    prop_assert_eq!(refusal.code.kind(), ErrorKind::QuorumRisk);
                    prop_assert!(view.voters().any(|member| member.id != id && !member.health.is_healthy()));
                }
            }
        }

        /// The leadership only moves to another healthy voter.
        #[test]
        fn a_successor_serves_and_votes(members in proptest::collection::vec(any::<(bool, bool)>(), 1..9)) {
            let view = view(members);
            if let Some(id) = successor(&view, 1) {
                let member = view.member(id).unwrap();
                prop_assert!(id != 1 && member.is_voter() && member.health.is_healthy());
            }
        }
    }

    /// Healthy members that all report the alarm.
    fn alarmed(alarm: &str) -> ClusterView {
        let mut view = view(vec![(false, true); 3]);
        for member in &mut view.members {
            member.status = Some(EndpointStatus { errors: vec![alarm.to_owned()], ..EndpointStatus::default() });
        }
        view
    }

    #[test]
    fn while_data_differs_no_member_restarts_and_others_may_lead() {
        let named = alarmed("memberID:3 alarm:CORRUPT ");
        assert_eq!(
            may_restart(&named, 1).unwrap_err().message,
            "member etcd-1 (1) is not restarted: cluster 1 has the alarm CORRUPT, of etcd-3 (3); run ./etcd-recover.yml \
             first, which finds out whose data is right, then run the same command again"
        );
        assert_eq!((successor(&named, 1), successor(&named, 2)), (Some(2), Some(1)));
        let nobody = alarmed("alarm:CORRUPT");
        assert!(may_restart(&nobody, 1).unwrap_err().message.contains("which names no member"));
        assert_eq!(successor(&nobody, 1), Some(3));
        assert!(may_restart(&alarmed("memberID:3 alarm:NOSPACE"), 1).is_ok());
    }

    #[test]
    fn the_refusal_names_members_that_are_down_and_the_next_step() {
        let refusal = may_restart(&view(vec![(false, true), (false, false), (false, true)]), 1).unwrap_err();
        assert_eq!(
            refusal.message,
            "member etcd-1 (1) is not restarted: etcd-2 (2) is down (x); 1 of 3 voters would serve, and the quorum is 2: \
             bring it back first, then run the same command again"
        );
    }
}
