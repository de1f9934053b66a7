//! Streams a snapshot from a member.

use crate::client::MemberClient;
use crate::errors::{etcd_failure, status_of};
use etcd_client::Client;
use etcd_database::{SEAL_LENGTH, Seal};
use etcd_errors::{Failure, Fault, refused};
use std::time::Duration;
use tokio::time::Instant;
use tonic::Status;

/// The destination of a snapshot.
pub trait Sink {
    /// Announces the size in bytes, before the first write.
    ///
    /// # Errors
    ///
    /// Fails if there is not enough space.
    fn expect(&mut self, size: u64) -> Result<(), Failure>;

    /// Writes the next bytes.
    ///
    /// # Errors
    ///
    /// Fails if they cannot be written.
    fn write(&mut self, bytes: &[u8]) -> Result<(), Failure>;
}

/// The time limits of a transfer.
#[derive(Clone, Copy, Debug)]
pub struct TransferLimits {
    /// The deadline for the whole transfer.
    pub deadline: Instant,
    /// How long the member may pause.
    pub silence: Duration,
}

/// A complete transfer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Streamed {
    /// The size in bytes: the database and its SHA-256.
    pub size: u64,
    /// The SHA-256 of all these bytes.
    pub sha256: String,
}

/// Streams the database of a member, and verifies the SHA-256 that follows it.
///
/// # Errors
///
/// Fails with the error of the sink, and with kind `auth`, `unreachable` if the member dies during the transfer,
/// `timeout`, or `conflict` if the snapshot is incomplete or does not match its SHA-256.
pub async fn stream(client: &MemberClient, patience: TransferLimits, sink: &mut dyn Sink) -> Result<Streamed, Failure> {
    let what = "take a snapshot";
    let endpoint = client.endpoint();
    let begin = client.with_deadline(patience.deadline);
    // The member may also reject the call in place of the first message.
    let open = async |mut etcd: Client| {
        let mut messages = etcd.snapshot().await?;
        let first = messages.message().await?;
        Ok((messages, first))
    };
    let answer = begin.ask(what, open).await?;
    let refused = |status: Status| etcd_failure(endpoint, what, &with_code(status));
    let (mut messages, first) = answer.map_err(refused)?;
    let total = first.as_ref().map_or(0, |first| first.remaining_bytes() + first.blob().len() as u64);
    let mut receipt = Receipt { total, got: 0, hash: Seal::default(), seal: Vec::new() };
    sink.expect(total + SEAL_LENGTH as u64)?;
    let mut message = first;
    while let Some(part) = message {
        receipt.take(part.blob(), sink).map_err(|failure| failure.unwrap_or_else(|| receipt.cut_short(endpoint)))?;
        // Free the message before the next one is received.
        drop(part);
        let silent_at = Instant::now() + patience.silence;
        let next = tokio::time::timeout_at(patience.deadline.min(silent_at), messages.message()).await;
        let next = next.map_err(|_| receipt.late(endpoint, patience))?;
        message = next.map_err(|error| {
            let progress = format!("the snapshot was interrupted after {} of {} bytes", receipt.got, receipt.total);
            etcd_failure(endpoint, "continue", &status_of(error)).context(progress)
        })?;
    }
    receipt.check(endpoint)
}

/// etcd 3.4 reports missing permissions for snapshots only in the message, not in the status code.
fn with_code(status: Status) -> Status {
    if status.message().contains("permission denied") { Status::permission_denied(status.message()) } else { status }
}

/// The progress of a transfer.
struct Receipt {
    /// The size of the database in bytes.
    total: u64,
    got: u64,
    hash: Seal,
    seal: Vec<u8>,
}

impl Receipt {
    /// Writes a message to the sink. Returns `Err(None)` if the transfer ends too early, or has too many bytes.
    fn take(&mut self, blob: &[u8], sink: &mut dyn Sink) -> Result<(), Option<Failure>> {
        let rest = usize::try_from(self.total - self.got).unwrap_or(usize::MAX);
        if blob.is_empty() && rest > 0 {
            return Err(None);
        }
        let (body, seal) = blob.split_at(rest.min(blob.len()));
        sink.write(blob).map_err(Some)?;
        self.hash.update(body);
        self.got += body.len() as u64;
        self.seal.extend_from_slice(seal);
        if self.seal.len() > SEAL_LENGTH { Err(None) } else { Ok(()) }
    }

