//! `backups`: the snapshots and the recorded periods that can be restored.

use crate::flags::SourceFlags;
use crate::origin::Origin;
use crate::run::Run;
use clap::Args;
use etcd_errors::Failure;
use serde_json::json;

const EXAMPLES: &str = "\
Examples:
  quorum-etcd backups                               on a member of quorum.etcd: all its places
  quorum-etcd backups /var/backups/etcd
  quorum-etcd backups s3://backups/etcd --s3-endpoint https://store.example.org

It goes by the names of the files. The command verify reads them.";

/// Lists the snapshots and the recorded periods that can be restored
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct ListBackups {
    /// The same as --from
    #[arg(value_name = "SOURCE", conflicts_with = "from")]
    named: Option<String>,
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
        run.output.result(json!({ "cluster": backups.settings.cluster, "snapshots": index.snapshots, "recordings": Vec::from_iter(timelines) }), all.lines)
    }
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
