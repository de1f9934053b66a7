//! Watches the member, and appends what arrives to a timeline.

use crate::recorder::dating::Probe;
use crate::recorder::leases::Leases;
use crate::recorder::questions::{self, Answer, Questions};
use crate::recorder::recognition::{has_other_data, has_other_hash, note_fork};
use crate::recorder::spool::{Change, Spool, Stop};
use crate::recorder::state::{Current, Shared, TICK, Task, new_timeline, patiently};
use crate::recorder::tail::Tail;
use crate::segment::{Link, SegmentRecord};
use etcd_catalog::Lineage;
use etcd_cluster::client::watch::{Watch, WatchMessage};
use etcd_cluster::{block_on, polling};
use etcd_errors::{ErrorKind, Failure, Fault};
use etcd_snapshots::origin;
use futures_util::FutureExt;
use jiff::Timestamp;
use std::collections::VecDeque;
use std::convert::Infallible;
use std::thread;
use std::time::{Duration, Instant};
use tokio::sync::mpsc::{self, UnboundedReceiver};

/// How far a watch may be behind, in revisions and in bytes. For each 1,000 revisions that it sends, etcd reads all that a watch lacks,
/// and writers wait meanwhile.
const BACKLOG: (u64, u64) = (20_000, 32 << 20);
/// How long a watch that is behind may be silent.
const SILENCE: Duration = Duration::from_secs(60);
/// How long changes gather in the socket, unless this many events and responses have arrived at once.
const GATHER: Duration = Duration::from_millis(5);
const BATCH: usize = 64;
const BEHIND: &str = "the member is too far ahead to catch up without holding up its writers";

/// A timeline that cannot go on, and why.
type Broken = (String, &'static str);

/// Connects again whenever a watch ends.
pub(crate) fn run(shared: &Shared) {
    let mut broken = None;
    loop {
        let ended = block_on(async {
            match Box::pin(session(shared, broken.as_ref())).await {
                Ok(()) => Ok(()),
                Err(Stop::Failed(failure)) => Err(failure),
                Err(Stop::Break(cause)) => {
                    broken = shared.state().current.take().map(|current| (current.timeline, cause));
                    Ok(())
                }
            }
        });
        shared.state().watching = None;
        shared.report(Task::Watch, &ended);
        // A login costs the member a tenth of a second.
        let is_cheap =
            ended.map_or_else(|failure| failure.kind == ErrorKind::Unreachable, |()| !shared.state().is_learner);
        thread::sleep(if is_cheap { TICK } else { Duration::from_secs(2) });
    }
}

/// One connection. It returns at once for a learner, which refuses watches.
async fn session(shared: &Shared, broken: Option<&Broken>) -> Result<(), Stop> {
    let client = &shared.connect().await?;
    let is_learner = client.is_learner().await?;
    shared.state().is_learner = is_learner;
    if is_learner {
        return Ok(());
    }
    questions::status(shared, client).await?;
    let lineage = origin::record(client, false).await?;
    let tail = last_tail(shared, &lineage)?;
    let forked = match &tail {
        Some(tail) if has_other_hash(shared, client, tail).await? => Some(tail.clone()),
        _ => None,
    };
    let client = &patiently(client);
    let probe = questions::probe(client).await?;
    let differs = match &tail {
        _ if forked.is_some() => true,
        Some(tail) if questions::is_compacted(client, tail.revision).await? => {
            has_other_data(shared, client, tail).await?
        }
        _ => false,
    };
    let ending = tail.as_ref().and_then(|tail| ending(tail, probe, broken, differs));
    let tail = resume(tail.filter(|_| ending.is_none()), probe, &lineage)?;
    if let Some(earlier) = &forked {
        note_fork(shared, &tail.of.timeline, earlier)?;
    }
    let mut spool = Spool::open(shared, tail.clone())?;
    shared.state().notices.extend(ending);
    // Otherwise it would confirm a revision that has not been compared yet.
    spool.dating.ahead.extend(Some(probe).filter(|probe| probe.revision > tail.revision));
    spool.compares = !questions::is_compacted(client, tail.revision).await?;
    let watch = client.watch_all(tail.revision).await?;
    shared.report(Task::Watch, &Ok(()));
    {
        let mut state = shared.state();
        (state.current, state.watching, state.progress.revision) = (Some(tail.of), Some(Instant::now()), tail.revision);
    }
    let ((answers, answered), (leases, asked)) = (mpsc::unbounded_channel(), Leases::new());
    let questions = Questions { shared, client, answers };
    let mut follower = Follower { shared, spool, leases, notes: VecDeque::new(), heard: Instant::now() };
    let stop = tokio::select! {
        Err(stop) = follower.follow(watch, answered) => stop,
        failure = questions.ask(asked) => failure.into(),
    };
    follower.publish()?;
    Err(stop)
}

/// The end of the timeline that this process has written, or else of the last one of the cluster ID.
fn last_tail(shared: &Shared, lineage: &Lineage) -> Result<Option<Tail>, Failure> {
    let (mut store, current) = (shared.store(), shared.state().current.clone().map(|current| current.timeline));
    let own = store.timelines()?.into_iter().filter(|timeline| timeline.lineage.id() == lineage.id());
    Ok(own.max_by_key(|timeline| Some(&timeline.id) == current.as_ref()).and_then(|last| Tail::read(&mut store, &last)))
}

/// Says why the timeline cannot go on, if so.
fn ending(tail: &Tail, probe: Probe, broken: Option<&Broken>, differs: bool) -> Option<String> {
    let cause = match broken {
        Some((timeline, cause)) if *timeline == tail.of.timeline => cause,
        _ if differs || tail.of.cluster_id != probe.cluster_id || tail.revision > probe.revision => {
            "the member has other data"
        }
        _ if is_far_behind(tail, probe) => BEHIND,
        _ => return None,
    };
    let (timeline, last, next) = (&tail.of.timeline, tail.revision, probe.revision);
    Some(format!("timeline {timeline} stops at revision {last}, because {cause}; a new one begins at {next}"))
}

/// That end, or the start of a new timeline. Its first base then closes the gap, unless that is compacted.
fn resume(tail: Option<Tail>, probe: Probe, lineage: &Lineage) -> Result<Tail, Failure> {
    let Probe { cluster_id, revision, asked, .. } = probe;
    if let Some(mut tail) = tail {
        tail.of.lineage = lineage.then(&tail.of.lineage);
        return Ok(tail);
    }
    let of = Current { cluster_id, lineage: lineage.clone(), timeline: new_timeline()? };
    Ok(Tail { of, revision, link: Link::default(), quiet: asked, revision_size: 0 })
}

fn is_far_behind(tail: &Tail, probe: Probe) -> bool {
    let limit = (BACKLOG.1 / tail.revision_size.max(1)).clamp(1000, BACKLOG.0);
    probe.revision > tail.revision.saturating_add_unsigned(limit)
}

struct Follower<'a> {
    shared: &'a Shared,
    spool: Spool<'a>,
    leases: Leases,
    /// Hashes and leases that wait for their revisions.
    notes: VecDeque<SegmentRecord<'static>>,
    /// When the watch last delivered, or had nothing to deliver.
    heard: Instant,
}

