//! What a salvage has made, and how far it can be trusted.

use itertools::Itertools;
use serde::{Deserialize, Serialize};
use std::fmt::{self, Display, Formatter};

/// How many keys and ranges of revisions the text names.
const NAMED: usize = 10;

/// How far the snapshot can be trusted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SalvageVerdict {
    /// It may be a state that the cluster never had.
    Partial,
    /// It is the state of the cluster at its revision. Later writes are missing, or may be.
    Consistent,
    /// It has every acknowledged write of which the data directories have a trace.
    Complete,
}

/// A range of revisions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Revisions {
    /// The first one.
    pub first: i64,
    /// The last one. `None` if it goes on to the end.
    pub last: Option<i64>,
}

/// What may be wrong in a partial snapshot.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Doubts {
    /// Revisions whose changes are missing, or were rebuilt without a proof. Keys that were last changed in them may be
    /// missing or old, also if they are not named.
    pub revisions: Vec<Revisions>,
    /// Keys that are known to be missing, old or unproved, with `\xNN` for bytes that cannot be printed.
    pub keys: Vec<String>,
    /// Whether keys may exist that had been deleted.
    pub deleted_keys_may_be_back: bool,
    /// Whether users, roles, passwords or permissions may be missing, or exist although they had been removed.
    pub users_may_be_back: bool,
    /// Whatever else is in doubt, in sentences.
    pub notes: Vec<String>,
}

/// The result of a salvage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SalvageReport {
    /// How far the snapshot can be trusted.
    pub verdict: SalvageVerdict,
    /// The revision of the snapshot.
    pub revision: i64,
    /// The number of its keys.
    pub total_keys: u64,
    /// What it was made from.
    pub base: String,
    /// How many entries of the log were applied to that.
    pub replayed: u64,
    /// Another base that has given the same keys, leases, users and roles.
    pub confirmed_by: Option<String>,
    /// What is missing after the revision, or may be. Empty for a complete snapshot.
    pub missing: Vec<String>,
    /// Only for a partial snapshot.
    pub doubts: Option<Doubts>,
    /// The damage that was found, and the files that could not be used.
    pub damage: Vec<String>,
}

impl Display for SalvageReport {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        let Self { revision, base, .. } = self;
        match self.verdict {
            SalvageVerdict::Complete => write!(formatter, "complete through revision {revision}")?,
            SalvageVerdict::Consistent => write!(formatter, "consistent at revision {revision}")?,
            SalvageVerdict::Partial => write!(formatter, "partial, up to revision {revision}")?,
        }
        write!(formatter, ": {}, from {base}", counted(self.total_keys, "key", "keys"))?;
        if self.replayed > 0 {
            write!(formatter, " and {} of the log", counted(self.replayed, "entry", "entries"))?;
        }
        if let Some(other) = &self.confirmed_by {
            write!(formatter, "; {other} gives the same")?;
        }

        let doubts = self.doubts.iter().flat_map(Doubts::sentences).collect();
        let certain = self.doubts.iter().flat_map(Doubts::certainties).map(String::from).collect();
        for (label, lines) in
            [("missing", &self.missing), ("in doubt", &doubts), ("not in doubt", &certain), ("damage", &self.damage)]
        {
            lines.iter().try_for_each(|line| write!(formatter, "\n{label}: {line}"))?;
        }
        Ok(())
    }
}

impl Doubts {
    pub(crate) fn noting(note: String) -> Self {
        Self { notes: vec![note], ..Self::default() }
    }

    pub(crate) fn merge(&mut self, other: Self) {
        self.revisions.extend(other.revisions);
        self.keys.extend(other.keys);
        self.deleted_keys_may_be_back |= other.deleted_keys_may_be_back;
        self.users_may_be_back |= other.users_may_be_back;
        self.notes.extend(other.notes);
    }

    fn sentences(&self) -> Vec<String> {
        let mut sentences = self.notes.clone();
        if !self.revisions.is_empty() {
            sentences.push(format!(
                "the changes of revisions {}, whose keys may not all be named",
                first_few(&self.revisions)
            ));
        }
        if !self.keys.is_empty() {
            sentences.push(format!("the keys {}", first_few(&self.keys)));
        }
        sentences.extend(self.deleted_keys_may_be_back.then(|| "deleted keys may be back".to_owned()));
        sentences.extend(
            self.users_may_be_back
                .then(|| "removed users, passwords and permissions may be back, and others may be missing".to_owned()),
        );
        sentences
    }

    fn certainties(&self) -> impl Iterator<Item = &'static str> {
        let keys = (!self.deleted_keys_may_be_back).then_some("no deleted key is known to be back");
        keys.into_iter().chain((!self.users_may_be_back).then_some("users and roles are not damaged"))
    }
}

impl Revisions {
    /// Sorts ranges, and joins those that touch each other.
    pub(crate) fn joined(ranges: Vec<Self>) -> Vec<Self> {
        let join = |one: Self, next: Self| match one.last {
            Some(last) if last + 1 < next.first => Err((one, next)),
            _ => Ok(Self { first: one.first, last: one.last.zip(next.last).map(|(last, next)| last.max(next)) }),
        };
        ranges.into_iter().sorted().coalesce(join).collect()
    }
}

impl Display for Revisions {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        match self.last {
            Some(last) if last <= self.first => write!(formatter, "{}", self.first),
            Some(last) => write!(formatter, "{} to {last}", self.first),
            None => write!(formatter, "{} and later", self.first),
        }
    }
}

fn first_few(items: &[impl Display]) -> String {
    let named = items.iter().take(NAMED).join(", ");
    if items.len() > NAMED { format!("{named} and {} more", items.len() - NAMED) } else { named }
}

/// A number with its noun.
pub(crate) fn counted(number: u64, one: &str, several: &str) -> String {
    format!("{number} {}", if number == 1 { one } else { several })
}
