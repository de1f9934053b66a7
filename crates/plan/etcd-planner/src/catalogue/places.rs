//! The catalogue of the command line: one machine has listed all places, and reads what is chosen.

use super::listing::{Catalogue, address, location};
use super::request::{Purpose, Request};
use super::timelines::Recorded;
use crate::answers::Answers;
use etcd_catalog::recording::Target;
use etcd_errors::{Failure, Findings, Refusal, Setting, refusal};
use etcd_facts::Cluster;
use etcd_facts::backup::{Form, Index};
use etcd_facts::changes::Query;
use etcd_facts::location::Location;
use itertools::Itertools;
use std::collections::BTreeMap;

/// The snapshots and recordings of one cluster name.
#[derive(Debug)]
pub struct Places {
    name: String,
    request: Request,
}

/// What was asked for, and what the user should know about it.
#[derive(Debug)]
pub struct Answer<T> {
    /// The result.
    pub found: T,
    /// How it was chosen.
    pub lines: Vec<String>,
    /// What may make it the wrong one.
    pub warnings: Vec<String>,
}

impl Places {
    /// `cluster_id` and `timeline` narrow the choice, unless they are empty. `decrypts` is whether there is a private key.
    #[must_use]
    pub fn new(name: &str, index: Index, cluster_id: &str, timeline: &str, decrypts: bool) -> Self {
        let cluster = Cluster { name: name.to_owned(), hosts: vec![String::new()], ..Cluster::default() };
        let mut stored = Answers::from(BTreeMap::new());
        stored.found.insert(String::new(), index);

        let request = Request {
            clusters: BTreeMap::from([(name.to_owned(), cluster)]),
            indexed: Answers::from(BTreeMap::new()),
            stored,
            file: None,
            purpose: Purpose::Read,
            cluster_id: cluster_id.to_owned(),
            decrypts,
            timeline: timeline.to_owned(),
            unavailable: String::new(),
            inquiry: None,
        };
        Self { name: name.to_owned(), request }
    }

    /// The tables, and each snapshot and the end of each span of a timeline.
    ///
    /// # Errors
    ///
    /// None: places that did not answer are warnings.
    pub fn all(&self) -> Result<Answer<Vec<Location>>, Failure> {
        self.answer(|catalogue, findings| {
            let histories = catalogue.histories.newest().into_iter().map(|newest| catalogue.histories.of(newest.id()));
            let snapshots = histories.flat_map(|snapshots| snapshots.iter().rev()).map(location);
            let ends = catalogue.timelines.iter().map(|one| one.location(one.extent(Target::Latest), None));
            Ok((snapshots.chain(ends).collect(), catalogue.list(findings)))
        })
    }

    /// The source for a moment. A snapshot stands in for what no recording has, and may then be later than the revision.
    ///
    /// # Errors
    ///
    /// A refusal with the nearest moments, or with the histories to choose from.
    pub fn choose(&self, target: Target) -> Result<Answer<Location>, Failure> {
        self.answer(|catalogue, findings| {
            let has_begun = catalogue.timelines.iter().filter_map(Recorded::first).any(|first| target.admits(first));
            let is_recorded = has_begun && !catalogue.has_only_snapshot_of(target)
                || catalogue.histories.newest().is_empty()
                || !self.request.timeline.is_empty();
            let (form, path) = match target {
                Target::Latest => (Form::Time, String::new()),
                Target::Time(time) => (if is_recorded { Form::Recorded } else { Form::Time }, time.to_string()),
                Target::Revision(revision) if is_recorded => (Form::Recorded, revision.to_string()),
                Target::Revision(revision) => return catalogue.first_snapshot_with(revision),
            };
            let asked = Location { form, path, ..Location::default() };
            catalogue.choice(&asked, findings).map(|choice| (choice.location, choice.lines))
        })
    }

    /// The parts of timelines to read for a query, oldest first.
    ///
    /// # Errors
    ///
    /// If nothing of its period is recorded, or can be decrypted.
    pub fn parts(&self, query: &Query) -> Result<Answer<Vec<Location>>, Failure> {
        self.answer(|catalogue, findings| catalogue.parts(query, findings))
    }

    fn answer<T>(
        &self,
        ask: impl for<'a> FnOnce(&'a Catalogue<'a>, &mut Findings) -> Result<(T, Vec<String>), Refusal>,
    ) -> Result<Answer<T>, Failure> {
        let cluster = &self.request.clusters[&self.name];
        let timelines = Recorded::all(cluster, &self.request);
        let (catalogue, mut findings) = (Catalogue::of(cluster, &self.request, &timelines), Findings::default());

        let (found, lines) = ask(&catalogue, &mut findings)?;
        if let Some(problem) = findings.problems.pop() {
            return Err(problem.into());
        }
        Ok(Answer {
            found,
            lines,
            warnings: [findings.warnings, catalogue.unlisted_buckets.clone(), catalogue.twins()].concat(),
        })
    }
}

impl<'a> Catalogue<'a> {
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
    fn has_only_snapshot_of(&'a self, target: Target) -> bool {
        if self.timelines.iter().any(|one| one.has(target)) {
            return false;
        }
        let Ok(newest) = self.choose("") else { return false };
        let mut snapshots = newest.lineage.ids().iter().flat_map(|id| self.histories.of(id)).map(|one| &one.entry);
        let ends = || self.timelines.iter().map(|one| one.summary.end);
        match target {
            Target::Latest => false,
            Target::Revision(revision) if ends().all(|end| end.revision < revision) => {
                snapshots.any(|entry| entry.revision >= revision)
            }
            Target::Revision(revision) => snapshots.any(|entry| entry.revision == revision),
            Target::Time(time) => {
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
        Ok((
            location(first),
            vec![format!("the snapshot is {}, the first one since revision {revision}", address(first))],
        ))
    }
}
