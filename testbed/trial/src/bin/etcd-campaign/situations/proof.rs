//! Checks after a situation.

use super::ground::Ground;
use super::watch::Watch;
use crate::writer::Writer;
use anyhow::{Context, Result, ensure};
use etcd_trial::endpoint::Access;
use etcd_trial::sequence::step::listed;
use etcd_trial::situation::quorum::{Answer, Samples, Taken, lost};
use etcd_trial::situation::{Situation, all};
use std::collections::BTreeSet;
use std::time::{Duration, Instant};

/// How long members may take to have the same data.
const PATIENCE: Duration = Duration::from_secs(15);

/// A member that serves an older revision for this long has other data.
const BEHIND: Duration = Duration::from_secs(3);

/// The role's default, if the inventory has no password.
const PASSWORD: &str = "Etcd.Root";

/// Checks the unit: etcd runs as its user, with the database on the disk, and starts again at the next boot.
const UNIT: &str = "fail() { echo \"$@\" >&2; exit 1; }
    pid=$(systemctl show etcd --property MainPID --value)
    [ \"$(stat -c %U /proc/$pid)\" = etcd ] || fail \"etcd runs as $(stat -c %U /proc/$pid)\"
    [ \"$(readlink /proc/$pid/exe)\" = /usr/bin/etcd ] || fail \"the unit runs $(readlink /proc/$pid/exe)\"
    [ \"$(findmnt -n -o SOURCE /data | wc -l)\" -ge 1 ] || fail 'the disk is not mounted'
    for file in /proc/$pid/fd/*; do [ ! \"$file\" -ef /data/etcd/member/snap/db ] || found=yes; done
    [ \"$found\" ] || fail 'etcd has another database than the one in /data/etcd'
    [ \"$(systemctl is-enabled etcd)\" = enabled ] || fail 'the unit is not enabled'
    [ -z \"$(find /data/etcd ! -user etcd)\" ] || fail \"not etcd's: $(find /data/etcd ! -user etcd)\"";

impl Ground<'_> {
    /// No acknowledged write is lost, and all members belong to the same cluster as before, with the same data.
    pub(super) fn prove(&mut self, writer: Writer) -> Result<String> {
        let report = writer.stop()?;
        ensure!(report.lost.is_empty(), "{} acknowledged writes are lost: {:?}", report.lost.len(), report.lost);
        let held = self.campaign.held(&self.hosts[0].name)?;
        let wanted = self.held + report.acknowledged;
        ensure!(held >= wanted, "of {wanted} keys of all situations there are {held}");
        self.held = held;
        self.same_data()?;
        self.on(&all(), UNIT)?;
        Ok(format!("{} writes, longest gap {} ms", report.acknowledged, report.longest_gap_ms))
    }

    /// All members have the same hash at the same revision.
    fn same_data(&self) -> Result<()> {
        let start = Instant::now();
        loop {
            let hashes: BTreeSet<String> =
                self.hosts.iter().map(|host| self.hash(&host.name)).collect::<Result<_>>()?;
            if hashes.len() == 1 {
                return Ok(());
            }
            ensure!(start.elapsed() < PATIENCE, "the members hold different data: {hashes:?}");
        }
    }

    /// Revision and hash.
    fn hash(&self, host: &str) -> Result<String> {
        let text = self.campaign.etcdctl(host, &["endpoint", "hashkv", "--write-out=fields"])?;
        let field = |name: &str| text.lines().find_map(|line| line.strip_prefix(&format!("\"{name}\" : ")));
        let hash = field("Hash").with_context(|| text.clone())?;
        Ok(format!("revision {}: {hash}", field("Revision").unwrap_or_default()))
    }

    /// Checks the answers of the members during the situation.
    pub(super) fn check(&self, situation: &Situation, samples: &Samples, taken: &[Taken], revision: i64) -> Result<()> {
        if let Some((moment, hosts)) = lost(samples, taken, situation.may_fail()) {
            anyhow::bail!(
                "at {} ms {} were down at once, and not for the situation; it took {taken:?}\n{}",
                moment.as_millis(),
                listed(&hosts),
                told(samples)
            );
        }
        for (host, samples) in samples {
            let clusters: BTreeSet<u64> = samples
                .iter()
                .filter_map(
                    |sample| if let Answer::Serves(Some((cluster, _))) = sample.answer { Some(cluster) } else { None },
                )
                .collect();
            ensure!(
                clusters.iter().all(|cluster| *cluster == self.cluster),
                "host {host} served clusters {clusters:x?} beside {:x}",
                self.cluster
            );
            let behind = |answer: Answer| matches!(answer, Answer::Serves(Some((_, found))) if found < revision);
            let stretch = samples.chunk_by(|one, other| behind(one.answer) == behind(other.answer));
            for chunk in stretch.filter(|chunk| behind(chunk[0].answer)) {
                let time = chunk[chunk.len() - 1].asked - chunk[0].asked;
                ensure!(
                    time < BEHIND,
                    "host {host} served other data for {} ms: {:?}, and not revision {revision} or later",
                    time.as_millis(),
                    chunk[0].answer
                );
            }
        }
        Ok(())
    }

    /// The revision that all members have before the situation, while a writer runs, and the observer.
    pub(super) fn watch(&self) -> Result<(i64, Watch)> {
        // The writer has put them there.
        let file = |name: &str| std::fs::read_to_string(self.campaign.work.join(name)).with_context(|| name.to_owned());
        let access = Access {
            authority: Some(file("ca.crt")?),
            identity: Some((file("server.crt")?, file("server.key")?)),
            login: Some(("root".to_owned(), PASSWORD.to_owned())),
        };
        let text = self.campaign.etcdctl(&self.hosts[0].name, &["get", "/", "--write-out=fields"])?;
        let revision = text.lines().find_map(|line| line.strip_prefix("\"Revision\" : ")?.parse().ok());
        let addresses: Vec<String> = self.hosts.iter().map(|host| host.address.clone()).collect();
        Ok((revision.with_context(|| text.clone())?, Watch::start(&addresses, access)?))
    }
}

/// The answers of each host, with their times.
fn told(samples: &Samples) -> String {
    let mut text = String::new();
    for (host, samples) in samples {
        let kind = |answer: Answer| std::mem::discriminant(&answer);
        for chunk in samples.chunk_by(|one, other| kind(one.answer) == kind(other.answer)) {
            let (from, until) = (chunk[0].asked.as_millis(), chunk[chunk.len() - 1].asked.as_millis());
            text.push_str(&format!("host {host} from {from} to {until} ms: {:?}\n", chunk[0].answer));
        }
    }
    text
}
