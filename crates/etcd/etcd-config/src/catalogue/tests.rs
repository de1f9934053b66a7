//! Compares the table with the keys that etcd reads, and tests the messages.

use super::*;
use etcd_facts::Object;
use serde_json::Value;
use serde_json::json;
use std::collections::BTreeMap;
use std::path::Path;
use test_case::test_case;

fn object(value: Value) -> Object {
    value.as_object().cloned().unwrap()
}

fn version(text: &str) -> Option<Version> {
    Some(text.parse().unwrap())
}

fn messages(at: Option<Version>, config: Value) -> Vec<String> {
    check(at, &object(config)).into_iter().map(|problem| problem.message).collect()
}

/// Whether a key of this kind has this Go type.
fn fits(kind: ValueKind, go: &str) -> bool {
    match kind {
        ValueKind::Bool => go == "bool" || go == "gate",
        ValueKind::Int => ["int", "int64"].contains(&go),
        ValueKind::Uint => ["uint", "uint32", "uint64"].contains(&go),
        ValueKind::Duration => go == "time.Duration",
        ValueKind::Text | ValueKind::Commas | ValueKind::Urls | ValueKind::Pairs => go == "string",
        ValueKind::OneOf(_) => go == "string" || go == "config.V2DeprecationEnum",
        ValueKind::Texts => go == "[]string",
        ValueKind::Section(_) => true,
    }
}

fn list(at: Version, path: &str, keys: &[ConfigKey], into: &mut BTreeMap<String, ValueKind>) {
    for key in keys.iter().filter(|key| key.known_by(Some(at))) {
        let full = format!("{path}{}", key.name);
        // Both TLS sections have the same keys, which the lists contain only once.
        if let ValueKind::Section(inner) = key.kind
            && full != "peer-transport-security"
        {
            list(at, &format!("{full}."), inner, into);
        }
        into.insert(full, key.kind);
    }
}

/// A list of Go functions, which cannot be set in a file.
const NOT_FROM_A_FILE: &[&str] = &["grpc-additional-server-options"];
/// Groups of feature gates, which are not in etcd's list of constants.
const GROUPS: &[&str] = &["feature-gates.AllAlpha", "feature-gates.AllBeta"];

#[test_case("3.4.15")]
#[test_case("3.5.0")]
#[test_case("3.5.16")]
#[test_case("3.5.35")]
#[test_case("3.6.16")]
#[test_case("3.7.3")]
fn the_table_is_what_etcd_reads(release: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("testdata/config-keys").join(release);
    let text = std::fs::read_to_string(path).unwrap();
    let read: BTreeMap<&str, &str> = text
        .lines()
        .filter_map(|line| line.split_once(' '))
        .filter(|(name, _)| !NOT_FROM_A_FILE.contains(name))
        .collect();
    let at = release.parse().unwrap();
    let mut table = BTreeMap::new();
    list(at, "", KEYS, &mut table);
    if table.contains_key("feature-gates") {
        list(at, "feature-gates.", GATES, &mut table);
    }
    table.retain(|name, _| !GROUPS.contains(&name.as_str()));
    assert_eq!(table.keys().map(String::as_str).collect::<Vec<_>>(), read.keys().copied().collect::<Vec<_>>());
    for (name, kind) in table {
        let go = read[name.as_str()];
        assert!(fits(kind, go), "{name} is a {go} to etcd {release}, and {kind:?} in the table");
    }
}

#[test]
fn names_are_unique_and_renamed_keys_lead_to_keys_of_the_same_kind() {
    for (index, key) in KEYS.iter().enumerate() {
        assert!(KEYS[..index].iter().all(|other| other.name != key.name), "{} is there twice", key.name);
        match key.now {
            Replacement::Key(new) => {
                let new = find(new).unwrap();
                // A string may have become an enumeration.
                let same =
                    new.kind == key.kind || matches!((key.kind, new.kind), (ValueKind::Text, ValueKind::OneOf(_)));
                assert!(same && new.now == Replacement::Same, "{} and {}", key.name, new.name);
            }
            Replacement::Inside(section, new) => assert!(find(&format!("{section}.{new}")).is_some()),
            Replacement::Gate(gate) => assert!(GATES.iter().any(|known| known.name == gate), "{gate}"),
            Replacement::Same | Replacement::Gone(_) => {}
        }
    }
}

