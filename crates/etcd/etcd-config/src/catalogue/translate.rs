//! Translation of renamed keys between releases.

use super::{ConfigKey, GATES_KEY, KEYS, Replacement, ValueKind, coerce, find, pairs, set_gates};
use crate::version::Version;
use etcd_facts::Object;
use serde_json::{Value, json};

/// Renames keys to match the version, in both directions: `experimental-corrupt-check-time` becomes
/// `corrupt-check-time` for 3.6, and the reverse for 3.5. Removed keys that are disabled, such as `enable-v2: false`,
/// are dropped. Returns the new configuration, and a message for each change.
///
/// Keys that cannot be translated are kept, and [`super::check`] reports them.
#[must_use]
pub fn translate(version: Version, config: &Object) -> (Object, Vec<String>) {
    let mut work = Translation { version, config: config.clone(), notes: Vec::new() };
    // In the order of a written file, so that feature gates have the same order whether an upgrade or a run has set them.
    for key in KEYS.iter().filter(|key| config.contains_key(key.name)) {
        work.forward(key);
        work.backward(key);
    }
    work.notes.extend(crate::hash_check::translate(version, &mut work.config));
    work.notes.extend(crate::peers::translate(version, &mut work.config));
    (work.config, work.notes)
}

struct Translation {
    version: Version,
    config: Object,
    notes: Vec<String>,
}

impl Translation {
    fn knows(&self, key: &ConfigKey) -> bool {
        key.known_by(Some(self.version))
    }

    /// Replaces a key by its newer equivalent, if this version has that.
    fn forward(&mut self, key: &ConfigKey) {
        let Some(value) = self.config.get(key.name).cloned() else { return };
        let done = match key.now {
            Replacement::Same => return,
            Replacement::Key(new) => find(new).is_some_and(|new| self.knows(new)) && self.put(new, value),
            Replacement::Inside(section, new) => {
                find(&format!("{section}.{new}")).is_some_and(|new| self.knows(new)) && self.put_in(section, new, value)
            }
            Replacement::Gate(gate) => {
                find(GATES_KEY).is_some_and(|gates| self.knows(gates)) && self.put_gate(gate, &value)
            }
            Replacement::Gone(_) => !self.knows(key) && asks_for_nothing(&value),
        };
        if done {
            self.config.shift_remove(key.name);
            self.notes.push(match (key.now, super::successor(key)) {
                (Replacement::Gate(gate), _) => format!("{} is written as {GATES_KEY}: {gate}", key.name),
                (_, Some(new)) => format!("{} is written as {new}", key.name),
                (_, None) => format!("{} is left out: etcd {} has no such key", key.name, self.version),
            });
        }
    }

    /// Replaces a key by its older equivalent, if this version does not read it yet.
    fn backward(&mut self, key: &ConfigKey) {
        if self.knows(key) {
            return;
        }
        if key.name == GATES_KEY {
            return self.gates_backward();
        }
        let old = KEYS.iter().find(|old| old.now == Replacement::Key(key.name) && self.knows(old));
        let Some((old, value)) = old.and_then(|old| Some((old, self.config.get(key.name)?.clone()))) else { return };
        if self.put(old.name, value) {
            self.config.shift_remove(key.name);
            self.notes.push(format!("{} is written as {}", key.name, old.name));
        }
    }

    fn gates_backward(&mut self) {
        let gates = self.config.get(GATES_KEY).map(|value| coerce(ValueKind::Pairs, value));
        let Some(Ok(Value::String(text))) = gates else { return };
        let mut left = Vec::new();
        for (gate, setting) in pairs(&text) {
            let old =
                KEYS.iter().find(|old| matches!(old.now, Replacement::Gate(name) if name == gate) && self.knows(old));
            match (old, coerce(ValueKind::Bool, &Value::from(setting.clone()))) {
                (Some(old), Ok(value)) if self.put(old.name, value.clone()) => {
                    self.notes.push(format!("{GATES_KEY}: {gate} is written as {}", old.name));
                }
                _ => left.push(format!("{gate}={setting}")),
            }
        }
        set_gates(&mut self.config, &left);
    }

    /// Sets the key, unless it has another value already. Returns whether it has this value now.
    fn put(&mut self, name: &str, value: Value) -> bool {
        *self.config.entry(name).or_insert_with(|| value.clone()) == value
    }

    fn put_in(&mut self, section: &str, name: &str, value: Value) -> bool {
        let Some(inner) = self.config.entry(section).or_insert_with(|| json!({})).as_object_mut() else { return false };
        *inner.entry(name).or_insert_with(|| value.clone()) == value
    }

    fn put_gate(&mut self, gate: &str, value: &Value) -> bool {
        let Ok(Value::Bool(wanted)) = coerce(ValueKind::Bool, value) else { return false };
        let present = self.config.get(GATES_KEY).cloned().unwrap_or_else(|| "".into());
        let Ok(Value::String(mut text)) = coerce(ValueKind::Pairs, &present) else { return false };
        let wanted = wanted.to_string();
        if let Some((_, setting)) = pairs(&text).into_iter().find(|(name, _)| name == gate) {
            return setting == wanted;
        }
        if !text.is_empty() {
            text.push(',');
        }
        text.push_str(&format!("{gate}={wanted}"));
        self.config.insert(GATES_KEY.into(), text.into());
        true
    }
}

fn asks_for_nothing(value: &Value) -> bool {
    match value {
        Value::Null | Value::Bool(false) => true,
        Value::String(text) => matches!(text.to_ascii_lowercase().as_str(), "" | "off" | "false" | "no"),
        _ => false,
    }
}
