//! The questions that the catalog answers.
//!
//! A playbook collects the refusals and warnings of several clusters in [`Findings`]. A program that has listed all places
//! itself gets an [`Explained`] answer, or a failure.

use super::listed::Catalog;
use super::listing::{Listing, address, found, location, snapshots};
use super::source::ChosenSource;
use super::timelines::Recorded;
use crate::recording::RestorePoint;
use crate::salvage;
use crate::series::SeriesEntry;
use etcd_errors::{Failure, Findings, Refusal, Setting, refusal};
use etcd_facts::backup::Form;
use etcd_facts::changes::Query;
use etcd_facts::clock;
use etcd_facts::location::Location;
use itertools::Itertools;

/// The parts of timelines that cover a period.
#[derive(Debug)]
pub struct PeriodParts {
    /// What to read, oldest first.
    pub locations: Vec<Location>,
    /// Whether the cluster was recorded under other names too.
    pub is_renamed: bool,
}

/// What was asked for, and what the user should know about it.
#[derive(Debug)]
pub struct Explained<T> {
    /// The result.
    pub found: T,
    /// How it was chosen.
    pub lines: Vec<String>,
    /// What may make it the wrong one.
    pub warnings: Vec<String>,
}

impl Catalog {
    /// The tables of snapshots and recordings.
    pub fn tables(&self, findings: &mut Findings) -> Vec<String> {
        self.collect(findings, |listing, findings| Ok(listing.list(findings))).unwrap_or_default()
    }

    /// What `file` stands for, with the lines that explain the choice. None if it is refused, or `file` needs no choice.
    pub fn source(&self, file: &Location, findings: &mut Findings) -> Option<(ChosenSource, Vec<String>)> {
        if matches!(file.form, Form::Plain | Form::Packed) {
            return self.collect(findings, |_, _| Ok(None))?;
        }
        self.collect(findings, |listing, findings| listing.source(file, findings))
    }

    /// What to read for a query, with a line for each part. None if it is refused.
    pub fn period(&self, query: &Query, findings: &mut Findings) -> Option<(PeriodParts, Vec<String>)> {
        self.collect(findings, |listing, findings| {
            let (locations, lines) = listing.parts(query, findings)?;
            Ok((PeriodParts { locations, is_renamed: !listing.other_recordings().is_empty() }, lines))
        })
    }

    /// Adds the refusal of a question, and the places that did not answer, to the findings.
    fn collect<T>(
        &self,
        findings: &mut Findings,
        ask: impl for<'a> FnOnce(&'a Listing<'a>, &mut Findings) -> Result<T, Refusal>,
    ) -> Option<T> {
        let timelines = Recorded::all(self);
        let listing = Listing::of(self, &timelines);

        let answer = ask(&listing, findings).map_err(|refusal| findings.problems.push(listing.or_renamed(refusal)));
        findings.warnings.extend(listing.unlisted.iter().chain(&listing.unlisted_buckets).cloned());
        answer.ok()
    }

    /// The tables, and each snapshot and the end of each span of a timeline.
    ///
    /// # Errors
    ///
    /// None: places that did not answer are warnings.
    pub fn all(&self) -> Result<Explained<Vec<Location>>, Failure> {
        self.answer(|listing, findings| {
            let histories = listing.histories.newest().into_iter().map(|newest| listing.histories.of(newest.id()));
            let snapshots = histories.flat_map(|snapshots| snapshots.iter().rev()).map(location);
            let ends = listing.timelines.iter().map(|one| one.location(one.extent(RestorePoint::Latest), None));
            Ok((snapshots.chain(ends).collect(), listing.list(findings)))
        })
    }

    /// The source for a moment. A snapshot stands in for what no recording has, and may then be later than the revision.
    ///
    /// # Errors
    ///
    /// A refusal with the nearest moments, or with the histories to choose from.
    pub fn choose(&self, target: RestorePoint) -> Result<Explained<Location>, Failure> {
        self.answer(|listing, findings| {
            let has_begun = listing.timelines.iter().filter_map(Recorded::first).any(|first| target.admits(first));
            let is_recorded = has_begun && !listing.has_only_snapshot_of(target)
                || listing.histories.newest().is_empty()
                || !self.timeline.is_empty();
            let (form, path) = match target {
                RestorePoint::Latest => (Form::Time, String::new()),
                RestorePoint::Time(time) => (if is_recorded { Form::Recorded } else { Form::Time }, time.to_string()),
                RestorePoint::Revision(revision) if is_recorded => (Form::Recorded, revision.to_string()),
                RestorePoint::Revision(revision) => return listing.first_snapshot_with(revision),
            };
            let asked = Location { form, path, ..Location::default() };
            listing.choice(&asked, findings).map(|choice| (choice.location, choice.lines))
        })
    }

    /// One copy of each snapshot in the chosen history, with its revision, newest first.
    ///
    /// # Errors
    ///
    /// If there is none, or the user has to choose a history.
    pub fn line(&self) -> Result<Explained<Vec<(i64, Location)>>, Failure> {
        self.answer(|listing, _| {
            let line = listing.histories.line(listing.choose("")?.snapshot.id());
            let snapshots = line.map(|one| (one.entry.revision, location(one))).unique_by(|(revision, _)| *revision);
            Ok((snapshots.collect(), Vec::new()))
        })
    }

