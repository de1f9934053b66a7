//! One round of uploads to a destination.

use super::bridge::Bridges;
use super::held::{Held, Step, held, step};
use super::remote::Remote;
use super::survey::Survey;
use super::{slice, view};
use crate::RecordingFiles;
use crate::recorder::recognition::fork;
use crate::recorder::state::{Progress, Shared, new_timeline};
use etcd_catalog::recording::{RestorePoint, Span, Timeline, TimelineFile};
use etcd_errors::Failure;
use etcd_os::wait::Wait;
use etcd_stores::Destination;
use jiff::Timestamp;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::panic::resume_unwind;
use std::sync::Arc;
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

/// The result of a round.
pub(super) struct Round {
    /// The last revision of the present timeline that the destination has.
    pub(super) revision: Option<i64>,
    /// False if a follower has left the newest revisions to the leader.
    pub(super) is_complete: bool,
    /// The name of the newest base there that it follows.
    pub(super) base: Option<String>,
}

pub(super) struct Shipper<'a> {
    shared: &'a Arc<Shared>,
    destination: &'a Destination,
    local: RecordingFiles,
    remote: Option<Remote<'a>>,
    survey: Survey,
    bridges: Bridges<'a>,
    /// Whether another member may have uploaded since the last round.
    is_outdated: bool,
    /// The timeline in the destination that has the present one.
    followed: Option<String>,
    /// Whether this follower uploads, because the leader does not.
    pub(super) stands_in: bool,
    /// See `Shipped::parent`.
    pub(super) parent: Option<String>,
    /// The tags of own revisions, by timeline and revision.
    tags: HashMap<(String, i64), u32>,
    /// The uploaded parts of unfinished segments: by own timeline and first revision, and the timeline in the destination.
    parts: BTreeMap<(String, i64, String), Vec<TimelineFile>>,
    /// The count of hashes and leases at the last upload.
    notes: u64,
    /// A base takes long, so segments do not wait for it.
    base: Option<JoinHandle<Result<TimelineFile, Failure>>>,
    base_failure: Option<(Instant, Failure)>,
}

impl<'a> Shipper<'a> {
    pub(super) fn new(shared: &'a Arc<Shared>, destination: &'a Destination) -> Self {
        let (local, tags, parts) = (shared.store(), HashMap::new(), BTreeMap::new());
        Self {
            shared,
            destination,
            local,
            remote: None,
            survey: Survey::new(shared),
            bridges: Bridges::new(shared),
            is_outdated: true,
            followed: None,
            stands_in: false,
            parent: None,
            tags,
            parts,
            notes: 0,
            base: None,
            base_failure: None,
        }
    }

    /// Notes that another member writes to the destination.
    pub(super) fn expect_others(&mut self) {
        self.is_outdated = true;
    }

    /// Whether a base is on its way or has to be tried again, or a survey needs a round.
    pub(super) fn is_busy(&self, leads: bool) -> bool {
        self.base.is_some() || self.base_failure.is_some() || self.survey.needs_round(leads)
    }

    pub(super) fn base_failure(&self) -> Option<&Failure> {
        self.base_failure.as_ref().map(|(_, failure)| failure)
    }

