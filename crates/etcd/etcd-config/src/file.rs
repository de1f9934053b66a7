//! Reads, writes and compares etcd configuration files.
//!
//! Files are compared by the values that etcd reads. Differences in order, comments, quotes and line breaks are
//! ignored, and so is the difference between `24` and `"24"` for a string.

use crate::catalogue::{KEYS, find, normalise};
use crate::yaml;
use etcd_facts::Object;
use itertools::Itertools;
use serde_json::Value;

/// The string is not a valid configuration file.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ConfigError {
    /// Invalid YAML.
    #[error("not valid YAML: {0}")]
    Yaml(String),
    /// Valid YAML, but not a mapping.
    #[error("not a mapping of keys to values")]
    NotAMapping,
}

/// Parses a configuration file. An empty string is an empty configuration.
///
/// # Errors
///
/// Fails if the string is not YAML, or not a mapping.
pub fn parse(text: &str) -> Result<Object, ConfigError> {
    match yaml::read(text).map_err(ConfigError::Yaml)? {
        None | Some(Value::Null) => Ok(Object::new()),
        Some(Value::Object(config)) => Ok(config),
        Some(_) => Err(ConfigError::NotAMapping),
    }
}

/// Serializes the configuration as YAML that the YAML 1.1 parser of etcd reads with the same values.
///
/// # Errors
///
/// Fails if the configuration cannot be serialized.
pub fn to_yaml(config: &Object) -> Result<String, ConfigError> {
    if config.is_empty() {
        return Ok(String::new());
    }
    let mut options = serde_saphyr::SerializerOptions::default();
    // Long values, such as lists of URLs, stay on one line.
    options.prefer_block_scalars = false;
    let text = serde_saphyr::to_string_with_options(config, options);
    text.map_err(|error| ConfigError::Yaml(error.to_string()))
}

/// The keys with different values, in the order of the catalogue. Keys in sections are written as `peer-transport-security.cert-file`.
#[must_use]
pub fn changed_keys(before: &Object, after: &Object) -> Vec<String> {
    let mut changed = Vec::new();
    compare("", &normalise(before), &normalise(after), &mut changed);
    changed
}

fn compare(path: &str, before: &Object, after: &Object, changed: &mut Vec<String>) {
    let place = |name: &String| KEYS.iter().position(|key| key.name == *name).unwrap_or(usize::MAX);
    for name in before.keys().chain(after.keys()).sorted_by_key(|name| (place(name), *name)).dedup() {
        let full = format!("{path}{name}");
        let section = |config: &Object| match config.get(name) {
            None => Some(Object::new()),
            Some(value) => value.as_object().cloned(),
        };
        match (section(before), section(after)) {
            _ if before.get(name) == after.get(name) => {}
            (Some(one), Some(other)) => compare(&format!("{full}."), &one, &other, changed),
            _ => changed.push(full),
        }
    }
}

/// Filters the keys that a restart would apply. Keys that only the first start of a member reads are left out.
#[must_use]
pub fn restart_keys(changed: &[String]) -> Vec<String> {
    let bootstrap_only = |key: &&String| {
        let top = key.split('.').next().unwrap_or_default();
        find(top).is_some_and(|key| key.bootstrap_only)
    };
    changed.iter().filter(|key| !bootstrap_only(key)).cloned().collect()
}

/// The keys that a restart would apply. Compares the current configuration file with the one that the process was started with.
///
/// # Errors
///
/// Fails if one of the files is not a valid configuration.
pub fn pending_restart(config_now: &str, config_started: &str) -> Result<Vec<String>, ConfigError> {
    if config_now == config_started {
        return Ok(Vec::new());
    }
    Ok(restart_keys(&changed_keys(&parse(config_started)?, &parse(config_now)?)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use serde_json::json;
    use test_case::test_case;

    fn object(value: Value) -> Object {
        value.as_object().cloned().unwrap()
    }

    #[test]
    fn order_comments_quotes_and_number_texts_do_not_matter() {
        let one = "# ours\nname: a\nauto-compaction-retention: \"24\"\nelection-timeout: 1000\n";
        let other = "election-timeout: 1000\n\"name\": 'a'   # mine\nauto-compaction-retention: 24\n";
        assert_eq!(pending_restart(one, other), Ok(vec![]));
    }

    #[test]
    fn names_only_keys_that_a_restart_would_apply() {
        let started = "name: a\ninitial-cluster-state: new\ninitial-cluster: a=http://10.0.0.1:2380\nlog-level: info\n\
                       peer-transport-security:\n  cert-file: /a\n  key-file: /k\n";
        let now = "name: a\ninitial-cluster-state: existing\nlog-level: debug\nquota-backend-bytes: 1\n\
                   peer-transport-security: {cert-file: /b, key-file: /k}\n";
        let wanted = ["quota-backend-bytes", "peer-transport-security.cert-file", "log-level"];
        assert_eq!(pending_restart(now, started), Ok(wanted.map(str::to_owned).to_vec()));
        let changed = changed_keys(&parse(started).unwrap(), &parse(now).unwrap());
        assert!(
            changed.contains(&"initial-cluster".to_owned()) && changed.contains(&"initial-cluster-state".to_owned())
        );
    }

    #[test]
    fn a_new_or_removed_section_is_named_by_its_keys() {
        let section = object(json!({ "peer-transport-security": { "auto-tls": true } }));
        assert_eq!(changed_keys(&Object::new(), &section), ["peer-transport-security.auto-tls"]);
        assert_eq!(changed_keys(&section, &Object::new()), ["peer-transport-security.auto-tls"]);
    }

    #[test_case("", true)]
    #[test_case("# nothing\n", true)]
    #[test_case("- a\n", false)]
    #[test_case("name: [\n", false)]
    #[test_case("just text", false)]
    fn reads_only_mappings(text: &str, fine: bool) {
        assert_eq!(parse(text).is_ok(), fine);
    }

    /// Strings that YAML 1.1 would read as other types are quoted, and long lists of URLs stay on one line.
    #[test]
    fn writes_what_older_parsers_read_alike() {
        for text in [
            "on",
            "yes",
            "no",
            "y",
            "1_000",
            "0o17",
            "017",
            "1e3",
            "~",
            "null",
            "",
            "12:30",
            "0x1f",
            ".5",
            "2001-01-01",
            "a: b",
            "# x",
        ] {
            let yaml = to_yaml(&object(json!({ "name": text }))).unwrap();
            let scalar = yaml.trim_end().strip_prefix("name: ").unwrap();
            assert!(scalar.starts_with(['"', '\'']), "{text} is written bare: {yaml}");
        }
        let long = (0..9).map(|n| format!("etcd-{n}=https://10.10.10.1{n}:2380")).collect::<Vec<_>>().join(",");
        let yaml = to_yaml(&object(json!({ "initial-cluster": long, "log-outputs": ["stderr"] }))).unwrap();
        assert_eq!(yaml, format!("initial-cluster: {long}\nlog-outputs:\n- stderr\n"));
    }

    proptest! {
        /// Every string is read back unchanged.
        #[test]
        fn strings_are_read_as_written(text in any::<String>(), number in any::<i64>(), yes in any::<bool>()) {
            let config = object(json!({
                "name": text, "max-txn-ops": number, "pre-vote": yes, "log-outputs": [text, "x"],
                "client-transport-security": { "cert-file": text },
            }));
            let yaml = to_yaml(&config).unwrap();
            prop_assert_eq!(parse(&yaml).map_err(|error| format!("{error} in {yaml}")), Ok(config));
        }
    }
}
