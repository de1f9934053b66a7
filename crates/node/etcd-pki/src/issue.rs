//! Creates certificates and signing requests.

use crate::certificate::{self, Certificate};
use crate::key::{Key, der_sequence};
use crate::names::Name;
use etcd_facts::desired::CertificateUsage;
use jiff::Timestamp;
use rcgen::{
    BasicConstraints, CertificateParams, CertificateSigningRequestParams, DistinguishedName, DnType,
    ExtendedKeyUsagePurpose, IsCa, Issuer, KeyIdMethod, KeyUsagePurpose, SanType, SerialNumber, SigningKey,
};
use std::collections::BTreeSet;
use std::time::Duration;
use x509_parser::certification_request::X509CertificationRequest;
use x509_parser::extensions::ParsedExtension;
use x509_parser::prelude::FromDer;

/// The tolerated difference between clocks, in seconds. Certificates are valid from this long before they are issued.
const CLOCK_SKEW: i64 = 3600;
/// The places of fields in the signed part of a certificate of version 3 (RFC 5280, section 4.1).
pub(crate) const ALGORITHM: usize = 2;
const ISSUER: usize = 3;
pub(crate) const VALIDITY: usize = 4;

/// The subject of a certificate.
#[derive(Clone, Debug)]
pub(crate) struct Subject {
    /// The common name; none when empty.
    pub(crate) common_name: String,
    /// The subject alternative names.
    pub(crate) names: BTreeSet<Name>,
    /// What the certificate is valid for.
    pub(crate) usage: CertificateUsage,
}

/// Creates the certificate of a new CA, in PEM format.
pub(crate) fn authority(key: &Key, common_name: &str, now: Timestamp, days: i64) -> Result<String, String> {
    let mut params = CertificateParams::default();
    params.distinguished_name = distinguished_name(common_name);
    set_validity(&mut params, skewed(now), after(now, days));
    params.serial_number = Some(serial()?);
    // No intermediate CAs below it.
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    let made = params.self_signed(key.pair()).map_err(|error| format!("cannot sign the CA certificate: {error}"))?;
    Ok(made.pem())
}

/// Creates a certificate signing request, in PEM format.
pub(crate) fn request(key: &Key, subject: &Subject) -> Result<String, String> {
    let failed = |error: rcgen::Error| format!("cannot create the signing request: {error}");
    subject_params(subject)?.serialize_request(key.pair()).and_then(|request| request.pem()).map_err(failed)
}

/// Signs the request if it is for exactly this subject. The certificate does not outlive its CA.
pub(crate) fn sign(
    request: &str,
    subject: &Subject,
    (key, authority): (&Key, &Certificate),
    now: Timestamp,
    days: i64,
) -> Result<Certificate, String> {
    let asked = CertificateSigningRequestParams::from_pem(request).map_err(|error| match error {
        rcgen::Error::InvalidCertificationRequestSignature => "its signature does not match its key".to_owned(),
        rcgen::Error::CouldNotParseCertificationRequest => "it is not a certificate request in PEM format".to_owned(),
        other => other.to_string(),
    })?;
    let public = check_request(request, subject)?;
    let mut params = subject_params(subject)?;
    set_validity(&mut params, skewed(now).max(authority.not_before), after(now, days).min(authority.not_after));
    params.serial_number = Some(serial()?);
    params.is_ca = IsCa::ExplicitNoCa;
    params.use_authority_key_identifier_extension = true;
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    let rsa = [&rcgen::PKCS_RSA_SHA256, &rcgen::PKCS_RSA_SHA384, &rcgen::PKCS_RSA_SHA512];
    if rsa.contains(&asked.public_key.algorithm()) {
        params.key_usages.push(KeyUsagePurpose::KeyEncipherment);
    }
    params.extended_key_usages = match subject.usage {
        CertificateUsage::Member => vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth],
        CertificateUsage::Client => vec![ExtendedKeyUsagePurpose::ClientAuth],
    };
    let issued = Certificate::from_der(issue(params, &asked.public_key, key, authority)?)?;
    check_issued(&issued, &public, authority)?;
    Ok(issued)
}

/// Returns the certificate in DER, whose issuer is the CA's subject byte for byte, because verifiers compare the bytes.
/// The library cannot write repeated attributes or other string types, so this function inserts the issuer and signs
/// the result.
fn issue(
    mut params: CertificateParams,
    public: &impl rcgen::PublicKeyData,
    key: &Key,
    authority: &Certificate,
) -> Result<Vec<u8>, String> {
    let failed = |error: &dyn std::fmt::Display| format!("cannot sign it: {error}");
    let mut stand_in = CertificateParams::default();
    stand_in.distinguished_name = distinguished_name("issuer");
    match &authority.key_identifier {
        Some(identifier) => stand_in.key_identifier_method = KeyIdMethod::PreSpecified(identifier.clone()),
        None => params.use_authority_key_identifier_extension = false,
    }
    let made = params.signed_by(public, &Issuer::new(stand_in, key.pair())).map_err(|error| failed(&error))?;
    let mut fields = signed_fields(made.der()).map_err(|problem| failed(&problem))?;
    fields[ISSUER].clone_from(&authority.raw_subject);
    sign_fields(&fields, key).map_err(|error| failed(&error))
}

