//! Damages copies of real data directories, salvages them, and compares each result with what a client was told.
//!
//! The result is read as a user would read it: etcd's own tool restores it, and the client asks that server.

/// Ways to damage a data directory.
pub mod damage;
/// Random bytes for the readers.
pub mod fuzz;
/// Restores, starts and other attempts before the salvage.
pub mod history;
/// Data directories in memory.
pub mod image;
/// The client, and what it knows.
pub mod journal;
/// Restores a snapshot, and asks the server.
pub mod judge;
/// Clusters with a past, killed at its end.
pub mod scene;

use anyhow::{Context as _, Result, ensure};
use etcd_salvage::{MemberFiles, Salvage, SalvageBackup, SalvageReport, SalvageVerdict};
use fastrand::Rng;
use image::Image;
use judge::Judge;
use scene::Scene;
use std::collections::BTreeMap;
use std::fmt::{self, Display, Formatter};
use std::path::{Path, PathBuf};

/// The outcome of a complete salvage whose log has lost its end without a trace.
const UNNOTICED: &str = "complete, but the end of the log had vanished";

/// How often each outcome has occurred.
#[derive(Debug, Default)]
pub struct Outcomes(pub BTreeMap<&'static str, u32>);

impl Display for Outcomes {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        let total: u32 = self.0.values().sum();
        write!(formatter, "{total} salvages")?;
        self.0.iter().try_for_each(|(outcome, count)| write!(formatter, "; {count} {outcome}"))
    }
}

/// One damaged copy of a scene.
#[derive(Debug)]
pub struct Sample {
    /// The directories that are given to the salvage.
    pub members: Vec<Image>,
    /// The backups that are given to it.
    pub backups: Vec<PathBuf>,
    /// What was done to them.
    pub damage: Vec<String>,
    /// Whether a log has lost its end in a way that leaves no trace in it.
    pub hides_writes: bool,
}

impl Sample {
    /// All members of the scene without damage, and no backup.
    #[must_use]
    pub fn whole(scene: &Scene) -> Self {
        let members = scene.members.iter().map(|member| member.last.clone()).collect();
        Self { members, backups: Vec::new(), damage: Vec::new(), hides_writes: false }
    }

    /// One to three damages. Of several members, each has up to two, and may be lost altogether.
    pub fn random(scene: &Scene, rng: &mut Rng) -> Self {
        let mut sample = Self { members: Vec::new(), ..Self::whole(scene) };
        while sample.damage.is_empty() || sample.members.is_empty() {
            (sample.members, sample.damage, sample.hides_writes) = (Vec::new(), Vec::new(), false);
            for (number, member) in scene.members.iter().enumerate() {
                let count = if scene.members.len() == 1 { rng.choice([1, 1, 2, 3]) } else { Some(rng.u32(..3)) };
                if scene.members.len() > 1 && rng.u32(..4) == 0 {
                    sample.damage.push(format!("member {number}: lost"));
                    continue;
                }

                let mut image = member.last.clone();
                for done in (0..count.unwrap_or(1)).filter_map(|_| damage::random(&mut image, member, rng)) {
                    sample.damage.push(format!("member {number}: {}", done.what));
                    sample.hides_writes |= done.hides_writes;
                }
                sample.members.push(image);
            }
        }
        sample.backups.extend(rng.choice(&scene.backups).filter(|_| rng.u32(..3) == 0).cloned());
        sample
    }

    /// Writes the directories into `dir`.
    ///
    /// # Errors
    ///
    /// When they cannot be written.
    pub fn write(&self, scene: &Scene, dir: &Path) -> Result<Salvage> {
        let mut directories = Vec::new();
        for (number, image) in self.members.iter().enumerate() {
            let data_dir = dir.join(format!("member-{number}"));
            image.write(&data_dir)?;
            directories.push(MemberFiles { data_dir, wal_dir: None, host: None });
        }
        Ok(Salvage {
            directories,
            backups: self.backups.iter().cloned().map(SalvageBackup::from).collect(),
            etcd: scene.version.executable("etcd"),
        })
    }

