//! `backups`: the snapshots and the recorded periods that can be restored.

use crate::flags::{SourceFlags, duration};
use crate::origin::Origin;
use crate::output::unless_closed;
use crate::run::Run;
use clap::Args;
use etcd_catalog::Catalog;
use etcd_errors::{Failure, refused};
use etcd_facts::clock;
use jiff::SignedDuration;
use serde_json::json;
use std::time::Duration;

const EXAMPLES: &str = "\
Examples:
  quorum-etcd backups                               on a member of quorum.etcd: all its places
  quorum-etcd backups /var/backups/etcd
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
        let Origin::Backups(backups) = saved(run, &self.source.or_from(self.named.as_deref()))? else {
            return Err(Failure::invalid_option(
                "that is one snapshot, and no directory or bucket of backups: the command verify describes it",
            ));
        };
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
        self.max_age.map_or(Ok(()), |max_age| check_age(backups.catalog(), max_age))
    }
}

fn check_age(mut catalog: Catalog, max_age: Duration) -> Result<(), Failure> {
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
    let age = clock::now().duration_since(last.taken);
    if age.is_negative() || age.unsigned_abs() <= max_age {
        return Ok(());
    }

    let age = SignedDuration::from_secs(age.as_secs());
    Err(refused!(NoBackup;
        "the newest backup of cluster {}, {}, is from {}, and so {age:#} old: check that backups still run, and reach this place",
        catalog.name, last.name, last.taken))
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
