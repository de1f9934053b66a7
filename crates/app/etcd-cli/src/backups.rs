//! The snapshots and recordings in a directory or a bucket, or in all places of this host's backups.

use crate::flags::SourceFlags;
use crate::run::Run;
use etcd_backup_program::Config;
use etcd_catalog::recording::RestorePoint;
use etcd_catalog::{Catalog, Explained};
use etcd_errors::{Command, Failure, refused};
use etcd_facts::backup::{BACKUP_STATUS, Index};
use etcd_facts::changes::{Changes, Query};
use etcd_sources::{Scan, Search, SnapshotSource, SourceSettings};
use itertools::Itertools;
use std::collections::BTreeSet;
use std::path::PathBuf;

/// How many other files a message names.
const NAMED: usize = 3;

/// What was listed.
pub(crate) struct Backups<'a> {
    run: &'a Run,
    flags: SourceFlags,
    pub(crate) settings: SourceSettings,
    dirs: Vec<PathBuf>,
    status_file: Option<PathBuf>,
    pub(crate) index: Index,
}

impl<'a> Backups<'a> {
    /// The backups in `dir`, or without one in the destination of the settings. The flags name the cluster if there are several.
    pub(crate) fn in_place(
        run: &'a Run,
        flags: &SourceFlags,
        settings: SourceSettings,
        dir: Option<PathBuf>,
    ) -> Result<Self, Failure> {
        let (dirs, place) = (Vec::from_iter(dir), flags.from.as_deref().unwrap_or_default());
        let mut backups =
            Self { run, flags: flags.clone(), settings, dirs, status_file: None, index: Index::default() };
        backups.list()?;

        let mut names =
            BTreeSet::from_iter(backups.index.other_names.keys().chain(backups.index.other_recordings.keys()).cloned());
        names.extend((!backups.is_empty()).then(|| backups.settings.cluster.clone()));
        match (&flags.cluster, Vec::from_iter(&names).as_slice()) {
            (_, []) => return Err(backups.nothing_in(place)),
            (Some(name), _) if names.contains(name) => {}
            (None, [name]) if **name == backups.settings.cluster => {}
            (None, [name]) => {
                backups.settings.cluster.clone_from(name);
                backups.list()?;
            }
            (_, [first, ..]) => {
                return Err(refused!(NoBackup, option = Command::again().set("etcd_cluster", first);
                    "{place} has the backups of {}: choose one, as with {option}", names.iter().join(" and ")));
            }
        }
        Ok(backups)
    }

    /// The backups of this host's jobs.
    pub(crate) fn of_host(
        run: &'a Run,
        flags: &SourceFlags,
        settings: SourceSettings,
        config: &Config,
    ) -> Result<Self, Failure> {
        let cluster = flags.cluster.clone().unwrap_or_else(|| config.cluster.clone());
        // Only buckets need keys, and then say that there are none.
        let settings = SourceSettings {
            cluster,
            copy_to: config.destinations.clone(),
            credentials: config.credentials().unwrap_or_default(),
            ..settings
        };
        let (dirs, status_file) = (vec![config.dir.clone()], config.status_file(BACKUP_STATUS));

        let mut backups = Self { run, flags: flags.clone(), settings, dirs, status_file, index: Index::default() };
        backups.list()?;
        if backups.is_empty() { Err(backups.nothing_in(&config.dir.to_string_lossy())) } else { Ok(backups) }
    }

    fn list(&mut self) -> Result<(), Failure> {
        self.run.output.working("listing the backups");
        let listed = Search::new(self.settings.clone(), self.dirs.clone(), self.status_file.clone()).everywhere()?;
        self.run.output.warn_all(&listed.warnings);
        self.index = listed.values;
        Ok(())
    }

    fn is_empty(&self) -> bool {
        self.index.snapshots.is_empty() && !self.has_recording()
    }

    pub(crate) fn has_recording(&self) -> bool {
        !self.index.timelines.is_empty()
    }

    fn nothing_in(&self, place: &str) -> Failure {
        if !self.index.problems.is_empty() {
            return refused!(NoBackup; "{}", self.index.problems.join("; "));
        }
        let store = etcd_stores::place_of(place, &self.settings.copy_to).ok().filter(|_| self.dirs.is_empty());
        let store = store.or_else(|| self.dirs.first().map(etcd_stores::StorePlace::local));
        let objects = store
            .and_then(|store| etcd_stores::open(&store, self.settings.access()).ok()?.list().ok())
            .unwrap_or_default();
        let others =
            objects.keys().rev().take(NAMED).map(|name| format!("{}/{name}", place.trim_end_matches('/'))).join(", ");

        let next = if others.is_empty() {
            "check the path".to_owned()
        } else {
            format!("name a snapshot of another tool by its file, such as {others}")
        };
        refused!(NoBackup; "{place} is no data directory, and has no backup or recording that quorum-etcd has made: {next}")
    }

    pub(crate) fn catalog(&self) -> Catalog {
        Catalog {
            name: self.settings.cluster.clone(),
            indexes: vec![(String::new(), self.index.clone())],
            cluster_id: self.flags.cluster_id.clone().unwrap_or_default(),
            timeline: self.flags.timeline.clone().unwrap_or_default(),
            decrypts: self.settings.identity.is_some(),
            ..Catalog::default()
        }
    }

    /// Says what it has chosen.
    fn announced<T>(&self, Explained { found, lines, warnings }: Explained<T>) -> T {
        lines.iter().for_each(|line| self.run.output.say(line));
        self.run.output.warn_all(&warnings);
        found
    }

    /// The state at a moment.
    pub(crate) fn snapshot(&self, target: RestorePoint) -> Result<SnapshotSource, Failure> {
        let location = self.announced(self.catalog().choose(target)?);
        self.run.output.working(format_args!("reading {}", location.origin()));
        let snapshot = etcd_sources::open(&location, &self.settings)?.snapshot(self.run.scratch.path()?)?;
        self.run.output.warn_all(&snapshot.warnings);
        Ok(snapshot.at(target.revision().filter(|_| location.selection.is_none())))
    }

    /// What each part of the recording has for a query, oldest first. Other timelines stand in for damaged files.
    pub(crate) fn changes(&mut self, query: &Query) -> Result<Vec<Changes>, Failure> {
        let mut parts = Vec::new();
        for location in self.announced(self.catalog().parts(query)?) {
            self.run.output.working(format_args!("reading {}", location.origin()));
            let scan = etcd_sources::open(&location, &self.settings)?.changes(query, self.run.scratch.path()?)?;
            match scan {
                Scan::Changes(changes) => parts.push(changes),
                Scan::Damaged(names, warning) => {
                    self.run.output.warn(warning);
                    // Each round leaves out more files, so there is a last one.
                    self.settings.damaged.extend(names);
                    self.list()?;
                    return self.changes(query);
                }
            }
        }
        Ok(parts)
    }
}
