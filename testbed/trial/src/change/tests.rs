//! Tests of the sequences.

use super::generate::sequence;
use super::setup::{Account, Place, Series, Setup};
use super::{Change, Step};
use std::collections::HashSet;
use std::path::Path;

fn place() -> Place<'static> {
    Place { network: "10.10.9", bed: Path::new("/bed"), archives: Path::new("/archives"), releases: &[] }
}

#[test]
fn a_seed_repeats_its_steps_and_four_seeds_begin_with_all_series() {
    let steps = |seed| sequence(seed).1.take(25).collect::<Vec<_>>();
    assert_eq!(steps(7), steps(7));
    assert_ne!(steps(7), steps(8));
    assert_eq!([254, 255, 256, 257].map(|seed| sequence(seed).0.series), [6, 7, 4, 5].map(Series));
}

#[test]
fn all_kinds_occur_and_each_step_ends_with_its_inventory() {
    let mut kinds = HashSet::new();
    for seed in 0..8 {
        let (mut setup, steps) = sequence(seed);
        for step in steps.take(25) {
            kinds.insert(std::mem::discriminant(&step.change));
            let after = step.applied(&setup);
            assert!(after != setup || step.change == Change::Authority, "{step}");
            assert!(!after.members.is_empty() && after.series >= setup.series.min(Series(5)), "{step}");
            assert_eq!(step.runs(&setup, place()).pop().unwrap().leaves(step, &setup), after, "{step}");
            setup = after;
        }
    }
    assert_eq!(kinds.len(), 11);
}

#[test]
fn a_member_leaves_the_inventory_after_its_removal() {
    let before = Setup::new(Series(6));
    let step = Step { change: Change::Leave(2), beside: Some(Change::Password(Account::Root)) };
    let runs = step.runs(&before, place());
    let inventories: Vec<_> = runs.iter().map(|run| run.asked.inventory(&before, place())["etcd"].clone()).collect();
    assert_eq!(runs[0].words[..2], ["-l", "10.10.9.12"]);
    assert_eq!(inventories[0]["hosts"]["10.10.9.12"]["etcd_seq"], 2);
    assert_eq!(inventories[1]["hosts"].get("10.10.9.12"), None);
    assert_eq!(inventories[1]["vars"]["etcd_root_password_previous"], before.password(Account::Root));
    assert_eq!(runs[0].leaves(step, &before).passwords, before.passwords);
}
