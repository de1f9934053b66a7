//! Opens the source that `--from` and `--at` name. Without them, that is the running cluster, and for its past this host's backups.

use crate::backups::Backups;
use crate::flags::{OtherClusterFlags, SourceFlags};
use crate::other_tools::OtherBackups;
use crate::run::Run;
use crate::scratch::Scratch;
use etcd_catalog::recording::RestorePoint;
use etcd_cluster::connection::Connection;
use etcd_errors::{Failure, quoted, refused};
use etcd_facts::KeySelection;
use etcd_facts::backup::Form;
use etcd_facts::location::Location;
use etcd_os::files::{existing, unread};
use etcd_salvage::MemberFiles;
use etcd_sources::listing::KeyListing;
use etcd_sources::{ClusterSource, DumpSource, KeyScope, SnapshotSource, Source, SourceSettings, definitions};
use etcd_stores::StorePlace;
use std::fs::{File, TryLockError};
use std::io::Read;
use std::path::{Path, PathBuf};

/// What `--from` names.
pub(crate) enum Origin<'a> {
    /// It is not given.
    Cluster,
    /// A snapshot, or a data directory.
    Single(SnapshotSource),
    Backups(Box<Backups<'a>>),
    /// A place that has only snapshots of other tools.
    OtherBackups(Box<OtherBackups<'a>>),
    /// Keys as JSON.
    Dump(DumpSource),
    OtherCluster(Box<Connection>),
}

/// A source at its moment.
pub(crate) struct Opened<'a> {
    pub(crate) source: Box<dyn Source + 'a>,
    pub(crate) name: String,
    /// Whether it is the running cluster itself.
    pub(crate) is_live: bool,
    /// Whether it is a dump or another cluster, whose revisions need not be those of the running one.
    pub(crate) is_foreign: bool,
    /// A directory for the temporary files of the source. A database on this machine seldom needs one.
    pub(crate) scratch: PathBuf,
}

impl<'a> Opened<'a> {
    fn new(name: String, source: impl Source + 'a) -> Self {
        Self { name, source: Box::new(source), is_live: false, is_foreign: false, scratch: Scratch::parent() }
    }

    /// The selection with the full name of a custom resource, by the definitions in this source.
    pub(crate) fn resolve(&mut self, selection: KeySelection, flags: &SourceFlags) -> Result<KeySelection, Failure> {
        definitions::resolve(selection, self.source.as_mut(), &flags.encryption()?, &self.scratch)
    }

    /// The keys in a scope, without their values.
    pub(crate) fn listing(&mut self, scope: &KeyScope<'_>) -> Result<KeyListing, Failure> {
        KeyListing::read(self.source.as_mut(), scope, &self.scratch)
    }
}

impl<'a> Origin<'a> {
    pub(crate) fn find(run: &'a Run, flags: &SourceFlags) -> Result<Self, Failure> {
        let Some(from) = &flags.from else { return Ok(Self::Cluster) };
        if OtherClusterFlags::is_cluster(from) {
            return Ok(Self::OtherCluster(run.connection_to(from, &flags.other_cluster)?.into()));
        }
        let mut settings = settings(run, flags)?;
        if etcd_stores::kind_of(from).is_bucket() || from.contains(":/") && !Path::new(from).exists() {
            return Self::remote(run, flags, from, settings);
        }

        let path = Path::new(from);
        if !path.exists() && OtherClusterFlags::lacks_only_scheme(from) {
            return Err(
                refused!(UnusablePath; "there is no file {from}: a cluster is written as https://{from}, or with http://"),
            );
        }
        let found = path.metadata().map_err(|error| unread(path, error))?;
        if !found.is_dir() && !found.is_file() {
            return Err(refused!(UnusablePath;
                "{from} is no file and no directory: save the snapshot to a file, and name that"));
        }
        if found.is_file() && DumpSource::begins_with(&first_bytes(path)?) {
            let content = std::fs::read(path).map_err(|error| unread(path, error))?;
            return DumpSource::parse(from, &content, &flags.encryption()?).map(Self::Dump);
        }
        match database_in(path)? {
            None if found.is_dir() => {
                let dir = std::path::absolute(path).map_err(|error| Failure::io(format_args!("find {from}"), error))?;
                Self::in_place(run, flags, &StorePlace::local(dir), settings)
            }
            database => {
                settings.without_hash = true;
                single(run, database.as_deref().unwrap_or(path), &settings).map(Self::Single)
            }
        }
    }

