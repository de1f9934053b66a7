//! The histories on a host that have ended unexplained: a cluster has kept its ID, and lost its data.

use crate::config::Config;
use etcd_catalog::recording::{self, Timeline, TimelineFile};
use etcd_catalog::series::{Series, SeriesEntry};
use etcd_catalog::{NamedSnapshot, ended};
use etcd_facts::backup::Backup;
use etcd_local::disk::file_names;

/// For each place with such a history, its last file. Destinations are as the last backup saw them.
pub(crate) fn ended_histories(config: &Config) -> Vec<String> {
    let Some(last) = config.last_backup() else {
        return Vec::from_iter(last_recorded(config, None));
    };

    let id = NamedSnapshot::of_path(&last.path).map(|saved| saved.id().to_owned());
    let local = [last_snapshot(config, &last), last_recorded(config, id.as_deref())];
    local.into_iter().flatten().chain(last.ended_copies).collect()
}

fn last_snapshot(config: &Config, last: &Backup) -> Option<String> {
    let entries = local_entries(config, last)?;
    let newest = entries.iter().filter(|entry| !entry.is_ahead(etcd_facts::clock::now())).max()?;
    Some(config.dir.join(&ended::last_snapshot(&entries, &newest.name)?.name).display().to_string())
}

fn last_recorded(config: &Config, cluster_id: Option<&str>) -> Option<String> {
    let dir = config.dir.join(etcd_recording::DIRECTORY);
    let names = file_names(&dir).ok()?;
    let timelines = Timeline::group(names.iter().filter_map(|name| TimelineFile::read(&config.cluster, name, 0)));
    let cluster_id = cluster_id.or(timelines.last()?.lineage.id());

    let ended = recording::ended(&timelines).into_iter().rfind(|timeline| timeline.lineage.id() == cluster_id)?;
    Some(dir.join(&ended.bases().next_back()?.name).display().to_string())
}

/// Whether a backup of another member has a lower revision than this host's newest snapshot. Only a snapshot that this host saves now
/// can show that in its own directory, because the revision will pass the old one again.
pub(crate) fn needs_witness(config: &Config, last: &Backup) -> bool {
    let newest = local_entries(config, last).and_then(|entries| entries.into_iter().max());
    newest.zip(NamedSnapshot::of_path(&last.path)).is_some_and(|(own, last)| own.is_abandoned_by(&last.entry))
}

/// The host's snapshots and markers with the cluster ID of a backup.
fn local_entries(config: &Config, backup: &Backup) -> Option<Vec<SeriesEntry>> {
    let series = config.series(etcd_facts::parse_id(&backup.cluster_id)?);
    Some(series.with_markers(file_names(&config.dir).ok()?.iter().map(String::as_str), Series::entry))
}
