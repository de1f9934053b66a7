//! Finds the keys and values that a release would ignore or reject.

use super::{ConfigKey, GATES, KEYS, Replacement, SECURITY, ValueKind, coerce, find, pairs, successor};
use crate::peers;
use crate::version::{KNOWN, Version};
use etcd_errors::nearest;
use etcd_facts::Object;
use serde_json::Value;

/// The severity of a [`Problem`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Severity {
    /// The configuration must not be used.
    Refusal,
    /// The configuration works, but the user should know about the problem.
    Warning,
}

/// A problem in a configuration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The key with its section, such as `peer-transport-security.cert-file`.
    pub key: String,
    /// The message, which names the key.
    pub message: String,
    /// The severity.
    pub severity: Severity,
}

impl Problem {
    /// A problem that makes the configuration unusable. The message is `{key} {what}`.
    #[must_use]
    pub fn refusal(key: &str, what: impl std::fmt::Display) -> Self {
        Self { key: key.into(), message: format!("{key} {what}"), severity: Severity::Refusal }
    }

    /// A problem that does not prevent the use of the configuration. The message is `{key} {what}`.
    #[must_use]
    pub fn warning(key: &str, what: impl std::fmt::Display) -> Self {
        Self { severity: Severity::Warning, ..Self::refusal(key, what) }
    }
}

/// Finds what the release would ignore or reject: unknown keys, keys of other releases, and values of the wrong type.
/// Without a version, only what all known releases would.
#[must_use]
pub fn check(version: Option<Version>, config: &Object) -> Vec<Problem> {
    let mut problems = Vec::new();
    check_section(version, "", KEYS, config, &mut problems);
    if let Some(gates) = config.get("feature-gates").filter(|_| version.is_none_or(|v| v.series() >= (3, 6))) {
        check_gates(version, gates, &mut problems);
    }
    problems
}

fn check_section(
    version: Option<Version>,
    path: &str,
    keys: &[ConfigKey],
    config: &Object,
    problems: &mut Vec<Problem>,
) {
    for (name, value) in config.iter().filter(|(_, value)| !value.is_null()) {
        let full = format!("{path}{name}");
        match keys.iter().find(|key| key.name == name) {
            None if full == peers::OLD_SECTION && peers::old_form(config).is_some() => {}
            None => problems.push(unknown(version, path, &full, name, keys)),
            Some(key)
                if key.name == crate::hash_check::KEY && version.is_some_and(|version| version.series() < (3, 5)) => {}
            Some(key) if !key.known_by(version) => {
                problems.extend(version.map(|version| Problem::refusal(&full, elsewhere(key, version, effect(keys)))));
            }
            Some(key) => {
                problems.extend(deprecated(version, &full, key, config));
                match (key.kind, value) {
                    (ValueKind::Section(inner), Value::Object(value)) => {
                        check_section(version, &format!("{full}."), inner, value, problems);
                    }
                    (kind, value) => {
                        problems.extend(coerce(kind, value).err().map(|error| Problem::refusal(&full, error)));
                    }
                }
            }
        }
    }
}

/// The problem for a key that no known release reads. For releases newer than the known ones it is only a warning.
fn unknown(version: Option<Version>, path: &str, full: &str, name: &str, keys: &[ConfigKey]) -> Problem {
    let newer = version.is_some_and(|version| version.series() > KNOWN.newest);
    let etcd = version.map_or_else(|| "etcd".into(), |version| format!("etcd {version}"));
    let hint = suggestion(version, path, name, keys).map(|near| format!(", did you mean {near}?"));
    let what = format!("is unknown to {etcd}, {}{}", effect(keys), hint.unwrap_or_default());
    if newer { Problem::warning(full, what) } else { Problem::refusal(full, what) }
}

/// What etcd does with an unknown name in this table.
fn effect(keys: &[ConfigKey]) -> &'static str {
    if keys == GATES { "which would not start" } else { "which would ignore it" }
}

/// The key that was probably meant: the most similar one, or the one that has this name as a command-line flag.
fn suggestion(version: Option<Version>, path: &str, name: &str, keys: &[ConfigKey]) -> Option<String> {
    let plain = name.trim_start_matches('-').to_ascii_lowercase().replace('_', "-");
    let plain = plain.strip_prefix("etcd-").unwrap_or(&plain);
    if path.is_empty() {
        let (section, flag) = match plain.strip_prefix("peer-") {
            Some(flag) => ("peer-transport-security", flag),
            None => ("client-transport-security", plain),
        };
        if SECURITY.iter().any(|key| key.name == flag) {
            return Some(format!("{section}: {flag}"));
        }
    }
    let known = || keys.iter().filter(|key| key.known_by(version)).map(|key| key.name);
    // `ca-file` means `trusted-ca-file`, although `cert-file` is more similar.
    let tail = format!("-{plain}");
    let mut longer = known().filter(|name| name.ends_with(&tail));
    let longer = longer.next().filter(|_| longer.next().is_none());
    longer.or_else(|| nearest(plain, known())).map(|near| format!("{path}{near}"))
}

/// The problem for a key that only other releases read.
fn elsewhere(key: &ConfigKey, version: Version, effect: &str) -> String {
    if let Some(since) = key.known_from(version) {
        let old = KEYS.iter().find(|old| old.now == Replacement::Key(key.name) && old.known_by(Some(version)));
        let old = old.map(|old| format!("; use {} instead", old.name)).unwrap_or_default();
        return format!("exists since etcd {since}, not in etcd {version}, {effect}{old}");
    }
    let removed = key.removed_in(version).map(|removed| format!("{}.{}", removed.major, removed.minor));
    let removed = format!("was removed in etcd {}", removed.unwrap_or_default());
    match (successor(key), key.now) {
        (Some(new), _) => format!("{removed}: use {new}"),
        (None, Replacement::Gone(advice)) => format!("{removed}: {advice}"),
        (None, _) => removed,
    }
}

/// The problem for a deprecated key that this release still reads.
fn deprecated(version: Option<Version>, full: &str, key: &ConfigKey, config: &Object) -> Option<Problem> {
    let version = version?;
    let new = match key.now {
        Replacement::Key(name) => find(name).filter(|new| new.known_by(Some(version)))?.name,
        Replacement::Gate(_) | Replacement::Inside(..) if version.series() >= (3, 6) => "",
        _ => return None,
    };
    if config.contains_key(new) {
        return Some(Problem::refusal(full, format!("is the old name of {new}, which is set too: remove {full}")));
    }
    let successor = successor(key)?;
    Some(Problem::warning(full, format!("is deprecated, and the next release of etcd removes it: use {successor}")))
}

fn check_gates(version: Option<Version>, value: &Value, problems: &mut Vec<Problem>) {
    let Ok(Value::String(text)) = coerce(ValueKind::Pairs, value) else { return };
    for (name, setting) in pairs(&text) {
        let full = format!("feature-gates.{name}");
        match GATES.iter().find(|gate| gate.name == name) {
            None => problems.push(unknown(version, "", &full, &name, GATES)),
            Some(gate) if !gate.known_by(version) => {
                problems
                    .extend(version.map(|version| Problem::refusal(&full, elsewhere(gate, version, effect(GATES)))));
            }
            Some(_) => {
                let setting = coerce(ValueKind::Bool, &setting.into());
                problems.extend(setting.err().map(|error| Problem::refusal(&full, error)));
            }
        }
    }
}
