//! Names and fingerprints of the keys of Kubernetes, which are the same for a key in a file and in a snapshot.

use sha2::{Digest, Sha256};
use std::collections::BTreeSet;

/// A fingerprint for each PEM block, whatever is around it. `None` without any.
#[must_use]
pub fn of_pem(bytes: &[u8]) -> Option<BTreeSet<String>> {
    let blocks = pem::parse_many(bytes).ok().filter(|blocks| !blocks.is_empty())?;
    Some(blocks.iter().map(|block| fingerprint(block.contents())).collect())
}

/// `PROVIDER:NAME`. The versions of a provider cannot read each other's values, so one after the first is a part of it.
#[must_use]
pub fn name(provider: &str, version: &str, key: &str) -> String {
    if version == "v1" { format!("{provider}:{key}") } else { format!("{provider}:{version}:{key}") }
}

/// A digest that is long enough to tell keys apart, and too short to stand in for one.
#[must_use]
pub fn fingerprint(key: &[u8]) -> String {
    base16ct::lower::encode_string(&Sha256::new_with_prefix("quorum.etcd").chain_update(key).finalize()[..6])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_certificate_is_the_same_in_a_file_and_in_an_object() {
        let file = of_pem(b"-----BEGIN CERTIFICATE-----\r\nb25l\r\n-----END CERTIFICATE-----\r\n").unwrap();
        assert_eq!(of_pem(b"k8s\0\xff-----BEGIN CERTIFICATE-----\nb25l\n-----END CERTIFICATE-----\n\x1a"), Some(file));
        assert_eq!(of_pem(b"k8s:enc:"), None);
    }
}
