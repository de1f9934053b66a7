//! Saves a snapshot of the member, while the watch goes on.

use crate::DIRECTORY;
use crate::recorder::room::Room;
use crate::recorder::state::{Current, Shared, TICK};
use etcd_cluster::client::MemberClient;
use etcd_cluster::snapshot::{self, Sink, TransferLimits};
use etcd_errors::Failure;
use etcd_os::part::PartialFile;
use jiff::Timestamp;
use std::io::Write;
use std::time::{Duration, Instant};

/// A snapshot under a temporary name.
pub(crate) struct Saved<'a> {
    shared: &'a Shared,
    pub(crate) part: PartialFile,
    /// When its first bytes arrived.
    pub(crate) time: Timestamp,
    pub(crate) size: u64,
}

impl Sink for Saved<'_> {
    fn expect(&mut self, size: u64) -> Result<(), Failure> {
        (self.time, self.size) = (Timestamp::now(), size);
        // A base is there twice while it is compressed.
        Room::of(self.shared)?.check(2 * size)
    }

    fn write(&mut self, bytes: &[u8]) -> Result<(), Failure> {
        self.part.file().write_all(bytes).map_err(|error| self.shared.unwritable(error))
    }
}

pub(crate) async fn save<'a>(shared: &'a Shared, client: &MemberClient) -> Result<Saved<'a>, Failure> {
    let part = PartialFile::create(&shared.dir, DIRECTORY).map_err(|error| shared.unwritable(error))?;
    let mut saved = Saved { shared, part, time: Timestamp::now(), size: 0 };
    let patience = TransferLimits {
        deadline: (Instant::now() + shared.settings.timeout).into(),
        silence: Duration::from_secs(60),
    };
    snapshot::stream(client, patience, &mut saved).await?;
    Ok(saved)
}

/// Waits until the timeline has all revisions up to now. False if it has ended, because the snapshot may then have other data.
pub(crate) async fn is_confirmed(shared: &Shared, current: &Current) -> bool {
    let now = Instant::now();
    loop {
        tokio::time::sleep(TICK / 4).await;
        let state = shared.state();
        let goes_on = state.current.as_ref().is_some_and(|present| present.timeline == current.timeline);
        if !goes_on || state.confirmed >= Some(now) {
            return goes_on;
        }
    }
}
