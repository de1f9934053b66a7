//! Finds the snapshots of a cluster by their names, also those of earlier clusters with its name. Reads none of them.

use etcd_catalog::Lineage;
use etcd_errors::Failure;
use etcd_facts::backup::{Index, Indexed};
use etcd_stores::Store;

/// Adds those in a store, and the deleted ones of which a version remains. `parent` is the address of the store.
pub(super) fn add(index: &mut Index, store: &dyn Store, parent: &str, cluster: &str) -> Result<(), Failure> {
    let current = store.list()?;
    let mut all = current.clone();
    for version in store.earlier_versions("")? {
        all.entry(version.name).or_insert(version.size);
    }

    let destination = index.destinations.iter().find(|destination| *destination == parent).cloned();
    for (name, size) in all {
        match indexed(cluster, parent, &name, size) {
            Some(own) => index.snapshots.push(Indexed {
                deleted: !current.contains_key(&name),
                destination: destination.clone(),
                ..own
            }),
            None => note_other(index, parent, &name, size),
        }
    }
    Ok(())
}

/// Notes a backup of a cluster with another name, unless a later one with its ID is known.
fn note_other(index: &mut Index, parent: &str, name: &str, size: u64) {
    let Some(cluster) = Lineage::split(name).and_then(|(stem, ..)| stem.strip_prefix("etcd-")) else { return };
    let Some(found) = indexed(cluster, parent, name, size) else { return };
    let known = index.other_names.entry(cluster.to_owned()).or_default();
    match known.iter_mut().find(|known| known.cluster_id == found.cluster_id) {
        Some(known) if (known.revision, &known.taken_at) < (found.revision, &found.taken_at) => *known = found,
        Some(_) => {}
        None => known.push(found),
    }
}

/// Scheduled backups have the first half of the cluster's ID. Those before an upgrade, a takeover, a stop, a compaction or a removal have all of it.
fn indexed(cluster: &str, parent: &str, name: &str, size: u64) -> Option<Indexed> {
    let (stem, lineage, entry) = Lineage::split(name)?;
    let kind = stem.strip_suffix(cluster)?;
    // Otherwise, the last snapshot of a removed cluster etcd-pg would count as a backup of pg.
    let digits = name[stem.len() + 1..].find('-')?;
    let kinds: &[&str] = if digits == 8 { &["etcd-"] } else { &["upgrade-", "takeover-", "stop-", "compaction-", ""] };
    if !kinds.contains(&kind) {
        return None;
    }
    Some(Indexed {
        place: format!("{}/{name}", parent.trim_end_matches('/')),
        taken_at: entry.taken.to_string(),
        revision: entry.revision,
        size,
        cluster_id: lineage.id()?.to_owned(),
        restored_from: lineage.earlier().to_vec(),
        destination: None,
        deleted: false,
    })
}

#[cfg(test)]
mod tests {
    use test_case::test_case;

    #[test_case("etcd-pg-0123abcd-20260102T030405Z-7.db.zst.age", true; "a packed backup")]
    #[test_case("etcd-pg-0123abcd-from-0000000a-20260102T030405Z-7.db", true; "after a restore")]
    #[test_case("upgrade-pg-123456789abcdef-20260102T030405Z-7.db", true; "before an upgrade")]
    #[test_case("etcd-pg-meta-0123abcd-20260102T030405Z-7.db", false; "a cluster with a longer name")]
    #[test_case("etcd-old-pg-0123abcd-20260102T030405Z-7.db", false; "a cluster whose name ends alike")]
    #[test_case(".etcd-pg-0123abcd-20260102T030405Z-7.db.quorum-x.part", false; "an incomplete file")]
    fn only_snapshots_of_the_cluster_count(name: &str, counts: bool) {
        assert_eq!(super::indexed("pg", "/d", name, 1).map(|found| found.revision), counts.then_some(7));
    }
}