impl Follower<'_> {
    async fn follow(&mut self, mut watch: Watch, mut answers: UnboundedReceiver<Answer>) -> Result<Infallible, Stop> {
        let mut tick = polling(TICK);
        loop {
            tokio::select! {
                received = watch.receive() => {
                    received?;
                    self.drain(&mut watch)?;
                }
                Some(answer) = answers.recv() => match answer {
                    Answer::Probe(probe) => self.compare(probe)?,
                    Answer::Note(note) => self.notes.push_back(note),
                },
                _ = tick.tick() => self.publish()?,
            }
        }
    }

    /// Takes all that has arrived. Under load, it then lets more arrive: waking for each revision costs more than recording it.
    fn drain(&mut self, watch: &mut Watch) -> Result<(), Stop> {
        let (now, is_busy, mut count) = (Timestamp::now(), self.heard.elapsed() < GATHER, 0);
        loop {
            while let Some(arrived) = watch.arrived()? {
                self.take(arrived, now)?;
                count += 1;
            }
            if watch.receive().now_or_never().transpose()?.is_none() {
                break;
            }
        }

        if is_busy && (1..BATCH).contains(&count) {
            // The connection's task has this thread too, so it waits as well.
            thread::sleep(GATHER);
        }
        self.heard = Instant::now();
        Ok(())
    }

    fn take(&mut self, arrived: WatchMessage, received: Timestamp) -> Result<(), Stop> {
        match arrived {
            WatchMessage::Event(event) => {
                let change =
                    Change::read(event.deletes, &event.message).map_err(|error| Failure::io("read an event", error))?;
                self.leases.note(event.deletes, change.fields.lease);
                self.spool.add(change.fields.mod_revision, &change, received)
            }
            WatchMessage::End(response) if response.compact_revision > 0 => {
                Err(Stop::Break("etcd has compacted what follows"))
            }
            WatchMessage::End(response) if response.canceled => Err(ended(&response.cancel_reason)),
            WatchMessage::End(_) => self.spool.commit(),
        }
    }

    fn compare(&mut self, probe: Probe) -> Result<(), Stop> {
        if self.spool.dating.ahead.is_empty() {
            self.heard = Instant::now();
        }
        if probe.cluster_id != self.spool.tail.of.cluster_id {
            return Err(ended("the member belongs to another cluster now"));
        } else if self.heard.elapsed() > SILENCE {
            return Err(ended("the member has new revisions, and sends none"));
        } else if self.spool.dating.ahead.len() > 1 && is_far_behind(&self.spool.tail, probe) {
            return Err(Stop::Break(BEHIND));
        }
        self.spool.dating.ahead.push_back(probe);
        Ok(())
    }

    /// Writes what waits, and tells the other threads.
    fn publish(&mut self) -> Result<(), Failure> {
        self.leases.refresh();
        let computed = self.shared.state().hash.take().filter(|(timeline, _)| *timeline == self.spool.tail.of.timeline);
        self.notes.extend(computed.map(|(_, hash)| SegmentRecord::Hash(hash)));
        let (last, mut count) = (self.spool.tail.revision, 0);
        if self.spool.is_between_revisions() {
            let waits = |note: &SegmentRecord<'_>| matches!(note, SegmentRecord::Hash(hash) if hash.revision > last);
            count = self.notes.iter().position(waits).unwrap_or(self.notes.len());
            self.notes.drain(..count).try_for_each(|note| self.spool.write(note))?;
            self.spool.note_quiet()?;
        }
        self.spool.flush()?;
        let mut state = self.shared.state();
        (state.progress.revision, state.flushed) = (last, Some(Instant::now()));
        state.progress.notes += count as u64;
        state.confirmed = state.confirmed.max(self.spool.confirmed);
        Ok(())
    }
}

fn ended(cause: &str) -> Stop {
    Failure::new(Fault::Io, format!("the watch has ended: {cause}")).into()
}
