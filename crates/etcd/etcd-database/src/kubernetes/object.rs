//! Reads a few fields of stored objects. Built-in ones are protobuf in an envelope, custom ones JSON.

use crate::objects::wire::Fields;
use serde_json::Value;

// The numbers of the fields in protobuf.
const ENVELOPE_RAW: u64 = 2;
const METADATA: u64 = 1;
const SPEC: u64 = 2;
const UID: u64 = 5;
const DELETION_TIMESTAMP: u64 = 9;
const OWNER_REFERENCES: u64 = 13;
const OWNER_UID: u64 = 4;
const VOLUME_NAME: u64 = 3;

/// What the garbage collector goes by.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct ObjectMetadata {
    /// Its UID.
    pub uid: String,
    /// The UIDs of its owners.
    pub owners: Vec<String>,
    /// Whether its deletion has begun.
    pub terminating: bool,
}

impl ObjectMetadata {
    /// `None` if the value is encrypted, or has another format.
    pub fn read(value: &[u8]) -> Option<Self> {
        if let Some(metadata) = part(value, METADATA) {
            let owners =
                metadata.all(OWNER_REFERENCES).map(|owner| owner.message()?.text(OWNER_UID).map(str::to_owned));
            return Some(Self {
                uid: metadata.text(UID)?.to_owned(),
                owners: owners.collect::<Option<_>>()?,
                terminating: metadata.all(DELETION_TIMESTAMP).next().is_some(),
            });
        }
        let metadata = &json(value)?["metadata"];
        let owners = metadata["ownerReferences"].as_array().into_iter().flatten();
        Some(Self {
            uid: metadata["uid"].as_str()?.to_owned(),
            owners: owners.filter_map(|owner| owner["uid"].as_str()).map(str::to_owned).collect(),
            terminating: metadata["deletionTimestamp"].is_string(),
        })
    }
}

/// The volume that a `PersistentVolumeClaim` is bound to.
pub fn claimed_volume(value: &[u8]) -> Option<String> {
    let name = match part(value, SPEC) {
        Some(spec) => spec.text(VOLUME_NAME)?.to_owned(),
        None => json(value)?["spec"]["volumeName"].as_str()?.to_owned(),
    };
    (!name.is_empty()).then_some(name)
}

/// A built-in object begins with this. Its envelope, a `runtime.Unknown`, follows.
pub(crate) const PROTOBUF: &[u8] = b"k8s\0";
/// An encrypted value begins with this and `PROVIDER:VERSION:NAME:`.
pub const ENCRYPTED: &[u8] = b"k8s:enc:";

/// Whether the API server has encrypted this value.
pub fn is_encrypted(value: &[u8]) -> bool {
    value.starts_with(ENCRYPTED)
}

/// A message at the top of a built-in object.
fn part(value: &[u8], number: u64) -> Option<Fields<'_>> {
    let envelope = Fields::of(value.strip_prefix(PROTOBUF)?)?;
    Fields::of(envelope.bytes(ENVELOPE_RAW))?.all(number).last()?.message()
}

fn json(value: &[u8]) -> Option<Value> {
    serde_json::from_slice(value).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A value that a real API server has written.
    macro_rules! recorded {
        ($name:literal) => {
            include_bytes!(concat!("../../testdata/kubernetes-1.34/", $name))
        };
    }

    #[test]
    fn protobuf_has_what_kubectl_has_shown() {
        let uid = "994a570a-2100-4fb6-a045-9956f653b316";
        assert_eq!(
            ObjectMetadata::read(recorded!("deployment")),
            Some(ObjectMetadata { uid: uid.into(), ..ObjectMetadata::default() })
        );
        assert_eq!(ObjectMetadata::read(recorded!("replicaset")).unwrap().owners, [uid]);
        assert!(ObjectMetadata::read(recorded!("terminating-namespace")).unwrap().terminating);
        assert_eq!(claimed_volume(recorded!("claim")).unwrap(), "shop");
        assert_eq!(ObjectMetadata::read(&recorded!("deployment")[..100]), None);
    }
}
