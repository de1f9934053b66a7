//! Reads, writes and deletes through a client of `object_store`. A kind overrides what its service needs otherwise.

use super::HttpCalls;
use crate::content::ObjectContent;
use crate::pack::Digest;
use etcd_errors::{Failure, Fault};
use futures_util::{StreamExt, TryFutureExt, TryStreamExt, stream};
use object_store::path::Path as Key;
use object_store::{BackoffConfig, GetResult, ObjectStore, ObjectStoreExt, PutResult, RetryConfig};
use std::io::{self, Read, Write};
use std::time::Duration;
use tokio::sync::mpsc;

/// What is left to `object_store`: downloads that break off, and errors in the body of a response. Our transport repeats the rest.
pub(crate) const RETRY: RetryConfig = RetryConfig {
    backoff: BackoffConfig { init_backoff: Duration::from_millis(100), max_backoff: Duration::from_secs(1), base: 2. },
    max_retries: 10,
    retry_timeout: Duration::MAX,
};

/// With the usual limit of 10,000 parts, this is enough for 80 GB.
const PART: usize = 8 << 20;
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
        let (sender, mut receiver) = mpsc::channel(1);
        std::thread::scope(|scope| {
            let writer = scope.spawn(|| {
                let mut parts = Parts { current: Vec::new(), sender };
                let digest = content.write_to(&mut parts)?;
                parts.send().map(|()| digest)
            });
            let written = || {
                let written =
                    writer.join().map_err(|_| Failure::new(Fault::Internal, "packing the snapshot failed"))?;
                written.map_err(|error: io::Error| Failure::io(format_args!("pack {name}"), error))
            };
            let (key, first) = (self.key(name), receiver.blocking_recv().unwrap_or_default());
            // When this is dropped, the writer ends.
            let rest = stream::poll_fn(move |context| receiver.poll_recv(context));
            if first.len() < PART {
                let digest = written()?;
                return self.call("upload to", self.store().put(&key, first.into())).map(|put| (digest, put));
            }
            let mut upload = self.call("upload to", self.store().put_multipart(&key))?;
            let parts = stream::iter([first]).chain(rest).map(|part| upload.put_part(part.into()));
            let sent =
                self.call("upload to", parts.buffer_unordered(AT_ONCE).try_collect::<()>()).and_then(|()| written());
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

    /// Deletes objects. One that is missing is no failure.
    fn delete_all(&self, names: &[String]) -> Result<(), Failure> {
        let delete = async |name: &String| match self.store().delete(&self.key(name)).await {
            Err(object_store::Error::NotFound { .. }) => Ok(()),
            deleted => deleted,
        };
        self.call("delete old copies in", stream::iter(names).map(delete).buffer_unordered(8).try_collect())
    }
}

/// Cuts what is written into parts.
struct Parts {
    current: Vec<u8>,
    sender: mpsc::Sender<Vec<u8>>,
}

impl Write for Parts {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.current.len() == PART {
            self.send()?;
            self.current.reserve_exact(PART);
        }
        let count = bytes.len().min(PART - self.current.len());
        self.current.extend_from_slice(&bytes[..count]);
        Ok(count)
    }

    /// All parts but the last must have the same size.
    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Parts {
    fn send(&mut self) -> io::Result<()> {
        self.sender.blocking_send(std::mem::take(&mut self.current)).map_err(|_| io::ErrorKind::BrokenPipe.into())
    }
}
