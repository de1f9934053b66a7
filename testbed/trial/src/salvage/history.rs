//! Salvages data directories with a history: people and etcd have tried things between the damage and the salvage.
//!
//! Starting etcd costs most of the time. So histories grow as a tree: each one continues an earlier one by at most one
//! start, and ends with its own damage and its own choice of backups.

/// What happens to a data directory.
mod event;
/// What a client was told, and whether a result is true to that.
mod ledger;
/// Runs a member on a history's files.
mod stage;

use super::Outcomes;
use super::image::Image;
use anyhow::{Context as _, Result, ensure};
use etcd_errors::Code;
use etcd_salvage::{MemberFiles, Salvage, SalvageBackup, SalvageReport, SalvageVerdict};
use etcd_testbed::Version;
use fastrand::Rng;
use ledger::Ledger;
use stage::Stage;
use std::path::{Path, PathBuf};
use std::rc::Rc;

/// The outcome of a complete salvage that lacks acknowledged writes, of which no given file has a trace.
pub const TRACELESS: &str = "complete, but writes had vanished without a trace";
/// How many histories end for each one that goes on with a start of etcd.
const ENDINGS: u32 = 3;
/// After so many histories, a new tree begins. This bounds the memory, and the length of a history.
const TREE: u32 = 90;

/// A member's files, and all that has led to them.
#[derive(Clone, Debug, Default)]
struct History {
    image: Image,
    /// Its `initial-cluster-token`. The same token gives the same IDs.
    token: String,
    ledger: Ledger,
    /// The oldest first.
    backups: Vec<Saved>,
    /// The history at each earlier stop of etcd.
    copies: Vec<Rc<Self>>,
    events: Vec<String>,
}

/// A backup.
#[derive(Clone, Debug)]
struct Saved {
    path: PathBuf,
    /// The token whose member ID it has. `None` if it was taken from a server that ran another cluster's database with its log.
    token: Option<String>,
    ledger: Ledger,
}

/// Generates so many histories, and salvages each. The seed repeats the choices, and not the timing of etcd.
///
/// # Errors
///
/// With the events and the files of each history whose verdict is wrong.
pub fn run(version: Version, count: u32, seed: u64, outcomes: &mut Outcomes) -> Result<()> {
    let (mut rng, mut wrong) = (Rng::with_seed(seed), Vec::new());
    for first in (0..count).step_by(TREE as usize) {
        let mut stage = Stage::new(version)?;
        // Other clusters: one with other IDs, and one that has the same address and token.
        let others = [stage.create("other", &mut rng)?, stage.create("own", &mut rng)?];
        let mut tree = vec![stage.create("own", &mut rng)?];

        for number in first..count.min(first + TREE) {
            if number % ENDINGS == 0 {
                let earlier = &tree[rng.usize(..tree.len()).max(rng.usize(..tree.len()))];
                tree.extend(event::go_on(earlier.clone(), &others, &mut stage, &mut rng)?);
            }

            let mut history = tree[tree.len() - 1].clone();
            event::end(&mut history, &others, &mut rng);
            let outcome = history.salvage(version).or_else(|error| {
                let files = history.keep(version)?;
                wrong.push(format!("history {number} in {}, {:#?}: {error:#}", files.display(), history.events));
                anyhow::Ok("wrong")
            })?;
            *outcomes.0.entry(outcome).or_default() += 1;
        }
    }
    ensure!(wrong.is_empty(), "{}", wrong.join("\n\n"));
    Ok(())
}

impl History {
    fn write(&self, version: Version, dir: &Path) -> Result<Salvage> {
        let data_dir = dir.join("data");
        self.image.write(&data_dir)?;
        Ok(Salvage {
            directories: vec![MemberFiles { data_dir, wal_dir: None, host: None }],
            backups: self.backups.iter().map(|saved| SalvageBackup::from(saved.path.clone())).collect(),
            etcd: version.executable("etcd"),
        })
    }

    /// Returns the outcome, or why it is wrong.
    fn salvage(&self, version: Version) -> Result<&'static str> {
        let dir = tempfile::tempdir()?;
        let target = dir.path().join("salvaged.db");
        match self.write(version, dir.path())?.write(&target) {
            Ok(report) => self.judge(&report, &target).with_context(|| format!("the report: {report}")),
            Err(failure) if failure.code == Some(Code::NoData) => Ok("without data"),
            Err(failure) => anyhow::bail!("the salvage has failed: {}", failure.msg),
        }
    }

    fn judge(&self, report: &SalvageReport, snapshot: &Path) -> Result<&'static str> {
        etcd_database::verify(snapshot, false).map_err(|failure| anyhow::anyhow!(failure.msg))?;
        let found = ledger::read(snapshot)?;

        match report.verdict {
            SalvageVerdict::Complete if found == self.ledger.acknowledged() => Ok("complete"),
            SalvageVerdict::Complete => self.ledger.check_complete(&found, &self.traces()?).map(|()| TRACELESS),
            SalvageVerdict::Consistent => self.ledger.check_consistent(&found, &self.traces()?).map(|()| "consistent"),
            SalvageVerdict::Partial if found == self.ledger.acknowledged() => {
                Ok("partial, with exactly the acknowledged writes")
            }
            SalvageVerdict::Partial => Ok("partial"),
        }
    }

    /// The values that the database, the log or a backup with the member's ID has anywhere in its bytes.
    fn traces(&self) -> Result<ledger::Traces> {
        let mut traces = ledger::Traces::default();
        // A damaged last record looks like a write that was torn, and never acknowledged.
        for (_, content) in self.image.0.iter().filter(|(path, _)| path.extension().is_none_or(|end| end != "broken")) {
            traces.extend(ledger::values_in(content.used()));
        }
        for saved in self.backups.iter().filter(|saved| saved.token.as_ref() == Some(&self.token)) {
            traces.extend(ledger::values_in(&std::fs::read(&saved.path)?));
        }
        Ok(traces)
    }

    /// Leaves its files in a new directory. No seed makes the same ones again.
    fn keep(&self, version: Version) -> Result<PathBuf> {
        let dir = tempfile::Builder::new().prefix("wrong-salvage-").tempdir()?.keep();
        self.write(version, &dir)?;
        for Saved { path, .. } in &self.backups {
            let copy = dir.join(path.file_name().context("a backup has no name")?);
            std::fs::copy(path, &copy)?;
            std::fs::File::options().write(true).open(copy)?.set_modified(path.metadata()?.modified()?)?;
        }
        Ok(dir)
    }
}
