//! How a variable of a job becomes a key of its settings, and back.

use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The units of a window, and their lengths in seconds.
const WINDOW_UNITS: [(char, u64); 4] = [('d', 24 * 3600), ('h', 3600), ('m', 60), ('s', 1)];

/// What a host has to know about a variable to compare it with the installed settings.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct JobVariable {
    /// Its value if neither the inventory nor the host has one.
    pub default: Value,
    /// How the settings write it.
    pub notation: KeyNotation,
}

/// How the settings of a job write the value of a variable.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum KeyNotation {
    /// As it is.
    #[default]
    Plain,
    /// As a whole number.
    Number,
    /// In bytes, while the variable counts millions of them.
    Megabytes,
    /// In seconds, while the variable has a unit.
    Window,
}

impl KeyNotation {
    fn scale(self) -> u64 {
        if self == Self::Megabytes { 1_000_000 } else { 1 }
    }

    /// The key for the plain form of a variable. An empty string stands for an unset key.
    #[must_use]
    pub fn to_key(self, value: Value) -> Value {
        if self == Self::Window {
            return value.as_str().and_then(window_seconds).map_or(value, Value::from);
        }
        match value.as_u64() {
            Some(number) => number.saturating_mul(self.scale()).into(),
            None if value.is_null() => "".into(),
            None => value,
        }
    }

    /// The variable for an installed key. With ansible-core up to 2.18, earlier releases wrote numbers as strings.
    #[must_use]
    pub fn to_variable(self, key: &Value) -> Value {
        if let Some(seconds) = key.as_u64().filter(|_| self == Self::Window) {
            return written_window(seconds).into();
        }
        let is_number = matches!(self, Self::Number | Self::Megabytes);
        match key.as_u64().or_else(|| key.as_str()?.parse().ok()).filter(|_| is_number) {
            Some(number) => (number / self.scale()).into(),
            None if key == "" => Value::Null,
            None => key.clone(),
        }
    }
}

/// The plain form of a window, in the largest unit that needs no fraction.
#[must_use]
pub fn written_window(seconds: u64) -> String {
    let (unit, length) =
        WINDOW_UNITS.into_iter().find(|(_, length)| seconds.is_multiple_of(*length)).unwrap_or(('s', 1));
    format!("{}{unit}", seconds / length)
}

/// Reads what [`written_window`] writes.
fn window_seconds(text: &str) -> Option<u64> {
    WINDOW_UNITS
        .into_iter()
        .find_map(|(unit, length)| text.strip_suffix(unit)?.parse::<u64>().ok()?.checked_mul(length))
}
