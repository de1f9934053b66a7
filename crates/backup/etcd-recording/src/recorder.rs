//! The recorder: writes every revision of its member to segments, and ships them to the destinations. It writes no key.
//!
//! Each task has a thread, so that a slow disk or store never holds up the watch. They share a little [`state`], and otherwise the
//! files: whatever a kill leaves is what the next start expects.

/// Takes bases.
mod bases;
/// When revisions happened.
mod dating;
/// Closes a gap with the changes in a base.
mod fill;
/// Watches the member.
mod follow;
/// The hashes of a large database.
mod hashes;
/// Finishes segments, and deletes old files.
mod housekeeping;
/// The leases whose TTL to ask for.
mod leases;
/// What a watch does not deliver.
mod questions;
/// Whether a member still has the data of a timeline.
mod recognition;
/// The space that must stay free.
mod room;
/// A snapshot of the member.
mod saved;
/// What a recorder is started with.
mod settings;
/// Brings the recording to a destination.
mod shipping;
/// The segment that is being written.
mod spool;
/// What the threads share.
mod state;
/// Where a timeline on this host ends.
mod tail;

use etcd_errors::{Failure, Fault, Setting};
use etcd_facts::recorder::RecorderStatus;
use etcd_os::wait::Wait;
pub use settings::{RecorderSettings, Secrets};
use state::{Shared, TICK};
use std::fs::{File, TryLockError};
use std::sync::Arc;
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

/// How long a recorder that is stopped waits for its destinations.
const LAST_UPLOAD: Duration = Duration::from_secs(5);

/// A recorder. Its threads end with the process.
pub struct Recorder {
    shared: Arc<Shared>,
    shippers: Vec<JoinHandle<()>>,
    _lock: File,
}

impl Recorder {
    /// Starts to record, as soon as the member serves.
    ///
    /// # Errors
    ///
    /// If the directory cannot be used, or another recorder uses it.
    pub fn start(settings: RecorderSettings, secrets: Box<dyn Secrets>) -> Result<Self, Failure> {
        let shared = Arc::new(Shared::new(settings, secrets));
        let lock = lock(&shared)?;
        for task in [follow::run, bases::run, housekeeping::run] {
            let shared = Arc::clone(&shared);
            thread::spawn(move || task(&shared));
        }
        let mut shippers = Vec::new();
        for index in 0..shared.settings.copy_to.len() {
            let shared = Arc::clone(&shared);
            shippers.push(thread::spawn(move || shipping::run(&shared, index)));
        }
        Ok(Self { shared, shippers, _lock: lock })
    }

    /// Gives each destination a last upload, for a few seconds at most.
    pub fn finish(&self) {
        let began = Instant::now();
        let wait = |limit| Wait::deadline(began + limit).every(TICK / 4);
        // The events of the last acknowledged writes may still be under way.
        wait(LAST_UPLOAD / 2).block_while(|| !self.has_flushed(began + TICK));
        self.shared.state().is_ending = true;
        wait(LAST_UPLOAD).block_while(|| !self.shippers.iter().all(JoinHandle::is_finished));
    }

    fn has_flushed(&self, since: Instant) -> bool {
        let state = self.shared.state();
        state.watching.is_none() || state.flushed > Some(since)
    }

    /// What has happened since the last call that belongs in the journal.
    #[must_use]
    pub fn notices(&self) -> Vec<String> {
        std::mem::take(&mut self.shared.state().notices)
    }

    /// Its state. This waits for no disk and no connection.
    #[must_use]
    pub fn status(&self) -> RecorderStatus {
        self.shared.status()
    }
}

fn lock(shared: &Shared) -> Result<File, Failure> {
    shared.make_dir()?;
    let file = File::create(shared.dir.join(".lock")).map_err(|error| shared.unwritable(error))?;
    if let Err(TryLockError::WouldBlock) = file.try_lock() {
        let msg = format!(
            "another recorder writes to {}: give each member its own {}",
            shared.dir.display(),
            Setting::BackupDir
        );
        return Err(Failure::new(Fault::Io, msg));
    }
    Ok(file)
}
