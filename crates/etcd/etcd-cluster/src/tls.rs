//! The TLS configuration of a session. It accepts the certificates and keys that etcdctl accepts.

use etcd_errors::{Failure, Fault, Setting};
use etcd_facts::clock;
use etcd_http::{crypto, trust};
use rustls::client::Resumption;
use rustls::crypto::CryptoProvider;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{ClientConfig, RootCertStore};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use x509_parser::certificate::X509Certificate;
use x509_parser::parse_x509_certificate;

/// The next step if the members do not accept the client certificate.
fn name_another() -> String {
    format!("name another one with {}", Setting::ClientCertificate)
}

/// The TLS configuration of a session.
#[derive(Clone, Debug)]
pub(crate) struct Tls {
    /// Or why the files cannot be used. Endpoints without TLS work all the same.
    pub(crate) config: Result<Arc<ClientConfig>, String>,
    /// Why a member would close the connection after the handshake.
    pub(crate) rejection: String,
    /// Without a CA, no member is trusted.
    pub(crate) has_ca: bool,
}

impl Tls {
    /// Fails if a file is missing, or is not in PEM format.
    pub(crate) fn read(
        ca_cert: Option<&Path>,
        client_cert: Option<&Path>,
        client_key: Option<&Path>,
        skips_verification: bool,
    ) -> Result<Self, Failure> {
        let ca = ca_cert.map(|path| Pem::read(path, "CERTIFICATE", "the CA certificate"));
        let ca = ca.transpose()?;
        let identity = match (client_cert, client_key) {
            (Some(certificate), Some(key)) => Some(Identity {
                certificate: Pem::read(certificate, "CERTIFICATE", "the client certificate")?,
                key: Pem::read(key, "PRIVATE KEY", "the client key")?,
            }),
            (None, None) => None,
            (Some(_), None) => return Err(Failure::invalid_option("client_cert needs client_key: set both")),
            (None, Some(_)) => return Err(Failure::invalid_option("client_key needs client_cert: set both")),
        };
        let rejection = match &identity {
            Some(identity) => identity.rejection(),
            None => format!("it requires a client certificate: set {}", Setting::ClientFiles),
        };
        let config = config(ca.as_ref(), identity.as_ref(), skips_verification).map(Arc::new);
        Ok(Self { config, rejection, has_ca: ca.is_some() })
    }
}

fn config(ca: Option<&Pem>, identity: Option<&Identity>, skips_verification: bool) -> Result<ClientConfig, String> {
    let provider = Arc::new(crypto::provider());
    let builder = ClientConfig::builder_with_provider(provider.clone()).with_safe_default_protocol_versions();
    let builder = builder.map_err(|error| error.to_string())?;
    let builder = match ca {
        _ if skips_verification => builder
            .dangerous()
            .with_custom_certificate_verifier(trust::any_server(provider.signature_verification_algorithms)),
        Some(ca) => {
            let verifier = trust::verifier(&ca.certificates()).map_err(|_| ca.damaged())?;
            builder.dangerous().with_custom_certificate_verifier(verifier)
        }
        None => builder.with_root_certificates(RootCertStore::empty()),
    };
    let mut config = match identity {
        Some(identity) => builder.with_client_cert_resolver(Arc::new(identity.load(&provider)?)),
        None => builder.with_no_client_auth(),
    };
    config.alpn_protocols.push(b"h2".to_vec());
    // A resumed session would not show that a member has another certificate by now.
    config.resumption = Resumption::disabled();
    Ok(config)
}

/// A file in PEM format.
struct Pem {
    path: PathBuf,
    /// What to call it in messages.
    what: &'static str,
    bytes: Vec<u8>,
}

impl Pem {
    fn read(path: &Path, label: &str, what: &'static str) -> Result<Self, Failure> {
        let shown = path.display();
        let bytes = std::fs::read(path)
            .map_err(|error| Failure::new(Fault::Tls, format!("cannot read {what} {shown}: {error}")))?;
        if !String::from_utf8_lossy(&bytes).contains(&format!("{label}-----")) {
            return Err(Failure::new(Fault::Tls, format!("{what} {shown} contains no PEM block {label}")));
        }
        Ok(Self { path: path.to_owned(), what, bytes })
    }

    /// Like Go, it skips blocks that are damaged.
    fn certificates(&self) -> Vec<CertificateDer<'static>> {
        CertificateDer::pem_slice_iter(&self.bytes).flatten().collect()
    }

    fn damaged(&self) -> String {
        format!("{} {} is damaged", self.what, self.path.display())
    }
}

/// A client certificate and its key.
struct Identity {
    certificate: Pem,
    key: Pem,
}

impl Identity {
    fn load(&self, provider: &CryptoProvider) -> Result<SingleCertAndKey, String> {
        let key = PrivateKeyDer::from_pem_slice(&self.key.bytes).ok();
        let key = key.and_then(|key| provider.key_provider.load_private_key(key).ok()).ok_or_else(|| {
            format!(
                "the client key {} is damaged, encrypted, or none of ECDSA, Ed25519 and RSA with 1024 to 8192 bits: {}",
                self.key.path.display(),
                name_another()
            )
        })?;
        // rustls would compare the keys too, but refuses X.509 version 1, which `openssl x509 -req` writes without extensions.
        let chain = self.certificate.certificates();
        let leaf = leaf(&chain).ok_or_else(|| self.certificate.damaged())?;
        if key.public_key().is_some_and(|public| public.as_ref() != leaf.public_key().raw) {
            return Err("client_key does not belong to client_cert".to_owned());
        }
        Ok(CertifiedKey::new(chain.clone(), key).into())
    }

    /// etcd's alert does not say more than that it rejects the certificate, and often does not arrive.
    fn rejection(&self) -> String {
        let chain = self.certificate.certificates();
        let cause = leaf(&chain).map_or_else(|| "is damaged".to_owned(), |leaf| defect(&leaf));
        format!("it rejects the client certificate {}, which {cause}", self.certificate.path.display())
    }
}

fn leaf<'a>(chain: &'a [CertificateDer<'_>]) -> Option<X509Certificate<'a>> {
    Some(parse_x509_certificate(chain.first()?).ok()?.1)
}

/// Why a server rejects this client certificate, with the next step.
fn defect(certificate: &X509Certificate<'_>) -> String {
    let (now, validity) = (clock::now().as_second(), certificate.validity());
    if now > validity.not_after.timestamp() {
        "has expired: renew it".to_owned()
    } else if now < validity.not_before.timestamp() {
        "is not valid yet: check the clock of this host".to_owned()
    } else if !is_for_clients(certificate) {
        format!("lacks the usage clientAuth: {}", name_another())
    } else {
        format!(
            "is valid: the member does not trust its issuer \"{}\", or does not allow this certificate; {}",
            certificate.issuer(),
            name_another()
        )
    }
}

/// Without the extension, a certificate has all usages.
fn is_for_clients(certificate: &X509Certificate<'_>) -> bool {
    certificate.extended_key_usage().ok().flatten().is_none_or(|usage| usage.value.any || usage.value.client_auth)
}
