//! Generated situations, and their predictions.

use super::generate::situation;
use super::setting::{RIGHT, WRONG};
use super::trouble::{Beneath, DROP_INS, Kind};
use super::*;
use proptest::prelude::*;
use std::collections::BTreeSet;

proptest! {
    #[test]
    fn a_seed_repeats_its_situation(seed: u64) {
        prop_assert_eq!(situation(seed), situation(seed));
    }

    /// Each problem has its own hosts, unless it is a reboot. A problem that a boot corrects is not followed by one.
    #[test]
    fn a_situation_is_valid(seed: u64) {
        let situation = situation(seed);
        let troubles: Vec<&Trouble> = situation.troubles().collect();
        prop_assert!(!troubles.is_empty() || situation.run.is_some());
        prop_assert!(troubles.len() <= 3);
        prop_assert!(situation.setting.is_none() || situation.run.is_some());
        prop_assert!(situation.run.is_some() || situation.after.is_empty());
        for (number, trouble) in troubles.iter().enumerate() {
            prop_assert!(!trouble.hosts.is_empty() && trouble.hosts.is_subset(&all()));
            prop_assert!(trouble.kind != Kind::Swapped || trouble.hosts.len() == 2);
            for other in &troubles[..number] {
                let shared = !trouble.hosts.is_disjoint(&other.hosts);
                let reboots = trouble.kind == Kind::Reboot || other.kind == Kind::Reboot;
                prop_assert!(!shared || reboots, "{situation}");
                prop_assert!(!shared || (trouble.kind != Kind::Filled && other.kind != Kind::Filled), "{situation}");
            }
        }
    }

    #[test]
    fn a_situation_with_one_member_down_keeps_the_quorum(seed: u64) {
        let situation = situation(seed);
        let takes = situation.takes().len() + usize::from(situation.setting.is_some_and(|setting| setting.wrong));
        prop_assert_eq!(situation.keeps_quorum(), takes < 2);
    }
}

/// Over the seeds of one campaign, each kind must occur, and over more seeds each variant.
#[test]
fn all_kinds_and_variants_occur() {
    let seen: BTreeSet<&str> = (1..=150).flat_map(|seed| situation(seed).kinds()).collect();
    let wanted = [
        "disk away",
        "disk late",
        "disks swapped",
        "disk full",
        "disk read-only",
        "data of root",
        "address late",
        "address changed",
        "cable unplugged",
        "etcd killed",
        "etcd stopped by a signal",
        "etcd hung",
        "unit stopped",
        "unit disabled",
        "executable gone",
        "drop-in",
        "reboot",
        "wrong setting",
        "new setting",
        "run",
        "run -l",
        "run -t etcd_conf",
        "run --forks 1",
        "parallel runs",
        "strategy free",
        "killed run",
    ];
    let missing: Vec<&str> = wanted.into_iter().filter(|kind| !seen.contains(kind)).collect();
    assert_eq!(missing, Vec::<&str>::new());
    assert_eq!(seen.len(), wanted.len());

    let all: Vec<Situation> = (0..2000).map(situation).collect();
    for setting in WRONG.iter().chain(&RIGHT) {
        assert!(all.iter().any(|situation| situation.setting == Some(*setting)), "{setting:?}");
    }
    for drop_in in DROP_INS {
        assert!(all.iter().flat_map(Situation::troubles).any(|trouble| trouble.kind == Kind::DropIn(drop_in)));
    }
    for (beneath, count) in
        [Beneath::Nothing, Beneath::Empty, Beneath::Old].into_iter().flat_map(|b| [(b, 1), (b, 2), (b, 3)])
    {
        let is = |trouble: &Trouble| trouble.kind == Kind::Away(beneath) && trouble.hosts.len() == count;
        assert!(all.iter().flat_map(Situation::troubles).any(is), "{beneath:?} {count}");
    }
    let quorum = all.iter().filter(|situation| situation.keeps_quorum()).count();
    assert!(quorum > all.len() / 4 && quorum < all.len() * 3 / 4, "{quorum} of {} keep the quorum", all.len());
}
