//! Restores a file to a member's data directory.
//!
//! The new data is created and checked in a temporary directory next to its target. Then the existing data is renamed,
//! and the new directory gets its name. After an interruption there is therefore the old data, no data, or the new
//! data, but never a mix. A separate write-ahead log is renamed last: etcd creates a new log for a restored database,
//! but would create an empty database for an existing log (both observed).

/// The target directories, and how the new data gets there.
mod place;
/// The record of the restore on the host.
mod record;
/// The temporary directory of a restore.
mod stage;
/// The host's tool that restores.
pub(crate) mod tool;
/// Saves the keys of the v2 API.
mod v2_keys;
/// The store of the v2 API.
mod v2_store;
/// The checked options.
mod wanted;

use etcd_config::version::Version;
use etcd_database::{DatabaseContents, SavedMember, VerifiedFile, member};
use etcd_errors::{Failure, Setting, refused};
use etcd_facts::{Context, Diff, Outcome, Restored, clock, hex, parse_id};
use etcd_local::datadir::{self, DataDir};
use etcd_local::storage::{self, DataLock, Disposal, DisposalRequest, ObservedData, StoragePlan, StorageStep};
use place::Target;
use serde::{Deserialize, Serialize};
use std::io;
use std::path::Path;
use std::time::Instant;
use tool::Tool;
use v2_keys::V2Keys;
pub use wanted::Restore;
use wanted::Wanted;

/// What [`restore`] has done.
#[derive(Debug, Serialize)]
pub struct RestoreReport {
    /// The file that was restored.
    pub snapshot: etcd_facts::Snapshot,
    /// The member that it has become.
    pub restored: Restored,
}

/// Restores the file unless the data directory has that restore already or, in check mode, predicts that.
pub fn restore(params: &Restore, context: &Context) -> Result<Outcome<RestoreReport>, Failure> {
    let begin = Instant::now();
    // In check mode, an earlier task may only have predicted the installation of the package that creates the user.
    let wanted = Wanted::read(params, context.check_mode && !params.strict_check)?;
    let path = params.path.as_path();
    let (snapshot, comes) = match context.check_mode.then(|| predicted_snapshot(params)).flatten() {
        Some(snapshot) if !path.exists() => (snapshot, true),
        _ => (etcd_database::verify(path, params.without_hash)?, false),
    };

    let seen = ObservedData::observe(&wanted.data_dir, wanted.wal_dir.as_deref())?;
    let target = Target::of(&seen);
    let mut outcome = etcd_snapshots::verified::describe(path, &snapshot, &etcd_database::StoredKeys::new());
    let mut restored = Restored {
        data_dir: wanted.data_dir.clone(),
        wal_dir: wanted.wal_dir.clone(),
        member_id: hex(wanted.member_id),
        cluster_id: hex(wanted.cluster_id),
        ..Restored::default()
    };

    if is_there(&wanted, &seen)? {
        check_origin(params, &wanted, &seen, &snapshot)?;
        match storage::refuse_restore_at_work(&seen) {
            Err(failure) if context.check_mode => outcome.warn(format!("{}; a real run would fail here", failure.msg)),
            answer => answer?,
        }
        if !context.check_mode {
            target.sweep();
        }
        // Not yet started, it is at the revision that it begins with; one that runs is not read.
        restored.revision = member::revision(&seen.data.path).ok();
        return Ok(outcome.map(|snapshot| RestoreReport { snapshot, restored }));
    }

    let run = Run { params, context, begin, wanted, snapshot, comes, seen: &seen };
    let restored = replace(run, &target, restored, &mut outcome)?;
    Ok(outcome.map(|snapshot| RestoreReport { snapshot, restored }))
}

/// What a run knows before it changes anything.
struct Run<'a> {
    params: &'a Restore,
    context: &'a Context,
    begin: Instant,
    wanted: Wanted,
    snapshot: VerifiedFile,
    /// Whether the copy of the file to this host is only predicted.
    comes: bool,
    seen: &'a ObservedData,
}

