//! Tests the reader with damaged copies of a real snapshot.

use crate::{Seal, SnapshotDefect, VerifiedFile, verify};
use etcd_errors::Failure;
use proptest::prelude::*;
use serde_json::{Value, json};
use std::fs;
use std::sync::LazyLock;

/// A snapshot of etcd 3.6 with branch pages and a long value: `etcdctl snapshot save` after `put /directory/N value` for N
/// below 400, and `put /long` with 20,000 bytes.
static SAMPLE: LazyLock<Vec<u8>> = LazyLock::new(|| {
    let bytes = fs::read(concat!(env!("CARGO_MANIFEST_DIR"), "/testdata/etcd-3.6.snapshot")).unwrap();
    assert_eq!(verify_bytes(&bytes, false).unwrap().contents.total_keys, 401);
    bytes
});

fn verify_bytes(bytes: &[u8], without_hash: bool) -> Result<VerifiedFile, Failure> {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("snapshot.db");
    fs::write(&path, bytes).unwrap();
    verify(&path, without_hash)
}

fn flipped(mut bytes: Vec<u8>, bits: &[prop::sample::Index]) -> Vec<u8> {
    for bit in bits {
        let bit = bit.index(bytes.len() * 8);
        bytes[bit / 8] ^= 1 << (bit % 8);
    }
    bytes
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 1000, ..ProptestConfig::default() })]

    #[test]
    fn one_changed_bit_is_found_anywhere(bit: prop::sample::Index) {
        let failure = verify_bytes(&flipped(SAMPLE.clone(), &[bit]), true).unwrap_err();
        prop_assert!(failure.details.contains_key("trouble"), "{}", failure);
    }

    #[test]
    fn truncation_is_found_anywhere(length: prop::sample::Index) {
        let length = length.index(SAMPLE.len());
        prop_assert!(verify_bytes(&SAMPLE[..length], false).unwrap_err().details.contains_key("trouble"));
    }

    /// Damaged pages with a matching SHA-256 never cause a panic, or a wrong number of keys.
    #[test]
    fn reading_damaged_pages_ends(bits in prop::collection::vec(any::<prop::sample::Index>(), 1..6)) {
        let mut bytes = flipped(SAMPLE[..SAMPLE.len() - 32].to_vec(), &bits);
        let copy = verify_bytes(&bytes, true);
        let mut seal = Seal::default();
        seal.update(&bytes);
        let hex = seal.hex();
        bytes.extend((0..32).map(|at| u8::from_str_radix(&hex[2 * at..2 * at + 2], 16).unwrap()));
        let sealed = verify_bytes(&bytes, false);
        let contents = |found: Result<VerifiedFile, Failure>| found.map(|found| found.contents).map_err(|failure| failure.msg.len() > 20);
        prop_assert_eq!(contents(copy), contents(sealed));
    }
}

fn trouble(bytes: &[u8]) -> (Value, String) {
    let failure = verify_bytes(bytes, false).unwrap_err();
    let msg = failure.msg.split_once("snapshot.db ").unwrap().1.to_owned();
    (failure.details["trouble"].clone(), msg)
}

#[test]
fn every_problem_is_reported() {
    let sample = SAMPLE.as_slice();
    let body = &sample[..sample.len() - 32];
    let next = "; do not restore from it, use another one";
    let short = format!("is truncated: 5000 of {} bytes exist{next}", sample.len());
    assert_eq!(trouble(&sample[..5000]), (json!(SnapshotDefect::Truncated), short));
    let copy = "is a copy of a member's database (member/snap/db), or a snapshot without its end: it has no SHA-256 to check \
                its content; use a snapshot instead, or accept the file without a check";
    assert_eq!(trouble(body), (json!(SnapshotDefect::WithoutHash), copy.to_owned()));
    let (foreign, short) = (b"-----BEGIN CERTIFICATE-----\n".repeat(50), b"PK");
    let empty = "is not a snapshot of etcd: it is empty, as after a full disk; use another one";
    assert_eq!(trouble(&[]), (json!(SnapshotDefect::NoSnapshot), empty.to_owned()));
    for bytes in [&foreign[..], &short[..]] {
        let (trouble, msg) = trouble(bytes);
        let wanted = "is not a snapshot of etcd: it does not start with a bbolt database; if it is packed or encrypted, unpack it \
                      first; otherwise use another one";
        assert_eq!((trouble, msg), (json!(SnapshotDefect::NoSnapshot), wanted.to_owned()));
    }
    let (long, mut damaged) = ([sample, b"x"].concat(), sample.to_vec());
    assert_eq!(trouble(&long).1, format!("is damaged: 33 bytes follow its database, instead of a SHA-256 of 32{next}"));
    damaged[sample.len() / 2] ^= 1;
    let wanted = format!("is damaged: its content does not match the SHA-256 at its end{next}");
    assert_eq!(trouble(&damaged), (json!(SnapshotDefect::WrongHash), wanted));
    for page in [0, 4096] {
        damaged[page + 40] ^= 1;
    }
    assert_eq!(trouble(&damaged).1, format!("is damaged: both meta pages are damaged{next}"));
}
