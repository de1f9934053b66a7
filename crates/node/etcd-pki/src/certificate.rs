//! Parsed certificates.

use crate::limits::Limits;
use crate::names::{self, Name};
use crate::pem;
use crate::purposes::{Purpose, missing_usages};
use itertools::Itertools;
use jiff::Timestamp;
use sha2::{Digest, Sha256};
use std::collections::BTreeSet;
use x509_parser::certificate::X509Certificate;
use x509_parser::extensions::ParsedExtension;
use x509_parser::oid_registry::{OID_PKCS1_MD5WITHRSAENC, OID_PKCS1_SHA1WITHRSA, OID_SHA1_WITH_RSA};
use x509_parser::prelude::FromDer;
use x509_parser::public_key::PublicKey;

/// A parsed certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Certificate {
    /// The encoded certificate.
    pub(crate) der: Vec<u8>,
    /// The subject as a string.
    pub(crate) subject: String,
    /// The issuer as a string.
    pub(crate) issuer: String,
    /// The encoded subject, which must equal the issuer of certificates that it issued.
    pub(crate) raw_subject: Vec<u8>,
    raw_issuer: Vec<u8>,
    /// The subject's common name; empty if it has none.
    pub(crate) common_name: String,
    /// The subject alternative names.
    pub(crate) names: BTreeSet<Name>,
    /// The start of its validity.
    pub(crate) not_before: Timestamp,
    /// The end of its validity.
    pub(crate) not_after: Timestamp,
    /// The serial number, in hexadecimal.
    pub(crate) serial: String,
    /// The public key (DER SubjectPublicKeyInfo).
    pub(crate) public: Vec<u8>,
    /// What it can issue.
    pub(crate) limits: Limits,
    /// Its subject key identifier, if any.
    pub(crate) key_identifier: Option<Vec<u8>>,
    /// Usages that etcd's servers and peers need and it lacks.
    pub(crate) missing_usages: Vec<Purpose>,
    /// Why current TLS implementations reject it.
    pub(crate) weakness: Option<String>,
}

impl Certificate {
    /// Reads all certificates of a PEM string; at least one.
    pub(crate) fn all_from_pem(text: &str) -> Result<Vec<Self>, String> {
        let blocks = pem::blocks(text, |label| label == "CERTIFICATE")?;
        if blocks.is_empty() {
            return Err("no certificate in PEM format found".into());
        }
        blocks.into_iter().map(|block| Self::from_der(block.contents)).collect()
    }

    /// Reads one certificate.
    pub(crate) fn from_der(der: Vec<u8>) -> Result<Self, String> {
        let damaged = |error: &dyn std::fmt::Display| format!("the certificate is damaged ({error})");
        let (rest, parsed) = X509Certificate::from_der(&der).map_err(|error| damaged(&error))?;
        if !rest.is_empty() {
            return Err(damaged(&format!("{} bytes follow it", rest.len())));
        }
        let common_name = parsed.subject().iter_common_name().next();
        Ok(Self {
            subject: parsed.subject().to_string(),
            issuer: parsed.issuer().to_string(),
            raw_subject: parsed.subject().as_raw().to_vec(),
            raw_issuer: parsed.issuer().as_raw().to_vec(),
            common_name: common_name.and_then(|name| name.as_str().ok()).unwrap_or_default().to_owned(),
            names: alternative_names(&parsed).map_err(|error| damaged(&error))?,
            not_before: timestamp(parsed.validity().not_before.timestamp()),
            not_after: timestamp(parsed.validity().not_after.timestamp()),
            serial: parsed.tbs_certificate.serial.to_str_radix(16),
            public: parsed.public_key().raw.to_vec(),
            limits: Limits::of(&parsed),
            key_identifier: key_identifier(&parsed),
            missing_usages: missing_usages(&parsed),
            weakness: weakness(&parsed),
            der,
        })
    }

    /// The SHA-256 fingerprint, in the format of `openssl x509 -fingerprint -sha256`.
    pub(crate) fn fingerprint(&self) -> String {
        Sha256::digest(&self.der).iter().map(|byte| format!("{byte:02X}")).join(":")
    }

    /// Subject and fingerprint, to distinguish CAs with the same name.
    pub(crate) fn describe(&self) -> String {
        format!("\"{}\" ({})", self.subject, self.fingerprint())
    }

    /// Whether this CA issued the certificate.
    pub(crate) fn is_signed_by(&self, authority: &Self) -> bool {
        if self.raw_issuer != authority.raw_subject {
            return false;
        }
        match (X509Certificate::from_der(&self.der), X509Certificate::from_der(&authority.der)) {
            (Ok((_, own)), Ok((_, authority))) => etcd_http::crypto::has_signed(authority.public_key(), &own),
            _ => false,
        }
    }

    /// Whether the certificate is valid at that time.
    pub(crate) fn is_valid_at(&self, now: Timestamp) -> bool {
        (self.not_before..=self.not_after).contains(&now)
    }

