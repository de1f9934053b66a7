//! Lists all of a destination in the background, which shows what was deleted there, and deletes what has left the window.

use super::remote::Remote;
use super::view::View;
use crate::recorder::state::Shared;
use etcd_catalog::Lineage;
use etcd_errors::Failure;
use etcd_stores::Destination;
use std::panic::resume_unwind;
use std::sync::Arc;
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

/// For an idle cluster, the pause is at least that of so many pages: an hour.
const IDLE: u64 = 60;

pub(super) struct Survey {
    running: Option<JoinHandle<Result<View, Failure>>>,
    ended: Instant,
    /// The pause after a listing grows with its pages, so that they cost one request a minute at any size.
    pub(super) pages: u64,
    per_page: Duration,
    /// The history that has got a base, so that its older files may have expired.
    pub(super) expires: Option<Lineage>,
    /// Whether another member may be about to upload what narrows a gap.
    pub(super) awaits_others: bool,
}

impl Survey {
    pub(super) fn new(shared: &Shared) -> Self {
        let per_page = 2 * shared.settings.grace;
        Self { running: None, ended: Instant::now(), pages: 1, per_page, expires: None, awaits_others: false }
    }

    /// Whether a round has to start one, or to take its result, although the cluster is idle.
    pub(super) fn needs_round(&self, leads: bool) -> bool {
        match &self.running {
            Some(running) => running.is_finished(),
            None => {
                let is_needed = self.expires.is_some() || self.awaits_others;
                is_needed && self.has_paused(self.pages) || leads && self.has_paused(self.pages.max(IDLE))
            }
        }
    }

    fn has_paused(&self, pages: u64) -> bool {
        self.ended.elapsed().as_secs() >= self.per_page.as_secs().saturating_mul(pages)
    }

    /// Returns whether it has started one.
    pub(super) fn start_if_due(&mut self, shared: &Arc<Shared>, destination: &Destination) -> bool {
        let is_due = self.running.is_none() && self.has_paused(self.pages);
        if is_due {
            let (shared, destination, expires) = (Arc::clone(shared), destination.clone(), self.expires.take());
            self.running = Some(thread::spawn(move || Remote::open(&shared, &destination)?.survey(expires.as_ref())));
        }
        is_due
    }

    /// The result of one that has ended.
    pub(super) fn take(&mut self) -> Result<Option<View>, Failure> {
        let Some(ended) = self.running.take_if(|running| running.is_finished()) else { return Ok(None) };
        self.ended = Instant::now();
        let view = ended.join().unwrap_or_else(|panic| resume_unwind(panic))?;
        self.pages = view.pages;
        Ok(Some(view))
    }
}
