//! The changes that a request needs. Pure.

use super::request::{Params, Request, State};
use crate::keyspace::keys::named;
use crate::keyspace::{Difference, Keys};
use crate::claim::PREFIX;
use etcd_errors::{Command, Failure, refused};

/// The end of a key that each Kubernetes cluster has, whatever its `--etcd-prefix` is.
const KUBE_SYSTEM: &[u8] = b"/namespaces/kube-system";

pub(super) struct Plan<'a> {
    /// Deletions come last, so that an interrupted task leaves too many keys, and not too few.
    pub(super) changes: Vec<Difference<'a>>,
    /// The keys that stay as they are, and end with the lease of a client.
    pub(super) leased: Vec<&'a [u8]>,
}

pub(super) fn plan<'a>(params: &Params, request: &'a Request<'_>, now: &'a Keys) -> Result<Plan<'a>, Failure> {
    let mut plan = Plan { changes: Vec::new(), leased: Vec::new() };
    for (key, desired) in &request.named {
        match ((params.state == State::Present).then_some(desired), now.get(key)) {
            (None, None) => {}
            (Some(then), Some(now)) if params.create_only || then.value == now.value => {
                plan.leased.extend(now.has_lease.then_some(key.as_slice()));
            }
            (then, now) => plan.changes.push(Difference { key, then, now }),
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
        .filter(|(key, _)| !request.named.contains_key(*key) && !key.starts_with(PREFIX.as_bytes()))
        .partition(|(_, stored)| stored.has_lease);
    guard_unnamed(params.safeguard, &Vec::from_iter(extra.iter().map(|(key, _)| key.as_slice())))?;
    plan.leased.extend(leased.into_iter().map(|(key, _)| key.as_slice()));
    plan.changes.extend(extra.into_iter().map(|(key, now)| Difference { key, then: None, now: Some(now) }));
    Ok(plan)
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
