//! The snapshots in the directory.

use crate::config::Config;
use etcd_catalog::{Histories, Lineage, NamedSnapshot};
use etcd_database::VerifiedFile;
use etcd_errors::Failure;
use etcd_facts::backup::{self, Listing, Other};
use etcd_facts::clock;
use etcd_local::{datadir, disk, space};
use etcd_os::files::existing;
use etcd_snapshots::origin;
use jiff::Timestamp;
use std::path::{Path, PathBuf};

/// Verifies the file on the disk, not in the page cache.
///
/// # Errors
///
/// Kind `conflict` if it is damaged, `io` if it cannot be read.
pub(crate) fn verify(path: &Path) -> Result<VerifiedFile, Failure> {
    disk::evict(path);
    etcd_database::verify(path, false)
}

/// The snapshots of all clusters with the name, with their paths.
fn histories(config: &Config, known: Vec<Lineage>, now: Timestamp) -> Result<Histories<PathBuf>, Failure> {
    let listing = existing(disk::file_names(&config.dir));
    let listing = listing.map_err(|error| Failure::io(format_args!("list {}", config.dir.display()), error))?;
    let stem = format!("{}-{}", config.prefix, config.cluster);
    let snapshots = listing.into_iter().flatten().filter_map(|name| saved(&stem, config.dir.join(name)));
    Ok(Histories::new(snapshots, known, now))
}

/// The file, if it is a scheduled backup that is not packed.
fn saved(stem: &str, path: PathBuf) -> Option<NamedSnapshot<PathBuf>> {
    let name = path.file_name()?.to_str()?;
    let (found, lineage, entry) = Lineage::split(name)?;
    let is_backup =
        found == stem && name.starts_with(&format!("{stem}-{}-", lineage.id()?)) && path.extension()? == "db";
    is_backup.then_some(NamedSnapshot { lineage, entry, item: path })
}

/// The cluster ID of the member's data, and those that the host's last restore has made it from. After a restore or a rollback, the last
/// backup has another one.
pub(crate) fn held(config: &Config) -> Option<Lineage> {
    let (file, supervised) =
        (config.path.as_ref()?.with_file_name("etcd.conf"), etcd_host::supervisor::of_host().supervised());
    let member = supervised.clone().map(|member| member.settings).or_else(|| space::configured(&file));
    let member = member.filter(|member| member.name == config.member)?;
    let identity = datadir::observe(&member.data_dir, member.wal_dir.as_deref()).identity()?;

    // Its supervisor starts a member that has lost its data with the first ID again, so only a restored one says more than the last backup.
    Some(origin::of_cluster(identity.cluster_id)).filter(|held| supervised.is_none() || !held.earlier().is_empty())
}

/// The newest undamaged snapshot on this host, and what may make it the wrong one: damaged newer ones, those with a time in the future,
/// those of other clusters with the name, and the last backup that this host knows. It looks in the history of the member's data, or else of
/// that backup.
///
/// # Errors
///
/// When the directory cannot be read.
pub fn list(config: &Config) -> Result<Listing, Failure> {
    let (last, now) = (config.last_backup(), clock::now());
    let (last_saved, held) =
        (last.as_ref().and_then(|last| NamedSnapshot::of_path(&last.path)), held(config).unwrap_or_default());
    let known = last_saved.iter().map(|last| last.lineage.clone()).chain([held.clone()]);
    let histories = histories(config, known.collect(), now)?;
    let (mut usable, displaced) = (histories.usable(held.id(), last_saved.as_ref()), origin::displaced(&held));
    usable.retain(|saved| displaced.as_deref() != Some(saved.id()));

    let mut damaged = Vec::new();
    let newest = usable.iter().find_map(|saved| {
        let snapshot = verify(&saved.item).map_err(|failure| damaged.push(failure.msg)).ok()?;
        Some(backup::StoredSnapshot {
            path: saved.item.to_string_lossy().into_owned(),
            size: snapshot.size,
            sha256: snapshot.sha256,
            revision: snapshot.contents.revision,
            taken_at: saved.entry.taken.to_string(),
            cluster_id: saved.id().to_owned(),
        })
    });
    let ahead = usable.iter().filter(|saved| saved.entry.is_ahead(now));
    let ahead = ahead.map(|saved| saved.item.to_string_lossy().into_owned()).collect();
    let others = histories.newest().into_iter().filter(|saved| usable.iter().all(|own| own.id() != saved.id()));
    let others = Vec::from_iter(others.map(|saved| Other {
        cluster_id: saved.id().to_owned(),
        path: saved.item.to_string_lossy().into_owned(),
        taken_at: saved.entry.taken.to_string(),
    }));
    Ok(Listing { newest, damaged, ahead, others, held: held.ids().to_vec(), last })
}

#[cfg(test)]
mod tests {
    use super::saved;
    use test_case::test_case;

    #[test_case("0a1b2c3d-20260102T030405Z-7.db", Some("0a1b2c3d"))]
    #[test_case("2-0a1b2c3d-20260102T030405Z-7.db", None; "another cluster")]
    #[test_case("0A1B2C3D-20260102T030405Z-7.db", None; "upper case")]
    #[test_case("0a1b2c3d4-20260102T030405Z-7.db", None; "longer")]
    #[test_case("20260102T030405Z-7.db", None; "without")]
    fn reads_ids(rest: &str, wanted: Option<&str>) {
        let found = saved("etcd-main", format!("/b/etcd-main-{rest}").into());
        assert_eq!(found.as_ref().map(etcd_catalog::NamedSnapshot::id), wanted);
    }
}
