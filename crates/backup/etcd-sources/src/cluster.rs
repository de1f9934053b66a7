//! A running cluster.
//!
//! For all of its keys, a member streams a snapshot. Unlike a range, that takes none of its memory, and includes the history and the
//! free pages.

/// The history of a few keys.
mod versions;

use crate::scope::KeyScope;
use crate::snapshot::SnapshotSource;
use crate::source::{KeyVisitor, SavedSource, Source, ValueVisitor};
use crate::{breakdown, changes, fingerprint};
use etcd_client::ResponseHeader;
use etcd_cluster::block_on;
use etcd_cluster::connection::{Connection, Session};
use etcd_cluster::keyspace::LiveKeyspace;
use etcd_database::{Census, StoredKeys, read_compacted};
use etcd_errors::{ErrorKind, Failure, Setting, refused};
use etcd_facts::changes::{Changes, Query};
use etcd_facts::usage::Breakdown;
use etcd_local::disk;
use etcd_os::files::{parent, unwritten};
use etcd_os::paced::PacedTemporary;
use etcd_snapshots::scratch;
use itertools::{Either, Itertools};
use std::io::Seek;
use std::path::Path;
use versions::KeyVersions;

const NAME: &str = "the cluster";
/// From so many keys on, all of them are read from a snapshot. For a range, etcd counts them first, and writes wait meanwhile.
const MANY_KEYS: u64 = 50_000;

/// A cluster at one revision.
#[derive(Debug)]
pub struct ClusterSource {
    /// How to reach it.
    pub connection: Connection,
    /// A revision that is not compacted yet. `None` for the current one, which a walk then fixes for later reads.
    pub revision: Option<i64>,
}

impl ClusterSource {
    /// The connection with an endpoint first that has a leader. `None` if members answer, and none of them has one. They still send
    /// snapshots.
    ///
    /// # Errors
    ///
    /// If the certificates cannot be read.
    pub fn serving_first(connection: &Connection) -> Result<Option<Connection>, Failure> {
        let (session, mut ordered) = (Session::new(connection)?.with_login(None), connection.clone());
        let mut lacks_leader = false;
        for endpoint in session.endpoints() {
            match block_on(async { session.connect_briefly(endpoint).await?.read_linearizable().await }) {
                Ok(()) => {
                    ordered.endpoints = [endpoint].into_iter().chain(session.endpoints()).unique().cloned().collect();
                    return Ok(Some(ordered));
                }
                Err(failure) => lacks_leader |= failure.kind == ErrorKind::NoLeader,
            }
        }
        Ok((!lacks_leader).then_some(ordered))
    }

    /// The ID of the cluster.
    ///
    /// # Errors
    ///
    /// If no member answers.
    pub fn cluster_id(&self) -> Result<u64, Failure> {
        block_on(Box::pin(async {
            let status = Session::new(&self.connection)?.connect_any().await?.status().await?;
            Ok(status.header().map_or(0, ResponseHeader::cluster_id))
        }))
    }

    /// Like [`SnapshotSource::history`], for a query that names its keys. `None` if it takes a snapshot.
    ///
    /// # Errors
    ///
    /// For an invalid query.
    pub fn history_of_keys(&self, query: &Query) -> Result<Option<(Changes, [i64; 2])>, Failure> {
        let scope = KeyScope::new(&query.selection)?;
        if query.selection.keys.is_empty() {
            return Ok(None);
        }
        let read = async { KeyVersions::read(&LiveKeyspace::connect(&self.connection).await?, &scope).await };
        // A compaction may come in between, and a proxy has no metrics.
        let Ok(Some(versions)) = block_on(Box::pin(read)) else { return Ok(None) };

        let walk = |visit: &mut changes::ChangeVisitor<'_>| {
            versions.walk(visit);
            Ok(())
        };
        let mut changes = changes::of_versions(&walk, versions.compacted, versions.last, query)?;
        fingerprint::add_to_rows(&mut changes, &walk)?;
        Ok(Some((changes, [versions.compacted, versions.last])))
    }

    /// Passes on the keys of a scope, unless it returns a snapshot that has them.
    fn visit_or_save(
        &mut self,
        scope: &KeyScope<'_>,
        scratch: &Path,
        visit: &mut ValueVisitor<'_>,
    ) -> Result<Either<i64, SnapshotSource>, Failure> {
        block_on(Box::pin(async {
            let live = LiveKeyspace::connect(&self.connection).await?;
            let revision = match self.revision {
                Some(revision) => revision,
                None => *self.revision.insert(live.revision(scope.first_key()).await?),
            };

            if let Some(snapshot) = Box::pin(snapshot_for(&live, scope, revision, scratch)).await {
                return Ok(Either::Right(snapshot));
            }
            scope.visit(&live, revision, &mut |key, stored| visit(&key, stored)).await.map(|()| Either::Left(revision))
        }))
    }

    fn stream(&self, scratch: &Path) -> Result<PacedTemporary, Failure> {
        block_on(async {
            let session = Session::new(&self.connection)?;
            let client = session.connect_any().await?;
            Box::pin(scratch::save(&client, &[scratch.to_owned()], session.deadline())).await
        })
    }

    fn save_current(&self, dest: &Path) -> Result<SavedSource, Failure> {
        let file = self.stream(parent(dest))?;
        (&*file).rewind().map_err(|error| unwritten(dest, error))?;
        SavedSource::copy(NAME, &*file, dest)
    }

    async fn breakdown(&self, top: usize, scratch: &Path) -> Result<Breakdown, Failure> {
        let session = Session::new(&self.connection)?;
        let client = session.connect_any().await?;
        let saved = Box::pin(scratch::save(&client, &[scratch.to_owned()], session.deadline())).await;
        let file = saved.map_err(|mut failure| {
            if failure.kind == ErrorKind::Io {
                failure.msg += &format!("; or set {} to a directory that has room for the database", Setting::UsageDir);
                // The message has the way around it now.
                failure.obstacle = None;
            }
            failure
        })?;

        let quota = client.with_deadline(session.soon()).quota().await.ok().map(u64::cast_signed);
        let source = client.endpoint().to_string();
        let census = Census::of_file(&file).map_err(
            |damage| refused!(InvalidSnapshot; "cannot read the database of {source}: {damage}; ask another member"),
        )?;
        Ok(Breakdown { source, quota, ..breakdown::of(&census, top) })
    }
}

