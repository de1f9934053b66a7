//! What becomes of each key, and the lines that say so.

use ansible_protocol::{Failure, Outcome, grouped};
use etcd_database::Stored;
use etcd_keyspace::{Difference, shown, too_large};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use strum::{EnumIter, IntoEnumIterator};

/// How many keys of each kind the report names.
const NAMED: usize = 50;

/// What may be written besides missing keys.
#[derive(Clone, Copy, Debug, Deserialize)]
pub(super) struct Allowed {
    overwrite: bool,
    delete: bool,
}

/// What becomes of a key that differs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, EnumIter)]
#[serde(rename_all = "snake_case")]
pub(super) enum Fate {
    Created,
    Overwritten,
    Deleted,
    /// Another client has written it since it was read.
    Conflicting,
    /// No member accepts a request of its size.
    TooLarge,
    Leased,
    Differing,
    Extra,
}

impl Fate {
    pub(super) fn of(one: &Difference<'_>, allowed: Allowed) -> Self {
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

    fn heading(self, check_mode: bool) -> String {
        let would_be = if check_mode { "would be " } else { "" };
        match self {
            Self::Created => format!("missing, and {would_be}put back"),
            Self::Overwritten => format!("changed, and {would_be}overwritten"),
            Self::Deleted => format!("new, and {would_be}deleted"),
            Self::Conflicting => "written by another client meanwhile, and left as they are".into(),
            Self::TooLarge => "larger than the members accept, and left as they are".into(),
            Self::Leased => "with a lease, and left to their clients".into(),
            Self::Differing => "changed, and left as they are without etcd_restore_overwrite".into(),
            Self::Extra => "new, and left as they are without etcd_restore_delete".into(),
        }
    }
}

/// The keys that differ, by what has become of them.
pub(super) struct Fates<'a>(BTreeMap<Fate, Vec<&'a Difference<'a>>>);

impl<'a> Fates<'a> {
    pub(super) fn new(differences: &'a [Difference<'a>], fate_of: impl Fn(&Difference<'a>) -> Fate) -> Self {
        let mut fates: BTreeMap<_, _> = Fate::iter().map(|fate| (fate, Vec::new())).collect();
        fates.extend(grouped(differences.iter().map(|one| (fate_of(one), one))));
        Self(fates)
    }

    pub(super) fn lines(&self, check_mode: bool, values: bool) -> impl Iterator<Item = String> {
        self.0
            .iter()
            .flat_map(move |(fate, all)| listing(&fate.heading(check_mode), all.iter().map(|one| line(one, values))))
    }

    pub(super) fn replace_values(&self) -> bool {
        !self.0[&Fate::Overwritten].is_empty() || !self.0[&Fate::Deleted].is_empty()
    }

    /// The result of the module, which fails if a key was too large.
    pub(super) fn outcome(&self, report: Vec<String>, check_mode: bool) -> Result<Outcome, Failure> {
        let changed = self.0.iter().any(|(fate, all)| fate.writes() && !all.is_empty());
        let names = BTreeMap::from_iter(
            self.0.iter().map(|(fate, all)| (fate, Vec::from_iter(all.iter().map(|one| shown(one.key))))),
        );

        let others = if check_mode { "all other keys would be written" } else { "all other keys were written" };
        match too_large(&self.0[&Fate::TooLarge], others) {
            Some(failure) => Err(failure.with("changed", changed).with("differences", names).with("report", report)),
            None => Ok(Outcome::new(changed).with("differences", names).with("report", report)),
        }
    }
}

/// The first of these lines below their count and a heading. Empty without any.
pub(super) fn listing(heading: &str, lines: impl ExactSizeIterator<Item = String>) -> Vec<String> {
    let count = lines.len();
    let heading = (count > 0).then(|| format!("{count} {heading}:"));
    let more = (count > NAMED).then(|| format!("  and {} more", count - NAMED));
    heading.into_iter().chain(lines.take(NAMED)).chain(more).collect()
}

pub(super) fn line(one: &Difference<'_>, values: bool) -> String {
    let value = |when: &str, stored: Option<&Stored>| {
        stored.filter(|_| values).map(|stored| format!("  {when}: {}", shown(&stored.value))).unwrap_or_default()
    };
    format!("  {}{}{}", shown(one.key), value("then", one.then), value("now", one.now))
}
