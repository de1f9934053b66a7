//! Moves a cluster between etcd 3.5, 3.6 and 3.7 while the controller is killed and hosts lose power or network. The next runs must finish that, or
//! go to another version. No write may be lost, and no two members may be more than one minor version apart.

use crate::bed::{Campaign, Dark, Moment, Play};
use crate::kills::Kills;
use crate::watching::{HOSTS, name, names};
use crate::writer::Writer;
use crate::{evidence, say};
use anyhow::{Context, Result, ensure};
use etcd_config::version::Version;
use etcd_trial::chance::Chance;
use std::process::Command;
use std::time::{Duration, Instant};

const SERIES: [&str; 3] = ["3.5", "3.6", "3.7"];
/// The number of runs that may fail after a host has lost power or network, because it is not back yet.
const REFUSALS: u32 = 3;
/// Raft snapshots remove entries of 3.5, with which some releases of 3.7 do not start.
const COMMON: &str = "{\"etcd_config_extra\": {\"snapshot-count\": 100, \"bcrypt-cost\": 4}}";

impl Campaign {
    pub(crate) fn upgrade(&self, points: u32, seed: u64) -> Result<Kills> {
        let mut chance = Chance::new(seed);
        let archives = self.work.join("releases");
        let packed = Command::new(self.root.join("testbed/etcd/archives")).arg(&archives).status()?;
        ensure!(packed.success(), "the release archives cannot be packed");
        let archive = format!("etcd_archive={}/etcd-v{{version}}-linux.tar.gz", archives.display());
        self.fresh_hosts(u8::try_from(HOSTS)?)?;
        let made = self.play(&Play { playbook: "etcd.yml", inventory: None, words: &["-e", COMMON] })?;
        ensure!(made.succeeded, "etcd.yml failed:\n{}", made.text);
        let writer = Writer::start(self, &name(0), None)?;
        let begin = Instant::now();
        self.reach(&archive, "3.7", 0)?;
        let whole = begin.elapsed();
        let mut kills = Kills::default();
        let mut present = 2;
        for point in 0..points {
            let (told, more) = self
                .change(&archive, whole, &mut present, &mut chance)
                .with_context(|| evidence::of(self, &names()))?;
            kills += more;
            say(&format!("upgrade {:>2}/{points}  {told}", point + 1));
        }
        let report = writer.stop()?;
        say(&serde_json::to_string(&report)?);
        ensure!(report.lost.is_empty(), "lost writes");
        Ok(kills)
    }

    /// Interrupts a change of the version, and finishes it, or another one. `whole` is the time for two steps, and `present` the number of
    /// the series in [`SERIES`].
    fn change(
        &self,
        archive: &str,
        whole: Duration,
        present: &mut usize,
        chance: &mut Chance,
    ) -> Result<(String, Kills)> {
        let wanted = (*present + 1 + usize::try_from(chance.number() % 2)?) % SERIES.len();
        let steps = u32::try_from(wanted.abs_diff(*present))?;
        *present = usize::try_from(chance.number() % 3)?;
        let (first, then) = (SERIES[wanted], SERIES[*present]);
        let dark = Dark::or_cut_off(chance);
        let moment = Moment::After(chance.moment(whole * steps / 2, 0, 1));
        let words = words(archive, first);
        let play = Play { playbook: "etcd-upgrade.yml", inventory: None, words: &words.each_ref().map(String::as_str) };
        let killed = self.killed_play(&play, moment, dark.as_ref())?;
        killed.is_fair()?;
        self.near()?;
        // With power back, the host may still boot.
        self.reach(archive, then, if dark.is_some() { REFUSALS } else { 0 })
            .with_context(|| format!("to {first}, {}; then to {then}", killed.told))?;
        self.audit(None, &["-e", COMMON, "-e", &format!("etcd_version={then}")])?;
        Ok((format!("to {first}, {}; then to {then}", killed.told), killed.kills))
    }

    /// Runs until all members have a release of this series.
    fn reach(&self, archive: &str, series: &str, refusals: u32) -> Result<()> {
        let words = words(archive, series);
        let words = words.each_ref().map(String::as_str);
        for left in (0..=refusals).rev() {
            let played = self.play(&Play { playbook: "etcd-upgrade.yml", inventory: None, words: &words })?;
            let near = self.near()?;
            if played.succeeded {
                ensure!(
                    near.iter().all(|version| version.to_string().starts_with(series)),
                    "{near:?} after:\n{}",
                    played.text
                );
                return Ok(());
            }
            ensure!(left > 0, "etcd-upgrade.yml {} failed:\n{}", words.join(" "), played.text);
        }
        Ok(())
    }

    /// The current releases of the hosts, which may be only one minor version apart.
    fn near(&self) -> Result<Vec<Version>> {
        let of = |host: String| -> Result<Version> {
            let script = "/usr/local/bin/etcd --version || etcd --version";
            let said = self.hosts(&["exec", &self.bed, &host, "sh", "-c", script])?;
            Version::from_output(&said).with_context(|| format!("{host}: {said}"))
        };
        let versions = names().into_iter().map(of).collect::<Result<Vec<_>>>()?;
        let minors = || versions.iter().map(|version| version.minor);
        ensure!(
            minors().max().zip(minors().min()).is_some_and(|(newest, oldest)| newest <= oldest + 1),
            "{versions:?}"
        );
        Ok(versions)
    }
}

fn words(archive: &str, series: &str) -> [String; 10] {
    let version = format!("etcd_version={series}");
    let path = "etcd_upgrade_path=true";
    let force = "etcd_force=downgrade,release";
    ["-e", "etcd_install_method=archive", "-e", archive, "-e", &version, "-e", path, "-e", force].map(ToOwned::to_owned)
}
