//! Reads all keys at a revision with etcd's Range, and none of our code.

use etcd_client::{Client, ConnectOptions, Error, GetOptions};
use std::collections::BTreeMap;
use std::time::Duration;

/// All keys at one revision.
pub(super) type State = BTreeMap<Vec<u8>, Entry>;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Entry {
    /// The size and the checksum.
    pub(super) value: (usize, u32),
    pub(super) create_revision: i64,
    pub(super) mod_revision: i64,
    pub(super) version: i64,
    pub(super) lease: i64,
}

pub(super) fn digest(value: &[u8]) -> (usize, u32) {
    (value.len(), crc32fast::hash(value))
}

pub(super) fn block_on<T>(future: impl Future<Output = T>) -> T {
    tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap().block_on(future)
}

pub(super) async fn connect(endpoint: &str, timeout: Duration) -> Client {
    Client::connect([endpoint], Some(ConnectOptions::new().with_timeout(timeout))).await.unwrap()
}

/// The cluster's current revision, and the keys at `revision`.
pub(super) async fn read(client: &Client, revision: i64) -> Result<(i64, State), Error> {
    let options = GetOptions::new().with_all_keys().with_revision(revision);
    let response = client.kv_client().max_decoding_message_size(usize::MAX).get("", Some(options)).await?;
    let entries = response.kvs().iter().map(|one| {
        let entry = Entry {
            value: digest(one.value()),
            create_revision: one.create_revision(),
            mod_revision: one.mod_revision(),
            version: one.version(),
            lease: one.lease(),
        };
        (one.key().to_vec(), entry)
    });
    Ok((response.header().unwrap().revision(), entries.collect()))
}
