//! Parses the value of a variable into its type, from the notations that people use in YAML, in INI and with `-e`.

use crate::unit::whole;
use crate::value::{full_path, plain, words};
use crate::{Values, Variable, VariableType, named, window};
use etcd_errors::nearest;
use etcd_facts::{Object, boolean};
use itertools::Itertools;
use serde_json::Value;

impl Variable {
    /// The value in its plain form: a number without a unit, a list, a version without `v`. Null if it is unset or empty.
    ///
    /// # Errors
    ///
    /// What is wrong, to follow the variable's name and its host. It does not show a list, which may have passwords.
    pub fn parse(&self, value: &Value) -> Result<Value, String> {
        if value.is_null() || value.as_str().is_some_and(|text| text.trim().is_empty()) {
            return Ok(Value::Null);
        }
        match (self.values, self.kind) {
            (_, VariableType::List(element)) => list(*element, value).ok_or_else(|| "is not a list".to_owned()),
            (Values::Reader, _) => Ok(value.clone()),
            (_, VariableType::Dict) => mapping(value),
            _ => self.scalar(value).map_err(|wanted| format!("is {value}, but must be {wanted}")),
        }
    }

    /// The comment that an INI inventory has made a part of a path or a name. It stays, because a host may have that path.
    #[must_use]
    pub fn comment<'a>(&self, parsed: &'a Value) -> Option<&'a str> {
        let text = parsed.as_str()?;
        Some(text[uncommented(text).len()..].trim()).filter(|comment| !comment.is_empty())
    }

    /// Fails with what the value must be instead.
    fn scalar(&self, value: &Value) -> Result<Value, String> {
        let given = match (value, self.values) {
            (Value::Array(items), Values::Words(_)) => items.iter().filter_map(plain).join(","),
            // Another type, such as a list, is shown as it is.
            _ => plain(value).unwrap_or_else(|| value.to_string()),
        };
        let word = uncommented(&given);
        match (self.values, self.kind) {
            (Values::Port, _) => {
                let port = self.number(word).filter(|number| (1..=65535).contains(number));
                port.map(Value::from).ok_or_else(|| "a port from 1 to 65535".to_owned())
            }
            (Values::AtLeast(least), _) => self.at_least(word, least),
            (_, VariableType::Int) => self.at_least(word, 0),
            (Values::Words(all), _) => match words(word).find(|word| !all.contains(word)) {
                Some(wrong) => Err(one_of(wrong, all)),
                None => Ok(word.into()),
            },
            (Values::BooleanOr(all), _) if all.contains(&word) => Ok(word.into()),
            (Values::BooleanOr(all), _) => {
                boolean(&word.into()).map(Value::from).ok_or_else(|| one_of(word, &[&["true", "false"], all].concat()))
            }
            (Values::Version, _) => {
                version(word).ok_or_else(|| "a version such as 3.6.14, or a series such as 3.6".to_owned())
            }
            (Values::Window, _) => {
                Ok(etcd_facts::written_window(window::seconds(word).ok_or(window::DESCRIBED)?).into())
            }
            (Values::Schedule, _) if word != "0" && boolean(&word.into()) == Some(false) => Ok(false.into()),
            (_, VariableType::Bool) => boolean(&word.into()).map(Value::from).ok_or_else(|| "true or false".to_owned()),
            (_, VariableType::Path) => {
                full_path(&given).map(|_| given.into()).ok_or_else(|| "an absolute path".to_owned())
            }
            _ if self.choices.contains(&word) => Ok(word.into()),
            _ if !self.choices.is_empty() => Err(one_of(word, self.choices)),
            // YAML reads `no` and `off` as false.
            _ if *value == false => Ok(Value::Null),
            _ => plain(value).map(Value::from).ok_or_else(|| "a string".to_owned()),
        }
    }

    fn at_least(&self, text: &str, least: u64) -> Result<Value, String> {
        self.number(text).filter(|number| *number >= least).map(Value::from).ok_or_else(|| {
            let least = if least > 0 { format!(", {least} or more") } else { String::new() };
            let unit = self.unit.map(|unit| format!(" ({})", unit.described())).unwrap_or_default();
            format!("a whole number{least}{unit}")
        })
    }

    fn number(&self, text: &str) -> Option<u64> {
        let digits = text.replace('_', "");
        let bare = digits.parse().ok().or_else(|| whole(digits.parse().ok()?));
        bare.or_else(|| self.unit?.count(text))
    }
}

/// The string up to a comment. In `[GROUP:vars]` of an INI inventory, Ansible keeps comments, unless the value is a literal of Python.
fn uncommented(text: &str) -> &str {
    let start = text.match_indices(['#', ';']).map(|(at, _)| at).find(|at| text[..*at].ends_with([' ', '\t']));
    start.map_or(text, |at| text[..at].trim_end())
}

/// A list or a mapping in JSON or YAML. INI inventories and `-e NAME=VALUE` pass them as strings.
fn structure(text: &str) -> Option<Value> {
    let text = Some(text.trim()).filter(|text| text.starts_with(['[', '{']))?;
    etcd_config::file::parse(&format!("value: {text}")).ok()?.shift_remove("value")
}

