//! Private keys, and the parts of their encoding that the library lacks.

use crate::pem;
use rcgen::{KeyPair, PublicKeyData};
use rustls::pki_types::alg_id::{AlgorithmIdentifier, ECDSA_P256, ECDSA_P384, RSA_ENCRYPTION};

/// The supported keys, for messages about other ones.
const ADVICE: &str =
    "use ECDSA P-256 or P-384, Ed25519, or RSA with 2048 to 4096 bits, in PKCS#8, PKCS#1 or SEC 1 format";

/// A private key. It leaves this type as text only to be written to its file.
pub(crate) struct Key(KeyPair);

impl Key {
    /// Creates an ECDSA P-256 key.
    pub(crate) fn generate() -> Result<Self, String> {
        KeyPair::generate().map(Self).map_err(|error| format!("cannot create a private key: {error}"))
    }

    /// Reads the first private key of a PEM string.
    pub(crate) fn from_pem(text: &str) -> Result<Self, String> {
        if pem::is_encrypted(text) {
            return Err("the private key is encrypted; decrypt it: openssl pkey -in FILE -out FILE.plain".into());
        }
        if pem::is_vaulted(text) {
            return Err("the private key is encrypted with ansible-vault".into());
        }
        let blocks = pem::blocks(text, |label| label == "PRIVATE KEY" || label.ends_with(" PRIVATE KEY"))?;
        let block = blocks.first().ok_or("no private key in PEM format found")?;
        let pkcs8 = match block.label.as_str() {
            "PRIVATE KEY" => block.contents.clone(),
            "RSA PRIVATE KEY" => wrap(RSA_ENCRYPTION, &block.contents),
            "EC PRIVATE KEY" => return Self::from_sec1(&block.contents),
            other => return Err(format!("the private key has the unsupported format \"{other}\"; {ADVICE}")),
        };
        Self::from_pkcs8(pkcs8)
    }

    /// Reads a key only if it has the type and the exact text that [`Self::generate`] and [`Self::to_pem`] give it.
    pub(crate) fn from_generated(text: &str) -> Option<Self> {
        let key = Self::from_pem(text).ok()?;
        (key.0.algorithm() == &rcgen::PKCS_ECDSA_P256_SHA256 && key.to_pem() == text).then_some(key)
    }

    fn from_pkcs8(pkcs8: Vec<u8>) -> Result<Self, String> {
        // The library's own message is always the same.
        KeyPair::try_from(pkcs8).map(Self).map_err(|_| format!("the private key is damaged or not supported; {ADVICE}"))
    }

    /// The curve is inside the SEC 1 structure; trying both is simpler than parsing it.
    fn from_sec1(sec1: &[u8]) -> Result<Self, String> {
        Self::from_pkcs8(wrap(ECDSA_P256, sec1)).or_else(|_| Self::from_pkcs8(wrap(ECDSA_P384, sec1)))
    }

    /// The public key, as in certificates (DER SubjectPublicKeyInfo).
    pub(crate) fn public(&self) -> Vec<u8> {
        self.0.subject_public_key_info()
    }

    /// The public part of a key that only etcd signs with, which may also be on the curve P-521, or an RSA key of another size.
    pub(crate) fn public_from_pem(text: &str) -> Result<Vec<u8>, String> {
        Self::from_pem(text)
            .map(|key| key.public())
            .or_else(|problem| etcd_http::crypto::public_key(text).ok_or(problem))
    }

    /// The private key in PEM format. Only for writing it to its file.
    pub(crate) fn to_pem(&self) -> String {
        self.0.serialize_pem()
    }

    /// The key pair, for signing.
    pub(crate) fn pair(&self) -> &KeyPair {
        &self.0
    }
}

impl std::fmt::Debug for Key {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("Key(hidden)")
    }
}

/// Converts a PKCS#1 or SEC 1 key to PKCS#8: `SEQUENCE { INTEGER 0, algorithm, OCTET STRING key }`.
fn wrap(algorithm: AlgorithmIdentifier, key: &[u8]) -> Vec<u8> {
    der_sequence(|info| {
        info.next().write_u8(0);
        info.next().write_sequence(|identifier| identifier.next().write_der(&algorithm));
        info.next().write_bytes(key);
    })
}

/// A DER sequence with the elements that a function writes.
pub(crate) fn der_sequence(write: impl FnOnce(&mut yasna::DERWriterSeq<'_>)) -> Vec<u8> {
    yasna::construct_der(|writer| writer.write_sequence(write))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_is_the_same_after_writing_and_reading() {
        let key = Key::generate().unwrap();
        assert_eq!(Key::from_pem(&key.to_pem()).unwrap().public(), key.public());
        assert_eq!(format!("{key:?}"), "Key(hidden)");
    }

    #[test]
    fn unusable_keys_are_explained() {
        let problem = |text: &str| Key::from_pem(text).unwrap_err();
        assert_eq!(problem(""), "no private key in PEM format found");
        assert!(problem("-----BEGIN ENCRYPTED PRIVATE KEY-----\n").starts_with("the private key is encrypted"));
        assert!(problem("-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n").contains("damaged"));
        assert!(problem("-----BEGIN PRIVATE KEY-----\n!\n-----END PRIVATE KEY-----\n").contains("malformed"));
        assert!(problem("-----BEGIN PRIVATE KEY-----\nAAAA\n").contains("malformed"));
    }
}
