//! The keys of etcd's configuration file, by version.
//!
//! etcd silently ignores unknown keys: with a mistyped `quota-backend-bytes` the quota is the default of 2 GiB, and a
//! key that a release has removed stops working at the upgrade. Durations in the file are numbers of nanoseconds, which
//! is easy to get wrong.
//!
//! [`KEYS`] lists the keys that each release reads. [`check`] finds keys and values that a release would ignore or
//! reject, [`translate`] renames keys to match a release, and [`normalise`] converts values to the types that etcd
//! expects.

/// The problems of a configuration.
mod check;
/// The table of keys.
mod keys;
/// Translation of renamed keys.
mod translate;
/// Conversion and validation of values.
mod values;

pub use check::{Problem, Severity, check};
pub use keys::{GATES, KEYS, SECURITY};
pub use translate::translate;
pub use values::{coerce, normalise, pairs, text};

use crate::version::{KNOWN, Version};
use etcd_facts::Object;

/// The key whose value has the [`GATES`].
pub(crate) const GATES_KEY: &str = "feature-gates";

/// The type of a key's value, and how it is written in the file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ValueKind {
    /// `true` or `false`.
    Bool,
    /// An integer.
    Int,
    /// A non-negative integer.
    Uint,
    /// A duration, given as `5s` or `1h30m`, and written as a number of nanoseconds.
    Duration,
    /// A string.
    Text,
    /// One of these strings.
    OneOf(&'static [&'static str]),
    /// A list of strings.
    Texts,
    /// Strings that are joined by commas in the file.
    Commas,
    /// URLs that are joined by commas in the file.
    Urls,
    /// `name=value` pairs that are joined by commas in the file.
    Pairs,
    /// A nested mapping.
    Section(&'static [ConfigKey]),
}

/// The replacement of a key in later releases.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Replacement {
    /// The key is unchanged.
    Same,
    /// The key was renamed.
    Key(&'static str),
    /// The key was moved: the name of the section, and the key in it.
    Inside(&'static str, &'static str),
    /// The key was replaced by this feature gate.
    Gate(&'static str),
    /// The key was removed. The string says what to do instead.
    Gone(&'static str),
}

/// A key of the configuration file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ConfigKey {
    /// The name, within its section.
    pub name: &'static str,
    /// The type of its value.
    pub kind: ValueKind,
    /// The first patch release that reads the key, for each of 3.4, 3.5, 3.6 and 3.7; -1 if the series does not have it.
    since: [i8; 4],
    /// The replacement in later releases.
    pub now: Replacement,
    /// Whether only the first start of a member reads the key.
    pub bootstrap_only: bool,
}

impl ConfigKey {
    /// Whether the release reads the key, or any release if `version` is `None`.
    #[must_use]
    pub fn known_by(&self, version: Option<Version>) -> bool {
        let Some(version) = version else { return true };
        let since = self.since[column(version)];
        since >= 0 && (version.series() > KNOWN.newest || version.patch >= u16::from(since.unsigned_abs()))
    }

    /// The first release that reads the key, in the series of `version` or in a later one.
    fn known_from(&self, version: Version) -> Option<Version> {
        let series = (column(version)..self.since.len()).find(|series| self.since[*series] >= 0)?;
        Some(release(series, self.since[series]))
    }

    /// The series that removed the key, if that is not later than `version`.
    fn removed_in(&self, version: Version) -> Option<Version> {
        let last = (0..column(version)).rfind(|series| self.since[*series] >= 0)?;
        Some(release(last + 1, 0))
    }
}

/// The index of the version in [`ConfigKey::since`]. Unknown newer releases count as the newest known one.
fn column(version: Version) -> usize {
    let first = KNOWN.oldest.1;
    usize::from(version.minor.clamp(first, KNOWN.newest.1) - first)
}

fn release(column: usize, patch: i8) -> Version {
    let minor = KNOWN.oldest.1 + u16::try_from(column).unwrap_or_default();
    Version::new(KNOWN.oldest.0, minor, u16::from(patch.unsigned_abs()))
}

/// Finds a key by its name, with its section if it has one: `client-transport-security.cert-file`.
#[must_use]
pub fn find(path: &str) -> Option<&'static ConfigKey> {
    let mut keys = KEYS;
    let mut found = None;
    for name in path.split('.') {
        let key: &'static ConfigKey = keys.iter().find(|key| key.name == name)?;
        keys = if let ValueKind::Section(inner) = key.kind { inner } else { &[] };
        found = Some(key);
    }
    found
}

/// Replaces the feature gates with these `name=value` pairs. Without any, their key is removed.
pub(crate) fn set_gates(config: &mut Object, gates: &[String]) {
    if gates.is_empty() {
        config.shift_remove(GATES_KEY);
    } else {
        config.insert(GATES_KEY.into(), gates.join(",").into());
    }
}

/// How a replaced key is written in later releases.
fn successor(key: &ConfigKey) -> Option<String> {
    match key.now {
        Replacement::Key(name) => Some(name.to_owned()),
        Replacement::Inside(section, name) => Some(format!("{name} in {section}")),
        Replacement::Gate(gate) => Some(format!("feature-gates: {gate}=true")),
        Replacement::Same | Replacement::Gone(_) => None,
    }
}

#[cfg(test)]
mod tests;
