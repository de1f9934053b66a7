//! The states `listed` and `compared`: the keys of snapshot files, without a server.

use crate::database::{self, Keys, Stored};
use crate::disk;
use ansible_protocol::{Failure, Outcome};
use serde::Deserialize;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// The options of both states.
#[derive(Debug, Deserialize)]
pub struct Params {
    path: PathBuf,
    #[serde(default)]
    other: PathBuf,
    key_prefix: String,
    without_hash: bool,
    show_values: bool,
}

impl Params {
    fn read(&self, path: &Path) -> Result<Keys, Failure> {
        Ok(read(path, &|key| key.starts_with(self.key_prefix.as_bytes()), self.without_hash)?.1)
    }
}

/// Verifies a file, and reads the keys that match. Returns its revision too.
pub(crate) fn read(path: &Path, matches: &dyn Fn(&[u8]) -> bool, without_hash: bool) -> Result<(i64, Keys), Failure> {
    let revision = database::verify(path, without_hash)?.contents.revision;
    Ok((revision, disk::read(path, |file| database::read_matching(file, matches))?))
}

/// A key or a value as text. What cannot be printed is escaped.
pub(crate) fn shown(bytes: &[u8]) -> String {
    let text = str::from_utf8(bytes).ok().filter(|text| !text.contains(char::is_control));
    text.map_or_else(|| bytes.escape_ascii().to_string(), str::to_owned)
}

/// A key that is not the same in two sets. At least one has it.
pub(crate) struct Difference<'a> {
    pub(crate) key: &'a [u8],
    pub(crate) then: Option<&'a Stored>,
    pub(crate) now: Option<&'a Stored>,
}

impl Difference<'_> {
    /// The bytes of the key and of its earlier value.
    pub(crate) fn size(&self) -> usize {
        self.key.len() + self.then.map_or(0, |then| then.value.len())
    }

    /// The revision of the key's last change when it was read; 0 if it did not exist.
    pub(crate) fn read_at(&self) -> i64 {
        self.now.map_or(0, |now| now.mod_revision)
    }
}

/// The keys whose existence or value differs, in their order.
pub(crate) fn differences<'a>(then: &'a Keys, now: &'a Keys) -> Vec<Difference<'a>> {
    let all: BTreeSet<&Vec<u8>> = then.keys().chain(now.keys()).collect();
    let all = all.into_iter().map(|key| Difference { key, then: then.get(key), now: now.get(key) });
    all.filter(|one| one.then.map(|stored| &stored.value) != one.now.map(|stored| &stored.value)).collect()
}

fn described(stored: &Stored, values: bool) -> Value {
    json!({ "size": stored.value.len(), "mod_revision": stored.mod_revision, "leased": stored.has_lease, "value": values.then(|| shown(&stored.value)) })
}

pub(crate) fn list(params: &Params) -> Result<Outcome, Failure> {
    let keys = params.read(&params.path)?;
    let item = |(key, stored): (&Vec<u8>, &Stored)| {
        let mut item = described(stored, params.show_values);
        item["key"] = shown(key).into();
        item
    };
    Ok(Outcome::new(false).with("entries", keys.iter().map(item).collect::<Vec<_>>()))
}

pub(crate) fn compare(params: &Params) -> Result<Outcome, Failure> {
    let (then, now) = (params.read(&params.path)?, params.read(&params.other)?);
    let side = |stored: Option<&Stored>| stored.map(|stored| described(stored, params.show_values));
    let item =
        |one: &Difference<'_>| json!({ "key": shown(one.key), "before": side(one.then), "after": side(one.now) });
    Ok(Outcome::new(false).with("differences", differences(&then, &now).iter().map(item).collect::<Vec<_>>()))
}
