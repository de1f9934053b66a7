//! Tells the objects of Kubernetes from other values, and writes them as YAML.

use crate::kubernetes::{ENCRYPTED, PROTOBUF};
use crate::objects::decode::Decoder;
use crate::objects::schema;
use crate::objects::wire::Fields;
use itertools::Itertools;
use serde::{Serialize, Serializer};
use serde_json::Value;
use serde_saphyr::{LitStr, SerializerOptions};

/// The tag with which an API server begins CBOR.
const CBOR: &[u8] = b"\xd9\xd9\xf7";

/// What a value is.
#[derive(Debug, PartialEq)]
pub enum DecodedValue {
    /// An object of Kubernetes.
    Object(DecodedObject),
    /// One that cannot be shown. The words follow "the value is".
    Opaque(String),
    /// Anything else.
    Other,
}

/// An object as it is stored. It lacks what an API server adds on reading: `resourceVersion`, and defaults of later releases.
#[derive(Debug, PartialEq)]
pub struct DecodedObject {
    /// With sorted keys.
    pub json: Value,
    /// A sentence for each field that `json` lacks, such as one of a later release of Kubernetes.
    pub unknown: Vec<String>,
}

impl DecodedValue {
    /// Decodes a value.
    #[must_use]
    pub fn of(value: &[u8]) -> Self {
        let size = value.len();
        if let Some(envelope) = value.strip_prefix(PROTOBUF) {
            return built_in(envelope)
                .unwrap_or_else(|| Self::Opaque(format!("a damaged object of Kubernetes ({size} bytes)")));
        }
        if let Some(rest) = value.strip_prefix(ENCRYPTED) {
            let provider =
                rest[..rest.len().min(256)].split(|byte| *byte == b':').take(3).map(<[u8]>::escape_ascii).join(":");
            return Self::Opaque(format!("encrypted by the API server, with {provider} ({size} bytes)"));
        }
        if value.starts_with(CBOR) {
            return Self::Opaque(format!("CBOR, which is not decoded ({size} bytes)"));
        }

        // Most JSON is no object, and need not be parsed.
        if !value.trim_ascii_start().starts_with(b"{")
            || !str::from_utf8(value).is_ok_and(|text| text.contains("\"apiVersion\""))
        {
            return Self::Other;
        }
        match serde_json::from_slice::<Value>(value) {
            Ok(json) if json["apiVersion"].is_string() && json["kind"].is_string() && json["metadata"].is_object() => {
                Self::Object(DecodedObject::new(json, Vec::new()))
            }
            _ => Self::Other,
        }
    }
}

/// Decodes a `runtime.Unknown`, whose type selects the message.
fn built_in(envelope: &[u8]) -> Option<DecodedValue> {
    // etcdctl prints one after a value, and so it gets into files, and from there into etcd.
    let has_newline = Fields::of(envelope).is_none();
    let envelope = Fields::of(if has_newline { envelope.strip_suffix(b"\n")? } else { envelope })?;
    let (typed, raw) = (Fields::of(envelope.bytes(1))?, envelope.bytes(2));
    let (version, kind) = (typed.text(1)?, typed.text(2)?);
    let Some(known) = schema::fields(&format!("{version}.{kind}")) else {
        let (name, size) = (format!("{kind} of {version}"), raw.len());
        return Some(DecodedValue::Opaque(format!("of the unknown kind {} ({size} bytes)", name.escape_default())));
    };

    let mut decoder = Decoder::default();
    decoder
        .unknown
        .extend(has_newline.then(|| "a newline follows the object, which an API server does not accept".to_owned()));
    let mut json = Value::from(decoder.message(known, &Fields::of(raw)?));
    (json["apiVersion"], json["kind"]) = (version.into(), kind.into());
    Some(DecodedValue::Object(DecodedObject::new(json, decoder.unknown)))
}

impl DecodedObject {
    fn new(mut json: Value, unknown: Vec<String>) -> Self {
        json.sort_all_objects();
        Self { json, unknown }
    }

    /// The object without `managedFields`, as kubectl shows it by default.
    #[must_use]
    pub fn without_managed_fields(mut self) -> Self {
        if let Some(metadata) = self.json.get_mut("metadata").and_then(Value::as_object_mut) {
            metadata.shift_remove("managedFields");
        }
        self
    }

    /// One document. Unknown fields are comments at its end, so that it can be applied.
    #[must_use]
    pub fn yaml(&self) -> String {
        let mut options = SerializerOptions::default();
        options.prefer_block_scalars = false;
        // JSON is YAML too.
        let text = serde_saphyr::to_string_with_options(&Blocks(&self.json), options)
            .unwrap_or_else(|_| format!("{:#}\n", self.json));
        self.unknown.iter().fold(text, |text, sentence| {
            text + &format!("# {}\n", sentence.replace(|letter: char| !matches!(letter, ' '..='~'), "?"))
        })
    }
}

/// Writes text with several lines as a block, unless the parser of kubectl might misread that, as with a tab at its start.
struct Blocks<'a>(&'a Value);

impl Serialize for Blocks<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0 {
            Value::Object(fields) => serializer.collect_map(fields.iter().map(|(name, value)| (name, Blocks(value)))),
            Value::Array(items) => serializer.collect_seq(items.iter().map(Blocks)),
            Value::String(text) if suits_block(text) => LitStr(text).serialize(serializer),
            other => other.serialize(serializer),
        }
    }
}

fn suits_block(text: &str) -> bool {
    let is_plain = |letter: char| matches!(letter, '\n' | '\t' | ' '..='~') || letter.is_alphanumeric();
    text.contains('\n') && !text.starts_with(char::is_whitespace) && text.chars().all(is_plain)
}
