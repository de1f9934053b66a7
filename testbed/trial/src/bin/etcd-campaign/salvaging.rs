//! Damaged data directories of each version of etcd, and their salvage.

use crate::say;
use anyhow::{Result, ensure};
use etcd_testbed::Version;
use etcd_trial::salvage::scene::{Scene, Start};
use etcd_trial::salvage::{self, Outcomes};

/// The members and the start of the log, with the share of the copies in tenths.
const SCENES: [(usize, Start, u32); 6] = [
    (1, Start::Restored, 3),
    (1, Start::Created, 1),
    (1, Start::Purged, 2),
    (1, Start::Long, 1),
    (3, Start::Restored, 2),
    (3, Start::Created, 1),
];
/// The damaged copies for each point.
const COPIES: u32 = 50;
/// The cases of the fuzzer for each copy of a restored cluster.
const CASES: u32 = 10;
/// The histories for each point.
const HISTORIES: u32 = 50;

/// The chosen versions, each with its number among all.
fn versions(etcd: Option<&str>) -> impl Iterator<Item = (Version, u64)> {
    Version::ALL.into_iter().zip(0..).filter(move |(version, _)| etcd.is_none_or(|only| only == version.series()))
}

/// Salvages histories of one version, or of all.
pub(crate) fn run_histories(points: u32, seed: u64, etcd: Option<&str>) -> Result<()> {
    let (mut outcomes, mut failed) = (Outcomes::default(), 0);
    for (version, number) in versions(etcd) {
        let count = (points * HISTORIES).div_ceil(Version::ALL.len() as u32);
        let result = salvage::history::run(version, count, seed.wrapping_add(number << 32), &mut outcomes);

        say(&format!("histories of etcd {}; so far {outcomes}", version.series()));
        if let Err(error) = result {
            say(&format!("{error:#}"));
            failed += 1;
        }
    }
    ensure!(!outcomes.0.is_empty(), "nothing was salvaged: --etcd takes 3.4, 3.5, 3.6 or 3.7");
    ensure!(failed == 0, "{failed} versions had wrong results: see above");
    Ok(())
}

/// Salvages damaged copies of one version, or of all.
pub(crate) fn run(points: u32, seed: u64, etcd: Option<&str>) -> Result<()> {
    let (mut outcomes, mut failed) = (Outcomes::default(), 0);
    for (version, number) in versions(etcd) {
        for ((members, start, tenths), offset) in SCENES.into_iter().zip(number * 10_u64..) {
            let seed = seed.wrapping_add(offset << 32);
            let copies = (points * COPIES * tenths).div_ceil(10 * Version::ALL.len() as u32);
            let scene = Scene::play(version, members, start, seed)?;
            let cases = if start == Start::Restored { CASES * copies } else { 0 };
            let result = salvage::run(&scene, copies, seed, &mut outcomes).and(salvage::fuzz::run(&scene, cases, seed));

            say(&format!("etcd {}, {members} members, {start:?}; so far {outcomes}", version.series()));
            if let Err(error) = result {
                say(&format!("{error:#}"));
                failed += 1;
            }
        }
    }
    ensure!(!outcomes.0.is_empty(), "nothing was salvaged: --etcd takes 3.4, 3.5, 3.6 or 3.7");
    ensure!(failed == 0, "{failed} clusters had wrong results: see above");
    Ok(())
}