    /// An object or a place in a bucket, or on another host.
    fn remote(run: &'a Run, flags: &SourceFlags, address: &str, mut settings: SourceSettings) -> Result<Self, Failure> {
        let (parent, name) =
            address.rsplit_once('/').filter(|(parent, _)| !parent.ends_with('/')).unwrap_or((address, ""));
        let (item, credentials) = flags.bucket.destination(address, run.own_backups())?;
        (settings.copy_to, settings.credentials) = (vec![item], credentials);
        let reach = |place: &str, settings: &mut SourceSettings| {
            settings.copy_to[0]["path"] = place.into();
            etcd_stores::Destination::read(&settings.copy_to[0])
                .map_err(|problem| Failure::invalid_option(format!("--from {problem}")))
        };

        run.output.working(format_args!("reading {address}"));
        let is_object = !name.is_empty() && {
            let parent = etcd_stores::open(&reach(parent, &mut settings)?.place, settings.access());
            // A deleted one may have a version left. The keys may not be meant for the parent, or not be allowed to list it.
            name.contains(".db")
                || parent.and_then(|store| store.page(name, "")).is_ok_and(|page| page.objects.contains_key(name))
        };
        if is_object {
            settings.without_hash = true;
            return unpacked(run, address, &settings).map(Self::Single);
        }
        let place = reach(address, &mut settings)?.place;
        Self::in_place(run, flags, &place, settings)
    }

    /// Our backups in a directory or a bucket, or else those of other tools.
    fn in_place(
        run: &'a Run,
        flags: &SourceFlags,
        place: &StorePlace,
        settings: SourceSettings,
    ) -> Result<Self, Failure> {
        let address = flags.from.as_deref().unwrap_or_default();
        if let Some(own) = Backups::in_place(run, flags, settings.clone(), place.directory().map(Path::to_owned))? {
            OtherBackups::warn_of_any(run, address, place, &settings);
            return Ok(Self::Backups(own.into()));
        }
        Ok(Self::OtherBackups(OtherBackups::list(run, address, place, settings)?.into()))
    }

    /// Finds the source, with this host's backups in place of the cluster. `None` if it has none.
    pub(crate) fn find_saved(run: &'a Run, flags: &SourceFlags) -> Result<Option<Self>, Failure> {
        match Self::find(run, flags)? {
            Self::Cluster => {
                let backups =
                    run.own_backups().map(|config| Backups::of_host(run, flags, settings(run, flags)?, config));
                Ok(backups.transpose()?.map(|backups| Self::Backups(backups.into())))
            }
            other => Ok(Some(other)),
        }
    }

    /// Its state at a moment.
    pub(crate) fn at(&self, run: &'a Run, target: RestorePoint) -> Result<Opened<'a>, Failure> {
        let snapshot = match (self, target) {
            (Self::Backups(backups), _) => backups.snapshot(target)?,
            (Self::OtherBackups(backups), _) => backups.snapshot(target)?,
            (Self::Single(snapshot), RestorePoint::Time(_)) => return Err(without_times(&snapshot.name())),
            (Self::Single(snapshot), _) => snapshot.clone().at(target.revision()),
            (Self::Dump(dump), RestorePoint::Latest) => {
                return Ok(Opened { is_foreign: true, ..Opened::new(dump.name(), dump.clone()) });
            }
            (Self::Dump(dump), _) => {
                return Err(Failure::invalid_option(format!("{} has only one state: name no moment", dump.name())));
            }
            (Self::Cluster | Self::OtherCluster(_), RestorePoint::Time(_)) => return Err(without_times("a cluster")),
            (Self::OtherCluster(connection), _) => {
                let name = format!("the cluster at {}", connection.endpoints.join(","));
                run.output.working(format_args!("reading {name}"));
                let source = ClusterSource { connection: (**connection).clone(), revision: target.revision() };
                return Ok(Opened { is_foreign: true, ..Opened::new(name, source) });
            }
            (Self::Cluster, _) => {
                let revision = target.revision();
                run.output.working("reading the cluster");
                if let Some(connection) = run.serving()? {
                    let source = ClusterSource { connection: connection.clone(), revision };
                    return Ok(Opened { is_live: true, ..Opened::new("the cluster".into(), source) });
                }
                run.output.warn("no endpoint has a leader, so this is the data of the first one that answers: other members may have later writes");
                ClusterSource { connection: run.connection()?.clone(), revision }.snapshot(run.scratch.path()?)?
            }
        };
        run.output.working(format_args!("reading {}", snapshot.name()));
        Ok(Opened::new(snapshot.name(), snapshot))
    }
}

/// The source of a command.
pub(crate) fn open<'a>(run: &'a Run, flags: &SourceFlags, target: RestorePoint) -> Result<Opened<'a>, Failure> {
    let is_narrowed = flags.timeline.is_some() || flags.cluster_id.is_some();
    let needs_backups =
        flags.from.is_none() && run.own_backups().is_some() && (is_narrowed || !is_live_at(run, target));
    let origin = if needs_backups {
        Origin::find_saved(run, flags)?.unwrap_or(Origin::Cluster)
    } else {
        Origin::find(run, flags)?
    };
    origin.at(run, target)
}

