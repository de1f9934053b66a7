//! What each state reports.

use etcd_facts::Certificate;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::PathBuf;

/// The report of one state.
#[derive(Debug, Serialize)]
#[serde(untagged)]
pub enum PkiReport {
    /// The CAs exist.
    Authorities {
        /// Each CA, by its directory.
        authorities: BTreeMap<String, AuthorityReport>,
    },
    /// The host has been compared with the desired certificate.
    Requested {
        /// What the host lacks.
        needed: Vec<MissingFile>,
        /// Why it needs a certificate, as sentences.
        reasons: Vec<String>,
        /// All names and addresses of the desired certificate.
        subject_alt_names: Vec<String>,
        /// The signing request, if one is needed and its key exists.
        csr: Option<String>,
        /// Whether the request is for a new key.
        new_key: bool,
        /// The installed certificate.
        certificate: Option<Certificate>,
        /// The CAs that a new one must not displace.
        trusted: Vec<TrustedCertificates>,
        /// The addresses that the host has added to the names.
        source_addresses: Vec<String>,
    },
    /// The request is signed. Check mode may have no certificate.
    Signed {
        /// The certificate in PEM format.
        certificate: Option<String>,
        /// Its facts.
        issued: Option<Certificate>,
    },
    /// The files are installed.
    Present {
        /// Whether the trusted CAs changed.
        ca_changed: bool,
        /// The installed certificate.
        certificate: Option<Certificate>,
    },
    /// The user's own files are installed.
    Copied {
        /// Whether the trusted CAs changed.
        ca_changed: bool,
        /// The CA file, if it changed.
        needed: Vec<MissingFile>,
        /// The installed certificate.
        certificate: Option<Certificate>,
    },
    /// The rotation is one step further.
    Rotated {},
}

/// A file that a host lacks, or has with another content.
#[derive(Clone, Copy, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum MissingFile {
    /// Its own certificate.
    Certificate,
    /// The certificates of the CAs.
    Authority,
}

/// A CA. One that check mode only predicts has no certificate.
#[derive(Debug, Serialize)]
pub struct AuthorityReport {
    pub(crate) certificate: Option<String>,
    pub(crate) not_after: Option<String>,
    pub(crate) fingerprint_sha256: Option<String>,
    pub(crate) made: bool,
}

/// The CAs that a host trusts, to be trusted in addition to the new one in this directory.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct TrustedCertificates {
    pub(crate) ca_dir: PathBuf,
    pub(crate) certificates: String,
}
