//! The changes that a request needs. Pure.

use crate::claim::PREFIX;
use crate::keyspace::KeyDifference;
use crate::keyspace::keys::named;
use etcd_database::StoredKeys;
use etcd_errors::{Command, Failure, refused};

/// The end of a key that each Kubernetes cluster has, whatever its `--etcd-prefix` is.
const KUBE_SYSTEM: &[u8] = b"/namespaces/kube-system";

/// The state that keys should have.
pub struct DesiredKeys {
    /// The keys by their full names. They have values only if they should be present.
    pub named: StoredKeys,
    /// Whether the named keys should exist.
    pub present: bool,
    /// Whether a key that exists keeps its value.
    pub create_only: bool,
    /// Whether deleting keys that are not named is refused. `None` refuses it only for those of Kubernetes.
    pub safeguard: Option<bool>,
}

/// What must be written for [`DesiredKeys`].
pub struct KeyPlan<'a> {
    /// Deletions come last, so that an interrupted task leaves too many keys, and not too few.
    pub changes: Vec<KeyDifference<'a>>,
    /// The keys that stay as they are, and end with the lease of a client.
    pub leased: Vec<&'a [u8]>,
}

impl DesiredKeys {
    /// Compares them with the keys that were read. A key in `now` that is not named is deleted.
    pub fn plan<'a>(&'a self, now: &'a StoredKeys) -> Result<KeyPlan<'a>, Failure> {
        let mut plan = KeyPlan { changes: Vec::new(), leased: Vec::new() };
        for (key, desired) in &self.named {
            match (self.present.then_some(desired), now.get(key)) {
                (None, None) => {}
                (Some(then), Some(now)) if self.create_only || then.value == now.value => {
                    plan.leased.extend(now.has_lease.then_some(key.as_slice()));
                }
                (then, now) => plan.changes.push(KeyDifference { key, then, now }),
            }
        }
        let locks = plan.changes.iter().filter(|change| change.then.and(change.now).is_some_and(|now| now.has_lease));
        if let Some(keys) = named(locks.map(|change| change.key)) {
            return Err(refused!(KeyLeased;
            "a client holds {keys} with a lease, and without that a lock would never end; no key was written: stop \
             that client, or first delete the key by its name, with state=absent"));
        }
        let (leased, extra): (Vec<_>, Vec<_>) = now
            .iter()
            .filter(|(key, _)| !self.named.contains_key(*key) && !key.starts_with(PREFIX.as_bytes()))
            .partition(|(_, stored)| stored.has_lease);
        guard_unnamed(self.safeguard, &Vec::from_iter(extra.iter().map(|(key, _)| key.as_slice())))?;
        plan.leased.extend(leased.into_iter().map(|(key, _)| key.as_slice()));
        plan.changes.extend(extra.into_iter().map(|(key, now)| KeyDifference { key, then: None, now: Some(now) }));
        Ok(plan)
    }
}

/// Refuses to delete these keys, which the task does not name. An empty variable in its prefix is enough to select all of Kubernetes.
fn guard_unnamed(safeguard: Option<bool>, deleted: &[&[u8]]) -> Result<(), Failure> {
    let Some(keys) = named(deleted.iter().copied()).filter(|_| safeguard != Some(false)) else { return Ok(()) };
    if deleted.iter().any(|key| key.ends_with(KUBE_SYSTEM)) {
        return Err(refused!(PrefixSafeguard;
            "this task would delete objects of Kubernetes, with the namespace kube-system, among keys that it does not name \
             ({keys}); no key was changed: correct prefix; to delete them, set safeguard: false on the task"));
    }
    if safeguard == Some(true) {
        return Err(refused!(PrefixSafeguard, option = Command::again().set("etcd_safeguard", false);
            "etcd_safeguard is true, and this task would delete keys that it does not name ({keys}); no key was \
             changed: to delete them, set safeguard: false on the task, or use {option}"));
    }
    Ok(())
}
