//! Merges keys into the existing configuration.

use etcd_config::catalogue::{ValueKind, find};
use etcd_config::file::parse;
use etcd_errors::Playbook;
use etcd_facts::Object;
use etcd_os::files::{existing, open_unfollowed};
use serde_json::Value;
use std::io;
use std::path::Path;

/// The text of the existing file, and its configuration.
pub(crate) fn read(path: &Path) -> Result<(String, Object), String> {
    let (shown, write) = (path.display(), Playbook::Etcd.run().tag("etcd_conf"));
    let text = existing(open_unfollowed(path).and_then(io::read_to_string))
        .map_err(|error| format!("cannot merge config into {shown}: {error}"))?
        .ok_or_else(|| {
            format!("cannot merge config into {shown}, which does not exist; write the whole file first: {write}")
        })?;
    let config = parse(&text).map_err(|error| {
        format!("cannot merge config into {shown}, because it is {error}; write the whole file again: {write}")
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