impl Source for ClusterSource {
    fn name(&self) -> String {
        self.revision.map_or_else(|| NAME.to_owned(), |revision| format!("revision {revision}"))
    }

    fn save(&mut self, dest: &Path) -> Result<SavedSource, Failure> {
        if self.revision.is_some() { self.snapshot(parent(dest))?.save(dest) } else { self.save_current(dest) }
    }

    fn snapshot(&mut self, scratch: &Path) -> Result<SnapshotSource, Failure> {
        disk::make_dir(scratch, 0o700)?;
        Ok(SnapshotSource::unlisted(NAME.to_owned(), self.stream(scratch)?).at(self.revision))
    }

    fn walk(&mut self, scope: &KeyScope<'_>, scratch: &Path, visit: &mut KeyVisitor<'_>) -> Result<i64, Failure> {
        let read = self.visit_or_save(scope, scratch, &mut |key, stored| {
            visit(key, Some(stored));
            Ok(())
        })?;
        read.either(Ok, |mut snapshot| snapshot.walk(scope, scratch, visit))
    }

    fn visit_keys(
        &mut self,
        scope: &KeyScope<'_>,
        scratch: &Path,
        visit: &mut ValueVisitor<'_>,
    ) -> Result<i64, Failure> {
        let selected = &mut |key: &[u8], stored| if scope.selects(key) { visit(key, stored) } else { Ok(()) };
        let read = self.visit_or_save(scope, scratch, selected)?;
        read.either(Ok, |mut snapshot| snapshot.visit_keys(scope, scratch, visit))
    }

    fn usage(&mut self, top: usize, scratch: &Path) -> Result<Breakdown, Failure> {
        if self.revision.is_some() {
            return self.snapshot(scratch)?.usage(top, scratch);
        }
        block_on(Box::pin(self.breakdown(top, scratch)))
    }
}

/// The current keys of a scope. `scratch` is a directory for a temporary snapshot.
pub(crate) async fn current_keys(
    live: &LiveKeyspace,
    scope: &KeyScope<'_>,
    scratch: &Path,
) -> Result<StoredKeys, Failure> {
    match Box::pin(snapshot_for(live, scope, 0, scratch)).await {
        Some(mut snapshot) => Ok(snapshot.keys(scope, scratch)?.1),
        None => scope.read(live, 0).await,
    }
}

/// The snapshot from which a scope is read at a revision; 0 stands for the current one. `None` if ranges are read: the scope has few keys,
/// the user is not root, the disk has no room, or the cluster lacks the revision.
async fn snapshot_for(
    live: &LiveKeyspace,
    scope: &KeyScope<'_>,
    revision: i64,
    scratch: &Path,
) -> Option<SnapshotSource> {
    if !scope.is_whole() || live.client().indexed_keys().await.ok()? < MANY_KEYS {
        return None;
    }
    let (_, revision) = live.read_one(scope.first_key(), revision).await.ok()?;

    let file = scratch::save(&live.client(), &[scratch.to_owned()], live.deadline()).await.ok()?;
    let has_revision = read_compacted(&file).is_ok_and(|compacted| compacted <= revision);
    has_revision.then(|| SnapshotSource::unlisted(NAME.to_owned(), file).at(Some(revision)))
}
