//! Go accepts RSA keys of 1024 to 8192 bits. ring verifies none below 2048, and signs only with 2048, 3072 and 4096.

use super::Algorithm;
use rsa::pkcs1::{DecodeRsaPrivateKey, DecodeRsaPublicKey};
use rsa::pkcs8::{DecodePrivateKey, EncodePublicKey};
use rsa::{PrivateKey, PublicKey};
use rustls::pki_types::{
    AlgorithmIdentifier, InvalidSignature, PrivateKeyDer, SignatureVerificationAlgorithm, SubjectPublicKeyInfoDer,
    alg_id,
};
use rustls::sign::{Signer, SigningKey};
use rustls::{Error, SignatureAlgorithm, SignatureScheme};
use sha2::{Sha256, Sha384, Sha512};
use std::sync::Arc;
use x509_parser::certificate::X509Certificate;

/// Checks a message against its signature.
type Verify = fn(&PublicKey, &[u8], &[u8]) -> rsa::Result<()>;

const VERIFIERS: [(AlgorithmIdentifier, Verify); 6] = [
    (alg_id::RSA_PKCS1_SHA256, PublicKey::pkcs1v15_verify::<Sha256>),
    (alg_id::RSA_PKCS1_SHA384, PublicKey::pkcs1v15_verify::<Sha384>),
    (alg_id::RSA_PKCS1_SHA512, PublicKey::pkcs1v15_verify::<Sha512>),
    (alg_id::RSA_PSS_SHA256, PublicKey::pss_verify::<Sha256>),
    (alg_id::RSA_PSS_SHA384, PublicKey::pss_verify::<Sha384>),
    (alg_id::RSA_PSS_SHA512, PublicKey::pss_verify::<Sha512>),
];

/// Go offers it in TLS 1.2 and 1.3, and it fits into the shortest key.
const SCHEME: SignatureScheme = SignatureScheme::RSA_PSS_SHA256;

/// The length of a signature of the shortest key that ring verifies, in bytes.
const SHORTEST_OF_RING: usize = 2048 / 8;

/// Extends an algorithm of ring, if it is one for RSA. rustls tries only the first algorithm that fits a signature.
pub(super) fn with_short_keys(of_ring: Algorithm) -> Algorithm {
    match VERIFIERS.into_iter().find(|(id, _)| *id == of_ring.signature_alg_id()) {
        Some((_, verify)) => Box::leak(Box::new(Rsa { of_ring, verify })),
        None => of_ring,
    }
}

/// Whether the certificate has a valid signature of this short key.
pub(super) fn has_signed(key: &[u8], certificate: &X509Certificate<'_>) -> bool {
    let (message, signature) = (certificate.tbs_certificate.as_ref(), &certificate.signature_value.data);
    VERIFIERS.into_iter().any(|(_, verify)| is_of_short_key(verify, key, message, signature))
}

fn is_of_short_key(verify: Verify, key: &[u8], message: &[u8], signature: &[u8]) -> bool {
    signature.len() < SHORTEST_OF_RING
        && PublicKey::from_pkcs1_der(key).is_ok_and(|key| verify(&key, message, signature).is_ok())
}

#[derive(Debug)]
struct Rsa {
    of_ring: Algorithm,
    verify: Verify,
}

impl SignatureVerificationAlgorithm for Rsa {
    fn verify_signature(&self, key: &[u8], message: &[u8], signature: &[u8]) -> Result<(), InvalidSignature> {
        if is_of_short_key(self.verify, key, message, signature) {
            return Ok(());
        }
        self.of_ring.verify_signature(key, message, signature)
    }

    fn public_key_alg_id(&self) -> AlgorithmIdentifier {
        self.of_ring.public_key_alg_id()
    }

    fn signature_alg_id(&self) -> AlgorithmIdentifier {
        self.of_ring.signature_alg_id()
    }
}

/// `None` unless it is an RSA key of one of these sizes.
pub(super) fn load(der: &PrivateKeyDer<'_>) -> Option<Arc<dyn SigningKey>> {
    let key = match der {
        PrivateKeyDer::Pkcs8(key) => PrivateKey::from_pkcs8_der(key.secret_pkcs8_der()).ok()?,
        PrivateKeyDer::Pkcs1(key) => PrivateKey::from_pkcs1_der(key.secret_pkcs1_der()).ok()?,
        _ => return None,
    };
    Some(Arc::new(RsaKey(key)))
}

#[derive(Clone, Debug)]
struct RsaKey(PrivateKey);

impl SigningKey for RsaKey {
    fn choose_scheme(&self, offered: &[SignatureScheme]) -> Option<Box<dyn Signer>> {
        offered.contains(&SCHEME).then(|| Box::new(self.clone()) as Box<dyn Signer>)
    }

    fn public_key(&self) -> Option<SubjectPublicKeyInfoDer<'_>> {
        Some(self.0.as_public_key().to_public_key_der().ok()?.into_vec().into())
    }

    fn algorithm(&self) -> SignatureAlgorithm {
        SignatureAlgorithm::RSA
    }
}

impl Signer for RsaKey {
    fn sign(&self, message: &[u8]) -> Result<Vec<u8>, Error> {
        self.0.pss_sign::<Sha256>(message).map_err(|error| Error::General(error.to_string()))
    }

    fn scheme(&self) -> SignatureScheme {
        SCHEME
    }
}
