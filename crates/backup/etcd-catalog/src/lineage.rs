//! Cluster IDs as names have them, and which ones they were restored from.

use crate::ids::{DIGITS, FROM, is_hex, is_list};
use crate::series::{Series, SeriesEntry};
use etcd_facts::RestoreRecord;
use itertools::Itertools;

/// How many earlier IDs a name has at most.
const NAMED: usize = 4;

/// A cluster ID, followed by those that its data came from through restores, the nearest first. Each has eight digits.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Lineage(Vec<String>);

impl Lineage {
    /// Takes IDs with eight digits, or whole ones as etcdctl prints them. Skips other strings, and repetitions.
    pub fn of(ids: impl IntoIterator<Item = impl AsRef<str>>) -> Self {
        Self(ids.into_iter().filter_map(|id| short(id.as_ref())).unique().collect())
    }

    /// The ID that a user names: also in decimal, as etcdctl prints it in JSON and in fields. Empty if it is none.
    #[must_use]
    pub fn named(id: &str) -> Self {
        let decimal = id.parse::<u64>().ok().filter(|_| id.len() > 2 * DIGITS);
        Self::of([decimal.map_or_else(|| id.to_owned(), |number| format!("{number:016x}"))])
    }

    /// That in the name of a snapshot, with any directory before it. Empty if the name has no cluster ID.
    #[must_use]
    pub fn of_path(path: &str) -> Self {
        Self::split(path.rsplit('/').next().unwrap_or(path)).map(|(_, lineage, _)| lineage).unwrap_or_default()
    }

    /// That of the cluster which a restore has created. Records of earlier releases have its source only in the snapshot's name.
    #[must_use]
    pub fn of_restore(record: &RestoreRecord) -> Self {
        Self::of(std::iter::once(&record.cluster_id).chain(&record.restored_from))
            .then(&Self::of_path(&record.snapshot))
    }

    /// Splits `STEM-ID[-from-ID.ID]-TIME-REVISION.db`, also that of a packed copy.
    #[must_use]
    pub fn split(name: &str) -> Option<(&str, Self, SeriesEntry)> {
        let label = name.rsplitn(3, '-').nth(2)?;
        let (label, earlier) = match label.rsplit_once(&format!("-{FROM}")) {
            Some((label, earlier)) if is_list(earlier) && label.rsplit('-').next().is_some_and(is_list) => {
                (label, earlier)
            }
            _ => (label, ""),
        };
        let (stem, id) = label.rsplit_once('-').filter(|(_, id)| id.len() >= DIGITS && is_hex(id))?;
        let entry = Series::new(stem, id).packed_entry(name)?;
        short(id).map(|_| (stem, Self::of(std::iter::once(id).chain(earlier.split('.'))), entry))
    }

    /// The reverse of [`Self::label`].
    pub(crate) fn of_label(label: &str) -> Option<Self> {
        let lineage = Self::of(label.replacen(&format!("-{FROM}"), ".", 1).split('.'));
        (lineage.id().is_some() && lineage.label() == label).then_some(lineage)
    }

    /// These IDs, followed by the IDs of the other one.
    #[must_use]
    pub fn then(&self, earlier: &Self) -> Self {
        Self::of(self.0.iter().chain(&earlier.0))
    }

    /// The cluster ID. None if it is unknown.
    #[must_use]
    pub fn id(&self) -> Option<&str> {
        self.0.first().map(String::as_str)
    }

    /// All IDs.
    #[must_use]
    pub fn ids(&self) -> &[String] {
        &self.0
    }

    /// The IDs that it was restored from.
    #[must_use]
    pub fn earlier(&self) -> &[String] {
        self.0.get(1..).unwrap_or_default()
    }

    /// Whether the ID is one of its IDs.
    #[must_use]
    pub fn has(&self, id: &str) -> bool {
        self.0.iter().any(|own| own == id)
    }

    /// Whether both belong to one history.
    #[must_use]
    pub fn meets(&self, other: &Self) -> bool {
        other.0.iter().any(|id| self.has(id))
    }

    /// Its part of a file name. After many restores, that has the nearest IDs and the first one.
    #[must_use]
    pub fn label(&self) -> String {
        let id = self.id().unwrap_or_default();
        let Some((first, nearer)) = self.earlier().split_last() else { return id.to_owned() };
        format!("{id}-{FROM}{}", nearer.iter().take(NAMED - 1).chain([first]).join("."))
    }
}

/// The first digits of an ID. etcd prints a whole one without its leading zeros.
fn short(id: &str) -> Option<String> {
    let id = id.to_ascii_lowercase();
    match id.len() {
        _ if !is_hex(&id) => None,
        DIGITS => Some(id),
        9..=16 => Some(format!("{id:0>16}")[..DIGITS].to_owned()),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("/b/etcd-pg-0123abcd-20260102T030405Z-7.db", &["0123abcd"]; "a backup")]
    #[test_case("s3://b/etcd-pg-0123abcd-from-0000000b.0000000a-20260102T030405Z-7.db.zst.age", &["0123abcd", "0000000b", "0000000a"]; "after restores")]
    #[test_case("upgrade-pg-123456789abcdef-20260102T030405Z-7.db", &["01234567"]; "a whole ID")]
    #[test_case("etcd-made-from-0123abcd-20260102T030405Z-7.db.old", &[]; "another suffix")]
    #[test_case("etcd-made-from-0123abcd-20260102T030405Z-7.db", &["0123abcd"]; "a cluster whose name ends with the word")]
    #[test_case("etcd-pg-0123ABCD-20260102T030405Z-7.db", &[]; "upper case")]
    #[test_case("etcd-pg-20260102T030405Z-7.db", &[]; "no ID")]
    #[test_case("it.db", &[]; "renamed")]
    fn names_have_the_lineage(path: &str, ids: &[&str]) {
        assert_eq!(Lineage::of_path(path).ids(), ids);
    }

    #[test]
    fn a_name_has_the_nearest_ids_and_the_first_one() {
        let lineage = Lineage::of((1..=9).rev().map(|id| format!("{id:08}")));
        assert_eq!(lineage.label(), "00000009-from-00000008.00000007.00000006.00000001");
        assert_eq!(Lineage::of(["123456789ABCDEF", "01234567", "7", "none"]).label(), "01234567");
    }
}
