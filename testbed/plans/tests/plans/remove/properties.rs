//! Removals of any members from any cluster.

use super::scene::{Member, Scene, host, leaving};
use proptest::prelude::*;
use serde_json::json;

fn member() -> impl Strategy<Value = Member> {
    (any::<[bool; 3]>(), 0..4u8).prop_map(|([votes, reachable, listed], state)| Member {
        serves: state > 1 && listed,
        started: state > 0,
        votes,
        reachable,
        listed,
        known: true,
        mute: false,
    })
}

proptest! {
    /// Whatever the request is: members that leave are in the member list, a quorum of the remaining ones serves at each step, and only the
    /// data of members that leave is deleted. A whole cluster is removed only if all members that serve are reachable.
    #[test]
    fn accepted_removals_keep_the_quorum(members in proptest::collection::vec(member(), 1..9), picks in proptest::collection::vec(any::<bool>(), 9), forced: bool) {
        let mut scene = Scene::new(members.len(), &[]);
        scene.members = members;
        scene.play = (0..scene.members.len()).filter(|index| picks[*index]).collect();
        prop_assume!(!scene.play.is_empty());
        if forced {
            scene = scene.set("etcd_force", json!("remove"));
        }
        let Ok(outcome) = scene.plan() else { return Ok(()) };
        let removal = &outcome.values.into();
        let mut left = scene.clone();
        for (id, delegate) in leaving(removal) {
            let index = id.parse::<usize>().unwrap() - 1;
            prop_assert!(left.members[index].listed && scene.play.contains(&index));
            left.members[index].listed = false;
            prop_assert!(left.has_quorum(), "after {} of {:?}", id, scene);
            prop_assert!(!scene.play.iter().any(|index| host(*index) == delegate));
        }
        let ends = scene.play.len() == scene.members.len();
        for index in &scene.play {
            let member = &left.members[*index];
            prop_assert_eq!(&removal["hosts"][host(*index)]["gone"], &json!(true));
            let harmless = if ends { member.reachable || !member.serves } else { !member.listed };
            prop_assert!(harmless);
        }
    }
}