fn list(element: VariableType, value: &Value) -> Option<Value> {
    match value {
        Value::Array(_) => Some(value.clone()),
        Value::String(text) => match structure(text) {
            Some(parsed) => Some(parsed).filter(Value::is_array),
            None if element == VariableType::Dict => None,
            None => Some(words(uncommented(text)).collect()),
        },
        _ => None,
    }
}

/// `etcd_config_extra`. Keys that also have a variable take the notations of that.
fn mapping(value: &Value) -> Result<Value, String> {
    let parsed = value.as_str().and_then(structure);
    let entries = parsed.as_ref().unwrap_or(value).as_object().ok_or_else(|| format!("is {value}, not a mapping"))?;
    let entry = |(key, value): (&String, &Value)| {
        let variable = named(&format!("etcd_{}", key.replace('-', "_"))).filter(|variable| variable.unit.is_some());
        // The catalogue of keys reports invalid values.
        (key.clone(), variable.and_then(|variable| variable.parse(value).ok()).unwrap_or_else(|| value.clone()))
    };
    Ok(entries.iter().map(entry).collect::<Object>().into())
}

fn one_of(given: &str, words: &[&str]) -> String {
    let hint = nearest(given, words.iter().copied()).map(|near| format!(" (did you mean {near}?)")).unwrap_or_default();
    format!("{}{hint}", words.join(" or "))
}

