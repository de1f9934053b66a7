//! What the threads of a recorder share.

use crate::recorder::settings::{RecorderSettings, Secrets};
use crate::{DIRECTORY, RecordingFiles};
use etcd_catalog::Lineage;
use etcd_catalog::recording::Point;
use etcd_cluster::client::MemberClient;
use etcd_cluster::connection::Session;
use etcd_database::draft::ReportedHash;
use etcd_errors::{Failure, Fault};
use etcd_facts::clock;
use etcd_facts::recorder::{Gap, RecorderStatus, Shipped};
use etcd_local::disk;
use itertools::Itertools;
use jiff::Timestamp;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::path::PathBuf;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// How often a thread that waits looks at the state.
pub(crate) const TICK: Duration = Duration::from_millis(200);
pub(crate) const DAY: Duration = Duration::from_secs(24 * 60 * 60);
/// The time limit of a question. A member that deletes a million keys, or is defragmented, answers late.
const PATIENCE: Duration = Duration::from_secs(120);

pub(crate) struct Shared {
    pub(crate) settings: RecorderSettings,
    pub(crate) secrets: Box<dyn Secrets>,
    /// The directory of the recording.
    pub(crate) dir: PathBuf,
    started: (Instant, Timestamp),
    state: Mutex<State>,
}

#[derive(Default)]
pub(crate) struct State {
    /// The timeline of the last watch.
    pub(crate) current: Option<Current>,
    /// When the present watch began.
    pub(crate) watching: Option<Instant>,
    /// The last moment whose revisions are known to be all written.
    pub(crate) confirmed: Option<Instant>,
    /// When the watch last wrote all that it had received.
    pub(crate) flushed: Option<Instant>,
    pub(crate) progress: Progress,
    /// The bytes of changes since the last base, or since the start.
    pub(crate) traffic: u64,
    /// Whether the member led when it last answered.
    pub(crate) leads: bool,
    pub(crate) is_learner: bool,
    /// Whether the process is about to end.
    pub(crate) is_ending: bool,
    /// The size of the member's database.
    pub(crate) database: u64,
    /// A computed hash that waits to be written, and its timeline.
    pub(crate) hash: Option<(String, ReportedHash)>,
    pub(crate) stock: Stock,
    /// When a part of the window was last deleted for lack of room.
    pub(crate) shortened: Option<Instant>,
    /// Each destination, and since when it may lack something.
    pub(crate) shipped: Vec<(Shipped, Option<Instant>)>,
    /// The destinations in which deleting has failed.
    pub(crate) undeletable: BTreeSet<String>,
    pub(crate) notices: Vec<String>,
    errors: BTreeMap<Task, String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Current {
    pub(crate) cluster_id: u64,
    pub(crate) lineage: Lineage,
    pub(crate) timeline: String,
}

/// Changes whenever there is something new to ship.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Progress {
    pub(crate) revision: i64,
    /// Counts hashes and leases.
    pub(crate) notes: u64,
    pub(crate) bases: u64,
}

/// What the directory had when it was last listed.
#[derive(Default)]
pub(crate) struct Stock {
    /// For each timeline whose end can be rebuilt, the revision and the time of its last base.
    pub(crate) bases: BTreeMap<String, Point>,
    /// The revision with which the last timeline ends.
    pub(crate) last: i64,
    pub(crate) oldest: Option<Timestamp>,
    pub(crate) size: u64,
    pub(crate) gaps: Vec<Gap>,
}

/// What can fail.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Task {
    Watch,
    Base,
    Hash,
    Housekeeping,
}

impl Shared {
    pub(crate) fn new(settings: RecorderSettings, secrets: Box<dyn Secrets>) -> Self {
        let places = settings.copy_to.iter().map(|destination| destination.place.to_string());
        let shipped = places.map(|destination| (Shipped { destination, ..Shipped::default() }, None)).collect();
        let state = Mutex::new(State { shipped, ..State::default() });
        Self { dir: settings.dir.join(DIRECTORY), settings, secrets, started: (Instant::now(), clock::now()), state }
    }

    pub(crate) fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The recording on this host.
    pub(crate) fn store(&self) -> RecordingFiles {
        RecordingFiles::local(&self.settings.cluster, &self.settings.dir)
    }

    pub(crate) fn make_dir(&self) -> Result<(), Failure> {
        [&self.settings.dir, &self.dir].into_iter().try_for_each(|dir| disk::make_dir(dir, 0o700))
    }

    pub(crate) fn unwritable(&self, error: impl Display) -> Failure {
        Failure::io(format_args!("record in {}", self.dir.display()), error)
    }

    /// Connects to the member of this host.
    pub(crate) async fn connect(&self) -> Result<MemberClient, Failure> {
        let mut connection = self.secrets.connection()?;
        connection.endpoints.truncate(1);
        Ok(patiently(&Session::new(&connection)?.connect_any().await?))
    }

    /// Notes how the last attempt of a task has ended.
    pub(crate) fn report<T>(&self, task: Task, result: &Result<T, Failure>) {
        match result {
            Ok(_) => self.state().errors.remove(&task),
            Err(failure) => self.state().errors.insert(task, failure.msg.clone()),
        };
    }

    pub(crate) fn status(&self) -> RecorderStatus {
        let state = self.state();
        let has_base = state.current.as_ref().is_some_and(|current| state.stock.bases.contains_key(&current.timeline));
        let destinations = state.shipped.iter().map(|(shipped, since)| Shipped {
            lag_seconds: since.map_or(0, |since| since.elapsed().as_secs()),
            ..shipped.clone()
        });
        RecorderStatus {
            cluster: self.settings.cluster.clone(),
            member: self.settings.member.clone(),
            started_at: self.started.1.to_string(),
            updated_at: clock::now().to_string(),
            is_recording: state.watching.is_some() && has_base,
            is_watching: state.watching.is_some(),
            is_learner: state.is_learner,
            error: Some(state.errors.values().unique().join("; ")).filter(|errors| !errors.is_empty()),
            revision: if state.current.is_some() { state.progress.revision } else { state.stock.last },
            lag_seconds: state.confirmed.unwrap_or(self.started.0).elapsed().as_secs(),
            oldest: state.stock.oldest.map(|time| time.to_string()),
            size: state.stock.size,
            is_shortened: state.shortened.is_some_and(|at| at.elapsed() < DAY),
            gaps: state.stock.gaps.clone(),
            destinations: destinations.collect(),
        }
    }
}

/// The client, with time for one more question.
pub(crate) fn patiently(client: &MemberClient) -> MemberClient {
    client.with_deadline((Instant::now() + PATIENCE).into())
}

/// The ID of a new timeline.
pub(crate) fn new_timeline() -> Result<String, Failure> {
    let number =
        getrandom::u32().map_err(|error| Failure::new(Fault::Io, format!("cannot get a random number: {error}")))?;
    // It begins with c, d, e or f, so that YAML takes none for a number.
    Ok(format!("{:08x}", number | 0xC000_0000))
}