#[test_case(None, json!({ "lisen-peer-urls": "x" }), "lisen-peer-urls is unknown to etcd, which would ignore it, did you mean listen-peer-urls?"; "typo, any version")]
#[test_case(version("3.6.14"), json!({ "quota-backend-byte": 1 }), "quota-backend-byte is unknown to etcd 3.6.14, which would ignore it, did you mean quota-backend-bytes?"; "typo")]
#[test_case(version("3.6.14"), json!({ "data_dir": "/x" }), "data_dir is unknown to etcd 3.6.14, which would ignore it, did you mean data-dir?"; "underscores")]
#[test_case(version("3.6.14"), json!({ "ETCD_NAME": "x" }), "ETCD_NAME is unknown to etcd 3.6.14, which would ignore it, did you mean name?"; "environment variable")]
#[test_case(version("3.6.14"), json!({ "peer-cert-file": "/x" }), "peer-cert-file is unknown to etcd 3.6.14, which would ignore it, did you mean peer-transport-security: cert-file?"; "command line flag")]
#[test_case(version("3.6.14"), json!({ "peer-transport-security": { "ca-file": "/x" } }), "peer-transport-security.ca-file is unknown to etcd 3.6.14, which would ignore it, did you mean peer-transport-security.trusted-ca-file?"; "in a section")]
#[test_case(version("3.6.14"), json!({ "enable-v2": false }), "enable-v2 was removed in etcd 3.6: the v2 API was removed"; "removed")]
#[test_case(version("3.7.1"), json!({ "experimental-initial-corrupt-check": true }), "experimental-initial-corrupt-check was removed in etcd 3.7: use feature-gates: InitialCorruptCheck=true"; "now a gate")]
#[test_case(version("3.7.1"), json!({ "experimental-corrupt-check-time": "1h" }), "experimental-corrupt-check-time was removed in etcd 3.7: use corrupt-check-time"; "renamed")]
#[test_case(version("3.6.14"), json!({ "experimental-corrupt-check-time": "1h" }), "experimental-corrupt-check-time is deprecated, and the next release of etcd removes it: use corrupt-check-time"; "deprecated")]
#[test_case(version("3.5.16"), json!({ "corrupt-check-time": "1h" }), "corrupt-check-time exists since etcd 3.6.0, not in etcd 3.5.16, which would ignore it; use experimental-corrupt-check-time instead"; "too new")]
#[test_case(version("3.5.7"), json!({ "tls-min-version": "TLS1.2" }), "tls-min-version exists since etcd 3.5.8, not in etcd 3.5.7, which would ignore it"; "too new by a patch release")]
#[test_case(version("3.6.1"), json!({ "feature-gates": "InitialCorruptChek=true" }), "feature-gates.InitialCorruptChek is unknown to etcd 3.6.1, which would not start, did you mean InitialCorruptCheck?"; "unknown gate")]
#[test_case(version("3.6.1"), json!({ "feature-gates": { "PriorityRequest": true } }), "feature-gates.PriorityRequest exists since etcd 3.7.0, not in etcd 3.6.1, which would not start"; "gate too new")]
#[test_case(version("3.6.1"), json!({ "grpc-keepalive-min-time": 5 }), "grpc-keepalive-min-time means 5 nanoseconds: add a unit, as in 5s"; "nanoseconds")]
#[test_case(version("3.6.1"), json!({ "memory-mlock": true, "experimental-memory-mlock": false }), "experimental-memory-mlock is the old name of memory-mlock, which is set too: remove experimental-memory-mlock"; "both names")]
fn says(at: Option<Version>, config: Value, message: &str) {
    assert_eq!(messages(at, config), [message]);
}

#[test]
fn unknown_keys_are_accepted_for_newer_releases() {
    let problems = check(version("3.8.0"), &object(json!({ "brand-new": 1 })));
    assert_eq!(problems[0].severity, Severity::Warning);
    assert_eq!(messages(version("3.9.1"), json!({ "name": "a", "max-learners": 2 })), Vec::<String>::new());
}

#[test]
fn without_version_every_known_key_passes() {
    let config =
        json!({ "debug": true, "enable-v2": true, "max-learners": 1, "feature-gates": "PriorityRequest=true" });
    assert_eq!(messages(None, config), Vec::<String>::new());
}

#[test]
fn translates_to_newer_releases() {
    let old = object(json!({
        "name": "a", "enable-v2": false, "experimental-corrupt-check-time": "1h",
        "experimental-initial-corrupt-check": true, "experimental-compact-hash-check-enabled": "yes",
        "experimental-peer-skip-client-san-verification": true,
    }));
    let (new, notes) = translate(Version::new(3, 7, 1), &old);
    let wanted = json!({
        "name": "a", "corrupt-check-time": "1h", "feature-gates": "InitialCorruptCheck=true,CompactHashCheck=true",
        "peer-transport-security": { "skip-client-san-verification": true },
    });
    assert_eq!(Value::from(new.clone()), wanted);
    assert_eq!(notes.len(), 5);
    assert_eq!(notes[0], "enable-v2 is left out: etcd 3.7.1 has no such key");
    assert_eq!(check(version("3.7.1"), &new), []);
}

#[test]
fn translates_to_older_releases() {
    let new =
        object(json!({ "corrupt-check-time": "1h", "feature-gates": "InitialCorruptCheck=true,PriorityRequest=true" }));
    let (old, _) = translate(Version::new(3, 5, 16), &new);
    let wanted = json!({
        "experimental-corrupt-check-time": "1h", "experimental-initial-corrupt-check": true,
        "feature-gates": "PriorityRequest=true",
    });
    assert_eq!(Value::from(old), wanted);
}

#[test]
fn keeps_contradicting_keys_and_removed_ones_that_are_enabled() {
    let config = object(json!({ "enable-v2": true, "memory-mlock": true, "experimental-memory-mlock": false }));
    let (same, notes) = translate(Version::new(3, 7, 0), &config);
    assert_eq!((same, notes.len()), (config, 0));
}

#[test]
fn translating_twice_changes_nothing_more() {
    let everything: Object = KEYS.iter().map(|key| (key.name.to_owned(), json!("1"))).collect();
    for (minor, patch) in [(4, 23), (5, 16), (6, 14), (7, 1)] {
        let (once, _) = translate(Version::new(3, minor, patch), &everything);
        let (twice, notes) = translate(Version::new(3, minor, patch), &once);
        assert_eq!((twice, notes), (once, vec![]));
    }
}
