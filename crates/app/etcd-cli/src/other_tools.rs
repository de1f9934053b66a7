//! A directory or a bucket with the snapshots of another tool. It is only read.

use crate::origin;
use crate::run::Run;
use etcd_catalog::Lineage;
use etcd_catalog::other_tools::{OtherSnapshot, is_delta};
use etcd_catalog::recording::RestorePoint;
use etcd_errors::{Failure, quoted, refused};
use etcd_sources::{SnapshotSource, Source, SourceSettings};
use etcd_stores::StorePlace;
use itertools::Itertools;
use jiff::Timestamp;
use std::path::Path;

/// How many other files a message names.
const NAMED: usize = 3;

/// What was listed.
pub(crate) struct OtherBackups<'a> {
    run: &'a Run,
    /// As the user has written it.
    address: String,
    is_local: bool,
    settings: SourceSettings,
    /// Oldest first. There is at least one.
    pub(crate) snapshots: Vec<OtherSnapshot>,
}

impl<'a> OtherBackups<'a> {
    pub(crate) fn list(
        run: &'a Run,
        address: &str,
        place: &StorePlace,
        settings: SourceSettings,
    ) -> Result<Self, Failure> {
        let store = etcd_stores::open(place, settings.access())?;
        let (sizes, times) = (store.list()?, store.write_times()?);
        let written = |name: &String| Timestamp::from_second(*times.get(name)?).ok();
        let files = sizes.iter().filter_map(|(name, size)| Some((name.clone(), *size, written(name)?)));

        let (address, is_local) = (address.trim_end_matches('/').to_owned(), place.directory().is_some());
        // A cron job may copy the database itself.
        let settings = SourceSettings { without_hash: true, ..settings };
        let listed = Self { run, address, is_local, settings, snapshots: OtherSnapshot::among(files) };
        if listed.snapshots.is_empty() {
            return Err(listed.nothing_among(sizes.keys()));
        }
        if let Some(delta) = sizes.keys().rfind(|name| is_delta(name)) {
            run.output
                .warn(format_args!("only full snapshots are read, and not the later changes in files such as {delta}"));
        }
        if let Some(one) = listed.snapshots.iter().rfind(|one| one.is_zone_assumed) {
            run.output.warn(format_args!(
                "{} was written long after the time in its name, which has no time zone: such times are read as UTC",
                listed.place_of(one)
            ));
        }
        Ok(listed)
    }

    /// Warns of the snapshots of other tools in a place that is read for our backups.
    pub(crate) fn warn_of_any(run: &Run, address: &str, place: &StorePlace, settings: &SourceSettings) {
        let listed = etcd_stores::open(place, settings.access()).and_then(|store| store.list()).unwrap_or_default();
        let others = listed.into_iter().filter(|(name, _)| Lineage::split(name).is_none());
        let others = OtherSnapshot::among(others.map(|(name, size)| (name, size, Timestamp::UNIX_EPOCH)));
        if let Some(last) = others.last() {
            run.output.warn(format_args!(
                "only the backups of quorum-etcd count here, and not {} other snapshots, which may be newer: name one by its file, \
                 such as {}/{}, or keep them in a place of their own",
                others.len(),
                address.trim_end_matches('/'),
                last.name
            ));
        }
    }

    fn nothing_among<'n>(&self, names: impl DoubleEndedIterator<Item = &'n String>) -> Failure {
        let address = &self.address;
        let next = match names.rev().take(NAMED).map(|name| format!("{address}/{name}")).join(", ") {
            others if others.is_empty() => {
                "check the path, and name the directory that has the files themselves".to_owned()
            }
            others => format!(
                "if one of its files is a snapshot, name that, such as {others}; otherwise name the subdirectory that has them"
            ),
        };
        refused!(NoBackup; "{address} is no data directory, and has no backup or recording among its own files: {next}")
    }

    pub(crate) fn place_of(&self, snapshot: &OtherSnapshot) -> String {
        format!("{}/{}", self.address, snapshot.name)
    }

    pub(crate) fn open(&self, snapshot: &OtherSnapshot) -> Result<SnapshotSource, Failure> {
        let place = self.place_of(snapshot);
        if self.is_local {
            origin::single(self.run, Path::new(&place), &self.settings)
        } else {
            origin::unpacked(self.run, &place, &self.settings)
        }
    }

    /// The state at a moment. No other snapshot stands in for a damaged one.
    pub(crate) fn snapshot(&self, target: RestorePoint) -> Result<SnapshotSource, Failure> {
        let (chosen, which) = match target {
            RestorePoint::Revision(revision) => return self.with_revision(revision),
            RestorePoint::Latest => (self.snapshots.last(), "the newest one".to_owned()),
            RestorePoint::Time(time) => {
                (self.snapshots.iter().rfind(|one| one.taken <= time), format!("the last one before {time:.0}"))
            }
        };
        let Some(chosen) = chosen else {
            let oldest = self.snapshots.iter().map(|one| one.taken).min().unwrap_or_default();
            return Err(
                refused!(NoBackup; "the oldest snapshot in {} is from {oldest}: name a later time", self.address),
            );
        };

        self.run.output.say(format_args!("the snapshot is {}, {}: {which}", self.place_of(chosen), chosen.when()));
        let opened =
            self.open(chosen).and_then(|mut snapshot| snapshot.verify(self.run.scratch.path()?).map(|_| snapshot));
        opened.map_err(|mut failure| {
            failure.msg += &format!("; the command verify {} finds the last sound one", quoted(&self.address));
            failure
        })
    }

    /// The newest one that has the revision. Only reading them shows that.
    fn with_revision(&self, revision: i64) -> Result<SnapshotSource, Failure> {
        for one in self.snapshots.iter().rev() {
            let read =
                self.open(one).and_then(|mut snapshot| Ok((snapshot.verify(self.run.scratch.path()?)?, snapshot)));
            match read {
                Err(failure) => self.run.output.warn(failure),
                Ok((found, snapshot)) if (found.contents.compacted..=found.contents.revision).contains(&revision) => {
                    self.run
                        .output
                        .say(format_args!("the snapshot is {}, which has revision {revision}", snapshot.name()));
                    return Ok(snapshot.at(Some(revision)));
                }
                Ok(_) => {}
            }
        }
        Err(refused!(NoBackup;
            "no snapshot in {0} has revision {revision}: name a time, or one of the revisions that the command verify {0} shows",
            quoted(&self.address)))
    }
}
