//! Reads, writes and deletes through a client of `object_store`. A kind overrides what its service needs otherwise.

use super::HttpCalls;
use super::parts::{PART, in_parts};
use crate::content::ObjectContent;
use crate::pack::Digest;
use etcd_errors::Failure;
use futures_util::{StreamExt, TryFutureExt, TryStreamExt, stream};
use object_store::path::Path as Key;
use object_store::{BackoffConfig, GetResult, ObjectStore, ObjectStoreExt, PutResult, RetryConfig};
use std::io::Read;
use std::time::Duration;

/// What is left to `object_store`: downloads that break off, and errors in the body of a response. Our transport repeats the rest.
pub(crate) const RETRY: RetryConfig = RetryConfig {
    backoff: BackoffConfig { init_backoff: Duration::from_millis(100), max_backoff: Duration::from_secs(1), base: 2. },
    max_retries: 10,
    retry_timeout: Duration::MAX,
};

const AT_ONCE: usize = 3;

/// A prefix in a service that `object_store` knows. Its client is built with [`RETRY`], and the transport of [`Self::http`].
pub(crate) trait ObjectClient {
    fn store(&self) -> &dyn ObjectStore;

    fn http(&self) -> &HttpCalls;

    /// What has gone wrong, and the next step. The error itself may have secrets and signed requests.
    fn cause(&self, error: &object_store::Error) -> String;

    /// The key of the object with this name.
    fn key(&self, name: &str) -> Key {
        Key::from(format!("{}/{name}", self.http().place.bucket_and_prefix().1))
    }

    /// Waits for a call. `what` is followed by the address in its failure.
    fn call<T>(&self, what: &str, call: impl Future<Output = object_store::Result<T>>) -> Result<T, Failure> {
        self.http().wait(what, call.map_err(|error| self.cause(&error)))
    }

    /// The content of an object, as it arrives.
    fn download(&self, object: GetResult) -> Box<dyn Read + '_> {
        Box::new(self.http().download(object.into_stream().map_ok(Vec::from).map_err(|error| self.cause(&error))))
    }

    /// Stores the content while it is packed, unless that fails. A service shows an object only once it is complete.
    fn upload(&self, name: &str, content: ObjectContent<'_>) -> Result<(Digest, PutResult), Failure> {
        in_parts(name, content, |mut receiver, packer| {
            let (key, first) = (self.key(name), receiver.blocking_recv().unwrap_or_default());
            let rest = stream::poll_fn(move |context| receiver.poll_recv(context));
            if first.len() < PART {
                let digest = packer.finish()?;
                return self.call("upload to", self.store().put(&key, first.into())).map(|put| (digest, put));
            }
            let mut upload = self.call("upload to", self.store().put_multipart(&key))?;
            let parts = stream::iter([first]).chain(rest).map(|part| upload.put_part(part.into()));
            let sent = self
                .call("upload to", parts.buffer_unordered(AT_ONCE).try_collect::<()>())
                .and_then(|()| packer.finish());
            let completed = sent.and_then(|digest| self.call("upload to", upload.complete()).map(|put| (digest, put)));
            if completed.is_err() {
                // Otherwise the parts stay in the store, invisibly.
                let _ = self
                    .http()
                    .runtime
                    .block_on(async { tokio::time::timeout(Duration::from_secs(5), upload.abort()).await });
            }
            completed
        })
    }

    async fn delete_one(&self, key: Key) -> object_store::Result<()> {
        self.store().delete(&key).await
    }

    /// Deletes objects. One that is missing is no failure.
    fn delete_all(&self, names: &[String]) -> Result<(), Failure> {
        let delete = async |name: &String| match self.delete_one(self.key(name)).await {
            Err(object_store::Error::NotFound { .. }) => Ok(()),
            deleted => deleted,
        };
        self.call("delete old copies in", stream::iter(names).map(delete).buffer_unordered(8).try_collect())
    }
}

/// An error of a request that we have made ourselves.
pub(crate) fn generic(error: impl Into<Box<dyn std::error::Error + Send + Sync>>) -> object_store::Error {
    object_store::Error::Generic { store: "store", source: error.into() }
}
