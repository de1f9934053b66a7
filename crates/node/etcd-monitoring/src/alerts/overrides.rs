//! Reads `etcd_monitor_alerts`.

use super::table::{Alert, alerts};
use etcd_errors::nearest;
use etcd_facts::{Object, boolean};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;

const KEYS: [&str; 4] = ["threshold", "for", "severity", "enabled"];
/// The units of Prometheus' durations that vmalert knows too.
const UNITS: [char; 5] = ['w', 'd', 'h', 'm', 's'];

/// What the user has changed of an alert.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq)]
pub struct Override {
    pub(crate) threshold: Option<f64>,
    pub(crate) duration: Option<String>,
    pub(crate) severity: Option<String>,
    pub(crate) disabled: bool,
}

/// The changes, by the name of the alert.
///
/// # Errors
///
/// All problems, each as the rest of a sentence that begins with the variable's name.
pub fn overrides(given: &Object) -> Result<BTreeMap<String, Override>, Vec<String>> {
    let (known, mut found, mut problems) = (alerts(), BTreeMap::new(), Vec::new());
    for (name, value) in given {
        let Some(alert) = known.iter().find(|alert| alert.name == *name) else {
            let near = nearest(name, known.iter().map(|alert| alert.name.as_str()));
            let next = near
                .map_or_else(|| "the page on thresholds lists them".to_owned(), |near| format!("did you mean {near}?"));
            problems.push(format!("has {name}, which is no alert: {next}"));
            continue;
        };
        let Some(keys) = value.as_object() else {
            problems.push(format!("needs a mapping for {name}, with any of {}", KEYS.join(", ")));
            continue;
        };
        let mut changes = Override::default();
        for (key, value) in keys {
            if let Err(problem) = changes.set(alert, key, value) {
                problems.push(format!("has {key}: {value} for {name}, but {problem}"));
            }
        }
        found.insert(name.clone(), changes);
    }
    if problems.is_empty() { Ok(found) } else { Err(problems) }
}

impl Override {
    fn set(&mut self, alert: &Alert, key: &str, value: &Value) -> Result<(), String> {
        let text = value.as_str().map_or_else(|| value.to_string(), |text| text.trim().to_owned());
        match key {
            "threshold" if alert.threshold.is_none() => return Err("that alert has none".to_owned()),
            "threshold" => {
                let (least, most) = alert.range.unwrap_or((0.0, 1e9));
                let number = text.parse().ok().filter(|number| (least..=most).contains(number));
                self.threshold =
                    Some(number.ok_or_else(|| format!("it must be a number from {least} to {most} ({})", alert.unit))?);
            }
            "for" if text == "0" => self.duration = Some("0s".to_owned()),
            "for" if is_duration(&text) => self.duration = Some(text),
            "for" => return Err("it must be a duration such as 90s, 10m or 1h30m".to_owned()),
            "severity" if value.is_string() && is_word(&text) => self.severity = Some(text),
            "severity" => return Err("it must be one word, such as critical".to_owned()),
            "enabled" => self.disabled = !boolean(value).ok_or("it must be true or false")?,
            _ => return Err(format!("the keys are {}", KEYS.join(", "))),
        }
        Ok(())
    }
}

/// Whole numbers with units, the largest unit first.
fn is_duration(text: &str) -> bool {
    let mut units = UNITS.iter();
    !text.is_empty()
        && text.split_inclusive(UNITS).all(|part| {
            let number = units.find_map(|unit| part.strip_suffix(*unit));
            number.is_some_and(|number| !number.is_empty() && number.bytes().all(|byte| byte.is_ascii_digit()))
        })
}

fn is_word(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|letter| letter.is_alphanumeric() || "_-".contains(letter))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use test_case::test_case;

    #[test_case(json!({ "EtcdDiskSlo": {} }), "did you mean EtcdDiskSlow?"; "a mistyped name")]
    #[test_case(json!({ "EtcdDiskSlow": 0.5 }), "needs a mapping for EtcdDiskSlow"; "a bare number")]
    #[test_case(json!({ "EtcdDiskSlow": { "threshold": "1 or up" } }), "a number from 0 to 1000000000 (seconds)"; "an expression")]
    #[test_case(json!({ "EtcdQuotaUsed": { "threshold": 0.9 } }), "from 1 to 100 (% of the quota)"; "a fraction")]
    #[test_case(json!({ "EtcdAlarm": { "threshold": 1 } }), "that alert has none"; "no threshold")]
    #[test_case(json!({ "EtcdAlarm": { "for": 5 } }), "must be a duration"; "no unit")]
    #[test_case(json!({ "EtcdAlarm": { "for": "30m1h" } }), "must be a duration"; "the wrong order")]
    #[test_case(json!({ "EtcdAlarm": { "severity": "{{ x }}" } }), "must be one word"; "a template")]
    #[test_case(json!({ "EtcdAlarm": { "enable": false } }), "the keys are threshold"; "another key")]
    fn invalid_changes_of_alerts_are_named(given: Value, wanted: &str) {
        let problems = overrides(given.as_object().unwrap()).unwrap_err();
        assert!(problems.len() == 1 && problems[0].contains(wanted), "{problems:?}");
    }

    #[test]
    fn values_may_be_strings() {
        let given = json!({ "EtcdDiskSlow": { "threshold": "0.5", "for": "1h30m", "enabled": "no" } });
        let wanted = Override { threshold: Some(0.5), duration: Some("1h30m".into()), severity: None, disabled: true };
        assert_eq!(overrides(given.as_object().unwrap()).unwrap()["EtcdDiskSlow"], wanted);
    }
}