/// The encoded fields in the signed part of a certificate, at least up to [`VALIDITY`].
pub(crate) fn signed_fields(der: &[u8]) -> Result<Vec<Vec<u8>>, String> {
    let fields = elements(der).and_then(|parts| elements(parts.first()?));
    fields.filter(|fields| fields.len() > VALIDITY).ok_or_else(|| "it is damaged".to_owned())
}

/// The certificate with these fields, in DER. Their [`ALGORITHM`] has to be that of the key.
pub(crate) fn sign_fields(fields: &[Vec<u8>], key: &Key) -> Result<Vec<u8>, rcgen::Error> {
    let signed = der_sequence(|signed| signed.next().write_der(&fields.concat()));
    let signature = key.pair().sign(&signed)?;
    Ok(der_sequence(|certificate| {
        certificate.next().write_der(&signed);
        certificate.next().write_der(&fields[ALGORITHM]);
        certificate.next().write_bitvec_bytes(&signature, signature.len() * 8);
    }))
}

/// The encoded elements of a DER sequence.
#[expect(clippy::redundant_closure_for_method_calls, reason = "the method alone is not general over lifetimes")]
fn elements(sequence: &[u8]) -> Option<Vec<Vec<u8>>> {
    yasna::parse_ber(sequence, |reader| reader.collect_sequence_of(|element| element.read_der())).ok()
}

/// Verifies that the request is for exactly the subject that the controller expects. Returns its public key.
pub(crate) fn check_request(request: &str, subject: &Subject) -> Result<Vec<u8>, String> {
    let blocks = crate::pem::blocks(request, |label| label.ends_with("CERTIFICATE REQUEST"))?;
    let block = blocks.first().ok_or("it is not a certificate request in PEM format")?;
    let (_, parsed) = X509CertificationRequest::from_der(&block.contents).map_err(|error| error.to_string())?;
    let info = &parsed.certification_request_info;
    let common_names: Vec<&str> = info.subject.iter_common_name().filter_map(|name| name.as_str().ok()).collect();
    let wanted: Vec<&str> = Some(subject.common_name.as_str()).filter(|name| !name.is_empty()).into_iter().collect();
    if common_names != wanted || info.subject.iter_attributes().count() != wanted.len() {
        return Err(format!("its subject is \"{}\", not CN=\"{}\"", info.subject, subject.common_name));
    }
    let mut names = BTreeSet::new();
    for extension in parsed.requested_extensions().into_iter().flatten() {
        match extension {
            ParsedExtension::SubjectAlternativeName(found) => {
                names.extend(found.general_names.iter().map(crate::names::from_x509));
            }
            ParsedExtension::BasicConstraints(found) if found.ca => return Err("it is for a CA certificate".into()),
            _ => {}
        }
    }
    if names != subject.names {
        let (has, wanted) = (crate::names::strings(&names), crate::names::strings(&subject.names));
        return Err(format!("it is for the names {}, not {}", has.join(", "), wanted.join(", ")));
    }
    Ok(info.subject_pki.raw.to_vec())
}

/// Verifies the issued certificate: the library encodes the key again, and may not support it.
fn check_issued(issued: &Certificate, public: &[u8], authority: &Certificate) -> Result<(), String> {
    if issued.public != public {
        return Err("its key type is not supported; use ECDSA P-256 or P-384, RSA or Ed25519".into());
    }
    if let Some(weakness) = &issued.weakness {
        return Err(format!("it is too weak for current TLS: {weakness}"));
    }
    if !issued.is_signed_by(authority) {
        return Err(format!("the result does not verify against {}", authority.describe()));
    }
    Ok(())
}

fn subject_params(subject: &Subject) -> Result<CertificateParams, String> {
    let mut params = CertificateParams::default();
    params.distinguished_name = distinguished_name(&subject.common_name);
    for name in &subject.names {
        params.subject_alt_names.push(match name {
            Name::Ip(address) => SanType::IpAddress(*address),
            Name::Dns(text) | Name::Other(text) => {
                SanType::DnsName(text.as_str().try_into().map_err(|_| format!("\"{text}\" is not a host name"))?)
            }
        });
    }
    Ok(params)
}

fn distinguished_name(common_name: &str) -> DistinguishedName {
    let mut name = DistinguishedName::new();
    if !common_name.is_empty() {
        name.push(DnType::CommonName, common_name);
    }
    name
}

/// 127 random bits, positive and never zero.
fn serial() -> Result<SerialNumber, String> {
    let mut bytes = [0; 16];
    getrandom::fill(&mut bytes).map_err(|error| format!("cannot get random numbers from the system: {error}"))?;
    bytes[0] = bytes[0] & 0x3f | 0x40;
    Ok(SerialNumber::from_slice(&bytes))
}

/// Slightly earlier than now, for hosts whose clock is behind.
fn skewed(now: Timestamp) -> Timestamp {
    certificate::timestamp(now.as_second() - CLOCK_SKEW)
}

/// The time so many days from now.
pub(crate) fn after(now: Timestamp, days: i64) -> Timestamp {
    certificate::timestamp(now.as_second().saturating_add(days.saturating_mul(86_400)))
}

/// Sets the start and the end of the validity.
fn set_validity(params: &mut CertificateParams, from: Timestamp, until: Timestamp) {
    let since_epoch = |at: Timestamp| Duration::from_secs(u64::try_from(at.as_second()).unwrap_or_default());
    let epoch = rcgen::date_time_ymd(1970, 1, 1);
    params.not_before = epoch + since_epoch(from);
    params.not_after = epoch + since_epoch(until);
}
