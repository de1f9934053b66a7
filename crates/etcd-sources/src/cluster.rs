//! A running cluster.
//!
//! For all of its keys, a member streams a snapshot. Unlike a range, that takes none of its memory, and includes the history and the
//! free pages.

use crate::breakdown;
use crate::scope::Scope;
use crate::snapshot::Snapshot;
use crate::source::{Saved, Source, Visit};
use ansible_protocol::{ErrorKind, Failure};
use etcd_advice::{Setting, refused};
use etcd_cluster::block_on;
use etcd_cluster::client::MemberClient;
use etcd_cluster::connection::{Connection, Session};
use etcd_database::Census;
use etcd_facts::usage::Breakdown;
use etcd_host::files::{parent, unwritten};
use etcd_keyspace::Live;
use etcd_snapshots::scratch;
use etcd_snapshots::unpack::Unpacking;
use std::fs::File;
use std::io::Seek;
use std::path::Path;

const NAME: &str = "the cluster";

/// A cluster at one revision.
#[derive(Debug)]
pub struct Cluster<'a> {
    /// How to reach it.
    pub connection: &'a Connection,
    /// A revision that is not compacted yet. `None` for the current one, which a walk then fixes for later reads.
    pub revision: Option<i64>,
}

impl Cluster<'_> {
    /// Whether members answer, and none of them serves. They still send snapshots.
    ///
    /// # Errors
    ///
    /// If the certificates cannot be read.
    pub fn lacks_leader(&self) -> Result<bool, Failure> {
        let session = Session::new(self.connection)?.with_login(None);
        block_on(async { Ok(serving(&session).await.is_err_and(|causes| causes.contains(&ErrorKind::NoLeader))) })
    }

    /// A member that serves, or else one that answers, and its snapshot in a file without a name.
    async fn stream(&self, session: &Session, scratch: &Path) -> Result<(MemberClient, File), Failure> {
        let client = match serving(session).await {
            Ok(endpoint) => session.connect(endpoint).await?,
            Err(_) => session.connect_any().await?,
        };
        let file = Box::pin(scratch::save(&client, &[scratch.to_owned()], session.deadline())).await?;
        Ok((client, file))
    }

    fn save_current(&self, dest: &Path) -> Result<Saved, Failure> {
        let (_, mut file) = block_on(async { self.stream(&Session::new(self.connection)?, parent(dest)).await })?;
        file.rewind().map_err(|error| unwritten(dest, error))?;
        Saved::unpack(&Unpacking { origin: NAME, identity: None, max_size: u64::MAX, without_hash: false }, file, dest)
    }

    async fn breakdown(&self, top: usize, scratch: &Path) -> Result<Breakdown, Failure> {
        let session = Session::new(self.connection)?;
        let (client, file) = self.stream(&session, scratch).await.map_err(|mut failure| {
            if failure.kind == ErrorKind::Io && failure.msg.contains("temporary snapshot") {
                failure.msg += &format!("; or set {} to a directory that has room for the database", Setting::UsageDir);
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

/// The first endpoint that has a leader, or what each of them lacks.
async fn serving(session: &Session) -> Result<&String, Vec<ErrorKind>> {
    let mut causes = Vec::new();
    for endpoint in session.endpoints() {
        match async { session.connect_briefly(endpoint).await?.read_linearizable().await }.await {
            Ok(()) => return Ok(endpoint),
            Err(failure) => causes.push(failure.kind),
        }
    }
    Err(causes)
}

impl Source for Cluster<'_> {
    fn name(&self) -> String {
        self.revision.map_or_else(|| NAME.to_owned(), |revision| format!("revision {revision}"))
    }

    fn save(&mut self, dest: &Path) -> Result<Saved, Failure> {
        if self.revision.is_some() { self.snapshot(parent(dest))?.save(dest) } else { self.save_current(dest) }
    }

    fn snapshot(&mut self, scratch: &Path) -> Result<Snapshot, Failure> {
        Ok(Snapshot::saved(NAME.to_owned(), scratch, |path| self.save_current(path))?.at(self.revision))
    }

    fn walk(&mut self, scope: &Scope<'_>, _scratch: &Path, visit: &mut Visit<'_>) -> Result<i64, Failure> {
        block_on(Box::pin(async {
            let live = Live::connect(self.connection).await?;
            let revision = match self.revision {
                Some(revision) => revision,
                None => *self.revision.insert(live.revision(scope.first_key().as_bytes()).await?),
            };
            scope.visit(&live, revision, &mut |key, stored| visit(&key, Some(stored))).await.map(|()| revision)
        }))
    }

    fn usage(&mut self, top: usize, scratch: &Path) -> Result<Breakdown, Failure> {
        if self.revision.is_some() {
            return self.snapshot(scratch)?.usage(top, scratch);
        }
        block_on(Box::pin(self.breakdown(top, scratch)))
    }
}
