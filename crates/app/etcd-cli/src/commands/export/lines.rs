//! Keys as JSON lines.

use crate::origin::Opened;
use crate::output::inert_json;
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use etcd_database::Stored;
use etcd_database::kubernetes::encryption::decrypted;
use etcd_database::objects::DecodedValue;
use etcd_errors::Failure;
use etcd_facts::encryption::EncryptionKey;
use etcd_sources::KeyScope;
use serde::Serialize;
use serde_json::Value;
use std::io::{self, BufWriter, Write};

const BUFFER_BYTES: usize = 1 << 16;

/// A key with all that it has, without any loss. Other bytes than UTF-8 are in base64.
#[serde_with::skip_serializing_none]
#[derive(Serialize)]
pub(crate) struct JsonLine<'a> {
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

/// What was exported.
pub(super) struct Written {
    pub(super) revision: i64,
    pub(super) keys: usize,
}

impl<'a> JsonLine<'a> {
    /// The line without its object.
    pub(crate) fn plain(key: &'a [u8], stored: &'a Stored) -> Self {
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

    /// Its value stays encrypted, so that it can be put back.
    fn decoded(key: &'a [u8], stored: &'a Stored, encryption: &[EncryptionKey]) -> Self {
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
}

pub(super) fn write(
    mut opened: Opened<'_>,
    scope: &KeyScope<'_>,
    encryption: &[EncryptionKey],
    target: impl Write,
    failed: impl Fn(io::Error) -> Failure,
) -> Result<Written, Failure> {
    let (mut target, mut keys) = (BufWriter::with_capacity(BUFFER_BYTES, target), 0);
    let mut line = Vec::new();
    let revision = opened.source.visit_keys(scope, &opened.scratch, &mut |key, stored| {
        keys += 1;
        line.clear();
        let written = serde_json::to_writer(&mut line, &JsonLine::decoded(key, &stored, encryption));
        written.map_err(|error| failed(error.into()))?;
        writeln!(target, "{}", inert_json(str::from_utf8(&line).unwrap_or_default())).map_err(&failed)
    })?;
    target.flush().map_err(failed)?;
    Ok(Written { revision, keys })
}
