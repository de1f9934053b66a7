//! A running cluster.
//!
//! For all of its keys, a member streams a snapshot. Unlike a range, that takes none of its memory, and includes the history and the
//! free pages.

use crate::breakdown;
use crate::scope::KeyScope;
use crate::snapshot::SnapshotSource;
use crate::source::{KeyVisitor, SavedSource, Source, ValueVisitor};
use etcd_cluster::block_on;
use etcd_cluster::connection::{Connection, Session};
use etcd_cluster::keyspace::LiveKeyspace;
use etcd_database::Census;
use etcd_errors::{ErrorKind, Failure, Setting, refused};
use etcd_facts::usage::Breakdown;
use etcd_os::files::{parent, unwritten};
use etcd_snapshots::scratch;
use itertools::Itertools;
use std::io::Seek;
use std::path::Path;

const NAME: &str = "the cluster";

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

    fn visit_scope(&mut self, scope: &KeyScope<'_>, visit: &mut ValueVisitor<'_>) -> Result<i64, Failure> {
        block_on(Box::pin(async {
            let live = LiveKeyspace::connect(&self.connection).await?;
            let revision = match self.revision {
                Some(revision) => revision,
                None => *self.revision.insert(live.revision(scope.first_key()).await?),
            };
            scope.visit(&live, revision, &mut |key, stored| visit(&key, stored)).await.map(|()| revision)
        }))
    }

    fn save_current(&self, dest: &Path) -> Result<SavedSource, Failure> {
        let file = block_on(async {
            let session = Session::new(&self.connection)?;
            let client = session.connect_any().await?;
            Box::pin(scratch::save(&client, &[parent(dest).to_owned()], session.deadline())).await
        })?;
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
        Ok(SnapshotSource::saved(NAME.to_owned(), scratch, |path| self.save_current(path))?.at(self.revision))
    }

    fn walk(&mut self, scope: &KeyScope<'_>, _scratch: &Path, visit: &mut KeyVisitor<'_>) -> Result<i64, Failure> {
        self.visit_scope(scope, &mut |key, stored| {
            visit(key, Some(stored));
            Ok(())
        })
    }

    fn visit_keys(
        &mut self,
        scope: &KeyScope<'_>,
        _scratch: &Path,
        visit: &mut ValueVisitor<'_>,
    ) -> Result<i64, Failure> {
        self.visit_scope(scope, &mut |key, stored| if scope.selects(key) { visit(key, stored) } else { Ok(()) })
    }

    fn usage(&mut self, top: usize, scratch: &Path) -> Result<Breakdown, Failure> {
        if self.revision.is_some() {
            return self.snapshot(scratch)?.usage(top, scratch);
        }
        block_on(Box::pin(self.breakdown(top, scratch)))
    }
}