    /// The snapshot, or the end of a recording, with the latest time in the cluster's history. Times in the future do not count.
    ///
    /// # Errors
    ///
    /// A refusal if a place did not answer, if the user has to choose a history, or if all times are in the future.
    pub fn most_recent(&self) -> Result<Explained<SeriesEntry>, Failure> {
        self.answer(|listing, _| {
            listing.check_listed()?;
            let newest = listing.ask("", |query| listing.combined.choose(query))?;
            let all = newest.lineage.ids().iter().flat_map(|id| listing.combined.of(id)).map(|one| &one.entry);

            let Some(last) = all.filter(|entry| !entry.is_ahead(clock::now())).max_by_key(|entry| entry.taken) else {
                return Err(refusal!(NoBackup, self.name;
                    "all backups of cluster {} are dated in the future, such as {}: check the clocks of the members and of this machine",
                    self.name, newest.snapshot.entry.name));
            };
            Ok((last.clone(), Vec::new()))
        })
    }

    /// The place of the snapshot that was taken last, if others have higher revisions. A salvage needs it besides the newest one.
    #[must_use]
    pub fn taken_after_newest(&self) -> Option<String> {
        let all = salvage::ordered(snapshots(self).filter_map(found), clock::now());

        let (last, others) = all.split_first()?;
        others.iter().any(|other| other.entry.revision > last.entry.revision).then(|| last.entry.name.clone())
    }

    /// The parts of timelines to read for a query, oldest first.
    ///
    /// # Errors
    ///
    /// If nothing of its period is recorded, or can be decrypted.
    pub fn parts(&self, query: &Query) -> Result<Explained<Vec<Location>>, Failure> {
        self.answer(|listing, findings| listing.parts(query, findings))
    }

    fn answer<T>(
        &self,
        ask: impl for<'a> FnOnce(&'a Listing<'a>, &mut Findings) -> Result<(T, Vec<String>), Refusal>,
    ) -> Result<Explained<T>, Failure> {
        let timelines = Recorded::all(self);
        let (listing, mut findings) = (Listing::of(self, &timelines), Findings::default());

        let (found, lines) = ask(&listing, &mut findings)?;
        if let Some(problem) = findings.problems.pop() {
            return Err(problem.into());
        }
        let warnings = [findings.warnings, listing.unlisted_buckets.clone(), listing.twins()].concat();
        Ok(Explained { found, lines, warnings })
    }
}

impl<'a> Listing<'a> {
    /// etcd derives the cluster ID from the peer URLs and the token, so all that were started with the defaults have the same one.
    fn twins(&self) -> Vec<String> {
        let pairs = self.timelines.iter().array_combinations().filter(|_| self.request.timeline.is_empty());
        let sentences = pairs.filter(|[one, other]| one.rivals(other)).take(1).map(|[one, other]| {
            format!(
                "{} was recorded at the same time as timeline {}, so two clusters may have the ID {}: choose one with {}, and record \
                 each cluster with a --cluster of its own",
                one.described(),
                other.summary.timeline,
                one.id(),
                Setting::Timeline
            )
        });
        sentences.collect()
    }

    /// Whether no recording has the target, but a snapshot: one of exactly that revision, or one after the end of all recordings.
    fn has_only_snapshot_of(&'a self, target: RestorePoint) -> bool {
        if self.timelines.iter().any(|one| one.has(target)) {
            return false;
        }
        let Ok(newest) = self.choose("") else { return false };
        let mut snapshots = newest.lineage.ids().iter().flat_map(|id| self.histories.of(id)).map(|one| &one.entry);
        let ends = || self.timelines.iter().map(|one| one.summary.end);
        match target {
            RestorePoint::Latest => false,
            RestorePoint::Revision(revision) if ends().all(|end| end.revision < revision) => {
                snapshots.any(|entry| entry.revision >= revision)
            }
            RestorePoint::Revision(revision) => snapshots.any(|entry| entry.revision == revision),
            RestorePoint::Time(time) => {
                snapshots.any(|entry| entry.taken <= time && ends().all(|end| end.time < entry.taken))
            }
        }
    }

    /// The one that is least likely to have compacted it.
    fn first_snapshot_with(&'a self, revision: i64) -> Result<(Location, Vec<String>), Refusal> {
        let newest = self.choose("")?;
        let all = newest.lineage.ids().iter().flat_map(|id| self.histories.of(id));
        let Some(first) = all.filter(|one| one.entry.revision >= revision).min_by_key(|one| one.entry.revision) else {
            return Err(refusal!(NoBackup, self.name, list = self.list_command();
                "the newest snapshot of cluster {} has revision {}, and not yet {revision}; this shows all: {list}",
                self.name, newest.snapshot.entry.revision));
        };
        let line = format!("the snapshot is {}, the first one since revision {revision}", address(first));
        Ok((location(first), vec![line]))
    }
}
