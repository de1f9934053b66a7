//! A key as a line of a dump.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use etcd_database::Stored;
use etcd_database::kubernetes::encryption::decrypted;
use etcd_database::objects::DecodedValue;
use etcd_facts::encryption::EncryptionKey;
use serde::Serialize;
use serde_json::Value;

/// A key with all that it has, without any loss. Other bytes than UTF-8 are in base64.
#[serde_with::skip_serializing_none]
#[derive(Debug, Serialize)]
pub struct JsonLine<'a> {
    key: Option<&'a str>,
    key_base64: Option<String>,
    value: Option<&'a str>,
    value_base64: Option<String>,
    create_revision: i64,
    mod_revision: i64,
    leased: bool,
    object: Option<Value>,
    unknown_fields: Option<Vec<String>>,
    not_decoded: Option<String>,
}

impl<'a> JsonLine<'a> {
    /// The line without its object.
    #[must_use]
    pub fn plain(key: &'a [u8], stored: &'a Stored) -> Self {
        let [(key, key_base64), (value, value_base64)] = [key, &stored.value].map(|bytes| {
            let text = str::from_utf8(bytes).ok();
            (text, text.is_none().then(|| BASE64_STANDARD.encode(bytes)))
        });
        Self {
            key,
            key_base64,
            value,
            value_base64,
            create_revision: stored.create_revision,
            mod_revision: stored.mod_revision,
            leased: stored.has_lease,
            object: None,
            unknown_fields: None,
            not_decoded: None,
        }
    }

    /// The line with its object. Its value stays encrypted, so that it can be put back.
    #[must_use]
    pub fn decoded(key: &'a [u8], stored: &'a Stored, encryption: &[EncryptionKey]) -> Self {
        let line = Self::plain(key, stored);
        match DecodedValue::of(&decrypted(encryption, key, &stored.value)) {
            DecodedValue::Object(object) => {
                let unknown_fields = Some(object.unknown).filter(|fields| !fields.is_empty());
                Self { object: Some(object.json), unknown_fields, ..line }
            }
            DecodedValue::Opaque(what) => Self { not_decoded: Some(what), ..line },
            DecodedValue::Other => line,
        }
    }

    /// Appends it to a buffer, without a newline.
    pub fn append_to(&self, buffer: &mut Vec<u8>) -> serde_json::Result<()> {
        serde_json::to_writer(buffer, self)
    }
}
