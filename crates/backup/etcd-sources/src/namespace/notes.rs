//! What the keys of a namespace do not bring back, and what cannot be known from them.

use super::{Namespace, is_terminating};
use etcd_cluster::keyspace::{KeyDifference, LiveKeyspace};
use etcd_database::kubernetes::{ObjectKey, ObjectMetadata, Root, Roots, claimed_volume, is_encrypted};
use etcd_database::{Stored, StoredKeys};
use etcd_errors::{Failure, Setting, listed};
use std::collections::BTreeSet;

const DEFINITIONS: &str = "apiextensions.k8s.io/customresourcedefinitions";

const NO_DEFINITION: &str = "the CustomResourceDefinition is gone, and Kubernetes does not serve its objects until you \
    install it again";
const NO_VOLUME: &str = "the PersistentVolume is gone, and perhaps its data; its claim is Lost until you create the \
    volume again";
const CLAIMS: &str = "the data of volumes is not in etcd; check that kubectl get pvc shows each claim as Bound";
const SERVICES: &str = "cluster IPs and node ports may belong to other Services by now, and the API server may take \
    minutes to record them as allocated; look for duplicates with kubectl get services -A, and for new addresses \
    of load balancers";
const PODS: &str = "a Pod returns with its former node, address and status, until the kubelet has started it again";
const ENCRYPTED: &str = "encrypted, so owners and a begun deletion are unknown; the API server needs the key of that \
    time in its EncryptionConfiguration, or it cannot list the resource, also across all namespaces";
const NO_OWNER: &str = "no owner is among the readable objects of the namespace; unless one exists with the same UID, \
    the garbage collector deletes such an object";
const OWNED: &str = "the garbage collector remembers deleted owners, and may delete their dependents again; restart \
    kube-controller-manager before putting them back, or restart it afterwards and repeat this command";
const OUTSIDE: &str = "objects outside of the namespace are not put back, such as PersistentVolumes, \
    ClusterRoleBindings, CustomResourceDefinitions and webhooks";

/// An object that is put back.
struct Object<'a> {
    key: ObjectKey<'a>,
    value: &'a [u8],
    metadata: ObjectMetadata,
}

impl Namespace<'_> {
    /// What the user has to know about these writes.
    pub(crate) async fn notes(
        &self,
        live: &LiveKeyspace,
        due: &[&KeyDifference<'_>],
        now: &StoredKeys,
    ) -> Result<Vec<String>, Failure> {
        let Some(root) = due.first().and_then(|one| root_of(&self.roots, one.key)) else { return Ok(Vec::new()) };
        let objects: Vec<Object<'_>> = due.iter().filter_map(|one| self.object(one)).collect();
        let definitions = objects.iter().filter_map(|object| object.key.definition()).collect();
        let claims = objects.iter().filter(|object| object.key.directory == "persistentvolumeclaims");
        let volumes = claims.filter_map(|claim| claimed_volume(claim.value)).collect();
        let uids = uids_afterwards(&objects, due, now);
        let notes = [
            (missing(live, &root, DEFINITIONS, definitions).await?, NO_DEFINITION),
            (missing(live, &root, "persistentvolumes", volumes).await?, NO_VOLUME),
            (names(&objects, |object| is_encrypted(object.value)), ENCRYPTED),
            (names(&objects, |object| !object.metadata.owners.is_empty() && !object.has_owner(&uids)), NO_OWNER),
            (names(&objects, |object| object.has_owner(&uids)), OWNED),
            (names(&objects, |object| object.key.directory == "services/specs"), SERVICES),
            (names(&objects, |object| object.key.directory == "persistentvolumeclaims"), CLAIMS),
            (names(&objects, |object| object.key.directory == "pods"), PODS),
        ];
        let notes = notes
            .iter()
            .filter(|(names, _)| !names.is_empty())
            .map(|(names, note)| format!("{}: {note}", listed(&Vec::from_iter(names.iter().map(String::as_str)))));
        Ok(notes.chain((!objects.is_empty()).then(|| OUTSIDE.to_owned())).collect())
    }

    fn object<'a>(&self, one: &KeyDifference<'a>) -> Option<Object<'a>> {
        let value = &one.then?.value;
        Some(Object {
            key: self.roots.parse(one.key)?,
            value,
            metadata: ObjectMetadata::read(value).unwrap_or_default(),
        })
    }
}

/// The root with the Namespace and the cluster-scoped objects for this key.
fn root_of(roots: &Roots, key: &[u8]) -> Option<Root> {
    roots.iter().find(|root| root.parse(key).is_some()).map(Root::main)
}

/// The given cluster-scoped objects that do not exist now.
async fn missing(
    live: &LiveKeyspace,
    root: &Root,
    directory: &str,
    names: BTreeSet<String>,
) -> Result<Vec<String>, Failure> {
    let mut missing = Vec::new();
    for name in names {
        if live.read_one(root.join(directory, &name).as_bytes(), 0).await?.0.is_empty() {
            missing.push(name);
        }
    }
    Ok(missing)
}

impl Object<'_> {
    fn has_owner(&self, uids: &BTreeSet<String>) -> bool {
        self.metadata.owners.iter().any(|owner| uids.contains(owner))
    }
}

/// The UIDs in the namespace after the writes.
fn uids_afterwards(objects: &[Object<'_>], due: &[&KeyDifference<'_>], now: &StoredKeys) -> BTreeSet<String> {
    let written: BTreeSet<&[u8]> = due.iter().map(|one| one.key).collect();
    let staying = now.iter().filter(|(key, _)| !written.contains(key.as_slice()));
    let staying = staying.filter_map(|(_, stored)| Some(ObjectMetadata::read(&stored.value)?.uid));
    staying.chain(objects.iter().map(|object| object.metadata.uid.clone())).collect()
}

/// The objects that match, as kubectl takes them.
fn names(objects: &[Object<'_>], matches: impl Fn(&Object<'_>) -> bool) -> Vec<String> {
    let matching = objects.iter().filter(|object| matches(object));
    matching.map(|object| format!("{}/{}", object.key.resource(), object.key.name)).collect()
}

/// For keys that were selected without their namespace: those that Kubernetes will not keep or serve as they are.
pub(crate) async fn of_strays(live: &LiveKeyspace, due: &[&KeyDifference<'_>]) -> Vec<String> {
    let roots = Roots::new("");
    let is_object = |stored: &Stored| is_encrypted(&stored.value) || ObjectMetadata::read(&stored.value).is_some();
    let keys = due
        .iter()
        .filter(|one| one.then.is_some_and(is_object))
        .filter_map(|one| root_of(&roots, one.key).zip(roots.parse(one.key)));
    // Events may have an etcd of their own.
    let names = BTreeSet::from_iter(
        keys.filter(|(_, key)| key.directory != "events").filter_map(|(root, key)| Some((root, key.namespace?))),
    );

    let mut notes = Vec::new();
    for (root, name) in names {
        let key = root.join("namespaces", name);
        // The user may not be allowed to read it.
        let Ok((found, _)) = live.read_one(key.as_bytes(), 0).await else { continue };
        let written = due.iter().find(|one| one.key == key.as_bytes());
        let state = match written.map_or_else(|| found.values().next(), |one| one.then) {
            None => "does not exist",
            Some(stored) if is_terminating(stored) => "is Terminating",
            Some(_) => continue,
        };
        notes.push(format!(
            "namespace {name} {state}, so its objects do not work, or are deleted again; {} puts all of it back, from a \
             revision before its deletion began",
            Setting::Namespace
        ));
    }
    notes
}
