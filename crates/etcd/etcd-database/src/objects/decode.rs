//! Turns the protobuf of an object into the JSON that Go would write for it.

use crate::objects::schema::{self, Field, Shape};
use crate::objects::wire::{Fields, Payload};
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use jiff::Timestamp;
use prost::encoding::decode_varint;
use serde_json::{Map, Value};

/// No object has so many levels.
const MAX_DEPTH: usize = 64;
/// How many bytes of a field that cannot be decoded are shown.
const SHOWN: usize = 48;

/// Decodes one object.
#[derive(Default)]
pub(crate) struct Decoder {
    /// The steps to the current field, such as `.spec` and `[0]`.
    path: Vec<String>,
    /// A sentence for each field that the JSON lacks.
    pub(crate) unknown: Vec<String>,
}

impl Decoder {
    pub(crate) fn message(&mut self, known: &[Field], found: &Fields<'_>) -> Map<String, Value> {
        let mut object = Map::new();
        for field in known {
            match self.field(field, found) {
                Some(Value::Object(inner)) if field.shape == Shape::Inline => object.extend(inner),
                Some(value) if field.omits_zero && is_zero(&value) => {}
                None if !field.is_nullable => {}
                value => drop(object.insert(field.name.to_owned(), value.unwrap_or_default())),
            }
        }

        for (number, payload) in found.0.iter().filter(|(number, _)| known.iter().all(|field| field.number != *number))
        {
            self.note(&format!("has the unknown field {number}"), *payload);
        }
        object
    }

    /// `None` if the message does not have it.
    fn field(&mut self, field: &Field, found: &Fields<'_>) -> Option<Value> {
        let last = found.all(field.number).last()?;
        let step = if field.shape == Shape::Inline { String::new() } else { format!(".{}", field.name) };
        self.below(step, |decoder| match field.shape {
            Shape::One | Shape::Inline => decoder.value(field.kind, last),
            Shape::List => Some(decoder.list(field.kind, found.all(field.number))),
            Shape::Map => Some(found.all(field.number).filter_map(|entry| decoder.entry(field.kind, entry)).collect()),
        })
    }

    fn list<'a>(&mut self, kind: &str, items: impl Iterator<Item = Payload<'a>>) -> Value {
        let items = items.flat_map(|item| unpacked(kind, item).unwrap_or_else(|| vec![item])).enumerate();
        items
            .filter_map(|(index, item)| self.below(format!("[{index}]"), |decoder| decoder.value(kind, item)))
            .collect()
    }

    fn entry(&mut self, kind: &str, entry: Payload<'_>) -> Option<(String, Value)> {
        let parts = entry.message().and_then(|fields| Some((fields.text(1)?, fields.all(2).last())));
        let Some((name, value)) = parts else {
            self.note("has an invalid entry", entry);
            return None;
        };

        let value =
            self.below(format!("[{name}]"), |decoder| decoder.value(kind, value.unwrap_or(Payload::Bytes(&[]))));
        Some((name.to_owned(), value?))
    }

    fn value(&mut self, kind: &str, payload: Payload<'_>) -> Option<Value> {
        let value = match schema::fields(kind) {
            Some(_) if self.path.len() > MAX_DEPTH => None,
            Some(known) => payload.message().map(|found| self.message(known, &found).into()),
            None => scalar(kind, payload),
        };
        if value.is_none() {
            self.note(&format!("is no valid {kind}"), payload);
        }
        value
    }

    fn below<T>(&mut self, step: String, decode: impl FnOnce(&mut Self) -> T) -> T {
        self.path.push(step);
        let decoded = decode(self);
        self.path.pop();
        decoded
    }

    fn note(&mut self, problem: &str, payload: Payload<'_>) {
        let path = self.path.concat();
        let content = match payload {
            Payload::Varint(number) => number.cast_signed().to_string(),
            Payload::Bytes(bytes) if bytes.len() <= SHOWN => format!("\"{}\"", bytes.escape_ascii()),
            Payload::Bytes(bytes) => format!("\"{}\"... ({} bytes)", bytes[..SHOWN].escape_ascii(), bytes.len()),
        };
        self.unknown.push(format!("{} {problem}: {content}", path.strip_prefix('.').unwrap_or("the object")));
    }
}

/// A list of numbers may be one field.
fn unpacked<'a>(kind: &str, item: Payload<'a>) -> Option<Vec<Payload<'a>>> {
    let (mut packed, mut numbers) = (item.bytes().filter(|_| matches!(kind, "int" | "bool"))?, Vec::new());
    while !packed.is_empty() {
        numbers.push(Payload::Varint(decode_varint(&mut packed).ok()?));
    }
    Some(numbers)
}

/// Scalars of protobuf, and the messages that JSON has another form for.
fn scalar(kind: &str, payload: Payload<'_>) -> Option<Value> {
    Some(match kind {
        "string" => str::from_utf8(payload.bytes()?).ok()?.into(),
        "bytes" => BASE64_STANDARD.encode(payload.bytes()?).into(),
        "int" => payload.integer()?.into(),
        "bool" => (payload.integer()? != 0).into(),
        "time" => time(&payload.message()?, 0)?,
        "microtime" => time(&payload.message()?, 6)?,
        "quantity" => payload.message()?.text(1)?.into(),
        "intorstring" => match payload.message()? {
            fields if fields.integer(1) == 0 => fields.integer(2).into(),
            fields => fields.text(3)?.into(),
        },
        "json" => match payload.message()?.bytes(1) {
            [] => Value::Null,
            raw => serde_json::from_slice(raw).ok()?,
        },
        "strings" => payload.message()?.all(1).map(|item| scalar("string", item)).collect::<Option<Value>>()?,
        _ => return None,
    })
}

/// A time that is not set is an empty message.
fn time(fields: &Fields<'_>, digits: usize) -> Option<Value> {
    if fields.0.is_empty() {
        return Some(Value::Null);
    }
    let time = Timestamp::new(fields.integer(1), fields.integer(2).try_into().ok()?).ok()?;
    Some(format!("{time:.digits$}").into())
}

fn is_zero(value: &Value) -> bool {
    value.is_null() || *value == "" || *value == 0 || *value == false || value.as_object().is_some_and(Map::is_empty)
}