    /// Uploads what the destination lacks. A follower does that for its present timeline only if the revision `due` is missing.
    pub(super) fn round(&mut self, progress: Progress, due: Option<i64>) -> Result<Round, Failure> {
        let mut remote = self.look()?;
        let due = due.filter(|_| !self.stands_in);
        let (current, confirmed) = {
            let state = self.shared.state();
            (state.current.clone(), state.confirmed)
        };
        let mut timelines = self.local.timelines()?;
        let current = current.map(|current| current.timeline).unwrap_or_default();
        timelines.sort_by_key(|timeline| timeline.id == current);
        let (mut round, mut bases) = (Round { revision: None, is_complete: true, base: None }, Vec::new());
        self.survey.awaits_others = false;
        for own in &timelines {
            for span in own.spans() {
                let is_current = own.id == current && span.to.revision == own.end.revision;
                let Some(wanted) = self.wanted(own, span, is_current) else { continue };
                if due.is_some() && self.is_young(span) && !has_begun(&remote, own, span) {
                    round.is_complete = false;
                    continue;
                }
                let is_latest = is_current && confirmed >= Some(remote.listed);
                let (held, has_uploaded) =
                    self.ship(&mut remote, own, (span, wanted), is_latest, due.filter(|_| is_current))?;
                if wanted.from == span.from {
                    self.survey.awaits_others |= self.bridges.close_gap(&mut remote, own, span, &held)?;
                }
                if is_current {
                    round.revision = Some(held.to);
                    round.base =
                        bases_of(&remote, &held).rfind(|base| !base.name.is_empty()).map(|base| base.name.clone());
                    self.followed = Some(held.timeline.clone());
                    self.stands_in |= has_uploaded && due.is_some();
                    round.is_complete &= held.to >= span.to.revision;
                    if due.is_none()
                        && !has_uploaded
                        && self.notes != progress.notes
                        && held.to == span.to.revision
                        && !held.has_parted
                    {
                        self.append(&mut remote, own, &held)?;
                    }
                }
                if has_uploaded || due.is_none() || self.base_failure.is_some() {
                    bases.extend(next_base(&remote, own, &held));
                }
            }
        }
        self.start_base(bases.into_iter().next());
        self.merge(&mut remote, &timelines)?;
        if self.survey.start_if_due(self.shared, self.destination) {
            remote.await_survey();
        }
        (self.notes, self.remote) = (progress.notes, Some(remote));
        Ok(round)
    }

    /// Takes the results of the other threads, and asks what other members have uploaded. A leader in office makes no request.
    fn look(&mut self) -> Result<Remote<'a>, Failure> {
        let mut remote = if let Some(remote) = self.remote.take() {
            remote
        } else {
            (self.is_outdated, self.followed) = (true, None);
            Remote::open(self.shared, self.destination)?
        };
        remote.renew()?;
        self.collect(&mut remote)?;

        if std::mem::take(&mut self.is_outdated) {
            let has_grown = self.followed.as_ref().map_or(Ok(false), |timeline| remote.follow(timeline))?;
            self.stands_in &= !has_grown && self.followed.is_some();
            // The others may have begun another timeline.
            if !has_grown && !self.stands_in {
                let own = self.local.timelines()?;
                let ids = BTreeSet::from_iter(own.iter().filter_map(|timeline| timeline.lineage.id()));
                self.survey.pages = self.survey.pages.max(remote.skim(&ids)?);
                self.is_outdated = ids.is_empty();
            }
        }

