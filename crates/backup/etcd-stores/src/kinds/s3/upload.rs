//! Streams a snapshot into a bucket while it is packed. A store shows an object only once it is complete.

use super::client::Client;
use crate::content::ObjectContent;
use crate::pack::Digest;
use etcd_errors::{Failure, Fault};
use futures_util::{StreamExt, TryStreamExt, stream};
use object_store::{ObjectStoreExt, PutResult};
use std::io::{self, Write};
use std::sync::atomic::Ordering;
use std::time::Duration;
use tokio::sync::mpsc;

/// S3 takes 10,000 parts, so this is enough for 80 GB.
const PART: usize = 8 << 20;
const AT_ONCE: usize = 3;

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

impl Client {
    /// Stores the content, unless packing it fails. The store checks each part against the SHA-256 in its signed request.
    pub(super) fn upload(&self, name: &str, content: ObjectContent<'_>) -> Result<Digest, Failure> {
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
                return self.call("upload to", self.store.put(&key, first.into())).map(|put| self.stored(&put, digest));
            }
            let mut upload = self.call("upload to", self.store.put_multipart(&key))?;
            let parts = stream::iter([first]).chain(rest).map(|part| upload.put_part(part.into()));
            let sent =
                self.call("upload to", parts.buffer_unordered(AT_ONCE).try_collect::<()>()).and_then(|()| written());
            let completed =
                sent.and_then(|digest| self.call("upload to", upload.complete()).map(|put| self.stored(&put, digest)));
            if completed.is_err() {
                // Otherwise the parts stay in the store, invisibly.
                let _ = self
                    .http
                    .runtime
                    .block_on(async { tokio::time::timeout(Duration::from_secs(5), upload.abort()).await });
            }
            completed
        })
    }

    fn stored(&self, put: &PutResult, digest: Digest) -> Digest {
        self.got_version.store(put.version.as_ref().is_some_and(|id| id != "null"), Ordering::Relaxed);
        digest
    }
}
