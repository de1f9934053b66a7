//! An object as one line for each field, so that a line that is found says where it is.

use crate::objects::object::DecodedObject;
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde_json::Value;
use std::io::Write;

impl DecodedObject {
    /// Passes on lines such as `spec.containers[0].image: web`. The data of a Secret, and the binary data of a `ConfigMap`, is decoded.
    pub fn visit_fields(&self, visit: &mut dyn FnMut(&[u8])) {
        let encoded = match self.json["kind"].as_str().filter(|_| self.json["apiVersion"] == "v1") {
            Some("Secret") => Some("data"),
            Some("ConfigMap") => Some("binaryData"),
            _ => None,
        };
        for (name, value) in self.json.as_object().into_iter().flatten() {
            visit_value(value, &mut name.clone().into_bytes(), encoded == Some(name), visit);
        }
    }
}

fn visit_value(value: &Value, path: &mut Vec<u8>, is_base64: bool, visit: &mut dyn FnMut(&[u8])) {
    let length = path.len();
    match value {
        Value::Object(fields) if !fields.is_empty() => {
            for (name, value) in fields {
                path.push(b'.');
                path.extend_from_slice(name.as_bytes());
                visit_value(value, path, is_base64, visit);
                path.truncate(length);
            }
        }
        Value::Array(items) if !items.is_empty() => {
            for (index, item) in items.iter().enumerate() {
                // Writing to memory does not fail.
                let _ = write!(path, "[{index}]");
                visit_value(item, path, is_base64, visit);
                path.truncate(length);
            }
        }
        Value::String(text) => {
            let decoded = is_base64.then(|| BASE64_STANDARD.decode(text).ok()).flatten();
            for line in decoded.as_deref().unwrap_or(text.as_bytes()).split(|byte| *byte == b'\n') {
                visit(&[path, &b": "[..], line].concat());
            }
        }
        other => visit(&[path, &b": "[..], other.to_string().as_bytes()].concat()),
    }
}
