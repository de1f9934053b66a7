//! Saves a stopped member, with the writes that only its log has.

use etcd_catalog::series::Series;
use etcd_errors::{Failure, Fault, refused};
use etcd_facts::{Context, clock};
use etcd_local::scratch::Scratch;
use etcd_local::{datadir, disk};
use etcd_os::files;
use etcd_os::part::PartialFile;
use etcd_salvage::{MemberFiles, SalvageReport, SalvageVerdict};
use serde::{Deserialize, Serialize};
use std::path::{Path, PathBuf};

/// The options.
#[derive(Debug, Deserialize)]
pub struct Replay {
    dir: PathBuf,
    prefix: String,
    data_dir: PathBuf,
    wal_dir: Option<PathBuf>,
    binary: String,
}

/// The snapshot of a stopped member.
#[derive(Debug, Serialize)]
pub struct ReplayedSnapshot {
    path: PathBuf,
    revision: i64,
    total_keys: u64,
    cluster_id: String,
}

/// Writes a new snapshot into the directory. Check mode reads nothing, and returns none.
pub fn replay(params: &Replay, context: &Context) -> Result<Option<ReplayedSnapshot>, Failure> {
    if !Series::is_word(&params.prefix) {
        return Err(Failure::invalid_option(
            "prefix must be letters, digits, . _ and -, and begin with a letter or digit",
        ));
    }
    etcd_snapshots::target::check_dir(&params.dir)?;
    if context.check_mode {
        return Ok(None);
    }

    let data_dir = params.data_dir.display();
    let Some(identity) = datadir::observe(&params.data_dir, params.wal_dir.as_deref()).identity() else {
        return Err(refused!(NoData; "{data_dir} contains no data of a member"));
    };
    let cluster_id = etcd_facts::hex(identity.cluster_id);

    // The name has the revision, which is known only afterwards.
    let scratch = Scratch::create(&params.dir, "replay", None)?;
    let unnamed = scratch.path().join("snapshot.db");
    let SalvageReport { revision, total_keys, .. } = params.write(&unnamed)?;
    let path = keep(&unnamed, &params.dir, &Series::new(&params.prefix, &cluster_id), revision)?;
    scratch.remove()?;

    Ok(Some(ReplayedSnapshot { path, revision, total_keys, cluster_id }))
}

impl Replay {
    /// Fails unless the result has the whole log.
    fn write(&self, target: &Path) -> Result<SalvageReport, Failure> {
        let etcd = etcd_host::supervisor::of_data(&self.data_dir).etcd(&self.binary)?.ok_or_else(|| {
            let msg = format!("this host has no {} to apply the log with: install the member's release", self.binary);
            Failure::new(Fault::Io, msg)
        })?;
        let directory = MemberFiles { data_dir: self.data_dir.clone(), wal_dir: self.wal_dir.clone(), host: None };

        let report = directory.write_with_whole_log(&etcd, target)?;
        if report.verdict == SalvageVerdict::Complete {
            return Ok(report);
        }
        Err(refused!(NoLastSnapshot, recover = etcd_errors::Playbook::Recover;
            "{} gives no complete snapshot ({}), and nothing was saved: {recover} repairs the cluster",
            self.data_dir.display(), report.to_string().replace('\n', "; ")))
    }
}

/// Gives the file the next name of its series.
fn keep(unnamed: &Path, dir: &Path, series: &Series, revision: i64) -> Result<PathBuf, Failure> {
    let names = disk::file_names(dir).map_err(|error| Failure::io(format_args!("list {}", dir.display()), error))?;
    let entries = Vec::from_iter(names.iter().filter_map(|name| series.entry(name)));
    let path = dir.join(series.name(Series::free_time(&entries, clock::now()), revision));

    PartialFile::adopt(unnamed).map_err(|error| files::unwritten(&path, error))?.publish(&path)?;
    Ok(path)
}
