//! What every store can do.

use crate::content::ObjectContent;
use crate::credentials::Credentials;
use crate::pack::Digest;
use etcd_errors::Failure;
use std::collections::BTreeMap;
use std::io::Read;
use std::path::Path;
use std::time::Duration;

/// The sizes of objects, by their names.
pub type Objects = BTreeMap<String, u64>;

/// When objects were last written, in seconds since 1970, by their names.
pub type WriteTimes = BTreeMap<String, i64>;

/// Objects with names, side by side. Failures name the place. The methods after `check_writable` are for what only some kinds have.
pub trait Store: Send {
    /// The first objects whose names begin with `start`, and follow `after`. A directory that is missing has none.
    fn page(&self, start: &str, after: &str) -> Result<StorePage, Failure>;

    /// All objects. A kind whose listings have several pages overrides this.
    fn list(&self) -> Result<Objects, Failure> {
        Ok(self.page("", "")?.objects)
    }

    /// When the store has received each object. That is only needed for those whose names have no time.
    fn write_times(&self) -> Result<WriteTimes, Failure>;

    /// The content of an object, or of one of its [`Self::earlier_versions`], as it arrives. Fails at once if there is none.
    fn read(&self, name: &str, version: Option<&str>) -> Result<Box<dyn Read + '_>, Failure>;

    /// Stores an object. It gets its name only once it is complete and durable, and has passed what checks the kind has.
    /// Returns the digest of what was sent.
    fn write(&self, name: &str, content: ObjectContent<'_>) -> Result<Digest, Failure>;

    /// Deletes objects. One that is missing is no failure.
    fn delete(&self, names: &[String]) -> Result<(), Failure>;

    /// Fails for what would keep an object from being written, as far as that shows without leaving one.
    fn check_writable(&self) -> Result<(), Failure>;

    /// Gives the following calls this much time together.
    fn allow(&mut self, _time: Duration) {}

    /// Where the objects are files of this host.
    fn directory(&self) -> Option<&Path> {
        None
    }

    /// What is left of deleted and overwritten objects whose names begin with `start`. The newest version of each comes first.
    fn earlier_versions(&self, _start: &str) -> Result<Vec<ObjectVersion>, Failure> {
        Ok(Vec::new())
    }

    /// A warning if deleting objects frees no space.
    fn retention_warning(&self) -> Option<String> {
        None
    }

    /// Whether the last failure was that the keys lack a permission.
    fn was_denied(&self) -> bool {
        false
    }
}

/// What a process brings to use stores.
#[derive(Clone, Copy, Debug)]
pub struct StoreAccess<'a> {
    /// The keys for buckets.
    pub credentials: &'a [Credentials],
    /// The time for all calls together, until [`Store::allow`] gives more.
    pub timeout: Duration,
    /// Whether to give up soon on a store that is down, because another place may have the same.
    pub has_alternatives: bool,
    /// Where content may wait on its way into a store.
    pub scratch: &'a Path,
    /// A name that no other process writes under at the same time. Then what a killed one has left can be deleted.
    pub writer: Option<&'a str>,
}

impl<'a> StoreAccess<'a> {
    /// With only these two settings.
    #[must_use]
    pub fn new(credentials: &'a [Credentials], timeout: Duration) -> Self {
        Self { credentials, timeout, has_alternatives: false, scratch: Path::new("/var/tmp"), writer: None }
    }
}

/// A part of a listing.
#[derive(Debug)]
pub struct StorePage {
    /// Its objects. Only the last page may have none.
    pub objects: Objects,
    /// Whether more may follow the last of them.
    pub has_more: bool,
}

impl StorePage {
    /// The only page of a store that lists all its objects at once.
    pub(crate) fn of_all(all: impl Iterator<Item = (String, u64)>, start: &str, after: &str) -> Self {
        let objects = all.filter(|(name, _)| name.starts_with(start) && name.as_str() > after).collect();
        Self { objects, has_more: false }
    }
}

/// An earlier content of an object.
#[derive(Debug)]
pub struct ObjectVersion {
    /// The name of the object.
    pub name: String,
    /// What [`Store::read`] takes.
    pub id: String,
    /// In bytes.
    pub size: u64,
    /// When it was written, as the store reports it.
    pub written_at: String,
}
