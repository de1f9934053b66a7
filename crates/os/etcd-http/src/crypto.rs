//! ring's cryptography for TLS, with the keys and signatures that only Go accepts.

/// More curves and hashes for ECDSA.
mod curves;
/// More sizes of RSA keys.
mod rsa_sizes;

use rustls::Error;
use rustls::crypto::{CryptoProvider, KeyProvider, WebPkiSupportedAlgorithms, ring};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{PrivateKeyDer, SignatureVerificationAlgorithm};
use rustls::sign::SigningKey;
use std::sync::{Arc, LazyLock};
use x509_parser::certificate::X509Certificate;
use x509_parser::x509::SubjectPublicKeyInfo;

/// ring's provider, with these keys and signatures.
#[must_use]
pub fn provider() -> CryptoProvider {
    CryptoProvider { signature_verification_algorithms: *ALGORITHMS, key_provider: &Keys, ..ring::default_provider() }
}

/// Whether the certificate has a valid signature of this key.
#[must_use]
pub fn has_signed(key: &SubjectPublicKeyInfo<'_>, certificate: &X509Certificate<'_>) -> bool {
    certificate.verify_signature(Some(key)).is_ok()
        || curves::has_signed(&key.subject_public_key.data, certificate)
        || rsa_sizes::has_signed(&key.subject_public_key.data, certificate)
}

/// The public key, as in certificates, of the first private key in a PEM string. `None` if that cannot be loaded.
#[must_use]
pub fn public_key(pem: &str) -> Option<Vec<u8>> {
    let key = Keys.load_private_key(PrivateKeyDer::from_pem_slice(pem.as_bytes()).ok()?).ok()?;
    Some(key.public_key()?.to_vec())
}

/// ring's algorithms, then ours.
static ALGORITHMS: LazyLock<WebPkiSupportedAlgorithms> = LazyLock::new(|| {
    let of_ring = ring::default_provider().signature_verification_algorithms;
    // TLS 1.3 uses the first algorithm of a scheme. In TLS 1.2, a scheme names only the hash.
    let schemes = of_ring.mapping.iter().copied().chain([(curves::P521_SCHEME, &[][..])]);
    let mapping = schemes.map(|(scheme, algorithms)| (scheme, extend(algorithms, curves::algorithms(Some(scheme)))));
    WebPkiSupportedAlgorithms {
        all: extend(of_ring.all, curves::algorithms(None)),
        mapping: Vec::leak(mapping.collect()),
    }
});

type Algorithm = &'static dyn SignatureVerificationAlgorithm;

fn extend(of_ring: &[Algorithm], added: impl Iterator<Item = Algorithm>) -> &'static [Algorithm] {
    Vec::leak(of_ring.iter().copied().map(rsa_sizes::with_short_keys).chain(added).collect())
}

/// Loads a private key with ring if that can.
#[derive(Debug)]
struct Keys;

impl KeyProvider for Keys {
    fn load_private_key(&self, der: PrivateKeyDer<'static>) -> Result<Arc<dyn SigningKey>, Error> {
        ring::sign::any_supported_type(&der)
            .or_else(|error| curves::load(&der).or_else(|| rsa_sizes::load(&der)).ok_or(error))
    }
}