/// Like [`Opened::resolve`], for a command that reads its source otherwise. That is opened only if a definition is needed.
pub(crate) fn resolve(
    run: &Run,
    flags: &SourceFlags,
    target: RestorePoint,
    selection: KeySelection,
) -> Result<KeySelection, Failure> {
    if definitions::undefined_object(&selection).is_none() {
        return Ok(selection);
    }
    open(run, flags, target)?.resolve(selection, flags)
}

/// Whether the cluster can answer for a moment.
fn is_live_at(run: &Run, target: RestorePoint) -> bool {
    let one = KeySelection { keys: vec!["/".into()], ..KeySelection::default() };
    let read = |revision| {
        ClusterSource { connection: run.connection()?.clone(), revision }
            .keys(&KeyScope::new(&one)?, &Scratch::parent())
    };
    match target {
        RestorePoint::Latest => true,
        RestorePoint::Time(_) => false,
        RestorePoint::Revision(revision) => read(Some(revision)).is_ok(),
    }
}

pub(crate) fn without_times(name: &str) -> Failure {
    refused!(NotRecorded; "{name} has revisions, but no times: give a revision, which the command history shows; or name a recording or a \
        directory of backups with --from")
}

fn settings(run: &Run, flags: &SourceFlags) -> Result<SourceSettings, Failure> {
    let read = |path: &PathBuf| std::fs::read_to_string(path).map_err(|error| unread(path, error));
    Ok(SourceSettings {
        cluster: flags.cluster.clone().unwrap_or_else(|| "etcd".into()),
        identity: flags.identity.as_ref().map(read).transpose()?.map(Into::into),
        max_size: flags.max_size,
        timeout: run.flags.timeout(),
        member_etcd: etcd_host::executable::etcd("etcd"),
        ..SourceSettings::default()
    })
}

/// The database of a data directory, or of a directory within one.
fn database_in(path: &Path) -> Result<Option<PathBuf>, Failure> {
    for database in ["member/snap/db", "snap/db", "db"].map(|name| path.join(name)) {
        let found = existing(database.metadata());
        let found = found.or_else(|error| if path.is_dir() { Err(unread(path, error)) } else { Ok(None) })?;
        if found.is_some_and(|found| found.is_file()) {
            return Ok(Some(database));
        }
    }
    if path.join("member").is_dir() {
        return Err(refused!(UnusablePath;
            "{} has lost member/snap/db: the command salvage makes a snapshot of what is left: quorum-etcd salvage {} rescued.db",
            path.display(), quoted(&path.to_string_lossy())));
    }
    Ok(None)
}

/// Its content decides how a file is read, not its name.
pub(crate) fn single(run: &Run, path: &Path, settings: &SourceSettings) -> Result<SnapshotSource, Failure> {
    let name = path.to_string_lossy();
    let file = File::open(path).map_err(|error| unread(path, error))?;
    // A database begins with the number of its first page, 0. No packed form does.
    if first_bytes(path)?.iter().take(8).any(|byte| *byte != 0) {
        return unpacked(run, &name, settings);
    }
    if let Err(TryLockError::WouldBlock) = file.try_lock_shared() {
        return Err(refused!(StillRunning;
            "an etcd has {name} open, and changes it: leave out --from to ask that etcd, or stop it"));
    }

    let location = Location { path: name.to_string(), ..Location::default() };
    let mut source = etcd_sources::open(&location, settings)?;
    let Some(directory) = MemberFiles::around(path) else {
        return source.snapshot(&Scratch::parent()).inspect(|snapshot| warn_of_hash(run, snapshot));
    };
    run.data_dir.get_or_init(|| directory.data_dir);
    source.snapshot(run.scratch.path()?)
}

fn first_bytes(path: &Path) -> Result<Vec<u8>, Failure> {
    let mut start = Vec::new();
    File::open(path).and_then(|file| file.take(64).read_to_end(&mut start)).map_err(|error| unread(path, error))?;
    Ok(start)
}

pub(crate) fn unpacked(run: &Run, path: &str, settings: &SourceSettings) -> Result<SnapshotSource, Failure> {
    run.output.working(format_args!("unpacking {path}"));
    let location = Location { path: path.to_owned(), form: Form::Packed, ..Location::default() };
    let snapshot = etcd_sources::open(&location, settings)?.snapshot(run.scratch.path()?)?;
    run.output.warn_all(&snapshot.warnings);
    let snapshot = etcd_sources::with_archived_log(snapshot, path, settings, run.scratch.path()?)?;
    warn_of_hash(run, &snapshot);
    Ok(snapshot)
}

fn warn_of_hash(run: &Run, snapshot: &SnapshotSource) {
    if snapshot.lacks_hash() {
        run.output
            .warn(format_args!("{} has no SHA-256 at its end, so only its structure can be checked, and etcdutl restores it only with --skip-hash-check", snapshot.name()));
    }
}
