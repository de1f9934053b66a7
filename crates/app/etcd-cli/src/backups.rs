//! The snapshots and recordings in a directory or a bucket, or in all places of this host's backups.

use crate::flags::SourceFlags;
use crate::run::Run;
use etcd_backup_program::Config;
use etcd_catalog::recording::RestorePoint;
use etcd_catalog::{Catalog, Explained};
use etcd_errors::{Command, Failure, refused};
use etcd_facts::backup::{BACKUP_STATUS, Index};
use etcd_facts::changes::{Changes, Query};
use etcd_facts::location::Location;
use etcd_sources::{Scan, Search, SnapshotSource, SourceSettings};
use itertools::Itertools;
use std::collections::BTreeSet;
use std::path::PathBuf;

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
    /// `None` if we have made none there.
    pub(crate) fn in_place(
        run: &'a Run,
        flags: &SourceFlags,
        settings: SourceSettings,
        dir: Option<PathBuf>,
    ) -> Result<Option<Self>, Failure> {
        let (dirs, place) = (Vec::from_iter(dir), flags.from.as_deref().unwrap_or_default());
        let mut backups =
            Self { run, flags: flags.clone(), settings, dirs, status_file: None, index: Index::default() };
        backups.list()?;

        let mut names =
            BTreeSet::from_iter(backups.index.other_names.keys().chain(backups.index.other_recordings.keys()).cloned());
        names.extend((!backups.is_empty()).then(|| backups.settings.cluster.clone()));
        match (&flags.cluster, Vec::from_iter(&names).as_slice()) {
            (_, []) => return backups.check_listed().map(|()| None),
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
        Ok(Some(backups))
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
        if backups.is_empty() {
            backups.check_listed()?;
            return Err(refused!(NoBackup;
                "{} has no backup or recording of cluster {} yet: name another source with --from",
                config.dir.display(), backups.settings.cluster));
        }
        Ok(backups)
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

    fn check_listed(&self) -> Result<(), Failure> {
        let problems = &self.index.problems;
        if problems.is_empty() { Ok(()) } else { Err(refused!(NoBackup; "{}", problems.join("; "))) }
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
        Ok(self.open(&location)?.at(target.revision().filter(|_| location.selection.is_none())))
    }

    pub(crate) fn open(&self, location: &Location) -> Result<SnapshotSource, Failure> {
        self.run.output.working(format_args!("reading {}", location.origin()));
        let snapshot = etcd_sources::open(location, &self.settings)?.snapshot(self.run.scratch.path()?)?;
        self.run.output.warn_all(&snapshot.warnings);
        Ok(snapshot)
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
