//! Removes or renames a member's data directory, after it has verified that this is
//! safe.
//!
//! [`etcd_local::storage`] plans and applies the steps.

use etcd_errors::{Failure, refused};
use etcd_facts::{Context, Diff, Outcome, clock, hex, parse_id};
use etcd_local::datadir::DataDir;
use etcd_local::storage::{self, DataLock, Disposal, DisposalRequest, ObservedData, RenamedData, StoragePlan};
use etcd_os::systemd;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::path::{Path, PathBuf};

/// The options.
#[derive(Debug, Deserialize)]
pub struct DataParams {
    data_dir: PathBuf,
    wal_dir: Option<PathBuf>,
    state: DataState,
    rename_time: Option<String>,
    member_id: Option<String>,
    cluster_id: Option<String>,
    unit: String,
    force: bool,
    /// Predicted results of earlier tasks on the unit.
    predicted: Vec<Value>,
}

/// The option `state`.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
enum DataState {
    Absent,
    Renamed,
    Restored,
}

/// The result of a change to a data directory.
#[derive(Debug, Serialize)]
pub struct DataReport {
    data: DataFate,
}

/// What has become of the data, and whose it was.
#[derive(Debug, Serialize)]
struct DataFate {
    state: &'static str,
    member_id: Option<String>,
    cluster_id: Option<String>,
    moved_to: Option<PathBuf>,
    wal_moved_to: Option<PathBuf>,
}

/// Does what the parameters ask for or, in check mode, predicts it.
pub fn run(params: DataParams, context: &Context) -> Result<Outcome<DataReport>, Failure> {
    let member_id = id("member_id", params.member_id.as_deref())?;
    let cluster_id = id("cluster_id", params.cluster_id.as_deref())?;
    let seen = ObservedData::observe(&params.data_dir, params.wal_dir.as_deref())?;
    let now = clock::compact(clock::now());
    let planned = |seen: &ObservedData| {
        let asked = |state| DisposalRequest { state, member_id, cluster_id, force: params.force };
        match params.state {
            DataState::Absent => storage::plan(&asked(Disposal::Absent), seen, &now),
            DataState::Renamed => storage::plan(&asked(Disposal::Renamed), seen, &now),
            DataState::Restored => {
                let time = params.rename_time.clone().unwrap_or_default();
                storage::restore(&RenamedData { member_id, time }, seen, &now)
            }
        }
    };
    let plan = planned(&seen)?;
    let mut outcome = outcome(params.state, &seen, &plan);
    let checked = if plan.steps.is_empty() {
        // Otherwise a running restore would replace the data later.
        storage::refuse_restore_at_work(&seen).map(|()| None)
    } else if context.check_mode && params.predicted.iter().any(etcd_facts::stops_member) {
        Ok(None)
    } else {
        unused(&params, &seen).map(Some)
    };
    match checked {
        // The lock is held until the end, because etcd waits for it before it opens its database.
        Ok(Some(_guard)) if !context.check_mode => {
            if planned(&ObservedData::observe(&params.data_dir, params.wal_dir.as_deref())?)?.steps != plan.steps {
                let data_dir = seen.data.path.display();
                return Err(refused!(OtherRun; "{data_dir} has just been changed by another run: run it again"));
            }
            storage::apply(&plan.steps)?;
        }
        Ok(_) => {}
        Err(failure) if context.check_mode => outcome.warn(format!("{failure}; a real run would fail here")),
        Err(failure) => return Err(failure),
    }
    Ok(outcome)
}

/// Renames the data of a stopped member of this cluster, also if it cannot be read. Returns its new path, if there was any.
pub(crate) fn rename(data_dir: &Path, wal_dir: Option<&Path>, cluster_id: u64) -> Result<Option<PathBuf>, Failure> {
    let params = DataParams {
        data_dir: data_dir.to_owned(),
        wal_dir: wal_dir.map(Path::to_owned),
        state: DataState::Renamed,
        rename_time: None,
        member_id: None,
        cluster_id: Some(hex(cluster_id)),
        unit: etcd_host::supervisor::USUAL_UNIT.into(),
        force: true,
        predicted: Vec::new(),
    };
    Ok(run(params, &Context::default())?.values.data.moved_to)
}

/// Parses an ID in the format of etcdctl.
fn id(option: &str, text: Option<&str>) -> Result<Option<u64>, Failure> {
    let Some(text) = text.map(str::trim) else { return Ok(None) };
    parse_id(text).map(Some).ok_or_else(|| {
        let msg = format!("{option} must be a hexadecimal ID such as 8e9e05c52164694d, got \"{text}\"");
        Failure::invalid_option(msg)
    })
}

/// Verifies that no process uses the data, and locks it.
fn unused(params: &DataParams, seen: &ObservedData) -> Result<DataLock, Failure> {
    let data_dir = seen.data.path.display();
    // Beside the unit of another installer, the usual one may run another member.
    let foreign = etcd_host::supervisor::of_data(&params.data_dir).supervised().and_then(|member| member.unit);
    let foreign = foreign.filter(|_| params.unit == etcd_host::supervisor::USUAL_UNIT).map(|unit| unit.name);

    // Without systemd, no unit can run. Processes are checked in any case.
    if let Ok(unit) = systemd::show(foreign.as_ref().unwrap_or(&params.unit))
        && unit.is_running()
    {
        let name = &unit.name;
        return Err(refused!(StillRunning;
            "cannot change {data_dir}: {name} is {}; stop it first: systemctl stop {name}", unit.active_state));
    }
    DataLock::take(seen)
}

fn outcome(state: DataState, seen: &ObservedData, plan: &StoragePlan) -> Outcome<DataReport> {
    let identity = seen.identity.identity();
    let (state, after) = match (plan.has_data, state) {
        (_, DataState::Restored) => ("back", "the data that was renamed before\n"),
        (false, _) => ("absent", ""),
        (true, DataState::Absent) => ("removed", ""),
        (true, DataState::Renamed) => ("aside", "renamed\n"),
    };
    let data = DataFate {
        state,
        member_id: identity.map(|identity| hex(identity.member_id)),
        cluster_id: identity.map(|identity| hex(identity.cluster_id)),
        moved_to: plan.moved_to.clone(),
        wal_moved_to: plan.wal_moved_to.clone(),
    };
    let mut outcome = Outcome::of(!plan.steps.is_empty(), DataReport { data });
    if !plan.steps.is_empty() {
        let before = match &seen.identity {
            DataDir::Member(identity) => format!("the data of {identity}\n"),
            unreadable @ DataDir::Unreadable { .. } => format!("{unreadable}\n"),
            DataDir::Absent if plan.has_data => "an empty member directory\n".into(),
            DataDir::Absent => "an empty directory, or the rest of an interrupted removal\n".into(),
        };
        outcome.diff.push(Diff::of(seen.data.path.to_string_lossy(), before, after));
    }
    outcome.warnings.clone_from(&plan.warnings);
    outcome
}
