//! Cuts content into parts while it is packed, so that an upload needs no disk and little memory.

use crate::content::ObjectContent;
use crate::pack::Digest;
use etcd_errors::{Failure, Fault};
use std::io::{self, Write};
use std::thread::ScopedJoinHandle;
use tokio::sync::mpsc;

/// The size of each part but the last. With the usual limit of 10,000 parts, this is enough for 80 GB.
pub(super) const PART: usize = 8 << 20;

/// The thread that packs the content.
pub(crate) struct Packer<'a> {
    name: &'a str,
    thread: ScopedJoinHandle<'a, io::Result<Digest>>,
}

impl Packer<'_> {
    /// Whether the parts were the whole content. It is called after the last one has been received.
    pub(crate) fn finish(self) -> Result<Digest, Failure> {
        let written = self.thread.join().map_err(|_| Failure::new(Fault::Internal, "packing the snapshot failed"))?;
        written.map_err(|error| Failure::io(format_args!("pack {}", self.name), error))
    }
}

/// Gives `send` the parts. The packing ends when it drops their receiver.
pub(crate) fn in_parts<T>(
    name: &str,
    content: ObjectContent<'_>,
    send: impl FnOnce(mpsc::Receiver<Vec<u8>>, Packer<'_>) -> T,
) -> T {
    let (sender, receiver) = mpsc::channel(1);
    std::thread::scope(|scope| {
        let thread = scope.spawn(|| {
            let mut parts = Parts { current: Vec::new(), sender };
            let digest = content.write_to(&mut parts)?;
            parts.send().map(|()| digest)
        });
        send(receiver, Packer { name, thread })
    })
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
