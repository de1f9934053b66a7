//! etcd's own check for corruption. After each compaction, the leader compares the hashes that the members have computed while they
//! compacted, and raises the alarm `CORRUPT` if they differ. Unlike the periodic check, it makes no member read all keys again.
//!
//! etcd has it since 3.5.5 under [`KEY`], and since 3.6 as a feature gate. Older releases ignore the key, so it stays in their
//! files, and an upgrade finds it there.

use crate::catalogue::{GATES_KEY, normalise, pairs, set_gates};
use crate::version::Version;
use etcd_facts::Object;
use serde_json::Value;

/// The key of etcd 3.5. [`crate::catalogue::translate`] converts it for later releases.
pub const KEY: &str = "experimental-compact-hash-check-enabled";
const GATE: &str = "CompactHashCheck";

/// These releases keep a wrong hash of a compaction that a restart has interrupted. The false alarm would stop the cluster.
const UNRELIABLE: std::ops::Range<Version> = Version::new(3, 5, 5)..Version::new(3, 5, 10);

/// Turns the check on, unless the configuration has a setting for it in either form.
pub fn enable(config: &mut Object) {
    if gates(config).iter().all(|(name, _)| name != GATE) {
        config.entry(KEY).or_insert(true.into());
    }
}

/// Whether a member of this release makes the check regularly: it is turned on, and the member compacts by itself.
#[must_use]
pub fn is_regular(version: Version, config: &Object) -> bool {
    let is_on = config.get(KEY) == Some(&Value::Bool(true)) || gates(config).contains(&(GATE.into(), "true".into()));
    let retention = normalise(config).shift_remove("auto-compaction-retention").unwrap_or_default();
    let compacts = retention.as_str().is_some_and(|retention| retention.contains(|digit| ('1'..='9').contains(&digit)));
    version >= UNRELIABLE.end && is_on && compacts
}

/// Removes the settings that turn the check on.
pub(crate) fn remove_enabled(config: &mut Object) {
    config.retain(|key, value| key != KEY || *value != true);
    let all = gates(config);
    let others = all.iter().filter(|(name, value)| name != GATE || value != "true");
    set_gates(config, &Vec::from_iter(others.map(|(name, value)| format!("{name}={value}"))));
}

/// Leaves the check out for a release in which it is unreliable. Returns a message if that changes anything.
pub(crate) fn translate(version: Version, config: &mut Object) -> Option<String> {
    if !UNRELIABLE.contains(&version) || config.get(KEY) != Some(&Value::Bool(true)) {
        return None;
    }
    config.shift_remove(KEY);
    Some(format!("{KEY} is left out: etcd {version} would raise false alarms"))
}

fn gates(config: &Object) -> Vec<(String, String)> {
    normalise(config).get(GATES_KEY).and_then(Value::as_str).map(pairs).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::catalogue::{check, translate};
    use crate::flags::effective;
    use serde_json::json;
    use test_case::test_case;

    fn written(version: &str, given: &Value) -> Object {
        let (version, mut config) = (version.parse().unwrap(), given.as_object().unwrap().clone());
        enable(&mut config);
        let config = normalise(&translate(version, &config).0);
        assert_eq!(check(Some(version), &config), []);
        config
    }

    #[test_case("3.5.9", json!({}), json!({}); "unreliable")]
    #[test_case("3.5.16", json!({}), json!({ KEY: true }); "a key")]
    #[test_case("3.7.4", json!({}), json!({ GATES_KEY: "CompactHashCheck=true" }); "a gate")]
    #[test_case("3.6.17", json!({ GATES_KEY: { "InitialCorruptCheck": true } }), json!({ GATES_KEY: "InitialCorruptCheck=true,CompactHashCheck=true" }); "beside other gates")]
    #[test_case("3.5.16", json!({ GATES_KEY: "CompactHashCheck=false" }), json!({ KEY: false }); "turned off by its gate")]
    #[test_case("3.6.17", json!({ KEY: false }), json!({ GATES_KEY: "CompactHashCheck=false" }); "turned off by its key")]
    fn each_release_gets_its_own_form(version: &str, given: Value, expected: Value) {
        assert_eq!(Value::from(written(version, &given)), expected);
    }

    #[test_case("3.5.16", json!({ "auto-compaction-retention": "24h" }), true; "a key")]
    #[test_case("3.7.4", json!({ "auto-compaction-retention": 1000 }), true; "a gate")]
    #[test_case("3.4.23", json!({ "auto-compaction-retention": "24h" }), false; "a release that ignores the key")]
    #[test_case("3.6.17", json!({ "auto-compaction-retention": "24h", KEY: false }), false; "turned off")]
    #[test_case("3.6.17", json!({ "auto-compaction-retention": "0" }), false; "no compactions")]
    #[test_case("3.6.17", json!({}), false; "no retention")]
    fn it_is_regular_only_with_compactions(version: &str, given: Value, expected: bool) {
        assert_eq!(is_regular(version.parse().unwrap(), &written(version, &given)), expected);
    }

    #[test]
    fn upgrades_and_downgrades_leave_the_file_that_a_run_would_write() {
        let given = json!({ "experimental-initial-corrupt-check": true });
        let mut file = written("3.4.23", &given);
        for version in ["3.5.36", "3.6.17", "3.7.4", "3.6.17", "3.5.36", "3.4.23"] {
            file = normalise(&translate(version.parse().unwrap(), &file).0);
            assert_eq!(file, written(version, &given), "{version}");
        }
    }

    #[test]
    fn a_takeover_may_turn_it_on_unless_it_was_turned_off() {
        for version in ["3.5.16", "3.6.17"] {
            assert_eq!(effective(&written(version, &json!({}))), effective(&Object::new()));
            assert_ne!(effective(&written(version, &json!({ KEY: false }))), effective(&Object::new()));
        }
    }
}
