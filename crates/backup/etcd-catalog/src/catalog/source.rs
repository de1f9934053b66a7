//! Chooses between snapshots and recordings.

use super::choosing::Chosen;
use super::drills::Drills;
use super::listed::CatalogPurpose;
use super::listing::{Listing, location};
use super::targets::Reach;
use crate::lineage::Lineage;
use etcd_errors::{Findings, Refusal};
use etcd_facts::backup::Form;
use etcd_facts::location::Location;

/// The backup that `latest`, a time or a revision stands for.
#[derive(Debug)]
pub struct ChosenSource {
    /// Where it is.
    pub location: Location,
    /// Its cluster ID, and the earlier ones.
    pub history: Lineage,
    /// The last revision of that history that a recording has.
    pub recorded_revision: i64,
    /// What a drill restores, if that is the purpose.
    pub drills: Option<Drills>,
}

/// What `latest`, a time or a revision stands for.
pub(super) struct Choice<'a> {
    /// What the run says about it.
    pub(super) lines: Vec<String>,
    pub(super) location: Location,
    history: Lineage,
    /// The snapshot; with a recording, the newest one if `latest` was asked for.
    snapshot: Option<Chosen<'a>>,
    reach: Option<Reach<'a>>,
}

impl<'a> Listing<'a> {
    pub(super) fn list(&self, findings: &mut Findings) -> Vec<String> {
        findings.warnings.extend(self.histories.newest().into_iter().filter_map(|one| self.clock(one)));
        [self.table(), self.other_names(), self.recordings(), self.other_recordings()].concat()
    }

    /// Chooses for a `file` that is a time or a revision.
    pub(super) fn choice(&'a self, file: &Location, findings: &mut Findings) -> Result<Choice<'a>, Refusal> {
        let restores = self.request.purpose == CatalogPurpose::Restore;
        if restores {
            self.check_sources()?;
        }
        if file.form == Form::Time {
            match self.check_descendants(&file.path) {
                Err(refusal) if !restores => findings.warnings.push(refusal.message),
                checked => checked?,
            }
        }

        let reach = match file.form {
            Form::Recorded => Some(self.reach(&file.path)?),
            _ if file.path.is_empty() => self.latest()?,
            _ => None,
        };
        let (lines, location, history, snapshot) = if let Some(reach) = &reach {
            findings.warnings.extend(self.other_histories(&reach.lineage));
            let snapshot = self.choose("").ok().filter(|_| file.form == Form::Time);
            (self.account(reach), reach.location(), self.histories.lineage(reach.recorded.id()), snapshot)
        } else {
            let chosen = self.choose(&file.path)?;
            findings.warnings.extend(self.doubts(&chosen));
            let lines = chosen.lines().into_iter().chain(self.copies(&chosen)).chain(self.later(&chosen)).collect();
            (lines, location(chosen.snapshot), self.histories.lineage(chosen.snapshot.id()), Some(chosen))
        };
        if restores {
            findings.warnings.extend(history.id().and_then(|id| self.beside_parent(id)));
        }
        Ok(Choice { lines, location, history, snapshot, reach })
    }

    /// Chooses what `file` stands for, with the lines that explain the choice.
    pub(super) fn source(
        &'a self,
        file: &Location,
        findings: &mut Findings,
    ) -> Result<(ChosenSource, Vec<String>), Refusal> {
        let Choice { lines, location, history, snapshot, reach } = self.choice(file, findings)?;

        let drills = (self.request.purpose == CatalogPurpose::Drill).then(|| {
            let mut drills = snapshot.map(|chosen| self.drills(&chosen, findings)).unwrap_or_default();
            // A cluster that only records may have old snapshots, and would never copy another one.
            let only_records = !self.timelines.is_empty() && self.request.backups_are_off;
            if only_records && file.path.is_empty() {
                drills.unproved.clear();
            }
            if reach.is_some() || file.path.is_empty() {
                self.add_recordings(&mut drills, reach.as_ref(), &history, findings);
            }
            drills.put_in_order();
            drills
        });
        let recorded_revision = self.recorded_revision(&history);
        Ok((ChosenSource { location, history, recorded_revision, drills }, lines))
    }
}
