//! Random sequences of changes.

use super::setup::{Account, HOSTS, Series, Setup, Shape};
use super::{Change, Step};
use crate::chance::Chance;

/// The first setup, whose series and shape follow the seed, and the endless steps after it.
pub fn sequence(seed: u64) -> (Setup, impl Iterator<Item = Step>) {
    let shape = Shape::ALL[usize::from(seed.to_le_bytes()[0]) % Shape::ALL.len()];
    let first = Setup { shape, ..Setup::new(Series(4 + seed.to_le_bytes()[0] % 4)) };
    let (mut chance, mut setup) = (Chance::new(seed), first.clone());
    let steps = std::iter::from_fn(move || {
        let kinds = [procedures(&setup, &mut chance), edits(&setup, &mut chance)].concat();
        let change = chance.pick(&kinds)?;
        let mut others = edits(&change.applied(&setup), &mut chance);
        others.retain(|other| std::mem::discriminant(other) != std::mem::discriminant(&change));
        // A removal makes some of these edits and not others, which no inventory describes to the audit.
        let is_plain =
            |other: &Change| matches!(other, Change::Password(Account::Root) | Change::Quota(_) | Change::Login);
        others.retain(|other| !matches!(change, Change::Leave(_)) || is_plain(other));
        let step = Step { change, beside: chance.pick(&others).filter(|_| chance.number().is_multiple_of(2)) };
        setup = step.applied(&setup);
        Some(step)
    });
    (first, steps)
}

/// One of each kind that only needs an edit of the inventory and a run.
fn edits(setup: &Setup, chance: &mut Chance) -> Vec<Change> {
    let others = |range: std::ops::Range<u8>, present: u8| range.filter(|value| *value != present).collect::<Vec<_>>();
    let kinds = [
        Some(Change::Password(Account::Root)),
        chance.pick(&[Account::Patroni, Account::Patroni, Account::Tool, Account::Reports]).map(Change::Password),
        chance.pick(&others(0..64, setup.grants)).map(Change::Permissions),
        chance.pick(&others(1..9, setup.quota)).map(Change::Quota),
        Some(Change::Login),
    ];
    kinds.into_iter().flatten().collect()
}

/// One of each other kind that is possible without a restore.
fn procedures(setup: &Setup, chance: &mut Chance) -> Vec<Change> {
    let (members, spare): (Vec<u8>, Vec<u8>) = (1..=HOSTS).partition(|seq| setup.members.contains(seq));
    let series = (5..=7).filter(|minor| setup.series.0.abs_diff(*minor) == 1).map(Series).collect::<Vec<_>>();
    let kinds = [
        (members.len() > 1).then(|| Change::Port { waits: chance.number().is_multiple_of(5) }),
        chance.pick(&members).filter(|_| members.len() > 2).map(Change::PeerPort),
        chance.pick(&members).filter(|_| members.len() != 2).map(Change::Address),
        chance.pick(&spare).map(Change::Join),
        // Small clusters grow rather than stay.
        chance.pick(&spare).filter(|_| members.len() < 3).map(Change::Join),
        chance.pick(&members).filter(|_| members.len() > 1).map(Change::Leave),
        (setup.shape != Shape::Plain).then_some(Change::Authority),
        // There is no way back to 3.4, so clusters stay there for a while.
        chance
            .pick(&series)
            .filter(|_| setup.series > Series(4) || chance.number().is_multiple_of(4))
            .map(Change::Release),
    ];
    kinds.into_iter().flatten().collect()
}
