//! `backups`: the snapshots and the recorded periods that can be restored.

use crate::backups::Backups;
use crate::flags::{SourceFlags, duration};
use crate::origin::Origin;
use crate::other_tools::OtherBackups;
use crate::output::unless_closed;
use crate::run::Run;
use clap::Args;
use etcd_catalog::Catalog;
use etcd_errors::{Failure, refused};
use etcd_facts::text::with_heading;
use etcd_facts::{clock, size};
use jiff::{SignedDuration, Timestamp};
use serde_json::json;
use std::time::Duration;

const EXAMPLES: &str = "\
Examples:
  quorum-etcd backups                               on a member of quorum.etcd: all its places
  quorum-etcd backups /var/backups/etcd
  quorum-etcd backups /var/lib/rancher/k3s/server/db/snapshots        those of another tool
  quorum-etcd backups s3://backups/etcd --s3-endpoint https://store.example.org
  quorum-etcd backups /var/backups/etcd --max-age 26h >/dev/null      for cron

It goes by the names of the files. The command verify reads them.";

/// Lists the snapshots and the recorded periods that can be restored
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct ListBackups {
    /// The same as --from
    #[arg(value_name = "SOURCE", conflicts_with = "from")]
    named: Option<String>,
    /// Fails if the newest backup is older than this, such as 26h, or if a place cannot be listed
    #[arg(long, value_name = "AGE", value_parser = duration)]
    max_age: Option<Duration>,
    #[command(flatten)]
    source: SourceFlags,
}

impl ListBackups {
    pub(super) fn run(&self, run: &Run) -> Result<(), Failure> {
        match saved(run, &self.source.or_from(self.named.as_deref()))? {
            Origin::Backups(backups) => self.list_own(run, &backups),
            Origin::OtherBackups(backups) => self.list_others(run, &backups),
            _ => Err(Failure::invalid_option(
                "that is one snapshot, and no directory or bucket of backups: the command verify describes it",
            )),
        }
    }

    fn list_others(&self, run: &Run, backups: &OtherBackups<'_>) -> Result<(), Failure> {
        let snapshots = || backups.snapshots.iter().map(|one| (backups.place_of(one), one));
        let json = snapshots()
            .map(|(place, one)| json!({ "place": place, "taken_at": one.taken.to_string(), "size": one.size }));
        let rows = snapshots().map(|(place, one)| vec![one.taken.to_string(), size(one.size.cast_signed()), place]);
        let json = json!({ "cluster": null, "snapshots": Vec::from_iter(json), "recordings": [] });
        unless_closed(run.output.result(json, with_heading(&["TIME", "SIZE", "PLACE"], rows)))?;

        let Some(max_age) = self.max_age else { return Ok(()) };
        let counting = snapshots().filter(|(_, one)| one.size > 0 && one.taken <= clock::now());
        let (place, newest) = counting.max_by_key(|(_, one)| one.taken).ok_or_else(|| {
            refused!(NoBackup; "all snapshots are empty files, or dated in the future: check their disk, and the clocks")
        })?;
        check_age(&format!("the newest snapshot, {place},"), newest.taken, max_age)
    }

    fn list_own(&self, run: &Run, backups: &Backups<'_>) -> Result<(), Failure> {
        let all = backups.catalog().all()?;
        run.output.warn_all(&all.warnings);

        let index = &backups.index;
        let timelines = index.timelines.iter().map(|one| {
            let spans = Vec::from_iter(one.spans.iter().map(|[from, to]| json!({ "from": from, "to": to })));
            json!({ "timeline": one.timeline, "place": one.place, "cluster_id": one.lineage.first(), "encrypted": one.encrypted, "spans": spans, "missing": one.missing })
        });
        let json = json!({ "cluster": backups.settings.cluster, "snapshots": index.snapshots, "recordings": Vec::from_iter(timelines) });

        // The exit code counts, also if nobody reads the table.
        unless_closed(run.output.result(json, all.lines))?;
        self.max_age.map_or(Ok(()), |max_age| check_newest(backups.catalog(), max_age))
    }
}

fn check_newest(mut catalog: Catalog, max_age: Duration) -> Result<(), Failure> {
    // A copy to a full disk leaves an empty file with a fresh name.
    for (_, index) in &mut catalog.indexes {
        index.snapshots.retain(|snapshot| snapshot.size > 0);
    }
    if catalog.indexes.iter().all(|(_, index)| index.snapshots.is_empty() && index.timelines.is_empty()) {
        return Err(
            refused!(NoBackup; "all backups of cluster {} are empty files: check that their disk has room", catalog.name),
        );
    }

    let last = catalog.most_recent()?.found;
    check_age(&format!("the newest backup of cluster {}, {},", catalog.name, last.name), last.taken, max_age)
}

fn check_age(backup: &str, taken: Timestamp, max_age: Duration) -> Result<(), Failure> {
    let age = clock::now().duration_since(taken);
    if age.is_negative() || age.unsigned_abs() <= max_age {
        return Ok(());
    }

    let age = SignedDuration::from_secs(age.as_secs());
    Err(refused!(NoBackup;
        "{backup} is from {taken}, and so {age:#} old: check that backups still run, and reach this place"))
}

/// What the flags name, or else this host's backups.
pub(super) fn saved<'a>(run: &'a Run, flags: &SourceFlags) -> Result<Origin<'a>, Failure> {
    let missing = || {
        Failure::invalid_option(
            "this host has no backups of quorum.etcd that you may read: name a file, a directory or a bucket",
        )
    };
    Origin::find_saved(run, flags)?.ok_or_else(missing)
}