fn version(text: &str) -> Option<Value> {
    let text = text.strip_prefix(['v', 'V']).unwrap_or(text);
    let numbers: Vec<&str> = text.split('.').collect();
    ((2..=3).contains(&numbers.len()) && numbers.iter().all(|number| number.parse::<u16>().is_ok()))
        .then(|| text.into())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{ROLES, VariableUnit};
    use serde_json::json;
    use test_case::test_case;

    fn parse(name: &str, value: &Value) -> Result<Value, String> {
        named(name).unwrap().parse(value)
    }

    #[test_case("etcd_heartbeat_interval", json!("fast"), "a whole number, 1 or more"; "a word for a number")]
    #[test_case("etcd_timeout", json!(0), "a whole number, 1 or more"; "zero")]
    #[test_case("etcd_quota_backend_bytes", json!("1 5GB"), "a size such as"; "a space between digits")]
    #[test_case("etcd_timeout", json!("8GB"), "a duration such as"; "a size for a duration")]
    #[test_case("etcd_timeout", json!("1500ms"), "of seconds"; "a fraction of the unit")]
    #[test_case("etcd_timeout", json!("-5s"), "of seconds"; "a negative duration")]
    #[test_case("etcd_cert_validity", json!("6m"), "of days"; "minutes that may mean months")]
    #[test_case("etcd_quota_backend_bytes", json!("8 gigs"), "a size such as 8GB"; "an unknown unit")]
    #[test_case("etcd_backup_keep", json!("7d"), "a whole number"; "a duration for a count")]
    #[test_case("etcd_port", json!(65536), "a port from 1 to 65535"; "no port")]
    #[test_case("etcd_install_method", json!("pakage"), "did you mean package?"; "misspelt method")]
    #[test_case("etcd_init", json!("exsting"), "did you mean existing?"; "misspelt state")]
    #[test_case("etcd_force", json!("restrat"), "did you mean restart?"; "misspelt override")]
    #[test_case("etcd_backup_dir", json!("backups"), "an absolute path"; "relative path")]
    #[test_case("etcd_data", json!(["/data"]), "an absolute path"; "list for a path")]
    #[test_case("etcd_version", json!("v3"), "a version such as"; "no version")]
    #[test_case("etcd_config_extra", json!([]), "not a mapping"; "list for a mapping")]
    #[test_case("etcd_safeguard", json!("flase"), "true or false"; "misspelt boolean")]
    #[test_case("etcd_status_strict", json!("warnings"), "did you mean warning?"; "misspelt word beside booleans")]
    #[test_case("etcd_roles", json!({}), "is not a list"; "mapping for a list")]
    #[test_case("etcd_users", json!("app:secret"), "is not a list"; "string for a list of mappings")]
    #[test_case("etcd_recording_keep", json!("6m"), "from 1h to 5y"; "a window of minutes")]
    #[test_case("etcd_recording_keep", json!(3600), "a number of days"; "seconds for days")]
    #[test_case("etcd_recording_keep", json!(0), "from 1h"; "no window")]
    fn invalid_values_are_reported(name: &str, value: Value, part: &str) {
        let problem = parse(name, &value).unwrap_err();
        assert!(problem.contains(part), "{problem}");
    }

    #[test_case("etcd_force", json!("restart, foreign_ca"), json!("restart, foreign_ca"); "two overrides")]
    #[test_case("etcd_force", json!(["restart", "bootstrap"]), json!("restart,bootstrap"); "overrides as a list")]
    #[test_case("etcd_timeout", json!("60"), json!(60); "number as string")]
    #[test_case("etcd_timeout", json!(60.0), json!(60); "whole float")]
    #[test_case("etcd_timeout", json!("60s"), json!(60); "seconds")]
    #[test_case("etcd_timeout", json!("1m30s  # slow disks"), json!(90); "two units and a comment")]
    #[test_case("etcd_backup_timeout", json!("10 minutes"), json!(600); "a word as unit")]
    #[test_case("etcd_election_timeout", json!("1.5s"), json!(1500); "milliseconds")]
    #[test_case("etcd_cert_validity", json!("20y"), json!(7300); "years")]
    #[test_case("etcd_cert_renew_before", json!("720h"), json!(30); "hours")]
    #[test_case("etcd_backup_keep_days", json!("2w"), json!(14); "weeks")]
    #[test_case("etcd_quota_backend_bytes", json!("8GB"), json!(8u64 << 30); "gigabytes")]
    #[test_case("etcd_quota_backend_bytes", json!(".5GB"), json!(1u64 << 29); "a leading point")]
    #[test_case("etcd_quota_backend_bytes", json!("1.5 GiB"), json!(3u64 << 29); "gibibytes")]
    #[test_case("etcd_quota_backend_bytes", json!("512Mi"), json!(512 << 20); "as in Kubernetes")]
    #[test_case("etcd_quota_backend_bytes", json!("8_000_000_000"), json!(8_000_000_000u64); "separators")]
    #[test_case("etcd_quota_backend_bytes", json!("8e9"), json!(8_000_000_000u64); "an exponent")]
    #[test_case("etcd_defrag_megabytes", json!("1G"), json!(1000); "megabytes")]
    #[test_case("etcd_pki_dir", json!("~/pki"), json!("~/pki"); "home")]
    #[test_case("etcd_data", json!(" /srv/etcd "), json!("/srv/etcd"); "blanks around a path")]
    #[test_case("etcd_version", json!(3.6), json!("3.6"); "series")]
    #[test_case("etcd_version", json!("v3.6.17"), json!("3.6.17"); "the tag of a release")]
    #[test_case("etcd_learner", json!("yes"), json!(true); "a boolean of Ansible's")]
    #[test_case("etcd_status_strict", json!("yes"), json!(true); "a boolean beside words")]
    #[test_case("etcd_status_strict", json!("warning # for CI"), json!("warning"); "a word beside booleans")]
    #[test_case("etcd_init", json!("existing ; for now"), json!("existing"); "a choice with a comment")]
    #[test_case("etcd_defrag_schedule", json!(false), json!(false); "off")]
    #[test_case("etcd_cert_names", json!("a.example"), json!(["a.example"]); "one item")]
    #[test_case("etcd_cert_names", json!("a, b"), json!(["a", "b"]); "commas")]
    #[test_case("etcd_packages", json!("[etcd, jq]"), json!(["etcd", "jq"]); "a list in YAML")]
    #[test_case("etcd_backup_copy_to", json!("[::1]:/srv"), json!(["[::1]:/srv"]); "an item that starts like a list")]
    #[test_case("etcd_users", json!(r#"[{"name": "a", "no_password": true}]"#), json!([{"name": "a", "no_password": true}]); "a list in JSON")]
    #[test_case("etcd_config_extra", json!(r#"{"enable-pprof": true}"#), json!({"enable-pprof": true}); "a mapping in JSON")]
    #[test_case("etcd_config_extra", json!({"quota-backend-bytes": "2G"}), json!({"quota-backend-bytes": 2u64 << 30}); "a key with a variable")]
    #[test_case("etcd_recording_keep", json!(14), json!("14d"); "a window in days")]
    #[test_case("etcd_recording_keep", json!(1.5), json!("36h"); "a part of a day")]
    #[test_case("etcd_recording_keep", json!("36h"), json!("36h"); "a window in hours")]
    #[test_case("etcd_recording_keep", json!("2 weeks"), json!("14d"); "a window in words")]
    fn notations(name: &str, value: Value, plain: Value) {
        assert_eq!(parse(name, &value), Ok(plain));
    }

    #[test]
    fn every_variable_accepts_its_default_no_value_and_its_unit() {
        for variable in ROLES.iter().flat_map(|role| role.variables) {
            let (name, default) = (variable.name, variable.default_value());
            assert_eq!((variable.parse(&json!(null)), variable.parse(&json!(""))), (Ok(json!(null)), Ok(json!(null))));
            assert!(default == "" || variable.parse(&default) == Ok(default), "{name}");
            let suffix = variable.unit.map(|unit| match unit {
                VariableUnit::Bytes => "B",
                VariableUnit::Megabytes => "MB",
                VariableUnit::Milliseconds => "ms",
                VariableUnit::Seconds => "s",
                VariableUnit::Days => "d",
            });
            assert!(suffix.is_none_or(|suffix| variable.parse(&format!("7{suffix}").into()) == Ok(json!(7))), "{name}");
        }
    }
}
