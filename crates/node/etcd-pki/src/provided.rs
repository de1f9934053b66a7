//! The user's own certificate, key and CAs: whether etcd and its clients would accept them.

use crate::certificate::Certificate;
use crate::chain::anchor;
use crate::key::Key;
use crate::names::{self, Name};
use crate::pem;
use crate::purposes::Purpose;
use etcd_facts::clock;
use itertools::Itertools;
use jiff::Timestamp;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// The user's files.
#[derive(Clone, Debug)]
pub struct Sources {
    /// The certificate, followed by intermediate ones.
    pub certificate: PathBuf,
    /// Its private key.
    pub key: PathBuf,
    /// The CAs to trust.
    pub ca: PathBuf,
}

/// Checks files on the controller for a member with these names. Returns the certificates and the CAs in PEM format.
///
/// # Errors
///
/// All problems. A key that is encrypted with ansible-vault is checked only when it is copied.
pub fn public_parts(sources: &Sources, names: &[String], server_only: bool) -> Result<(String, String), String> {
    let (certificate, ca, key) = (read(&sources.certificate)?, read(&sources.ca)?, read(&sources.key)?);
    let provided = Provided::parse(&certificate, &ca, Some(key.as_str()).filter(|key| !pem::is_vaulted(key)));
    provided
        .and_then(|provided| provided.check(&names::parse(names)?, clock::now(), server_only))
        .map_err(|problem| format!("{}: {problem}", sources.certificate.display()))?;
    Ok((pem::certificates_only(&certificate), pem::certificates_only(&ca)))
}

pub(crate) fn read(path: &Path) -> Result<String, String> {
    let bytes = std::fs::read(path).map_err(|error| format!("cannot read {}: {error}", path.display()))?;
    Ok(pem::text(&bytes))
}

/// The parsed files.
pub(crate) struct Provided {
    pub(crate) chain: Vec<Certificate>,
    pub(crate) authorities: Vec<Certificate>,
    /// The public part of the key.
    key: Option<Vec<u8>>,
}

impl Provided {
    pub(crate) fn parse(certificate: &str, ca: &str, key: Option<&str>) -> Result<Self, String> {
        Ok(Self {
            chain: Certificate::all_from_pem(certificate)?,
            authorities: Certificate::all_from_pem(ca).map_err(|problem| format!("the CA file: {problem}"))?,
            key: key.map(Key::public_from_pem).transpose().map_err(|problem| format!("the key file: {problem}"))?,
        })
    }

    /// Fails with all problems.
    pub(crate) fn check(&self, needed: &BTreeSet<Name>, now: Timestamp, server_only: bool) -> Result<(), String> {
        let Some(leaf) = self.chain.first() else { return Ok(()) };
        let mut problems = Vec::new();
        let issuer = anchor(&self.chain, &self.authorities);
        if issuer.is_none() {
            problems.push(format!("no CA in the CA file has issued it (\"{}\" has): add that CA there, or append intermediate certificates to it", leaf.issuer));
        }
        if self.key.as_ref().is_some_and(|key| *key != leaf.public) {
            problems.push("the key file has the key of another certificate".into());
        }
        let missing: Vec<&Name> =
            needed.iter().filter(|name| !leaf.names.iter().any(|own| covers(own, name))).collect();
        if !missing.is_empty() {
            let (missing, has) = (names::strings(missing).join(", "), names::strings(&leaf.names).join(", "));
            problems
                .push(format!("it lacks the subject alternative name {missing} of the member's URL, and has [{has}]"));
        }
        let is_needed = |usage: &&Purpose| !(server_only && **usage == Purpose::ClientAuth);
        let missing = leaf.missing_usages.iter().filter(is_needed).join(" and ");
        if !missing.is_empty() {
            problems.push(format!("it lacks the usage {missing}, and a member is both server and client"));
        }
        problems.extend(leaf.weakness.iter().map(|why| format!("it is too weak for current TLS: {why}; have one issued with SHA-256, for a key with ECDSA or at least 2048 bits of RSA")));
        for one in self.chain.iter().chain(issuer).filter(|one| !one.is_valid_at(now)) {
            problems.push(format!("\"{}\" is valid only from {} to {}", one.subject, one.not_before, one.not_after));
        }
        if problems.is_empty() { Ok(()) } else { Err(problems.join("; ")) }
    }
}

/// Whether a name in a certificate, which may have a wildcard for one label, stands for this one.
fn covers(own: &Name, wanted: &Name) -> bool {
    let (Name::Dns(pattern), Name::Dns(name)) = (own, wanted) else { return own == wanted };
    pattern == name
        || pattern.strip_prefix("*.").is_some_and(|domain| name.split_once('.').is_some_and(|(_, rest)| rest == domain))
}
