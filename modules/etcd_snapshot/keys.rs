//! The states `listed` and `compared`: the keys of snapshot files, without a server.

use ansible_protocol::ResultValues;
use etcd_cluster::keyspace::{KeyDifference, differences};
use etcd_database::{Stored, StoredKeys, read_file, read_parts};
use etcd_errors::Failure;
use etcd_facts::Outcome;
use etcd_facts::key_names::shown;
use serde::Deserialize;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

/// The options of both states.
#[derive(Debug, Deserialize)]
pub struct SnapshotKeysOptions {
    path: PathBuf,
    #[serde(default)]
    other: PathBuf,
    key_prefix: String,
    without_hash: bool,
    show_values: bool,
}

impl SnapshotKeysOptions {
    fn read(&self, path: &Path) -> Result<StoredKeys, Failure> {
        etcd_database::verify(path, self.without_hash)?;
        let prefix = self.key_prefix.as_bytes();
        read_file(path, |file| read_parts(file, |key, value| key.starts_with(prefix).then_some(value)))
    }
}

fn described(stored: &Stored, values: bool) -> Value {
    json!({ "size": stored.value.len(), "mod_revision": stored.mod_revision, "leased": stored.has_lease, "value": values.then(|| shown(&stored.value)) })
}

pub(crate) fn list(params: &SnapshotKeysOptions) -> Result<Outcome, Failure> {
    let keys = params.read(&params.path)?;
    let item = |(key, stored): (&Vec<u8>, &Stored)| {
        let mut item = described(stored, params.show_values);
        item["key"] = shown(key).into();
        item
    };
    Ok(Outcome::new(false).with("entries", keys.iter().map(item).collect::<Vec<_>>()))
}

pub(crate) fn compare(params: &SnapshotKeysOptions) -> Result<Outcome, Failure> {
    let (then, now) = (params.read(&params.path)?, params.read(&params.other)?);
    let side = |stored: Option<&Stored>| stored.map(|stored| described(stored, params.show_values));
    let item =
        |one: &KeyDifference<'_>| json!({ "key": shown(one.key), "before": side(one.then), "after": side(one.now) });
    Ok(Outcome::new(false).with("differences", differences(&then, &now).iter().map(item).collect::<Vec<_>>()))
}
