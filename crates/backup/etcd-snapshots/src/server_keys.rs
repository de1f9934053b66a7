//! The keys that an API server of Kubernetes needs for the objects in a snapshot.
//!
//! Any snapshot shows the names of the keys for encryption, and the cluster's CA. A backup beside an API server first writes the
//! fingerprints of that server's keys into the cluster, so that its snapshot has those too.

use etcd_client::Client;
use etcd_cluster::claim::BACKUPS;
use etcd_cluster::client::MemberClient;
use etcd_database::StoredKeys as Stored;
use etcd_database::kubernetes::{ENCRYPTED, fingerprints};
use etcd_errors::Failure;
use etcd_facts::kubernetes::Keys;
use std::path::Path;

/// The key with the fingerprints, below [`BACKUPS`].
const RECORD: &str = "kubernetes";
/// The ends of the keys of the object with the CA, and of one that each Kubernetes has.
const AUTHORITY: &[u8] = b"/configmaps/kube-system/kube-root-ca.crt";
const NAMESPACE: &[u8] = b"/namespaces/kube-system";

/// Writes the fingerprints of an API server into the cluster, unless they are there.
///
/// # Errors
///
/// When the cluster does not answer.
pub async fn record(client: &MemberClient, server: &Keys) -> Result<(), Failure> {
    let (key, value) = (format!("{BACKUPS}{RECORD}"), serde_json::json!(server).to_string());
    let what = "record the keys of Kubernetes";
    let present = client.call(what, async |mut etcd: Client| etcd.get(key.as_str(), None).await).await?;
    if present.kvs().first().is_none_or(|present| present.value() != value.as_bytes()) {
        client.call(what, async |mut etcd: Client| etcd.put(key.as_str(), value.as_str(), None).await).await?;
    }
    Ok(())
}

/// Reads what a snapshot says about its origin, in one pass: the keys of backups, and those for [`needed`].
pub(crate) fn read(path: &Path) -> Result<Stored, Failure> {
    etcd_database::read_file(path, |file| etcd_database::read_parts(file, relevant))
}

fn relevant<'a>(key: &[u8], value: &'a [u8]) -> Option<&'a [u8]> {
    if value.starts_with(ENCRYPTED) {
        let (end, _) = value.iter().enumerate().filter(|(_, byte)| **byte == b':').nth(4)?;
        return Some(&value[..end]);
    }
    (key.starts_with(BACKUPS.as_bytes()) || key.ends_with(AUTHORITY) || key.ends_with(NAMESPACE)).then_some(value)
}

/// `None` if the snapshot has no Kubernetes. Of the keys for encryption, only those count that an object has.
pub(crate) fn needed(stored: &Stored) -> Option<Keys> {
    let prefix = stored.keys().find_map(|key| key.strip_suffix(NAMESPACE))?;
    let record = stored.get(format!("{BACKUPS}{RECORD}").as_bytes());
    let recorded: Keys = record.and_then(|record| serde_json::from_slice(&record.value).ok()).unwrap_or_default();
    let known = recorded.encryption.unwrap_or_default();
    let names = stored.values().filter_map(|object| name(&object.value));
    let authority = stored.get(&[prefix, AUTHORITY].concat()).and_then(|object| fingerprints::of_pem(&object.value));
    Some(Keys {
        encryption: Some(names.map(|name| (name.clone(), known.get(&name).cloned().unwrap_or_default())).collect()),
        authorities: recorded.authorities.or(authority),
        service_accounts: recorded.service_accounts,
    })
}

/// `PROVIDER:NAME` of an encrypted value.
fn name(value: &[u8]) -> Option<String> {
    let mut parts = str::from_utf8(value.strip_prefix(ENCRYPTED)?).ok()?.split(':');
    Some(fingerprints::name(parts.next()?, parts.next()?, parts.next()?))
}