/// Replaces the existing data with that of the file, and completes the report of the member.
fn replace(
    run: Run<'_>,
    target: &Target,
    mut restored: Restored,
    outcome: &mut Outcome<etcd_facts::Snapshot>,
) -> Result<Restored, Failure> {
    let Run { params, context, begin, wanted, snapshot, comes, seen } = run;
    let path = params.path.as_path();
    check_token(&wanted, &snapshot, path)?;
    let tool = Tool::predicted(params).filter(|_| context.check_mode).map_or_else(|| Tool::of(params), Ok)?;
    check_version(&tool, &snapshot, path)?;
    target.check_room(&wanted.data_dir, snapshot.size, tool.needs_bumped_copy(&wanted), comes.then_some(path))?;

    let time = rename_time(params)?;
    let plan = plan_rename(seen, &time)?;
    let bump = wanted.bump;
    let text = |path: &Path| path.display().to_string();
    restored = Restored {
        revision: Some(snapshot.contents.revision.saturating_add_unsigned(bump)),
        bumped_by: Some(bump),
        marked_compacted: Some(bump > 0),
        aside: plan.moved_to.as_deref().map(text),
        wal_aside: plan.wal_moved_to.as_deref().map(text),
        tool: Some(text(&tool.path)),
        tool_version: tool.version.map(|version| version.to_string()),
        ..restored
    };

    match DataLock::take(seen) {
        Err(_) if context.check_mode && params.predicted.iter().any(etcd_facts::stops_member) => {}
        Err(failure) if context.check_mode => outcome.warn(format!("{}; a real run would fail here", failure.msg)),
        Err(failure) => return Err(failure),
        Ok(_) if context.check_mode => outcome.warnings.extend(V2Keys::of(&wanted, &time).map(|keys| keys.warning())),
        // The lock is held until the end, because etcd waits for it before it opens the old database.
        Ok(_guard) => {
            check_no_other_run(params, &wanted, seen)?;
            let made = target.make(&wanted.for_tool(&snapshot.contents), &tool, path, snapshot.sealed)?;
            // A rollback changes the record before it checks for running restores, so it cannot be missed here.
            record::check(params.restore_record.as_deref(), &wanted)?;
            if let Some(keys) = V2Keys::of(&wanted, &time) {
                keys.save()?;
                outcome.warn(keys.warning());
            }
            storage::apply(&plan.steps)?;
            made.put(target).and_then(|()| check(&wanted, seen)).map_err(|error| failed(&wanted, &plan, &error))?;
            restored.revision = Some(made.revision);
            restored.duration_seconds = Some((begin.elapsed().as_secs_f64() * 1000.0).round() / 1000.0);
        }
    }

    outcome.diff.push(diff(&wanted, seen));
    outcome.changed = true;
    Ok(restored)
}

/// Refuses if another run has changed the record or the data since they were observed.
fn check_no_other_run(params: &Restore, wanted: &Wanted, seen: &ObservedData) -> Result<(), Failure> {
    record::check(params.restore_record.as_deref(), wanted)?;
    if now(seen) != seen.identity {
        let data_dir = wanted.data_dir.display();
        return Err(refused!(OtherRun; "{data_dir} has just been changed by another run: run it again"));
    }
    Ok(())
}

/// Whose data the directory has before and after the restore.
fn diff(wanted: &Wanted, seen: &ObservedData) -> Diff {
    let before = if seen.identity == DataDir::Absent { String::new() } else { format!("{}\n", seen.identity) };
    let after = format!("data of {}\n", wanted.identity());
    Diff::of(wanted.data_dir.to_string_lossy(), before, after)
}

/// The time in the new name of the existing data.
fn rename_time(params: &Restore) -> Result<String, Failure> {
    let time = params.rename_time.clone().unwrap_or_else(|| clock::compact(clock::now()));
    if clock::read_compact(&time).is_none() {
        let msg =
            format!("rename_time must be a time in UTC such as 20260102T030405Z, got {time}; nothing was changed");
        return Err(Failure::invalid_option(msg));
    }
    Ok(time)
}

/// The file as an earlier task has verified it elsewhere, and would have copied it here.
fn predicted_snapshot(params: &Restore) -> Option<VerifiedFile> {
    let told = params.predicted.iter().find_map(|told| etcd_facts::Snapshot::deserialize(&told["snapshot"]).ok())?;
    let member = |told: &etcd_facts::Listed| Some(SavedMember { id: parse_id(&told.id)?, ..SavedMember::default() });
    let contents = DatabaseContents {
        revision: told.revision,
        total_keys: told.total_keys,
        cluster_version: told.cluster_version,
        members: told.members.iter().filter_map(member).collect(),
        ..DatabaseContents::default()
    };
    Some(VerifiedFile { size: told.size, sha256: told.sha256, contents, sealed: told.sealed })
}

/// Whether a restore like this one has been here already.
fn is_there(wanted: &Wanted, seen: &ObservedData) -> Result<bool, Failure> {
    match &seen.identity {
        DataDir::Member(identity) if wanted.is(identity) && seen.data.names.contains("member") => {
            if identity.by_etcd {
                return Err(refused!(TokenReused;
                    "{} already contains data of {identity}, which etcd has created itself, not from a snapshot: use \
                     another initial_cluster_token for all members; nothing was changed", wanted.data_dir.display()));
            }
            Ok(true)
        }
        _ => Ok(false),
    }
}

