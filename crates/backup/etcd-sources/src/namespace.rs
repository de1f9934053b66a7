//! A namespace of Kubernetes: its keys, and whether they can go back.

/// What the keys alone do not bring back.
mod notes;
/// The order of the writes.
mod order;

use etcd_cluster::keyspace::{KeyDifference, LiveKeyspace, range_end};
use etcd_database::kubernetes::{ObjectMetadata, Root, Roots, claimed_volume};
use etcd_database::{Stored, StoredKeys};
use etcd_errors::{ErrorKind, Failure, Setting, listed, refused};
use itertools::Itertools;
pub(crate) use notes::of_strays;
pub(crate) use order::FIRST;

pub(crate) struct Namespace<'a> {
    roots: Roots,
    pub(crate) name: &'a str,
}

impl<'a> Namespace<'a> {
    pub(crate) fn new(prefix: &str, name: &'a str) -> Self {
        Self { roots: Roots::new(prefix), name }
    }

    /// The key that the Namespace object has below a root.
    fn key(&self, root: &Root) -> String {
        root.join("namespaces", self.name)
    }

    /// The Namespace objects among these keys, each with its root.
    fn objects<'k>(&self, keys: &'k StoredKeys) -> Vec<(&Root, &'k Stored)> {
        self.roots.iter().filter_map(|root| Some((root, keys.get(self.key(root).as_bytes())?))).collect()
    }

    pub(crate) fn has(&self, key: &[u8]) -> bool {
        self.roots.parse(key).is_some_and(|key| key.belongs_to(self.name))
    }

    /// Reads one resource after the other, so that the member sends no value of another namespace.
    pub(crate) async fn read(&self, live: &LiveKeyspace, revision: i64) -> Result<StoredKeys, Failure> {
        let (mut keys, mut revision) = (StoredKeys::new(), revision);
        for (root, directory) in directories(&self.roots, live, revision).await? {
            if revision == 0 {
                revision = live.revision(root.as_str().as_bytes()).await?;
            }
            let path = root.join(&directory, self.name);
            if directory == "namespaces" {
                keys.extend(live.read_one(path.as_bytes(), revision).await?.0);
            }
            keys.extend(live.read((path + "/").as_bytes(), revision).await?);
        }
        keys.retain(|key, _| self.has(key));
        Ok(keys)
    }

    /// Refuses unless the source has the namespace, and Kubernetes would leave its objects alone.
    pub(crate) fn check(&self, source: &str, then: &StoredKeys, now: &StoredKeys) -> Result<(), Failure> {
        let name = self.name;
        let saved = match self.objects(then)[..] {
            [(_, saved)] => saved,
            [] => {
                let keys =
                    self.roots.iter().filter(|root| **root == root.main()).map(|root| self.key(root)).join(" or ");
                return Err(refused!(KeysNotFound;
                    "{source} has no namespace {name}, whose key would be {keys}: correct the name, use an earlier snapshot \
                     or revision, or set {} to the --etcd-prefix of the API server; nothing was changed",
                    Setting::RestorePrefix));
            }
            [(one, _), (other, _), ..] => {
                return Err(refused!(KeysNotFound;
                    "two API servers have a namespace {name} in {source}: set {} to {} or {}; nothing was changed",
                    Setting::RestorePrefix, one.as_str(), other.as_str()));
            }
        };
        if is_terminating(saved) {
            return Err(refused!(NamespaceTerminating;
                "namespace {name} is already Terminating in {source}, so Kubernetes would delete it again: use a \
                 snapshot or a revision from before its deletion, which began at revision {} or earlier; nothing was \
                 changed", saved.mod_revision));
        }
        if self.objects(now).iter().any(|(_, stored)| is_terminating(stored)) {
            return Err(refused!(NamespaceTerminating;
                "namespace {name} is still Terminating, so Kubernetes would delete what is put back: run this again \
                 when it is gone; kubectl describe namespace {name} shows what it waits for; nothing was changed"));
        }
        Ok(())
    }

    /// Refuses to put objects back into a namespace that is gone, and is not put back with them.
    pub(crate) fn check_exists(&self, due: &[&KeyDifference<'_>], now: &StoredKeys) -> Result<(), Failure> {
        let returns = due.iter().filter_map(|one| self.roots.parse(one.key)).any(|key| key.directory == "namespaces");
        if due.is_empty() || returns || !self.objects(now).is_empty() {
            return Ok(());
        }
        Err(refused!(KeysNotFound;
            "namespace {} does not exist, so no object can return to it: create it, or put all of it back; nothing was changed",
            self.name))
    }

    /// Refuses to take a claim away from its volume. Kubernetes would release that, and usually delete its data.
    pub(crate) fn check_claims(&self, due: &[&KeyDifference<'_>]) -> Result<(), Failure> {
        let keys = due.iter().filter(|one| releases_volume(one)).filter_map(|one| self.roots.parse(one.key));
        let claims: Vec<&str> =
            keys.filter(|key| key.directory == "persistentvolumeclaims").map(|key| key.name).collect();
        if claims.is_empty() {
            return Ok(());
        }
        Err(refused!(ClaimReplaced;
            "the claims {} of namespace {} would be deleted or replaced, and Kubernetes could then delete their volumes: \
             put back only what is missing, without overwriting or deleting; or give the volumes that you need the policy \
             Retain, and delete these claims with kubectl first; nothing was changed", listed(&claims), self.name))
    }
}

/// The resources that have objects, each with its root. A user may be allowed to read only the root of their own API server.
pub(crate) async fn directories<'a>(
    roots: &'a Roots,
    live: &LiveKeyspace,
    revision: i64,
) -> Result<Vec<(&'a Root, String)>, Failure> {
    let (mut found, mut denied) = (Vec::new(), None);
    for root in roots.iter() {
        match directories_of(root, live, revision).await {
            Ok(directories) => found.extend(directories.into_iter().map(|directory| (root, directory))),
            Err(failure) if failure.kind == ErrorKind::Auth && *root == root.main() => denied = Some(failure),
            Err(failure) if failure.kind == ErrorKind::Auth && found.iter().all(|(own, _)| **own != root.main()) => {
                denied = Some(failure);
            }
            Err(failure) => return Err(failure),
        }
    }
    denied.filter(|_| found.is_empty()).map_or(Ok(found), Err)
}

/// The resources below a root, as they are stored. It skips from one to the next.
async fn directories_of(root: &Root, live: &LiveKeyspace, revision: i64) -> Result<Vec<String>, Failure> {
    let (mut found, mut from, end) =
        (Vec::new(), root.as_str().as_bytes().to_vec(), range_end(root.as_str().as_bytes()));
    while let Some(first) = live.first_key(&from, &end, revision).await? {
        from = match root.split(&first) {
            Some((directory, _)) => {
                found.push(directory.to_owned());
                range_end(root.join(directory, "").as_bytes())
            }
            None => [first.as_slice(), &[0]].concat(),
        };
    }
    Ok(found)
}

/// Whether a claim that may have a volume would be gone, or may get another UID or volume.
fn releases_volume(claim: &KeyDifference<'_>) -> bool {
    let [then, now] = [claim.then, claim.now].map(|stored| {
        stored.and_then(|stored| Some((ObjectMetadata::read(&stored.value)?.uid, claimed_volume(&stored.value))))
    });
    match &now {
        Some((_, volume)) => volume.is_some() && then != now,
        None => claim.now.is_some(),
    }
}

fn is_terminating(stored: &Stored) -> bool {
    ObjectMetadata::read(&stored.value).is_some_and(|metadata| metadata.terminating)
}
