//! The order in which objects are written. Controllers act on each one at once: the garbage collector deletes an object
//! whose owner is missing, and a workload creates an empty claim or a new secret if it finds none.

use super::Namespace;
use etcd_cluster::keyspace::KeyDifference;
use etcd_database::kubernetes::ObjectMetadata;
use std::collections::BTreeMap;

/// The resources that workloads need, or that restrict them. Kubernetes deletes the token of a missing service account.
pub(crate) const FIRST: [&str; 10] = [
    "namespaces",
    "serviceaccounts",
    "secrets",
    "configmaps",
    "persistentvolumeclaims",
    "limitranges",
    "resourcequotas",
    "networkpolicies",
    "roles",
    "rolebindings",
];

impl Namespace<'_> {
    /// First the objects of [`FIRST`] that have no owner, then the rest as it was created; but each owner before its dependents.
    /// The owners of an encrypted object are unknown, and were most likely created before it. Deletions come last.
    pub(crate) fn order(&self, due: &mut [&KeyDifference<'_>]) {
        due.sort_by_cached_key(|one| (self.rank(one), one.then.map_or(i64::MAX, |then| then.create_revision)));
        let objects: Vec<ObjectMetadata> = due.iter().map(|one| metadata(one).unwrap_or_default()).collect();
        let ordered: Vec<_> = owners_first(&objects).into_iter().map(|index| due[index]).collect();
        due.copy_from_slice(&ordered);
    }

    fn rank(&self, one: &KeyDifference<'_>) -> usize {
        match self.roots.parse(one.key).and_then(|key| FIRST.iter().position(|first| *first == key.directory)) {
            Some(rank) if rank == 0 || metadata(one).is_some_and(|metadata| metadata.owners.is_empty()) => rank,
            _ => FIRST.len(),
        }
    }
}

/// The metadata that is put back.
fn metadata(one: &KeyDifference<'_>) -> Option<ObjectMetadata> {
    ObjectMetadata::read(&one.then?.value)
}

/// All indexes in their order, except that owners move up. A cycle is cut where it was entered.
fn owners_first(objects: &[ObjectMetadata]) -> Vec<usize> {
    let by_uid: BTreeMap<&String, usize> = objects.iter().map(|object| &object.uid).zip(0..).collect();
    let (mut ordered, mut entered) = (Vec::new(), vec![false; objects.len()]);
    for start in 0..objects.len() {
        let mut path = Vec::from_iter((!entered[start]).then_some(start));
        while let Some(&index) = path.last() {
            entered[index] = true;
            match objects[index].owners.iter().filter_map(|uid| by_uid.get(uid)).find(|owner| !entered[**owner]) {
                Some(owner) => path.push(*owner),
                None => ordered.extend(path.pop()),
            }
        }
    }
    ordered
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case(&[("pod", "set"), ("other", ""), ("set", "deployment"), ("deployment", "")], &[3, 2, 0, 1]; "a chain")]
    #[test_case(&[("a", "c b"), ("b", "gone"), ("c", "b")], &[1, 2, 0]; "two owners")]
    #[test_case(&[("a", "b"), ("b", "a"), ("c", "c")], &[1, 0, 2]; "cycles")]
    fn owners_precede_their_dependents(objects: &[(&str, &str)], wanted: &[usize]) {
        let objects = objects.iter().map(|(uid, owners)| ObjectMetadata {
            uid: (*uid).to_owned(),
            owners: owners.split_whitespace().map(str::to_owned).collect(),
            terminating: false,
        });
        assert_eq!(owners_first(&Vec::from_iter(objects)), wanted);
    }
}