        if self.tags.len() > 10_000 {
            self.tags.clear();
        }
        // If the destination is ahead of this host, the next probe tells whether it is ahead of the cluster too.
        Wait::deadline(remote.listed + self.shared.settings.grace).block_while(|| self.is_behind(&remote));
        Ok(remote)
    }

    fn collect(&mut self, remote: &mut Remote<'_>) -> Result<(), Failure> {
        if let Some(upload) = self.base.take_if(|upload| upload.is_finished()) {
            let result = upload.join().unwrap_or_else(|panic| resume_unwind(panic));
            self.base_failure =
                result.map(|base| self.note_base(remote, base)).err().map(|failure| (Instant::now(), failure));
        }

        if let Some(found) = self.survey.take()? {
            let lineage = self.shared.state().current.clone().map(|current| current.lineage).unwrap_or_default();
            self.parent = view::living_parent(&found.pieces, &lineage, Timestamp::now());
            remote.take_survey(found.pieces);
            let own = remote.pieces.iter().filter(|piece| piece.lineage.id() == lineage.id());
            // The leader may be back, with another timeline.
            self.stands_in &=
                own.max_by_key(|piece| piece.time).map(|newest| &newest.timeline) == self.followed.as_ref();
        }
        Ok(())
    }

    fn note_base(&mut self, remote: &mut Remote<'_>, stored: TimelineFile) {
        self.survey.expires = Some(stored.lineage.clone());
        remote.add(stored);
    }

    fn is_behind(&self, remote: &Remote<'_>) -> bool {
        let state = self.shared.state();
        let id = state.current.as_ref().and_then(|current| current.lineage.id());
        let is_unsure = state.watching.is_some() && state.confirmed < Some(remote.listed);
        is_unsure && remote.pieces.iter().any(|piece| piece.lineage.id() == id && piece.last > state.progress.revision)
    }

    /// Whether the leader may still be uploading the base that it took when this span began, at a MiB a second.
    fn is_young(&self, span: Span) -> bool {
        let (state, settings) = (self.shared.state(), &self.shared.settings);
        let start = if state.is_ending { Duration::ZERO } else { 2 * settings.grace };
        let upload = Duration::from_secs(state.database >> 20).min(settings.timeout).max(start);
        Timestamp::now().duration_since(span.from.time).unsigned_abs() < upload
    }

    /// The part of a span that is in the window. The present state always is.
    fn wanted(&self, own: &Timeline, span: Span, is_current: bool) -> Option<Span> {
        let start = Timestamp::now().checked_sub(self.shared.settings.keep).unwrap_or(Timestamp::MIN);
        let old = own
            .pieces()
            .iter()
            .map(TimelineFile::end)
            .filter(|end| end.time <= start && end.revision <= span.to.revision);
        (is_current || span.to.time > start).then(|| Span { from: old.fold(span.from, Ord::max), to: span.to })
    }

    /// Uploads the wanted part of a span. Returns where the destination has its end, and whether anything was missing.
    fn ship(
        &mut self,
        remote: &mut Remote<'_>,
        own: &Timeline,
        (span, wanted): (Span, Span),
        is_latest: bool,
        due: Option<i64>,
    ) -> Result<(Held, bool), Failure> {
        self.replace_base(remote, own, wanted)?;
        let mut timelines = remote.timelines(&own.lineage);
        if let Some(fork) = fork(self.shared, &own.id) {
            // The timelines with the earlier data may have the same tags. The own base may be from the very second of the fork.
            timelines.retain(|one| {
                let has_own_base = one.spans().first().is_some_and(|first| first.from == span.from);
                has_own_base || one.end.time > span.from.time || one.pieces().iter().all(|piece| piece.time > fork)
            });
        }
        let mut all = held(&timelines, span, is_latest, &mut |revision| self.tag(own, revision));
        let mut has_uploaded = false;
        loop {
            let added = match step(&all, wanted) {
                Step::Done(held) => return Ok((held.clone(), has_uploaded)),
                Step::Append(held) if !has_uploaded && due.is_some_and(|due| held.to >= due) => {
                    return Ok((held.clone(), false));
                }
                Step::Append(held) => self.append(remote, own, held)?,
                Step::Begin(revision) => self.begin(remote, own, revision)?,
            };
            all.retain(|held| (&held.timeline, held.from) != (&added.timeline, added.from));
            all.push(added);
            has_uploaded = true;
        }
    }

    /// Gives a base to a timeline in the destination that has lost its own. Its segments may have what no member has any more.
    fn replace_base(&mut self, remote: &mut Remote<'_>, own: &Timeline, wanted: Span) -> Result<(), Failure> {
        let Some(base) = own.base_for(RestorePoint::Revision(wanted.from.revision)) else { return Ok(()) };
        for timeline in remote.timelines(&own.lineage).iter().filter(|timeline| !timeline.has_base()) {
            let first = timeline
                .chain(base.last)
                .into_iter()
                .find(|segment| segment.last >= wanted.from.revision && segment.tag != 0);
            if first.is_some_and(|segment| segment.tag == self.tag(own, segment.last)) {
                let stored = remote.put_base(base, &timeline.id)?;
                self.note_base(remote, stored);
                remote.notice(&format!("timeline {} had lost its bases, and got one again", timeline.id));
            }
        }
        Ok(())
    }

    /// Begins a timeline in the destination, and uploads it up to this revision.
    fn begin(&mut self, remote: &mut Remote<'_>, own: &Timeline, revision: i64) -> Result<Held, Failure> {
        let base = own
            .base_for(RestorePoint::Revision(revision))
            .ok_or_else(|| self.shared.unwritable("a base is missing"))?;
        let mut held =
            Held { timeline: new_timeline()?, from: base.end(), to: base.last, proven: base.last, has_parted: false };
        let stored = remote.put_base(base, &held.timeline)?;
        self.note_base(remote, stored);
        remote.notice(&format!("timeline {} begins at revision {}", held.timeline, base.last));
        while held.to < revision {
            held = self.append(remote, own, &held)?;
        }
        Ok(held)
    }

    /// Uploads the rest of the segment that continues what is held: more revisions, or else the last hash and leases.
    fn append(&mut self, remote: &mut Remote<'_>, own: &Timeline, held: &Held) -> Result<Held, Failure> {
        let segment = own.segment_with(held.to).ok_or_else(|| self.shared.unwritable("a segment is missing"))?;
        let stored = remote.put_segment(&mut self.local, segment, held.to, &held.timeline)?;
        self.tags.insert((own.id.clone(), stored.last), stored.tag);
        let key = (own.id.clone(), segment.after, held.timeline.clone());
        if self.local.is_unfinished(segment) || self.parts.contains_key(&key) {
            self.parts.entry(key).or_default().push(stored);
        }
        Ok(Held { to: segment.last, proven: segment.last, ..held.clone() })
    }

    /// Replaces the parts of each segment that is finished by one file. That also has the leases and hashes after the last part.
    fn merge(&mut self, remote: &mut Remote<'_>, timelines: &[Timeline]) -> Result<(), Failure> {
        for (key, parts) in self.parts.clone() {
            let (own, after, timeline) = &key;
            let segments = timelines.iter().filter(|timeline| timeline.id == *own).flat_map(Timeline::segments);
            match segments.filter(|segment| segment.after == *after).max_by_key(|segment| segment.end()) {
                Some(segment) if self.local.is_unfinished(segment) => continue,
                Some(segment) if parts.iter().all(|part| part.last <= segment.last) => {
                    let first = parts.iter().map(|part| part.after).min().unwrap_or(*after);
                    let merged = remote.put_segment(&mut self.local, segment, first, timeline)?;
                    remote.delete(&Vec::from_iter(parts.iter().filter(|part| part.name != merged.name)));
                }
                _ => {}
            }
            self.parts.remove(&key);
        }
        Ok(())
    }

    fn start_base(&mut self, next: Option<(TimelineFile, String)>) {
        let Some((base, timeline)) = next else {
            self.base_failure = None;
            return;
        };
        if self.base.is_none()
            && self.base_failure.as_ref().is_none_or(|(at, _)| at.elapsed() > 2 * self.shared.settings.grace)
        {
            let (shared, destination) = (Arc::clone(self.shared), self.destination.clone());
            self.base = Some(thread::spawn(move || Remote::open(&shared, &destination)?.put_base(&base, &timeline)));
        }
    }

    /// The tag of an own revision; 0 if it is unknown.
    fn tag(&mut self, own: &Timeline, revision: i64) -> u32 {
        if let Some(piece) = own.pieces().iter().rfind(|piece| piece.last == revision && piece.tag != 0) {
            return piece.tag;
        }
        *self.tags.entry((own.id.clone(), revision)).or_insert_with(|| {
            own.segment_with(revision)
                .and_then(|segment| slice::tag(&mut self.local, segment, revision).ok())
                .unwrap_or(0)
        })
    }
}

/// Whether the destination can restore a part of the span.
fn has_begun(remote: &Remote<'_>, own: &Timeline, span: Span) -> bool {
    let mut there = remote.timelines(&own.lineage).into_iter().flat_map(|timeline| timeline.spans());
    there.any(|other| other.overlaps(span) && other.to.time >= span.from.time)
}

fn bases_of<'a>(remote: &'a Remote<'_>, held: &'a Held) -> impl DoubleEndedIterator<Item = &'a TimelineFile> {
    remote.pieces.iter().filter(|piece| piece.is_base() && piece.timeline == held.timeline)
}

/// The first own base that is newer than those of the timeline in the destination, with that timeline.
fn next_base(remote: &Remote<'_>, own: &Timeline, held: &Held) -> Option<(TimelineFile, String)> {
    let newest = bases_of(remote, held).map(TimelineFile::end).max()?;
    let base = own.bases().find(|base| base.end() > newest && base.last <= held.proven && !held.has_parted)?;
    Some((base.clone(), held.timeline.clone()))
}
