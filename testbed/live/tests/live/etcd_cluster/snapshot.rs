//! Streaming a snapshot from a member that serves, hangs or is killed.

use etcd_client::{Certificate, Client, ConnectOptions, Identity, TlsOptions};
use etcd_cluster::block_on;
use etcd_cluster::connection::{Connection, Session};
use etcd_cluster::snapshot::{Sink, Streamed, TransferLimits, stream};
use etcd_database::{SEAL_LENGTH, Seal};
use etcd_errors::{ErrorKind, Failure};
use etcd_testbed::{Cluster, Options, Version};
use serde_json::json;
use sha2::{Digest, Sha256};
use std::path::Path;
use std::time::Duration;
use test_case::test_case;

/// Stores the snapshot in memory, and calls `then` before the first write.
struct Memory<'a> {
    expected: u64,
    bytes: Vec<u8>,
    then: &'a dyn Fn(),
}

impl Sink for Memory<'_> {
    fn expect(&mut self, size: u64) -> Result<(), Failure> {
        self.expected = size;
        Ok(())
    }

    fn write(&mut self, bytes: &[u8]) -> Result<(), Failure> {
        if self.bytes.is_empty() {
            (self.then)();
        }
        self.bytes.extend_from_slice(bytes);
        Ok(())
    }
}

fn memory(then: &dyn Fn()) -> Memory<'_> {
    Memory { expected: 0, bytes: Vec::new(), then }
}

/// A member with more data than fits into the transport buffers, and a session for it.
fn large(tls: bool) -> (Cluster, Session) {
    let cluster = Cluster::start(Version::Debian, 1, Options { tls, ..Options::default() });
    let mut connection = json!({ "endpoints": cluster.endpoints(), "timeout": 60, "dial_timeout": 5 });
    if tls {
        connection["ca_cert"] = json!(cluster.pki().ca_cert());
        connection["client_cert"] = json!(cluster.pki().client().cert);
        connection["client_key"] = json!(cluster.pki().client().key);
    }
    let connection: Connection = serde_json::from_value(connection).unwrap();
    block_on(async {
        let options = tls.then(|| {
            let read = |path: &Path| std::fs::read(path).unwrap();
            let pki = cluster.pki();
            let identity = Identity::from_pem(read(&pki.client().cert), read(&pki.client().key));
            let authority = Certificate::from_pem(read(&pki.ca_cert()));
            ConnectOptions::new().with_tls(TlsOptions::new().ca_certificate(authority).identity(identity))
        });
        let mut client = Client::connect(cluster.endpoints(), options).await.unwrap();
        for key in 0..40 {
            client.put(format!("/{key}"), vec![key; 1 << 20], None).await.unwrap();
        }
        Ok(())
    })
    .unwrap();
    // Its timeout begins now.
    (cluster, Session::new(&connection).unwrap())
}

fn take(session: &Session, silence: u64, then: &dyn Fn()) -> (Result<Streamed, Failure>, Vec<u8>, u64) {
    let mut sink = memory(then);
    let patience = TransferLimits { deadline: session.deadline(), silence: Duration::from_secs(silence) };
    let result = block_on(async { stream(&session.connect_any().await?, patience, &mut sink).await });
    (result, sink.bytes, sink.expected)
}

#[test_case(false; "plain")]
#[test_case(true; "tls")]
fn a_snapshot_is_complete_or_an_error(tls: bool) {
    let (cluster, session) = large(tls);
    let (streamed, bytes, expected) = take(&session, 30, &|| {});
    let streamed = streamed.unwrap();
    assert_eq!((bytes.len() as u64, expected), (streamed.size, streamed.size));
    let (database, digest) = bytes.split_at(bytes.len() - SEAL_LENGTH);
    assert_eq!(Sha256::digest(database).as_slice(), digest);
    let mut whole = Seal::default();
    whole.update(&bytes);
    assert_eq!(streamed.sha256, whole.hex());

    let failure = take(&session, 2, &|| cluster.member(0).freeze()).0.unwrap_err();
    assert_eq!(failure.kind, ErrorKind::Timeout);
    let (cause, next) =
        ("has sent nothing for 2 s, and ", "bytes were received: the process may hang; check that member");
    assert!(failure.msg.contains(cause) && failure.msg.ends_with(next), "{failure}");
    cluster.member(0).thaw();
    let failure = take(&session, 30, &|| cluster.member(0).kill()).0.unwrap_err();
    assert_eq!(failure.kind, ErrorKind::Unreachable, "{failure}");
    assert!(failure.msg.starts_with("the snapshot was interrupted after "), "{failure}");
}
