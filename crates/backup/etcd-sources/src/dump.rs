//! Keys in a file of JSON: the lines of `export`, or what `etcdctl get --write-out=json` prints. People edit these.

/// Writes a line.
mod line;

use crate::key_table::key_order;
use crate::scope::KeyScope;
use crate::source::{KeyVisitor, SavedSource, Source, ValueVisitor};
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use etcd_database::Stored;
use etcd_database::kubernetes::encryption::decrypted;
use etcd_database::objects::DecodedValue;
use etcd_errors::{Failure, quoted, refused};
use etcd_facts::encryption::EncryptionKey;
use etcd_facts::key_names::shown;
use itertools::Itertools;
pub use line::JsonLine;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::Value;
use std::path::Path;
use std::rc::Rc;

/// The keys of a dump, all of which were checked.
#[derive(Clone, Debug)]
pub struct DumpSource {
    name: String,
    /// The highest one that the file names.
    revision: i64,
    /// In their order.
    keys: Rc<Vec<(Vec<u8>, Stored)>>,
}

/// A line of `export`, or a whole response of etcdctl. A mistyped field must not count as a missing one.
#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "an object with a key and a value")]
struct Document {
    key: Option<String>,
    key_base64: Option<String>,
    value: Option<String>,
    value_base64: Option<String>,
    #[serde(default)]
    create_revision: i64,
    #[serde(default)]
    mod_revision: i64,
    #[serde(default)]
    leased: bool,
    object: Option<Value>,
    #[serde(rename = "unknown_fields", alias = "not_decoded", alias = "count")]
    _remark: Option<IgnoredAny>,

    header: Option<Header>,
    #[serde(default)]
    kvs: Vec<EtcdctlKey>,
    #[serde(default)]
    more: bool,
}

#[derive(Deserialize)]
struct Header {
    #[serde(default)]
    revision: i64,
}

/// etcdctl leaves out what is empty.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct EtcdctlKey {
    key: String,
    value: Option<String>,
    create_revision: i64,
    mod_revision: i64,
    #[serde(rename = "version")]
    _version: IgnoredAny,
    /// jq and PowerShell round it.
    lease: f64,
}

impl DumpSource {
    /// Whether a file with these first bytes is meant to be one: JSON, perhaps after a byte order mark or an empty line.
    #[must_use]
    pub fn begins_with(start: &[u8]) -> bool {
        encoding_rs::UTF_8.decode(start).0.trim_start().starts_with(['{', '['])
    }

    /// Reads the content of the file with this name. `encryption` is what has decrypted its objects.
    ///
    /// # Errors
    ///
    /// Names a line that is wrong.
    pub fn parse(name: &str, content: &[u8], encryption: &[EncryptionKey]) -> Result<Self, Failure> {
        // It follows a byte order mark, such as that of PowerShell's UTF-16.
        let (text, _, is_malformed) = encoding_rs::UTF_8.decode(content);
        let wrong_line = |line: usize, problem: &str| refused!(InvalidSnapshot; "line {line} of {name} {problem}");
        let wrong = |offset: usize, problem: &str| wrong_line(text[..offset].split('\n').count(), problem);
        if is_malformed && let Some(offset) = text.find(char::REPLACEMENT_CHARACTER) {
            return Err(wrong(offset, "is not UTF-8: save the file with that encoding"));
        }
        if text.trim_start().starts_with('[') {
            return Err(refused!(InvalidSnapshot;
                "{name} is a list in JSON, but a dump has one object for each key: jq -c '.[]' {} prints those", quoted(name)));
        }

        let (mut keys, mut revision) = (Vec::new(), 0);
        let mut documents = serde_json::Deserializer::from_str(&text).into_iter::<Document>();
        loop {
            let start = text.len() - text[documents.byte_offset()..].trim_start().len();
            let Some(document) = documents.next() else { break };
            let document = document.map_err(|error| wrong(start, &format!("cannot be read: {error}; correct it")))?;

            revision = document.header.as_ref().map_or(revision, |header| revision.max(header.revision));
            for (key, stored) in document.into_keys(encryption).map_err(|problem| wrong(start, &problem))? {
                revision = revision.max(stored.mod_revision);
                keys.push((key, stored, start));
            }
        }

        keys.sort_unstable_by(|(one, _, start), (other, _, others)| key_order(one, other).then(start.cmp(others)));
        let repeated = keys.iter().tuple_windows().filter(|(one, next)| key_order(&one.0, &next.0).is_eq());
        if let Some((key, _, start)) = repeated.map(|(_, next)| next).min_by_key(|(_, _, start)| start) {
            return Err(wrong(*start, &format!("repeats the key {}: delete one of them", shown(key))));
        }
        let keys = keys.into_iter().map(|(key, stored, _)| (key, stored)).collect();
        Ok(Self { name: name.to_owned(), revision, keys: Rc::new(keys) })
    }
}

impl Document {
    /// The problem follows "line N".
    fn into_keys(self, encryption: &[EncryptionKey]) -> Result<Vec<(Vec<u8>, Stored)>, String> {
        if self.header.is_some() || !self.kvs.is_empty() {
            return self.into_keys_of_etcdctl();
        }

        let key = non_empty(bytes("key", self.key, self.key_base64)?)?;
        let value = bytes("value", self.value, self.value_base64)?;
        if let Some(object) = &self.object
            && !matches!(DecodedValue::of(&decrypted(encryption, &key, &value)), DecodedValue::Object(stored) if stored.json == *object)
        {
            return Err("has an object that is not its value, and only the value is loaded: if the value is encrypted, name the encryption \
                configuration that the export had; otherwise delete the field object there, and edit objects of Kubernetes as YAML"
                .into());
        }
        let Self { create_revision, mod_revision, leased, .. } = self;
        Ok(vec![(key, Stored { value, create_revision, mod_revision, has_lease: leased })])
    }