    /// Salvages it, and checks the result and the originals. `None` if the salvage finds no data.
    ///
    /// # Errors
    ///
    /// When an original has changed, the result cannot be restored, or its verdict is not true.
    pub fn salvage(&self, scene: &Scene, judge: &mut Judge) -> Result<Option<SalvageReport>> {
        let dir = tempfile::tempdir()?;
        let (salvage, target) = (self.write(scene, dir.path())?, dir.path().join("out/salvaged.db"));
        let seen: Vec<String> = salvage.directories.iter().filter_map(MemberFiles::damage).collect();
        ensure!(seen.is_empty() || !self.damage.is_empty(), "sound data counts as damaged: {seen:?}");
        let outcome = salvage.write(&target);
        for (directory, image) in salvage.directories.iter().zip(&self.members) {
            ensure!(Image::read(&directory.data_dir)? == *image, "{} has changed", directory.data_dir.display());
        }

        let report = match outcome {
            Ok(report) => report,
            Err(failure) if failure.msg.starts_with("no key can be read") => return Ok(None),
            Err(failure) => anyhow::bail!("the salvage has failed: {}", failure.msg),
        };
        self.check(scene, judge, &target, &report).with_context(|| format!("the report: {report}"))?;
        Ok(Some(report))
    }

    /// Leaves its files in a new directory, beside those before the damage. No seed makes the same ones again.
    ///
    /// # Errors
    ///
    /// When they cannot be written.
    pub fn keep(&self, scene: &Scene) -> Result<PathBuf> {
        let dir = tempfile::Builder::new().prefix("wrong-salvage-").tempdir()?.keep();
        self.write(scene, &dir.join("damaged"))?;
        Self::whole(scene).write(scene, &dir.join("sound"))?;
        for backup in &self.backups {
            std::fs::copy(backup, dir.join(backup.file_name().context("a backup has no name")?))?;
        }
        Ok(dir)
    }

    fn check(&self, scene: &Scene, judge: &mut Judge, snapshot: &Path, report: &SalvageReport) -> Result<()> {
        let found = judge.read(snapshot, report.verdict != SalvageVerdict::Partial)?;
        let Some(found) = found else { return Ok(()) };
        ensure!(
            (found.revision, found.keys.len() as u64) == (report.revision, report.total_keys),
            "it has other numbers"
        );

        let moments = scene.journal.iter().filter(|moment| moment.revision == report.revision);
        let differences: Vec<_> = moments.map(|moment| moment.difference(&found)).collect();
        ensure!(differences.contains(&None), "the cluster never had this state: {differences:?}");

        let is_last = scene.journal.last().is_some_and(|last| last.difference(&found).is_none());
        ensure!(
            report.verdict != SalvageVerdict::Complete || is_last || self.hides_writes,
            "acknowledged writes are missing"
        );
        Ok(())
    }
}

/// Salvages so many damaged copies of a scene, after one without damage.
///
/// # Errors
///
/// With the number, the files and the damage of each copy whose result is wrong.
pub fn run(scene: &Scene, samples: u32, seed: u64, outcomes: &mut Outcomes) -> Result<()> {
    let mut judge = Judge::new(scene.version);
    let whole = Sample::whole(scene).salvage(scene, &mut judge).context("without damage")?.context("no data")?;
    ensure!(whole.verdict == SalvageVerdict::Complete && whole.damage.is_empty(), "without damage: {whole}");

    let mut wrong = Vec::new();
    for number in 0..samples {
        let sample = Sample::random(scene, &mut Rng::with_seed(seed.wrapping_add(number.into())));
        let outcome = match sample.salvage(scene, &mut judge) {
            Ok(None) => "without data",
            Ok(Some(report)) => match report.verdict {
                SalvageVerdict::Complete if report.revision < whole.revision => UNNOTICED,
                SalvageVerdict::Complete => "complete",
                SalvageVerdict::Consistent => "consistent",
                SalvageVerdict::Partial => "partial",
            },
            Err(error) => {
                let files = sample.keep(scene)?;
                wrong.push(format!("copy {number} in {}, with {:?}: {error:#}", files.display(), sample.damage));
                "wrong"
            }
        };
        *outcomes.0.entry(outcome).or_default() += 1;
    }
    ensure!(wrong.is_empty(), "{}", wrong.join("\n\n"));
    Ok(())
}
