//! Reads a few fields of stored objects. Built-in ones are protobuf in an envelope, custom ones JSON.

use prost::Message;
use serde_json::Value;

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

/// `runtime.Unknown`.
#[derive(Message)]
struct Envelope {
    #[prost(bytes, tag = "2")]
    raw: Vec<u8>,
}

#[derive(Message)]
struct Object {
    #[prost(message, tag = "1")]
    metadata: Option<ObjectMeta>,
}

#[derive(Message)]
struct ObjectMeta {
    #[prost(string, tag = "5")]
    uid: String,
    #[prost(bytes, optional, tag = "9")]
    deletion_timestamp: Option<Vec<u8>>,
    #[prost(message, repeated, tag = "13")]
    owner_references: Vec<OwnerReference>,
    #[prost(message, repeated, tag = "17")]
    managed_fields: Vec<ManagedFields>,
}

#[derive(Message)]
struct ManagedFields {
    #[prost(string, tag = "1")]
    manager: String,
    #[prost(message, tag = "4")]
    time: Option<Time>,
}

#[derive(Message)]
struct Time {
    #[prost(int64, tag = "1")]
    seconds: i64,
}

#[derive(Message)]
struct OwnerReference {
    #[prost(string, tag = "4")]
    uid: String,
}

#[derive(Message)]
struct Claim {
    #[prost(message, tag = "2")]
    spec: Option<ClaimSpec>,
}

#[derive(Message)]
struct ClaimSpec {
    #[prost(string, tag = "3")]
    volume_name: String,
}

impl ObjectMetadata {
    /// `None` if the value is encrypted, or has another format.
    pub fn read(value: &[u8]) -> Option<Self> {
        if let Some(Object { metadata: Some(metadata) }) = protobuf(value) {
            return Some(Self {
                uid: metadata.uid,
                owners: metadata.owner_references.into_iter().map(|owner| owner.uid).collect(),
                terminating: metadata.deletion_timestamp.is_some(),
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

/// The field manager that has changed an object last. Its time has whole seconds, so of several in one second, it is the one listed last.
pub fn last_manager(value: &[u8]) -> Option<String> {
    if let Some(Object { metadata: Some(metadata) }) = protobuf(value) {
        let entries = metadata.managed_fields.into_iter();
        return entries.max_by_key(|entry| entry.time.as_ref().map(|time| time.seconds)).map(|entry| entry.manager);
    }
    let object = json(value)?;
    let last = object["metadata"]["managedFields"].as_array()?.iter().max_by_key(|entry| entry["time"].as_str())?;
    last["manager"].as_str().map(str::to_owned)
}

/// The volume that a `PersistentVolumeClaim` is bound to.
pub fn claimed_volume(value: &[u8]) -> Option<String> {
    let name = match protobuf::<Claim>(value) {
        Some(claim) => claim.spec?.volume_name,
        None => json(value)?["spec"]["volumeName"].as_str()?.to_owned(),
    };
    (!name.is_empty()).then_some(name)
}

/// A built-in object begins with this. Its envelope follows.
pub(crate) const PROTOBUF: &[u8] = b"k8s\0";
/// An encrypted value begins with this and `PROVIDER:VERSION:NAME:`.
pub const ENCRYPTED: &[u8] = b"k8s:enc:";

/// Whether the API server has encrypted this value.
pub fn is_encrypted(value: &[u8]) -> bool {
    value.starts_with(ENCRYPTED)
}

fn protobuf<T: Message + Default>(value: &[u8]) -> Option<T> {
    T::decode(Envelope::decode(value.strip_prefix(PROTOBUF)?).ok()?.raw.as_slice()).ok()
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
