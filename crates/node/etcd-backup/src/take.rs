//! Saves, verifies and copies a snapshot.

use crate::budget::DiskBudget;
use crate::cluster::Mine;
use crate::config::Config;
use crate::status::Failed;
use crate::taken::Taken;
use crate::{destinations, expiry, keys, stored};
use etcd_catalog::series::Series;
use etcd_cluster::block_on;
use etcd_database::VerifiedFile;
use etcd_errors::{ErrorKind, Failure, Fault};
use etcd_facts::backup::Backup;
use etcd_facts::{Context, Outcome, clock, hex};
use etcd_host::kubernetes::{self, Component, Manifests};
use etcd_os::files;
use etcd_snapshots::{Save, SaveReport, SavedSnapshot, WrittenSnapshot, continuity, origin, server_keys};
use jiff::Timestamp;
use std::path::Path;
use std::time::Instant;

/// Saves the snapshot, verifies it on the disk, and copies it, all before `until`. Returns its record.
pub(crate) fn take(config: &Config, mine: &Mine, begun: Timestamp, until: Instant) -> Result<Backup, Failed> {
    let connection = config.connection()?;
    let series = config.series(mine.cluster_id);
    let mut notes = expiry::Notes { warnings: mine.warnings.clone(), ..expiry::Notes::default() };
    let label = label_or_plain(config, mine, &mut notes);
    record_server_keys(config, mine, &mut notes);

    let budget = DiskBudget::observe(config)?;
    if let Some(budget) = budget {
        budget.admit_next(&config.dir, &series, &mut notes)?;
    }
    let params = Save::in_dir(connection, config.dir.clone(), config.prefix.clone(), label);
    let mut outcome = save(config, &params, &series, &mut notes)?;
    let SavedSnapshot { path, taken_at, written, .. } = outcome.values.snapshot;
    let name = path.file_name().map(|name| name.to_string_lossy().into_owned()).unwrap_or_default();
    let found = check(&path, written.as_ref())?;

    let taken = Taken {
        series: &series,
        retention: config.retention(),
        path: &path,
        name: &name,
        size: found.size,
        sha256: &found.sha256,
        until,
        is_claimed: mine.claim.is_some(),
    };
    notes.warnings.append(&mut outcome.warnings);
    // Not earlier: if the new one is damaged, the old ones are needed.
    expire(config, &taken, budget, &mut notes);
    let copies = destinations::copy_to_all(config, &taken, &taken_at, &mut notes)?;

    Ok(Backup {
        cluster: config.cluster.clone(),
        cluster_id: hex(mine.cluster_id),
        cluster_version: found.contents.cluster_version,
        member: config.member.clone(),
        begun_at: begun.to_string(),
        taken_at,
        finished_at: clock::now().to_string(),
        path: path.to_string_lossy().into_owned(),
        size: found.size,
        sha256: found.sha256,
        revision: found.contents.revision,
        verified: true,
        copies,
        fingerprints: config.copy_to.iter().map(etcd_stores::Destination::fingerprint).collect(),
        warnings: notes.warnings,
        ended_copies: notes.ended_copies,
        deleted: notes.deleted,
    })
}

/// Records the keys of the API server in the cluster, if this member has the claim. A failure is a warning.
fn record_server_keys(config: &Config, mine: &Mine, notes: &mut expiry::Notes) {
    if let Some(server) = api_server_keys().filter(|_| mine.claim.is_some()) {
        let recorded =
            block_on(async { server_keys::record(&keys::connect(config, keys::LOOK).await?, &server).await });
        notes.warnings.extend(recorded.err().map(|failure| failure.msg));
    }
}

/// Saves the snapshot. After an I/O error, it tries once more if old snapshots could be deleted.
fn save(
    config: &Config,
    params: &Save,
    series: &Series,
    notes: &mut expiry::Notes,
) -> Result<Outcome<SaveReport>, Failure> {
    let save = || block_on(etcd_snapshots::save(params, &Context::default()));
    save().or_else(|failure| {
        let is_freed = failure.kind == ErrorKind::Io
            && expiry::make_room(&config.dir, config.retention(), series, Series::entry, notes);
        if is_freed { save() } else { Err(failure) }
    })
}

/// Deletes the local snapshots that the retention or the disk budget does not keep.
fn expire(config: &Config, taken: &Taken<'_>, budget: Option<DiskBudget>, notes: &mut expiry::Notes) {
    if config.deletes_snapshots() {
        notes.warnings.extend(
            continuity::mark_new_history(&config.dir, taken.series, taken.name).err().map(|failure| failure.msg),
        );
    }
    expiry::rotate(&config.dir, taken, notes);
    if let Some(budget) = budget {
        budget.enforce(&config.dir, taken.series, notes);
    }
}

/// The cluster's part of the name. If its lineage cannot be read, that is only its ID, with a warning.
fn label_or_plain(config: &Config, mine: &Mine, notes: &mut expiry::Notes) -> String {
    label(config, mine).unwrap_or_else(|failure| {
        let warning = format!("the name of the snapshot does not say whether the cluster was restored: {failure}");
        notes.warnings.push(warning);
        config.label(mine.cluster_id)
    })
}

/// The cluster's part of the name, with the IDs that it was restored from.
fn label(config: &Config, mine: &Mine) -> Result<String, Failure> {
    let lineage =
        block_on(async { origin::record(&keys::connect(config, keys::LOOK).await?, mine.claim.is_some()).await })?;
    let label = format!("{}-{}", config.cluster, lineage.label());
    Ok(if Series::is_word(&label) { label } else { config.label(mine.cluster_id) })
}

/// Verifies the snapshot on the disk, and deletes a damaged one.
fn check(path: &Path, written: Option<&WrittenSnapshot>) -> Result<VerifiedFile, Failed> {
    let trouble = match stored::verify(path) {
        Ok(found) if written.is_some_and(|written| written.sha256 == found.sha256) => return Ok(found),
        Ok(found) => format!("{} differs from what was written to it: its SHA-256 is {}", path.display(), found.sha256),
        Err(_) if matches!(path.try_exists(), Ok(false)) => {
            let removed = etcd_errors::refused!(OtherRun;
                "{} was deleted before it could be verified, probably by a backup that copies into that directory with a shorter \
                 retention: run this one again", path.display());
            return Err(removed.into());
        }
        Err(failure) => failure.msg,
    };
    let gone = match files::remove(path) {
        Ok(()) => "it was deleted, and older ones are kept".to_owned(),
        Err(error) => format!("it cannot be deleted: {error}"),
    };
    let msg = format!("the disk has damaged the snapshot, {gone}: {trouble}; check that disk");
    Err(Failed { damaged: true, ..Failure::new(Fault::Io, msg).into() })
}

/// The keys of this host's API server, if that is a static pod.
fn api_server_keys() -> Option<etcd_facts::kubernetes::Keys> {
    Manifests::read().of(Component::KubeApiserver).map(|server| kubernetes::keys::of(&server.arguments))
}
