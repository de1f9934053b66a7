//! Whatever the versions are, and wherever runs are interrupted: members are upgraded one by one, the leader last, and
//! are never more than one minor version apart.

use super::scene::{Scene, down};
use etcd_config::version::Version;
use etcd_plans::{upgrade_waves, wave_count};
use proptest::prelude::*;
use proptest::sample::select;
use serde_json::Value;

const VERSIONS: &[&str] = &["3.4.23", "3.5.16", "3.5.36", "3.6.2", "3.6.17", "3.7.1", "3.7.4"];
const TARGETS: &[&str] = &["3.5.36", "3.6.17", "3.7.4"];

/// Clusters that can be upgraded or downgraded, one member of which may be down.
fn scene() -> impl Strategy<Value = Scene> {
    let versions =
        (select(VERSIONS), select(TARGETS)).prop_filter("no way back", |(from, to)| from <= to || *from >= "3.6.17");
    (versions, 1usize..6, 0usize..5, proptest::option::of(0usize..5)).prop_map(|((from, to), count, leader, lost)| {
        let mut scene = Scene::new(&vec![from; count], to).ask("path", true).force("downgrade");
        scene.leader = leader % count;
        match lost.filter(|_| count > 2) {
            Some(lost) => scene.with(lost % count, |member| *member = down(member.version)),
            None => scene,
        }
    })
}

/// The hosts of a cluster in each wave.
fn waves(plan: &Value, scene: &Scene) -> Vec<Vec<usize>> {
    let all = upgrade_waves(plan);
    let at = |wave: u64| -> Vec<usize> {
        let due = |index: &usize| all.get(scene.host(*index)).and_then(Value::as_u64) == Some(wave);
        (0..scene.members.len()).filter(due).collect()
    };
    (0..wave_count(plan)).map(at).collect()
}

/// Upgrades a member. If it leads, another one is elected.
fn carry_out(plan: &Value, scene: &mut Scene, index: usize) {
    let host = &plan["hosts"][scene.host(index)];
    let member = &mut scene.members[index];
    member.version = host["to"].as_str().unwrap().parse().unwrap();
    member.serves = true;
    if scene.leader == index {
        scene.leader = (index + 1) % scene.members.len();
    }
}

fn minors_apart(scene: &Scene) -> u16 {
    let minors = || scene.members.iter().map(|member| member.version.minor);
    minors().max().unwrap() - minors().min().unwrap()
}

proptest! {
    #[test]
    fn interrupted_upgrades_go_on(mut scene in scene(), stops in proptest::collection::vec(0usize..5, 0..6)) {
        let target: Version = scene.wanted[0].as_str().unwrap().parse().unwrap();
        // Without interruptions, each run of the planner is a step, and no path has more than three.
        for run in 0..stops.len() + 4 {
            let plan = scene.plan();
            let leader = scene.leads().unwrap();
            let waves = waves(&plan, &scene);
            for (number, wave) in waves.iter().enumerate().take(stops.get(run).copied().unwrap_or(usize::MAX)) {
                prop_assert_eq!(wave.len(), 1, "{}", plan);
                prop_assert!(wave[0] != leader || number == waves.len() - 1, "the leader is not the last one: {}", plan);
                let down = scene.members.iter().position(|member| !member.serves);
                prop_assert!(down.is_none_or(|down| down == wave[0]), "another member is down: {}", plan);
                carry_out(&plan, &mut scene, wave[0]);
                prop_assert!(minors_apart(&scene) <= 1, "{:?}", scene);
            }
        }
        prop_assert!(scene.members.iter().all(|member| member.serves && member.version == target), "{:?}", scene);
        prop_assert_eq!(wave_count(&scene.plan()), 0);
    }

    #[test]
    fn clusters_are_upgraded_side_by_side(one in scene(), other in scene()) {
        let other = other.named("other", 1);
        let plan = one.plan_with(&[&other]);
        for scene in [&one, &other] {
            prop_assert!(waves(&plan, scene).iter().all(|wave| wave.len() <= 1), "{}", plan);
        }
    }
}