    /// Whole days until it expires; negative if it has expired.
    pub(crate) fn remaining_days(&self, now: Timestamp) -> i64 {
        (self.not_after.as_second() - now.as_second()).div_euclid(86_400)
    }

    /// The facts for results.
    pub(crate) fn facts(&self, now: Timestamp) -> etcd_facts::Certificate {
        etcd_facts::Certificate {
            subject: self.subject.clone(),
            subject_alt_names: names::strings(&self.names),
            not_before: self.not_before.to_string(),
            not_after: self.not_after.to_string(),
            remaining_days: self.remaining_days(now),
            issuer: self.issuer.clone(),
            serial: self.serial.clone(),
            fingerprint_sha256: self.fingerprint(),
        }
    }

    /// The facts for diffs, without random values.
    pub(crate) fn summary(&self) -> String {
        format!(
            "subject: {}\nsubject_alt_names: {}\nissuer: {}\nnot_before: {}\nnot_after: {}\n",
            self.subject,
            names::strings(&self.names).join(", "),
            self.issuer,
            self.not_before,
            self.not_after,
        )
    }
}

/// Whether both lists contain the same certificates, in any order.
pub(crate) fn same_set(some: &[Certificate], others: &[Certificate]) -> bool {
    let within = |some: &[Certificate], others: &[Certificate]| some.iter().all(|one| others.contains(one));
    within(some, others) && within(others, some)
}

/// Converts seconds since 1970, clamped to the supported range.
pub(crate) fn timestamp(second: i64) -> Timestamp {
    let (first, last) = (Timestamp::MIN.as_second(), Timestamp::MAX.as_second());
    Timestamp::from_second(second.clamp(first, last)).unwrap_or(Timestamp::MAX)
}

fn alternative_names(parsed: &X509Certificate<'_>) -> Result<BTreeSet<Name>, String> {
    let found = parsed.subject_alternative_name().map_err(|error| error.to_string())?;
    let names = found.map(|extension| BTreeSet::from_iter(extension.value.general_names.iter().map(names::from_x509)));
    Ok(names.unwrap_or_default())
}

fn key_identifier(parsed: &X509Certificate<'_>) -> Option<Vec<u8>> {
    parsed.extensions().iter().find_map(|extension| match extension.parsed_extension() {
        ParsedExtension::SubjectKeyIdentifier(found) => Some(found.0.to_vec()),
        _ => None,
    })
}

fn weakness(parsed: &X509Certificate<'_>) -> Option<String> {
    let signature = &parsed.signature_algorithm.algorithm;
    if [OID_PKCS1_SHA1WITHRSA, OID_SHA1_WITH_RSA, OID_PKCS1_MD5WITHRSAENC].contains(signature) {
        return Some("it is signed with SHA-1 or MD5".into());
    }
    match parsed.public_key().parsed() {
        Ok(PublicKey::RSA(key)) if key.key_size() < 2048 => Some(format!("its RSA key has {} bits", key.key_size())),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::key::Key;
    use proptest::prelude::*;

    fn sample() -> String {
        crate::issue::authority(&Key::generate().unwrap(), "ca", timestamp(1_900_000_000), 10).unwrap()
    }

    #[test]
    fn a_ca_shows_that_it_was_created_here() {
        assert!(crate::origin::is_signed_here(&Certificate::all_from_pem(&sample()).unwrap()[0]));
    }

    #[test]
    fn all_certificates_of_a_file_are_read() {
        let text = format!("# a comment\n{}{}", sample(), sample());
        let all = Certificate::all_from_pem(&text).unwrap();
        assert_eq!(all.len(), 2);
        assert!(!all[0].is_signed_by(&all[1]), "same name, different key");
        assert!(all[0].is_signed_by(&all[0]));
        assert_eq!(all[0].remaining_days(timestamp(1_900_000_000)), 10);
        assert_eq!(all[0].remaining_days(timestamp(1_900_000_000 + 11 * 86_400)), -1);
    }

    proptest! {
        /// Damaged files are read or rejected, but never cause a panic.
        #[test]
        fn damage_never_panics(at in 0usize..400, value in any::<u8>(), cut in 0usize..400) {
            let certificate = Certificate::all_from_pem(&sample()).unwrap().remove(0);
            let mut der = certificate.der.clone();
            let at = at % der.len();
            der[at] = value;
            if let Ok(damaged) = Certificate::from_der(der.clone()) {
                let _ = damaged.is_signed_by(&certificate);
                let _ = damaged.facts(timestamp(0));
            }
            der.truncate(cut % der.len());
            prop_assert!(Certificate::from_der(der).is_err());
            let _ = Certificate::all_from_pem(&sample()[cut..]);
            let _ = Key::from_pem(&sample().replace("CERTIFICATE", "EC PRIVATE KEY"));
        }
    }
}
