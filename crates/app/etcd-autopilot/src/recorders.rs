//! How far the recorders of all hosts have come. One that works has each revision within moments. For one that is behind, its host holds
//! a claim whose name has its revision, so that the host which compacts does not pass it.

use crate::claims::Claims;
use crate::observation::Observation;
use crate::settings::AutopilotSettings;
use etcd_facts::Job;
use etcd_facts::recorder::{MAX_LAG_SECONDS, RecorderStatus, STALE_SECONDS};
use etcd_observed::info::BACKUP_STATUS_DIR;
use std::path::Path;

/// The name of such a claim goes on with `MEMBER/REVISION`.
const CLAIM: &str = "recorder/";

/// The last revision of a member's recorder.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct RecorderProgress {
    pub revision: i64,
    pub member: String,
}

/// Holds the claim while this host's recorder is behind. One whose member is down holds nothing up, because that may last for weeks.
pub(crate) fn announce(settings: &AutopilotSettings<'_>, seen: &Observation) {
    let Some(cluster) = seen.serving() else { return };
    let serves = seen.facts.as_ref().is_some_and(|facts| facts.serving);
    let behind = own_status(seen).flatten().filter(|status| serves && is_behind(status, seen.now));
    let wanted = behind.map(|status| format!("{CLAIM}{}/{}", settings.sender, status.revision));

    let claims = Claims::of(settings, seen);
    if let Some(name) = &wanted {
        claims.hold(name);
    }
    // With an alarm no new claim is made, so the old one has to stay.
    let may_release = wanted.is_none() || cluster.view.alarms().is_empty();
    for name in claims.own().filter(|name| name.starts_with(CLAIM) && Some(*name) != wanted.as_ref()) {
        if may_release {
            claims.release(name);
        } else {
            claims.hold(name);
        }
    }
}

/// The recorder that is furthest behind, of this host's and those that others have announced.
pub(crate) fn slowest(settings: &AutopilotSettings<'_>, seen: &Observation) -> Option<RecorderProgress> {
    let own = own_status(seen).map(|status| RecorderProgress {
        revision: status.map_or(0, |status| status.revision),
        member: settings.sender.clone(),
    });
    let names = seen.serving().into_iter().flat_map(|cluster| cluster.claims.iter().flatten()).map(|(name, _)| name);
    let announced = names.filter_map(|name| {
        let (member, revision) = name.strip_prefix(CLAIM)?.rsplit_once('/')?;
        Some(RecorderProgress { revision: revision.parse().ok()?, member: member.to_owned() })
    });
    announced.filter(|other| other.member != settings.sender).chain(own).min()
}

/// `None` if this host has no recorder. It is read anew, because the observation may be older than a snapshot.
#[expect(clippy::option_option, reason = "a recorder may have written no status yet")]
fn own_status(seen: &Observation) -> Option<Option<RecorderStatus>> {
    seen.facts.as_ref()?.timers.iter().flatten().find(|timer| timer.job == Job::Recorder)?;
    Some(etcd_scheduled::recorder_status(Path::new(BACKUP_STATUS_DIR)))
}

fn is_behind(status: &RecorderStatus, now: i64) -> bool {
    !status.is_learner && (status.age(now) > STALE_SECONDS || status.lag_seconds > MAX_LAG_SECONDS)
}