    fn into_keys_of_etcdctl(self) -> Result<Vec<(Vec<u8>, Stored)>, String> {
        if self.more {
            return Err("has only the first keys of a range: run etcdctl without --limit".into());
        }
        if !self.kvs.is_empty() && self.kvs.iter().all(|found| found.value.is_none()) {
            return Err(
                "has no value at all, as with --keys-only: run etcdctl without that, or use the command export".into(),
            );
        }

        let entry = |EtcdctlKey { key, value, create_revision, mod_revision, lease, .. }| {
            let value = from_base64("value", &value.unwrap_or_default())?;
            let stored = Stored { value, create_revision, mod_revision, has_lease: lease != 0.0 };
            Ok((non_empty(from_base64("key", &key)?)?, stored))
        };
        self.kvs.into_iter().map(entry).collect()
    }
}

fn bytes(field: &str, text: Option<String>, base64: Option<String>) -> Result<Vec<u8>, String> {
    match (text, base64) {
        (Some(text), None) => Ok(text.into_bytes()),
        (None, Some(base64)) => from_base64(&format!("{field}_base64"), &base64),
        _ => Err(format!("must have either {field} or {field}_base64")),
    }
}

fn from_base64(field: &str, text: &str) -> Result<Vec<u8>, String> {
    BASE64_STANDARD.decode(text).map_err(|_| format!("has a {field} that is not base64: encode it"))
}

fn non_empty(key: Vec<u8>) -> Result<Vec<u8>, String> {
    if key.is_empty() { Err("has an empty key, which etcd does not take".into()) } else { Ok(key) }
}

impl Source for DumpSource {
    fn name(&self) -> String {
        self.name.clone()
    }

    fn save(&mut self, _dest: &Path) -> Result<SavedSource, Failure> {
        Err(refused!(InvalidSnapshot;
            "{} has {} keys as JSON, and is no database: the commands ls, get, grep and diff read it, and put-back loads it into a cluster",
            self.name, self.keys.len()))
    }

    fn walk(&mut self, scope: &KeyScope<'_>, _scratch: &Path, visit: &mut KeyVisitor<'_>) -> Result<i64, Failure> {
        self.keys.iter().filter(|(key, _)| scope.has(key)).for_each(|(key, stored)| visit(key, Some(stored.clone())));
        Ok(self.revision)
    }

    fn visit_keys(
        &mut self,
        scope: &KeyScope<'_>,
        _scratch: &Path,
        visit: &mut ValueVisitor<'_>,
    ) -> Result<i64, Failure> {
        let mut selected = self.keys.iter().filter(|(key, _)| scope.selects(key));
        selected.try_for_each(|(key, stored)| visit(key, stored.clone())).map(|()| self.revision)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    const FIRST: &str = "{\"key\":\"/a\",\"value\":\"é\"}";

    fn utf16(text: &str) -> Vec<u8> {
        text.encode_utf16().flat_map(u16::to_le_bytes).collect()
    }

    #[test_case(format!("\u{feff}{FIRST}\r\n\r\n").into(); "Notepad")]
    #[test_case(utf16(&format!("\u{feff}{FIRST}\r\n")); "PowerShell")]
    #[test_case("\n{\n  \"key_base64\": \"L2E=\",\n  \"value\": \"é\"\n}".into(); "jq")]
    #[test_case(r#"{"header":{"revision":0},"kvs":[{"key":"L2E=","version":1,"value":"w6k="}],"count":1}"#.into(); "etcdctl")]
    fn a_saved_file_has_the_same_keys(content: Vec<u8>) {
        assert!(DumpSource::begins_with(&content[..8]));
        let expected = [(b"/a".to_vec(), Stored { value: "é".into(), ..Stored::default() })];
        assert_eq!(*DumpSource::parse("dump", &content, &[]).unwrap().keys, expected);
    }

    #[test_case(br#"{"key":"/b","vaule":""}"#, "unknown field `vaule`")]
    #[test_case(br#"{"key":"/b"}"#, "either value or value_base64")]
    #[test_case(br#"{"key":"/b","value":5}"#, "expected a string")]
    #[test_case(br#"{"key":"/c","value":"cut"#, "EOF")]
    #[test_case(br#"{"key":"/a","value":""}"#, "repeats the key /a")]
    #[test_case(br#"{"key":"","value":"x"}"#, "empty key")]
    #[test_case(b"{\"key\":\"/b\",\"value\":\"\xe9\"}", "not UTF-8")]
    #[test_case(br#"{"key":"/b","value":"{}","object":{"kind":"Pod"}}"#, "only the value is loaded")]
    #[test_case(br#"{"header":{},"kvs":[{"key":"L2I="}]}"#, "--keys-only")]
    #[test_case(br#"{"header":{},"more":true}"#, "--limit")]
    fn a_bad_line_is_named(line: &[u8], cause: &str) {
        let msg = DumpSource::parse("dump", &[FIRST.as_bytes(), b"\n\n", line].concat(), &[]).unwrap_err().msg;
        assert!(msg.starts_with("line 3 of dump ") && msg.contains(cause), "{msg}");
    }
}