/// Refuses if the existing data is from another snapshot or has other revisions, because all members of a cluster must
/// be restored from the same one. The term of a restored member is 1 until it is started, and its revision may be
/// higher after that.
fn check_origin(
    params: &Restore,
    wanted: &Wanted,
    seen: &ObservedData,
    snapshot: &VerifiedFile,
) -> Result<(), Failure> {
    let wal = seen.wal.as_ref().map(|wal| wal.path.as_path());
    let started = datadir::wal_end(&wanted.data_dir, wal).is_none_or(|end| end.term > 1);
    let revision = member::revision(&wanted.data_dir);
    let saved = snapshot.contents.revision;
    let matches = match &revision {
        Ok(revision) if started => *revision >= saved,
        Ok(revision) => *revision == saved.saturating_add_unsigned(wanted.bump),
        // A running member may change the file while it is read.
        Err(_) => started,
    };
    if matches {
        return Ok(());
    }
    let found = revision.map_or_else(|damage| damage.to_string(), |revision| format!("it is at revision {revision}"));
    let raised = if wanted.bump > 0 { format!(" and raised by {}", wanted.bump) } else { String::new() };
    Err(refused!(TokenReused;
        "{} already contains a restored {}, but not from {}, which has revision {saved}{raised}: {found}; use the \
         snapshot that it was restored from and the same {bump}, or another initial_cluster_token for all members; \
         nothing was changed",
        wanted.data_dir.display(), wanted.identity(), params.path.display(), bump = Setting::RestoreBump))
}

/// Refuses the token of the saved cluster, because members of both clusters would have the same IDs.
fn check_token(wanted: &Wanted, snapshot: &VerifiedFile, path: &Path) -> Result<(), Failure> {
    let saved = |id: &&u64| snapshot.contents.members.iter().any(|member| member.id == **id);
    let Some(member) = wanted.member_ids.iter().find(saved) else {
        return Ok(());
    };
    Err(refused!(TokenReused;
        "the cluster saved in {} already has a member with the ID {}, which also results from this initial_cluster \
         and initial_cluster_token: use another token for all members, so that the old and the restored cluster have \
         different IDs; nothing was changed", path.display(), hex(*member)))
}

/// Refuses a snapshot from a newer version, with whose data etcd would not start.
fn check_version(tool: &Tool, snapshot: &VerifiedFile, path: &Path) -> Result<(), Failure> {
    let cluster: Option<Version> = snapshot.contents.cluster_version.as_ref().and_then(|version| version.parse().ok());
    match (cluster, tool.version) {
        (Some(cluster), Some(version)) if cluster.series() > version.series() => {
            let (major, minor) = cluster.series();
            Err(refused!(SnapshotTooNew as VersionGate;
                "{} is from a cluster with etcd {major}.{minor}, and {} has version {version}, which may not be able \
                 to read it: install etcd {major}.{minor}; after a downgrade, take a new backup instead; nothing was \
                 changed", path.display(), tool.path.display()))
        }
        _ => Ok(()),
    }
}

/// Plans how to rename the existing data. Empty directories are kept, because the new data will use them.
fn plan_rename(seen: &ObservedData, time: &str) -> Result<StoragePlan, Failure> {
    // Renaming loses nothing, so it does not matter to which member the data belongs.
    let asked = DisposalRequest { state: Disposal::Renamed, member_id: None, cluster_id: None, force: true };
    let mut plan = storage::plan(&asked, seen, time)?;
    plan.steps.retain(|step| !matches!(step, StorageStep::RemoveEmpty(_)));
    Ok(plan)
}

/// The failure after the old data was renamed, which only the disk can cause.
fn failed(wanted: &Wanted, plan: &StoragePlan, error: &io::Error) -> Failure {
    let data_dir = wanted.data_dir.display();
    let before = plan.moved_to.as_ref().map(|path| format!("; the previous data is in {}", path.display()));
    let before = before.unwrap_or_default();
    Failure::io(format_args!("put the restored data into {data_dir}"), format_args!("{error}{before}; run it again"))
        .with("changed", plan.moved_to.is_some() || plan.wal_moved_to.is_some())
}

/// The identity of the current data.
fn now(seen: &ObservedData) -> DataDir {
    let wal = seen.wal.as_ref().map(|wal| wal.path.as_path());
    match datadir::observe(&seen.data.path, wal) {
        // A log without a database.
        DataDir::Absent if seen.identity != DataDir::Absent => wal.map_or(DataDir::Absent, datadir::observe_log),
        found => found,
    }
}

/// Checks that the data directory now has the restored member.
fn check(wanted: &Wanted, seen: &ObservedData) -> io::Result<()> {
    match now(seen) {
        DataDir::Member(identity) if wanted.is(&identity) => Ok(()),
        found => Err(io::Error::other(format!("found {found} instead"))),
    }
}
