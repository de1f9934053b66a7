//! Brings the recording to a destination.
//!
//! There is no election. Each member makes sure that the destination has what it has: the leader at once, and the others after they have
//! given the leader time. So they make up for its gaps and failures, and overlaps are harmless. Without changes, only the leader makes
//! a request, once an hour. For some minutes after a gap, all look whether another member has narrowed it.

/// Segments from a base, for a gap in a destination.
mod bridge;
/// What a destination has of a timeline on this host.
mod held;
/// The recording in a destination.
mod remote;
/// One round of uploads.
mod shipper;
/// Parts of segments.
mod slice;
/// Complete listings.
mod survey;
/// Listings that skip the past.
mod view;

use crate::recorder::state::{Progress, Shared, TICK};
use shipper::Shipper;
use std::sync::Arc;
use std::thread;
use std::time::{Duration, Instant};

/// The time between two uploads of the leader. With the upload itself, this much is lost together with all hosts.
const PERIOD: Duration = Duration::from_secs(3);

/// Makes rounds for the destination with this index, while it may lack something. The last one waits for nobody.
pub(crate) fn run(shared: &Arc<Shared>, index: usize) {
    let mut shipper = Shipper::new(shared, &shared.settings.copy_to[index]);
    let (mut settled, mut owed, mut next) = (None, None::<(Instant, Progress)>, Instant::now());
    let mut is_last = false;
    while !is_last {
        thread::sleep(TICK);
        is_last = shared.state().is_ending;
        let (progress, leads, is_watching) = {
            let state = shared.state();
            (state.progress, state.leads, state.watching.is_some())
        };
        if !leads || !is_watching {
            shipper.expect_others();
        }
        if settled == Some(progress) && !shipper.is_busy(leads) {
            continue;
        }
        let (since, due) = *owed.get_or_insert((Instant::now(), progress));
        shared.state().shipped[index].1 = Some(since);
        // A member that is down may be the last one with its revisions.
        let grace = shared.settings.grace;
        let patience = if is_watching { (grace / 3).max(2 * PERIOD).min(2 * grace) } else { 2 * PERIOD };
        let began = Instant::now();
        if !is_last && (began < next || !leads && !shipper.stands_in && since.elapsed() < patience) {
            continue;
        }
        let due = if is_last { progress } else { due };
        let round = shipper.round(progress, (!leads && is_watching).then_some(due.revision));
        let (shipped, lacking) = &mut shared.state().shipped[index];
        shipped.error = round.as_ref().err().or(shipper.base_failure()).map(|failure| failure.msg.clone());
        next = began + PERIOD;
        match round {
            Ok(round) => {
                shipped.revision = round.revision.unwrap_or(shipped.revision);
                (shipped.base, shipped.parent) = (round.base, shipper.parent.clone());
                (settled, owed, *lacking) = (round.is_complete.then_some(progress), None, None);
            }
            Err(_) => next += (since.elapsed() / 10).min(shared.settings.grace),
        }
    }
}
