//! Adds up keys: those of Kubernetes by resource and namespace, all others by each of their prefixes.

use etcd_database::kubernetes::Root;
use etcd_database::{Census, Records};
use etcd_facts::key_names::shown;
use etcd_facts::usage::{Breakdown, Group, Groups};
use std::collections::BTreeMap;

/// How many groups of each kind are kept at least. One that has grown most may have been small before.
const KEPT: usize = 1000;
/// How many prefixes of a key count.
const DEPTH: usize = 8;

/// A breakdown that has only the largest groups of each kind.
pub(super) fn of(census: &Census, top: usize) -> Breakdown {
    let roots = Root::find(census.keys.iter().map(|(key, _)| &**key));
    let mains = Vec::from_iter(roots.iter().map(|root| roots.binary_search(&root.main()).unwrap_or_default()));
    let kept = top.max(KEPT);
    let mut prefixes = Prefixes { kept, ..Prefixes::default() };
    let (mut resources, mut namespaces) = (BTreeMap::new(), BTreeMap::new());
    for (key, records) in &census.keys {
        let parsed = roots.iter().enumerate().find_map(|(index, root)| Some((index, root.parse(key)?)));
        let Some((root, object)) = parsed else {
            prefixes.add(key, records);
            continue;
        };
        let resource = resources.entry((root, object.directory));
        add(resource.or_insert_with(|| named(&object.resource(), &roots[root])), records);
        if let Some(namespace) = object.namespace {
            let root = mains[root];
            add(namespaces.entry((root, namespace)).or_insert_with(|| named(namespace, &roots[root])), records);
        }
    }
    Breakdown {
        prefixes: prefixes.finish(),
        resources: largest(resources.into_values(), kept),
        namespaces: largest(namespaces.into_values(), kept),
        ..Breakdown::default()
    }
}

/// Several API servers may share an etcd, so a root other than the default is part of the name.
fn named(name: &str, root: &Root) -> Group {
    let name = if *root == Root::new("") { name.to_owned() } else { format!("{name} in {}", root.as_str()) };
    Group { name: shown(name.as_bytes()), ..Group::default() }
}

fn add(group: &mut Group, records: &Records) {
    group.total_keys += i64::from(records.live > 0);
    group.live += i64::from(records.live);
    group.history += records.history;
}

fn largest(all: impl Iterator<Item = Group>, kept: usize) -> Groups {
    let mut groups = Groups { largest: all.collect(), unlisted: 0 };
    groups.keep(kept);
    groups
}

/// Takes keys in their order, so that its memory does not depend on the number of prefixes.
#[derive(Default)]
struct Prefixes<'a> {
    kept: usize,
    /// The prefixes of the last key, the shortest first.
    open: Vec<(&'a [u8], Group)>,
    closed: Groups,
    without_prefix: Group,
}

impl<'a> Prefixes<'a> {
    fn add(&mut self, key: &'a [u8], records: &Records) {
        self.close_before(key);
        // A slash at the start ends no prefix.
        let start = self.open.last().map_or(1, |(prefix, _)| prefix.len());
        let ends = (start..key.len()).filter(|end| key[*end] == b'/').take(DEPTH - self.open.len());
        self.open.extend(ends.map(|end| (&key[..=end], Group::default())));
        self.open.iter_mut().for_each(|(_, group)| add(group, records));
        if self.open.is_empty() {
            add(&mut self.without_prefix, records);
        }
    }

    /// Closes the prefixes that this key does not have.
    fn close_before(&mut self, key: &[u8]) {
        while let Some((prefix, group)) = self.open.pop_if(|(prefix, _)| !key.starts_with(prefix)) {
            if group.size() > self.closed.unlisted {
                self.closed.largest.push(Group { name: shown(prefix), ..group });
            }
            if self.closed.largest.len() / 2 > self.kept {
                self.closed.keep(self.kept);
            }
        }
    }

    fn finish(mut self) -> Groups {
        self.close_before(&[]);
        self.closed.largest.extend(Some(self.without_prefix).filter(|group| group.size() > 0));
        self.closed.keep(self.kept);
        self.closed
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn a_prefix_has_its_exact_size_or_is_smaller_than_those_listed(
            keys in prop::collection::btree_map("[ab/.]{1,8}", 1..1000_u32, 0..80),
            kept in 1..30_usize,
        ) {
            let mut prefixes = Prefixes { kept, ..Prefixes::default() };
            for (key, live) in &keys {
                prefixes.add(key.as_bytes(), &Records { live: *live, ..Records::default() });
            }
            let Groups { largest, unlisted } = prefixes.finish();
            prop_assert!(largest.len() <= kept && largest.iter().all(|group| group.size() >= unlisted));
            let all = keys.keys().flat_map(|key| key.match_indices('/').map(|(end, _)| &key[..=end]));
            for prefix in all.filter(|prefix| *prefix != "/") {
                let size: u32 = keys.iter().filter(|(key, _)| key.starts_with(prefix)).map(|(_, live)| live).sum();
                match largest.iter().find(|group| group.name == prefix) {
                    Some(group) => prop_assert_eq!(group.live, i64::from(size)),
                    None => prop_assert!(i64::from(size) <= unlisted),
                }
            }
        }
    }
}
