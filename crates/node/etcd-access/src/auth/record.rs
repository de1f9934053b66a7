//! The record of the last run, which saves the next one from reading each user and logging in as it.
//!
//! etcd raises its auth revision with every change of a user, password, role or permission. If the cluster, that
//! revision and the options are those of a run that ended in the desired state, nothing has changed since.

use crate::auth::model::{Desired, LoginMethod};
use etcd_cluster::client::MemberClient;
use etcd_errors::Failure;
use etcd_os::files::{recorded, write_atomic};
use hmac::{Hmac, KeyInit, Mac};
use secrecy::ExposeSecret;
use serde::Deserialize;
use serde_json::{Value, json};
use sha2::Sha256;
use std::path::Path;

/// The auth revision of a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct AuthRevision {
    pub(crate) cluster_id: u64,
    pub(crate) revision: u64,
}

#[derive(Debug, Deserialize)]
struct Record {
    /// The digest of the cluster's ID, its auth revision and the options.
    digest: String,
    /// The state that was found, in the format of results.
    auth: Value,
}

/// The cluster's auth revision; none before etcd 3.5, which does not report it.
pub(crate) async fn auth_revision(client: &MemberClient) -> Result<Option<AuthRevision>, Failure> {
    // An error means that this etcd lacks the call. If permissions are missing instead, reading the users fails next,
    // with that error.
    let status = client.auth_status().await?.ok().filter(|status| status.revision > 0);
    Ok(status.and_then(|status| Some(AuthRevision { cluster_id: status.cluster_id()?, revision: status.revision })))
}

/// The state that the last run found, if nothing has changed since.
pub(crate) fn read(path: &Path, revision: AuthRevision, desired: &Desired) -> Option<Value> {
    // If the file is missing or damaged, the run checks all users and replaces it.
    let record: Record = recorded(path)?;
    (Some(record.digest) == digest(revision, desired)).then_some(record.auth)
}

/// Writes the record. Returns a warning if that fails, because only the speed of the next run depends on it.
pub(crate) fn write(path: &Path, revision: AuthRevision, desired: &Desired, auth: &Value) -> Option<String> {
    let record = json!({ "digest": digest(revision, desired)?, "auth": auth });
    let error = write_atomic(path, record.to_string().as_bytes(), None, 0o600).err()?;
    Some(format!("cannot write {}: {error}; the next run checks the password of each user again", path.display()))
}

/// A digest of everything that decides whether there is something to do. Its key is root's password; without one there
/// is no digest. The file alone is therefore no help in guessing the passwords of users. The cluster's ID and revision
/// act as salt.
fn digest(revision: AuthRevision, desired: &Desired) -> Option<String> {
    let key = desired.root_password.as_ref()?.expose_secret().as_bytes();
    let users = desired.users.iter().map(|(name, user)| {
        let login = user.as_ref().map(|user| match &user.login {
            LoginMethod::Keep => json!("keep"),
            LoginMethod::NoPassword => json!("none"),
            LoginMethod::Password(secret) => json!([secret.expose_secret()]),
        });
        json!([name, login, user.as_ref().map(|user| &user.roles)])
    });
    let all = json!([
        // Another release of this module may plan other changes.
        env!("CARGO_PKG_VERSION"),
        [revision.cluster_id, revision.revision],
        users.collect::<Vec<_>>(),
        format!("{:?}", (&desired.admin, &desired.roles, desired.purge, desired.consumers.numbered)),
    ]);
    let mac = Hmac::<Sha256>::new_from_slice(key).ok()?.chain_update(all.to_string());
    Some(base16ct::lower::encode_string(&mac.finalize().into_bytes()))
}
