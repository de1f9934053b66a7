//! Verifies the certificate of a server as Go does, and so as etcdctl and most other clients do.
//!
//! rustls alone refuses a server's certificate that has `CA:TRUE`, which `openssl req -x509` sets by default, and one that is trusted
//! without its issuer.

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{WebPkiServerVerifier, verify_server_name};
use rustls::crypto::{WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{CertificateError, DigitallySignedStruct, Error, RootCertStore, SignatureScheme};
use std::sync::Arc;
use x509_parser::certificate::X509Certificate;
use x509_parser::parse_x509_certificate;

/// A verifier that trusts these certificates, and those that they have issued. It always checks name, validity and purpose.
///
/// # Errors
///
/// Fails if none of them can be parsed.
pub fn verifier(roots: &[CertificateDer<'static>]) -> Result<Arc<dyn ServerCertVerifier>, Error> {
    let mut store = RootCertStore::empty();
    store.add_parsable_certificates(roots.iter().cloned());
    let provider = Arc::new(crate::crypto::provider());
    let algorithms = provider.signature_verification_algorithms;
    let strict = WebPkiServerVerifier::builder_with_provider(Arc::new(store), provider).build();
    let strict = strict.map_err(|_| Error::InvalidCertificate(CertificateError::BadEncoding))?;
    Ok(Arc::new(Verifier { trust: Trust::Roots { strict, roots: roots.to_vec() }, algorithms }))
}

/// A verifier that accepts every certificate. Only for requests without a secret, or if the user asks for it.
#[must_use]
pub fn any_server(algorithms: WebPkiSupportedAlgorithms) -> Arc<dyn ServerCertVerifier> {
    Arc::new(Verifier { trust: Trust::AnyServer, algorithms })
}

#[derive(Debug)]
struct Verifier {
    trust: Trust,
    algorithms: WebPkiSupportedAlgorithms,
}

#[derive(Debug)]
enum Trust {
    Roots { strict: Arc<WebPkiServerVerifier>, roots: Vec<CertificateDer<'static>> },
    AnyServer,
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server_name: &ServerName<'_>,
        ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let (strict, roots) = match &self.trust {
            Trust::Roots { strict, roots } => (strict, roots),
            Trust::AnyServer => return Ok(ServerCertVerified::assertion()),
        };
        let strict = strict.verify_server_cert(end_entity, intermediates, server_name, ocsp_response, now);
        let (Err(_), Ok((_, certificate))) = (&strict, parse_x509_certificate(end_entity)) else { return strict };
        if !roots.iter().any(|root| root == end_entity) {
            if !certificate.is_ca() {
                return strict;
            }
            if !roots.iter().any(|root| has_issued(root, &certificate)) {
                return Err(CertificateError::UnknownIssuer.into());
            }
        }
        check_use(&certificate, now)?;
        verify_server_name(&ParsedCertificate::try_from(end_entity)?, server_name)?;
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls12_signature(message, certificate, signature, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature(message, certificate, signature, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

/// Whether the root has signed the certificate itself. A root with name constraints does not count, because nothing here checks them.
fn has_issued(root: &CertificateDer<'_>, certificate: &X509Certificate<'_>) -> bool {
    parse_x509_certificate(root).is_ok_and(|(_, root)| {
        root.is_ca()
            && matches!(root.name_constraints(), Ok(None))
            && root.subject() == certificate.issuer()
            && crate::crypto::has_signed(root.public_key(), certificate)
    })
}

/// Fails unless a server may use the certificate at that time.
fn check_use(certificate: &X509Certificate<'_>, now: UnixTime) -> Result<(), CertificateError> {
    let now = i64::try_from(now.as_secs()).unwrap_or(i64::MAX);
    if now < certificate.validity().not_before.timestamp() {
        return Err(CertificateError::NotValidYet);
    }
    if now > certificate.validity().not_after.timestamp() {
        return Err(CertificateError::Expired);
    }
    match certificate.extended_key_usage().map_err(|_| CertificateError::BadEncoding)? {
        Some(usage) if !usage.value.server_auth && !usage.value.any => Err(CertificateError::InvalidPurpose),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, ExtendedKeyUsagePurpose, IsCa, KeyPair};
    use rcgen::{GeneralSubtree, NameConstraints, date_time_ymd};
    use std::time::Duration;
    use test_case::test_case;

    const NAME: &str = "store.example.com";

    fn params(is_ca: bool) -> CertificateParams {
        let mut params = CertificateParams::new([NAME.to_owned()]).unwrap();
        params.is_ca = if is_ca { IsCa::Ca(BasicConstraints::Unconstrained) } else { IsCa::ExplicitNoCa };
        params
    }

    fn self_signed(params: CertificateParams) -> CertifiedIssuer<'static, KeyPair> {
        CertifiedIssuer::self_signed(params, KeyPair::generate().unwrap()).unwrap()
    }

    fn issued(by: &CertifiedIssuer<'_, KeyPair>, is_ca: bool) -> CertificateDer<'static> {
        params(is_ca).signed_by(&KeyPair::generate().unwrap(), by).unwrap().der().clone()
    }

    /// The result in the year 2027.
    fn verify(root: &CertificateDer<'static>, served: &CertificateDer<'_>, name: &str) -> Result<(), String> {
        let now = UnixTime::since_unix_epoch(Duration::from_secs(1_800_000_000));
        let verifier = verifier(std::slice::from_ref(root)).unwrap();
        let verified = verifier.verify_server_cert(served, &[], &name.try_into().unwrap(), &[], now);
        verified.map(drop).map_err(|error| format!("{error:?}"))
    }

    #[test_case(true; "with CA:TRUE")]
    #[test_case(false; "without")]
    fn a_certificate_is_trusted_itself_or_by_its_issuer(is_ca: bool) {
        let (own, ca) = (self_signed(params(is_ca)), self_signed(params(true)));
        let issued = issued(&ca, is_ca);
        for (root, served) in [(own.der(), own.der()), (ca.der(), &issued), (&issued, &issued)] {
            assert_eq!(verify(root, served, NAME), Ok(()));
            assert!(verify(root, served, "other.example.com").unwrap_err().contains("NotValidForName"));
        }
        // All have the same subject.
        for (root, served) in [(ca.der(), own.der()), (own.der(), &issued)] {
            assert!(verify(root, served, NAME).is_err());
        }
    }

    #[test_case(|params| params.not_after = date_time_ymd(2020, 1, 1), "Expired"; "expired")]
    #[test_case(|params| params.not_before = date_time_ymd(2040, 1, 1), "NotValidYet"; "not valid yet")]
    #[test_case(|params| params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth], "InvalidPurpose"; "for clients")]
    fn a_trusted_certificate_is_still_checked(change: fn(&mut CertificateParams), cause: &str) {
        let mut params = params(true);
        change(&mut params);
        let own = self_signed(params);
        assert_eq!(verify(own.der(), own.der(), NAME), Err(format!("InvalidCertificate({cause})")));
    }

    #[test]
    fn the_limits_of_an_issuer_hold() {
        let mut constrained = params(true);
        let permitted_subtrees = vec![GeneralSubtree::DnsName("example.org".into())];
        constrained.name_constraints = Some(NameConstraints { permitted_subtrees, excluded_subtrees: Vec::new() });
        for issuer in [self_signed(constrained), self_signed(params(false))] {
            assert!(verify(issuer.der(), &issued(&issuer, true), NAME).unwrap_err().contains("UnknownIssuer"));
        }
    }

    #[test]
    fn without_a_root_there_is_no_verifier() {
        assert!(verifier(&[]).is_err() && verifier(&[vec![1, 2, 3].into()]).is_err());
    }
}
