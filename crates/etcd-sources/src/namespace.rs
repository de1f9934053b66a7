//! A namespace of Kubernetes: its keys, and whether they can go back.

/// What the keys alone do not bring back.
mod notes;
/// The order of the writes.
mod order;

use ansible_protocol::{Failure, listed};
use etcd_advice::{Setting, refused};
use etcd_database::kubernetes::{Metadata, Root, claimed_volume};
use etcd_database::{Keys, Stored};
use etcd_keyspace::{Difference, Live, range_end};
pub(crate) use notes::of_strays;

pub(crate) struct Namespace<'a> {
    root: Root,
    pub(crate) name: &'a str,
}

impl<'a> Namespace<'a> {
    pub(crate) fn new(prefix: &str, name: &'a str) -> Self {
        Self { root: Root::new(prefix), name }
    }

    /// The key of the Namespace object.
    pub(crate) fn key(&self) -> String {
        self.root.join("namespaces", self.name)
    }

    pub(crate) fn has(&self, key: &[u8]) -> bool {
        self.root.parse(key).is_some_and(|key| key.belongs_to(self.name))
    }

    /// Reads one resource after the other, so that the member sends no value of another namespace.
    pub(crate) async fn read(&self, live: &Live, revision: i64) -> Result<Keys, Failure> {
        let (mut keys, revision) = live.read_one(&self.key(), revision).await?;
        for directory in directories(&self.root, live, revision).await? {
            keys.extend(live.read(&(self.root.join(&directory, self.name) + "/"), revision).await?);
        }
        keys.retain(|key, _| self.has(key));
        Ok(keys)
    }

    /// Refuses unless the source has the namespace, and Kubernetes would leave its objects alone.
    pub(crate) fn check(&self, source: &str, then: &Keys, now: &Keys) -> Result<(), Failure> {
        let (name, key) = (self.name, self.key());
        let Some(saved) = then.get(key.as_bytes()) else {
            return Err(refused!(KeysNotFound;
                "{source} has no namespace {name}, whose key would be {key}: correct the name, use an earlier snapshot \
                 or revision, or set {} to the --etcd-prefix of the API server; nothing was changed",
                Setting::RestorePrefix));
        };
        if is_terminating(saved) {
            return Err(refused!(NamespaceTerminating;
                "namespace {name} is already Terminating in {source}, so Kubernetes would delete it again: use a \
                 snapshot or a revision from before its deletion, which began at revision {} or earlier; nothing was \
                 changed", saved.mod_revision));
        }
        if now.get(key.as_bytes()).is_some_and(is_terminating) {
            return Err(refused!(NamespaceTerminating;
                "namespace {name} is still Terminating, so Kubernetes would delete what is put back: run this again \
                 when it is gone; kubectl describe namespace {name} shows what it waits for; nothing was changed"));
        }
        Ok(())
    }

    /// Refuses to take a claim away from its volume. Kubernetes would release that, and usually delete its data.
    pub(crate) fn check_claims(&self, due: &[&Difference<'_>]) -> Result<(), Failure> {
        let keys = due.iter().filter(|one| releases_volume(one)).filter_map(|one| self.root.parse(one.key));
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

/// The resources that have objects, as they are stored. It skips from one to the next.
pub(crate) async fn directories(root: &Root, live: &Live, revision: i64) -> Result<Vec<String>, Failure> {
    let (mut found, mut from, end) = (Vec::new(), root.as_str().as_bytes().to_vec(), range_end(root.as_str()));
    while let Some(first) = live.first_key(&from, &end, revision).await? {
        from = match root.split(&first) {
            Some((directory, _)) => {
                found.push(directory.to_owned());
                range_end(&root.join(directory, ""))
            }
            None => [first.as_slice(), &[0]].concat(),
        };
    }
    Ok(found)
}

/// Whether a claim that may have a volume would be gone, or may get another UID or volume.
fn releases_volume(claim: &Difference<'_>) -> bool {
    let [then, now] = [claim.then, claim.now].map(|stored| {
        stored.and_then(|stored| Some((Metadata::read(&stored.value)?.uid, claimed_volume(&stored.value))))
    });
    match &now {
        Some((_, volume)) => volume.is_some() && then != now,
        None => claim.now.is_some(),
    }
}

fn is_terminating(stored: &Stored) -> bool {
    Metadata::read(&stored.value).is_some_and(|metadata| metadata.terminating)
}
