//! Chooses the timeline for a time or a revision, and words why there is none.

use super::choosing::{Chosen, choice, snapshot_option};
use super::listed::CatalogPurpose;
use super::listing::{Listing, address};
use super::timelines::{Recorded, best};
use crate::lineage::Lineage;
use crate::recording::{Point, RestorePoint};
use etcd_errors::{Command, Playbook, Refusal, Setting, refusal};
use etcd_facts::location::Location;
use etcd_facts::timelines::{Extent, LastRestore, Recipe};
use etcd_facts::{Phase, clock};
use itertools::Itertools;

const TIME: &str = "etcd_restore_time";
const REVISION: &str = "etcd_restore_revision";
pub(super) const TIMELINE: &str = "etcd_restore_timeline";

/// The chosen timeline, and how far to follow it.
pub(super) struct Reach<'a> {
    pub(super) recorded: &'a Recorded<'a>,
    pub(super) target: RestorePoint,
    /// The cluster ID that it was chosen for, and the earlier ones.
    pub(super) lineage: Lineage,
    /// What an interrupted restore has made of the same target.
    pub(super) resumed: Option<&'a Recipe>,
}

impl Reach<'_> {
    fn extent(&self) -> Extent {
        self.resumed.map_or_else(|| self.recorded.extent(self.target), |recipe| Extent::Revision(recipe.revision))
    }

    pub(super) fn location(&self) -> Location {
        self.recorded.location(self.extent(), self.resumed.map(|recipe| recipe.base.clone()))
    }
}

/// The options that replace the target with a revision. That is exact, while the times in names are whole seconds.
pub(super) fn instead(target: RestorePoint, revision: i64) -> Command {
    let command = match target {
        RestorePoint::Latest => snapshot_option(""),
        RestorePoint::Time(_) => Command::again().set(TIME, ""),
        RestorePoint::Revision(_) => Command::again(),
    };
    command.set(REVISION, revision)
}

impl<'a> Listing<'a> {
    /// The history that the request means, and its timelines; or the one timeline that it names.
    pub(super) fn eligible(&'a self) -> Result<(Lineage, Vec<&'a Recorded<'a>>), Refusal> {
        let (name, named) = (self.name, self.request.timeline.trim());
        if !named.is_empty() {
            let timelines: Vec<_> = self.timelines.iter().filter(|one| one.summary.timeline == named).collect();
            let first = timelines.first().ok_or_else(|| {
                refusal!(NotRecorded, name, list = self.list_command();
                    "no recording of cluster {name} has the timeline {named} of {}{}; this shows all: {list}",
                    Setting::Timeline, self.unknown())
            })?;
            return Ok((self.histories.lineage(first.id()), timelines));
        }
        if self.timelines.iter().all(|one| one.spans.is_empty()) {
            return Err(self.no_recording());
        }
        let lineage = self.ask("", |query| self.combined.history(query))?.lineage;
        let timelines = self.timelines_in(&lineage);
        Ok((lineage, timelines))
    }

    /// Names the cluster IDs that were left out, unless the user has chosen the timeline.
    pub(super) fn other_histories(&self, chosen: &Lineage) -> Vec<String> {
        let mut others = self.combined.newest();
        others.retain(|newest| self.request.timeline.is_empty() && !chosen.has(newest.id()));
        let sentences = others.into_iter().map(|newest| {
            format!(
                "the cluster ID {} was left out, which was saved up to revision {} at {}; to use that: {}",
                self.described(newest.id()),
                newest.entry.revision,
                newest.entry.taken,
                choice(newest.id())
            )
        });
        sentences.collect()
    }

