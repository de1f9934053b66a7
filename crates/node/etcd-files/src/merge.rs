//! Merges keys into the existing configuration.

use crate::desired::Desired;
use crate::params::Findings;
use etcd_config::catalogue::{ValueKind, find, normalise};
use etcd_config::file::parse;
use etcd_config::version::Version;
use etcd_errors::{Failure, Playbook};
use etcd_facts::Object;
use etcd_os::files::open_unfollowed;
use serde_json::Value;
use std::io::{self, Read};
use std::path::Path;

/// Merges the keys into the file's configuration, and checks the result as a whole. Returns none if the file cannot be
/// read, which is added to the findings.
///
/// # Errors
///
/// Returns a failure if the configuration cannot be written as YAML.
pub(crate) fn over(
    path: &Path,
    given: &Object,
    version: Option<Version>,
    in_its_terms: bool,
    findings: &mut Findings,
) -> Result<Option<Desired>, Failure> {
    let (text, present) = match read(path) {
        Ok(found) => found,
        Err(problem) => {
            findings.host.push(problem);
            return Ok(None);
        }
    };
    let mut desired = Desired::of(&merged(&present, given), version, in_its_terms, findings)?;
    // If no value changes, the file is kept as it is, with its comments.
    if normalise(&desired.config) == normalise(&present) {
        desired.text = text;
    }
    Ok(Some(desired))
}

fn read(path: &Path) -> Result<(String, Object), String> {
    let mut text = String::new();
    match open_unfollowed(path).and_then(|mut file| file.read_to_string(&mut text)) {
        Ok(_) => {}
        Err(error) if error.kind() == io::ErrorKind::NotFound => {
            let path = path.display();
            let next = format!("write the whole file first: {}", Playbook::Etcd.run().tag("etcd_conf"));
            return Err(format!("cannot merge config into {path}, which does not exist; {next}"));
        }
        Err(error) => return Err(format!("cannot merge config into {}: {error}", path.display())),
    }
    let config = parse(&text).map_err(|error| {
        let next = format!("write the whole file again: {}", Playbook::Etcd.run().tag("etcd_conf"));
        format!("cannot merge config into {}, because it is {error}; {next}", path.display())
    })?;
    Ok((text, config))
}

/// Merges the new keys into the existing ones, also within sections. Keys without a value are removed.
pub(crate) fn merged(present: &Object, given: &Object) -> Object {
    let mut config = present.clone();
    merge_section("", &mut config, given);
    config
}

fn merge_section(path: &str, below: &mut Object, above: &Object) {
    for (name, value) in above {
        let full = format!("{path}{name}");
        let is_section = matches!(find(&full).map(|key| key.kind), Some(ValueKind::Section(_)));
        match (below.get_mut(name), value) {
            (_, Value::Null) => {
                below.shift_remove(name);
            }
            (Some(Value::Object(below)), Value::Object(above)) if is_section => {
                merge_section(&format!("{full}."), below, above);
            }
            _ => {
                below.insert(name.clone(), value.clone());
            }
        }
    }
}
