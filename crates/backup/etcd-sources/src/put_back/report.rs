//! What becomes of each key, and the lines that say so.

use etcd_cluster::keyspace::{KeyDifference, too_large};
use etcd_database::Stored;
use etcd_database::kubernetes::encryption::decrypted;
use etcd_database::objects::DecodedValue;
use etcd_errors::{Failure, Setting, grouped, refused};
use etcd_facts::encryption::EncryptionKey;
use etcd_facts::key_names::shown;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use strum::{EnumIter, IntoEnumIterator};

/// How many keys of each kind the report names.
const NAMED: usize = 50;

/// What may be written besides missing keys.
#[derive(Clone, Copy, Debug, Deserialize)]
pub struct Allowed {
    /// Whether changed keys get their earlier value.
    pub overwrite: bool,
    /// Whether new keys are deleted.
    pub delete: bool,
}

/// What becomes of a key that differs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, EnumIter)]
#[serde(rename_all = "snake_case")]
pub enum Fate {
    /// It was missing.
    Created,
    /// It had another value.
    Overwritten,
    /// It was new.
    Deleted,
    /// Another client has written it since it was read.
    Conflicting,
    /// No member accepts a request of its size.
    TooLarge,
    /// Its last change is not one of those to undo.
    ChangedLater,
    /// It is missing, and may have been created and deleted again after the changes to undo.
    Unproven,
    /// It has or had a lease.
    Leased,
    /// It has another value, and stays.
    Differing,
    /// It is new, and stays.
    Extra,
}

/// What has become of the keys, or would.
#[derive(Debug)]
pub struct PutBackReport {
    /// The report as text.
    pub lines: Vec<String>,
    /// The names of the keys that differ.
    pub differences: BTreeMap<Fate, Vec<String>>,
    /// Whether any is written.
    pub changed: bool,
    /// The failure for those that no member accepts, or that are unproven.
    pub failure: Option<Failure>,
}

impl PutBackReport {
    /// How many keys are written.
    #[must_use]
    pub fn written(&self) -> usize {
        self.differences.iter().filter(|(fate, _)| fate.writes()).map(|(_, keys)| keys.len()).sum()
    }

    pub(super) fn replaces_values(&self) -> bool {
        !self.differences[&Fate::Overwritten].is_empty() || !self.differences[&Fate::Deleted].is_empty()
    }
}

impl Fate {
    pub(super) fn of(one: &KeyDifference<'_>, allowed: Allowed) -> Self {
        match (one.then, one.now) {
            // Without its lease, a lock would never end; and one that has a lease now belongs to a client that lives.
            (then, now) if then.into_iter().chain(now).any(|stored| stored.has_lease) => Self::Leased,
            (_, None) => Self::Created,
            (Some(_), Some(_)) if allowed.overwrite => Self::Overwritten,
            (Some(_), Some(_)) => Self::Differing,
            (None, Some(_)) if allowed.delete => Self::Deleted,
            (None, Some(_)) => Self::Extra,
        }
    }

    pub(super) fn writes(self) -> bool {
        self <= Self::Deleted
    }

    fn heading(self, check_mode: bool, until: i64) -> String {
        let would_be = if check_mode { "would be " } else { "" };
        match self {
            Self::Created => format!("missing, and {would_be}put back"),
            Self::Overwritten => format!("changed, and {would_be}overwritten"),
            Self::Deleted => format!("new, and {would_be}deleted"),
            Self::Conflicting => "written by another client meanwhile, and left as they are".into(),
            Self::TooLarge => "larger than the members accept, and left as they are".into(),
            Self::ChangedLater => format!("changed after revision {until}, and left as they are"),
            Self::Unproven => format!("missing, perhaps deleted again after revision {until}, and left as they are"),
            Self::Leased => "with a lease, and left to their clients".into(),
            Self::Differing => format!("changed, and left as they are without {}", Setting::Overwrite),
            Self::Extra => format!("new, and left as they are without {}", Setting::Delete),
        }
    }
}

/// The keys that differ, by what has become of them.
pub(super) struct Fates<'a>(BTreeMap<Fate, Vec<&'a KeyDifference<'a>>>);

impl<'a> Fates<'a> {
    pub(super) fn new(differences: &'a [KeyDifference<'a>], fate_of: impl Fn(&KeyDifference<'a>) -> Fate) -> Self {
        let mut fates: BTreeMap<_, _> = Fate::iter().map(|fate| (fate, Vec::new())).collect();
        fates.extend(grouped(differences.iter().map(|one| (fate_of(one), one))));
        Self(fates)
    }

    /// With `values`, the lines have the values, which those keys decrypt.
    pub(super) fn lines(
        &self,
        check_mode: bool,
        values: Option<&[EncryptionKey]>,
        until: i64,
    ) -> impl Iterator<Item = String> {
        self.0.iter().flat_map(move |(fate, all)| {
            listing(&fate.heading(check_mode, until), all.iter().map(|one| line(one, values)))
        })
    }

    /// `doubt` is why keys are unproven.
    pub(super) fn report(&self, lines: Vec<String>, check_mode: bool, doubt: &str) -> PutBackReport {
        let changed = self.0.iter().any(|(fate, all)| fate.writes() && !all.is_empty());
        let names = self.0.iter().map(|(fate, all)| (*fate, all.iter().map(|one| shown(one.key)).collect()));
        let others = if check_mode { "all other keys would be written" } else { "all other keys were written" };
        let unproven = Some(self.0[&Fate::Unproven].len()).filter(|count| *count > 0).map(|count| {
            refused!(KeysNotFound;
                "nothing shows that the last change of {count} missing keys is the one to undo, because {doubt}; {others}; to put \
                 back every missing key, whenever it was deleted, name only the keys and the earlier state, without {}",
                Setting::UndoUntil)
        });
        let failure = too_large(&self.0[&Fate::TooLarge], others).or(unproven);
        PutBackReport { lines, differences: names.collect(), changed, failure }
    }
}

/// The first of these lines below their count and a heading. Empty without any.
fn listing(heading: &str, lines: impl ExactSizeIterator<Item = String>) -> Vec<String> {
    let count = lines.len();
    let heading = (count > 0).then(|| format!("{count} {heading}:"));
    let more = (count > NAMED).then(|| format!("  and {} more", count - NAMED));
    let lines = lines.take(NAMED).flat_map(|text| Vec::from_iter(text.lines().map(str::to_owned)));
    heading.into_iter().chain(lines).chain(more).collect()
}

fn line(one: &KeyDifference<'_>, values: Option<&[EncryptionKey]>) -> String {
    let plain = [one.then, one.now].map(|stored| Some(decrypted(values?, one.key, &stored?.value)));
    let [then, now] = plain.each_ref().map(Option::as_deref);
    if then.or(now).is_some_and(|value| DecodedValue::of(value) != DecodedValue::Other) {
        let lines = etcd_database::objects::difference(now, then);
        return lines
            .iter()
            .fold(format!("  {}", shown(one.key)), |text, line| text + "\n    " + &shown(line.as_bytes()));
    }

    let value = |when: &str, stored: Option<&Stored>| {
        stored
            .filter(|_| values.is_some())
            .map(|stored| format!("  {when}: {}", shown(&stored.value)))
            .unwrap_or_default()
    };
    format!("  {}{}{}", shown(one.key), value("then", one.then), value("now", one.now))
}