    fn no_recording(&self) -> Refusal {
        let (name, unknown) = (self.name, self.unknown());
        if !self.request.unavailable.is_empty() {
            return refusal!(KeysNotFound, name; "{}; no recording was found{unknown}", self.request.unavailable);
        }
        let missing = self.timelines.iter().flat_map(Recorded::missing).map(|missing| missing + "; ").join("");
        let refusal = refusal!(NotRecorded, name, list = self.list_command(), converge = Playbook::Etcd;
            "no recording of cluster {name} was found in etcd_backup_dir on its hosts, or in \
             etcd_backup_copy_to{unknown}; {missing}this shows the snapshots that etcd_snapshot can name: {list}; to \
             record from now on, set etcd_recording: true, and run {converge}");
        if self.request.asks_for_revision && self.request.purpose == CatalogPurpose::Restore {
            let keys = Command::again().tag("etcd_keys");
            return refusal.or("to put only some keys back, from a revision that the cluster still has, add", keys);
        }
        refusal
    }

    /// The places that could not be listed, to follow a statement that something was not found.
    fn unknown(&self) -> String {
        let all = self.unlisted.iter().chain(&self.unlisted_buckets).join("; ");
        if all.is_empty() { all } else { format!(" ({all})") }
    }

    /// Chooses for `etcd_restore_time` or `etcd_restore_revision`, as `etcd_inventory` has returned it.
    pub(super) fn reach(&'a self, asked: &str) -> Result<Reach<'a>, Refusal> {
        let target =
            asked.parse().ok().map(RestorePoint::Revision).or_else(|| clock::read(asked).map(RestorePoint::Time));
        let target = target.ok_or_else(|| {
            refusal!(InvalidRestore, self.name; "{asked} is neither a time nor a revision: set {TIME} or {REVISION}")
        })?;
        self.resumed(asked, target).map_or_else(|| self.having(target), Ok)
    }

    pub(super) fn having(&'a self, target: RestorePoint) -> Result<Reach<'a>, Refusal> {
        let (lineage, timelines) = self.eligible()?;
        let recorded =
            pick(&lineage, &timelines, target).ok_or_else(|| self.out_of_reach(&lineage, &timelines, target))?;
        if self.request.timeline.is_empty() && recorded.has_missed(target) {
            self.check_served(recorded, target)?;
            self.check_outage(recorded, target)?;
        }
        Ok(Reach { recorded, target, lineage, resumed: None })
    }

    /// Refuses a time at which another cluster ID of the history has served. After a rollback, a timeline goes on as if its member had
    /// only been down.
    fn check_served(&self, chosen: &Recorded<'_>, target: RestorePoint) -> Result<(), Refusal> {
        let lineage = self.histories.lineage(chosen.id());
        let mut others =
            self.timelines.iter().filter(|one| one.id() != chosen.id() && one.has(target) && !one.has_missed(target));
        let Some(other) = others.find(|one| self.histories.lineage(one.id()).meets(&lineage)) else { return Ok(()) };
        Err(refusal!(SeveralHistories, self.name, served = choice(other.id()),
            before = Command::again().set(TIMELINE, &chosen.summary.timeline);
            "at {target}, the cluster ID {} was recorded, and {} was not: for the former: {served}; for the last state of the \
             latter before that time: {before}", self.described(other.id()), chosen.id()))
    }

    /// Refuses a time at which the survivor of force-new-cluster lacked revisions that the cluster had.
    fn check_outage(&self, chosen: &Recorded<'_>, target: RestorePoint) -> Result<(), Refusal> {
        let lost = self.timelines_of(chosen.id()).into_iter().filter_map(|one| Some((one, one.last()?)));
        let lost = lost.filter(|(_, last)| chosen.fork(*last).is_some_and(|fork| fork.has(target)));
        let Some((other, last)) = lost.rev().max_by_key(|(_, last)| last.revision) else { return Ok(()) };
        Err(refusal!(SeveralHistories, self.name,
            lost = instead(target, last.revision).set(TIMELINE, &other.summary.timeline),
            kept = Command::again().set(TIMELINE, &chosen.summary.timeline);
            "at {target}, cluster {} was not recorded, and its data went back afterwards: for the last state before that, {}: {lost}; \
             for the older one that it has continued with: {kept}",
            self.name, last))
    }

    /// The restore that this run would continue. Once members may start, that needs its data on all hosts, and no
    /// backup since.
    pub(super) fn unfinished(&self) -> Option<&'a LastRestore> {
        let mut hosts = self.indexes.iter().filter(|_| self.request.purpose == CatalogPurpose::Restore);
        hosts.find_map(|index| {
            let (restore, id) = (index.last_restore.as_ref()?, index.restored.first()?);
            let mut on_hosts = self.request.indexes.iter().filter(|(host, _)| !host.is_empty());
            let is_intact = on_hosts.all(|(_, index)| Lineage::of(&index.cluster_id).has(id));
            let is_starting = restore.phase == Phase::Starting && is_intact && self.histories.of(id).is_empty();
            (restore.phase == Phase::Restoring || is_starting).then_some(restore)
        })
    }

    /// The recording went on until the members stopped, so choosing again could give another snapshot.
    pub(super) fn resumed(&'a self, asked: &str, target: RestorePoint) -> Option<Reach<'a>> {
        let restore = self.unfinished()?;
        let recipe = restore.rebuilt.as_ref()?;
        let reached = RestorePoint::Revision(recipe.revision);
        let recorded = self.timelines.iter().find(|one| one.summary.timeline == recipe.timeline && one.has(reached))?;
        let named = Lineage::named(self.request.cluster_id.trim());
        let is_same = (restore.target == asked || target == reached)
            && ["", &recipe.timeline].contains(&self.request.timeline.trim())
            && named.id().is_none_or(|id| self.histories.lineage(id).has(recorded.id()));
        let lineage = self.histories.lineage(recorded.id());
        is_same.then_some(Reach { recorded, target: reached, lineage, resumed: Some(recipe) })
    }

    /// Refuses a target with the nearest ones on both sides, and with other cluster IDs that have it.
    fn out_of_reach(&self, lineage: &Lineage, timelines: &[&Recorded<'_>], target: RestorePoint) -> Refusal {
        let spans = timelines.iter().flat_map(|one| one.spans.iter().map(move |span| (*one, span)));
        let ends = spans.clone().map(|(one, span)| (one, span.to)).filter(|(_, end)| target.admits(*end));
        let starts = spans.map(|(one, span)| (one, span.from)).filter(|(_, start)| !target.admits(*start));
        let before = ends.max_by_key(|(_, end)| position(target, *end));
        let after = starts.min_by_key(|(_, start)| position(target, *start));
        let side = match (before, after) {
            (Some(_), Some(_)) => "in a gap of",
            (Some(_), None) => "after the end of",
            (None, Some(_)) => "before the start of",
            (None, None) => "not in",
        };
        let whole = match self.request.timeline.trim() {
            "" => format!("the recording of cluster {}", self.name),
            named => format!("timeline {named}"),
        };
        let missing = timelines.iter().flat_map(|one| one.missing()).map(|missing| format!("; {missing}")).join("");
        let mut refusal = refusal!(NotRecorded, self.name; "{target} is {side} {whole}{}{missing}", self.unknown());
        for (side, nearest) in [("earlier", before), ("later", after)] {
            let Some((one, point)) = nearest else { continue };
            let mut option = instead(target, point.revision);
            let picked = pick(lineage, timelines, RestorePoint::Revision(point.revision));
            if picked.is_some_and(|picked| picked.id() != one.id() || picked.supersedes(one) || picked.succeeds(one)) {
                option = option.set(TIMELINE, &one.summary.timeline);
            }
            refusal = refusal.or(&format!("the nearest {side} state is {point}:"), option);
        }
        let others = self.timelines.iter().filter(|one| !lineage.has(one.id()) && one.has(target));
        for id in others.map(Recorded::id).unique().filter(|_| self.request.timeline.is_empty()) {
            refusal = refusal.or(&format!("the cluster ID {} has it:", self.described(id)), choice(id));
        }
        refusal.or("this shows all recordings and snapshots:", self.list_command())
    }

    /// What the run says about its choice, with the alternatives.
    pub(super) fn account(&self, reach: &Reach<'_>) -> Vec<String> {
        let Reach { recorded, target, .. } = *reach;
        let end = recorded.last().filter(|_| target == RestorePoint::Latest);
        let end = end.map_or_else(|| target.to_string(), |end| format!("its end, {end}"));
        let mut lines = vec![
            format!("the snapshot is rebuilt from {}, up to {end}", recorded.described()),
            format!("that is the recording of the cluster ID {}", self.described(recorded.id())),
        ];
        if reach.resumed.is_some() {
            lines.push("the interrupted restore has chosen it".to_owned());
            return lines;
        }
        let mut others = self.timelines_of(recorded.id());
        if others.iter().any(|one| one.supersedes(recorded) && !one.has(target)) {
            lines.push(format!(
                "the data went back after {}, so the cluster may not have this state in its past",
                recorded.summary.end
            ));
        }
        others.retain(|one| one.has(target) && one.summary.timeline != recorded.summary.timeline);
        for one in others.into_iter().unique_by(|one| (one.address(), recorded.supersedes(one))) {
            let (option, place) = (Command::again().set(TIMELINE, &one.summary.timeline), one.address());
            lines.push(if recorded.supersedes(one) || one.supersedes(recorded) {
                format!("the data went back, and {place} has other data, up to {}: {option}", one.summary.end)
            } else if recorded.succeeds(one) {
                format!(
                    "{place} has an earlier timeline, up to {}, with other data if a restore lay between: {option}",
                    one.summary.end
                )
            } else if target == RestorePoint::Latest {
                format!("if a file is damaged, use {place}, up to {}: {option}", one.summary.end)
            } else if recorded.has_missed(target) && !one.has_missed(target) {
                format!("its recorder was down at that time; {place} has exact times: {option}")
            } else {
                format!("if a file is damaged, use {place}: {option}")
            });
        }
        if target == RestorePoint::Latest {
            lines.push(format!("it includes any mistake up to then; {} goes back to before one", Setting::Time));
            let newest = self.histories.of(recorded.id()).first();
            lines.extend(newest.map(|newest| format!("the newest snapshot is {}", address(newest))));
        }
        lines
    }

    /// The timelines of a history.
    fn timelines_in(&self, lineage: &Lineage) -> Vec<&Recorded<'a>> {
        let began = |one: &Recorded<'_>| one.first().map_or(jiff::Timestamp::MIN, |first| first.time);
        self.timelines.iter().filter(|one| self.histories.is_past(lineage, one.id(), began(one))).collect()
    }

    /// Says that the recording has more than the chosen snapshot.
    pub(super) fn later(&self, chosen: &Chosen<'_>) -> Option<String> {
        let last = pick(&chosen.lineage, &self.timelines_in(&chosen.lineage), RestorePoint::Latest)?.last()?;
        (last.revision > chosen.snapshot.entry.revision).then(|| {
            format!(
                "the recording reaches {last}; {} instead of {} chooses a time in it",
                Setting::Time,
                Setting::Snapshot
            )
        })
    }
}

/// The timeline to read: of the nearest cluster ID in the history that has the target.
fn pick<'a>(lineage: &Lineage, timelines: &[&'a Recorded<'a>], target: RestorePoint) -> Option<&'a Recorded<'a>> {
    lineage.ids().iter().find_map(|id| {
        let own: Vec<_> = timelines.iter().copied().filter(|one| one.id() == id).collect();
        best(&own, target)
    })
}

/// Orders points in the terms of the target.
fn position(target: RestorePoint, point: Point) -> impl Ord {
    (matches!(target, RestorePoint::Time(_)).then_some(point.time), point)
}