    fn check(mut self, endpoint: &str) -> Result<Streamed, Failure> {
        if self.got < self.total || self.seal.len() != SEAL_LENGTH {
            return Err(self.cut_short(endpoint));
        }
        if !self.hash.fits(&self.seal) {
            return Err(refused!(InvalidSnapshot;
                "the snapshot from {endpoint} does not match its SHA-256: its {} bytes were changed on the way, or \
                 the member has faulty memory; take it again, from another member", self.total));
        }
        self.hash.update(&self.seal);
        Ok(Streamed { size: self.total + SEAL_LENGTH as u64, sha256: self.hash.hex() })
    }

    fn cut_short(&self, endpoint: &str) -> Failure {
        refused!(InvalidSnapshot;
            "{endpoint} ended the snapshot after {} of {} bytes, perhaps because it cannot read its own database: \
             check its log, and take the snapshot from another member", self.got, self.total)
    }

    fn late(&self, endpoint: &str, patience: TransferLimits) -> Failure {
        let progress = format!("{} of {} bytes were received", self.got, self.total);
        let msg = if Instant::now() >= patience.deadline {
            format!("the snapshot from {endpoint} took too long: {progress}; increase the timeout")
        } else {
            let seconds = patience.silence.as_secs();
            format!(
                "{endpoint} has sent nothing for {seconds} s, and {progress}: the process may hang; check that member"
            )
        };
        Failure::new(Fault::Timeout, msg)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use sha2::{Digest, Sha256};

    impl Sink for Vec<u8> {
        fn expect(&mut self, _: u64) -> Result<(), Failure> {
            Ok(())
        }

        fn write(&mut self, bytes: &[u8]) -> Result<(), Failure> {
            self.extend_from_slice(bytes);
            Ok(())
        }
    }

    fn receive(messages: &[&[u8]], total: u64) -> Result<(Streamed, Vec<u8>), Failure> {
        let mut receipt = Receipt { total, got: 0, hash: Seal::default(), seal: Vec::new() };
        let mut sink = Vec::<u8>::new();
        for message in messages {
            receipt.take(message, &mut sink).map_err(|failure| failure.unwrap_or_else(|| receipt.cut_short("a")))?;
        }
        receipt.check("a").map(|streamed| (streamed, sink))
    }

    proptest! {
        /// A snapshot is received completely, however it is split into messages, and every changed or truncated one is rejected.
        #[test]
        fn only_received_bytes_count(
            body in prop::collection::vec(any::<u8>(), 1..300),
            size in 1..100_usize,
            bit: prop::sample::Index,
            end: prop::sample::Index,
        ) {
            let total = body.len() as u64;
            let mut whole = body.clone();
            whole.extend_from_slice(&Sha256::digest(&body));
            let (streamed, bytes) = receive(&whole.chunks(size).collect::<Vec<_>>(), total).unwrap();
            prop_assert_eq!(streamed.size, whole.len() as u64);
            prop_assert_eq!(&bytes, &whole);
            let apart = [&whole[..body.len()], &whole[body.len()..]];
            prop_assert_eq!(receive(&apart, total).unwrap().1, bytes);

            let cut = &whole[..end.index(whole.len())];
            prop_assert!(receive(&cut.chunks(size).collect::<Vec<_>>(), total).is_err());
            let mut changed = whole.clone();
            let bit = bit.index(whole.len() * 8);
            changed[bit / 8] ^= 1 << (bit % 8);
            prop_assert!(receive(&changed.chunks(size).collect::<Vec<_>>(), total).is_err());
            whole.push(0);
            prop_assert!(receive(&whole.chunks(size).collect::<Vec<_>>(), total).is_err());
            prop_assert!(receive(&[&body[..body.len() - 1], &[]], total).is_err());
        }
    }
}
