//! Decides whether a host needs a new certificate, and why. Pure: it compares the observed with the desired state.

use crate::certificate::{Certificate, same_set};
use crate::chain::anchor;
use crate::names::{self, Name};
use crate::purposes::Purpose;
use etcd_facts::desired::CertificateUsage;
use itertools::Itertools;
use jiff::Timestamp;
use std::collections::BTreeSet;

/// The state of a file or a directory.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OnDisk<T> {
    /// It does not exist, or has nothing that counts.
    Absent,
    /// It exists but is unusable, for this reason.
    Unreadable(String),
    /// It exists, with this content.
    Present(T),
}

impl<T> OnDisk<T> {
    /// The content, if the file is usable.
    pub fn present(&self) -> Option<&T> {
        match self {
            Self::Present(value) => Some(value),
            Self::Absent | Self::Unreadable(_) => None,
        }
    }
}

/// What a host has.
#[derive(Clone, Debug)]
pub(crate) struct Observed {
    /// The host's clock.
    pub(crate) now: Timestamp,
    /// The certificate file: the member's certificate, then intermediate ones.
    pub(crate) chain: OnDisk<Vec<Certificate>>,
    /// The public key of the key file.
    pub(crate) public: OnDisk<Vec<u8>>,
    /// The CAs in the CA file.
    pub(crate) trusted: OnDisk<Vec<Certificate>>,
}

impl Observed {
    /// The member's certificate.
    pub(crate) fn leaf(&self) -> Option<&Certificate> {
        self.chain.present()?.first()
    }
}

/// What a host should have.
#[derive(Clone, Debug)]
pub(crate) struct DesiredCertificate {
    /// The subject's common name; none to accept any.
    pub(crate) common_name: Option<String>,
    /// The subject alternative names; none to accept any.
    pub(crate) names: Option<BTreeSet<Name>>,
    /// What the certificate is valid for.
    pub(crate) usage: CertificateUsage,
    /// The CAs to trust, the issuing one first. None if it does not exist yet.
    pub(crate) authorities: Option<Vec<Certificate>>,
    /// Renew a certificate that expires in fewer days than this.
    pub(crate) renew_before_days: i64,
    /// Replace the key in any case.
    pub(crate) new_key: bool,
    /// Replace a valid certificate even if its CA is not in `authorities`.
    pub(crate) replace_foreign: bool,
    /// Trust a CA that does not exist yet in addition to the one in use, before it issues a certificate for this host.
    pub(crate) trust_beside: bool,
    /// Whether to ignore additional addresses in a certificate. The addresses from which a host connects may change.
    pub(crate) keeps_addresses: bool,
}

/// Why a certificate is needed.
#[derive(Clone, Debug, PartialEq, Eq, derive_more::Display)]
pub(crate) enum Reason {
    #[display("there is no certificate")]
    CertificateMissing,
    #[display("the certificate cannot be read: {_0}")]
    CertificateUnreadable(String),
    #[display("there is no private key")]
    KeyMissing,
    #[display("the private key cannot be read: {_0}")]
    KeyUnreadable(String),
    #[display("the private key does not belong to the certificate")]
    KeyMismatch,
    #[display("it expired at {_0}")]
    Expired(Timestamp),
    #[display("it expires within {days} days, at {at}")]
    Expiring { at: Timestamp, days: i64 },
    #[display("it is not valid before {from}, and this host's clock says {now}")]
    NotYetValid { from: Timestamp, now: Timestamp },
    #[display("its common name is \"{has}\", not \"{wanted}\"")]
    CommonName { has: String, wanted: String },
    #[display("its subject alternative names: {}", name_differences(missing, extra))]
    Names { missing: BTreeSet<Name>, extra: BTreeSet<Name> },
    #[display("it lacks the usage {}", _0.iter().join(", "))]
    Usages(Vec<Purpose>),
    #[display("it belongs to a client, but is valid for servers too")]
    ValidForServers,
    #[display("it is too weak for current TLS: {_0}")]
    Weak(String),
    #[display("it was issued by another CA, \"{issuer}\"")]
    Foreign { issuer: String },
    #[display("it was issued by the previous CA, {issuer}")]
    Superseded { issuer: String },
    #[display("a new key was requested")]
    NewKey,
}

fn name_differences(missing: &BTreeSet<Name>, extra: &BTreeSet<Name>) -> String {
    let parts = [("lacks", missing), ("has unwanted", extra)].into_iter().filter(|(_, names)| !names.is_empty());
    parts.map(|(what, names)| format!("{what} {}", names::strings(names).join(", "))).join("; ")
}

/// What the host needs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Decision {
    /// Why a certificate is needed; empty if none is.
    pub(crate) reasons: Vec<Reason>,
    /// Whether to write the CA file.
    pub(crate) authority: bool,
    /// The issuer of a valid certificate that must not be replaced, because its CA is not one of the desired ones.
    pub(crate) refusal: Option<String>,
    /// Whether to keep a valid certificate of the previous CA until this host trusts the new one.
    pub(crate) postponed: bool,
}

/// Compares the observed with the desired state.
pub(crate) fn decide(wanted: &DesiredCertificate, observed: &Observed) -> Decision {
    let authority = match (&wanted.authorities, &observed.trusted) {
        (Some(wanted), OnDisk::Present(trusted)) => !same_set(wanted, trusted),
        _ => true,
    };
    let mut decision = Decision { reasons: key_reasons(wanted, observed), authority, refusal: None, postponed: false };
    match &observed.chain {
        OnDisk::Absent => decision.reasons.insert(0, Reason::CertificateMissing),
        OnDisk::Unreadable(why) => decision.reasons.insert(0, Reason::CertificateUnreadable(why.clone())),
        OnDisk::Present(chain) => {
            if let Some(leaf) = chain.first() {
                decision.reasons.extend(leaf_reasons(wanted, observed.now, leaf));
                issuer_reasons(wanted, observed, chain, leaf, &mut decision);
            }
        }
    }
    decision
}

fn key_reasons(wanted: &DesiredCertificate, observed: &Observed) -> Vec<Reason> {
    let mut reasons = Vec::new();
    let leaf = observed.leaf();
    match &observed.public {
        OnDisk::Absent => reasons.push(Reason::KeyMissing),
        OnDisk::Unreadable(why) => reasons.push(Reason::KeyUnreadable(why.clone())),
        OnDisk::Present(public) if leaf.is_some_and(|leaf| leaf.public != *public) => reasons.push(Reason::KeyMismatch),
        OnDisk::Present(_) => {}
    }
    if wanted.new_key {
        reasons.push(Reason::NewKey);
    }
    reasons
}

fn leaf_reasons(wanted: &DesiredCertificate, now: Timestamp, leaf: &Certificate) -> Vec<Reason> {
    let mut reasons = Vec::new();
    if now > leaf.not_after {
        reasons.push(Reason::Expired(leaf.not_after));
    } else if leaf.remaining_days(now) < wanted.renew_before_days && !expires_with_ca(wanted, leaf) {
        reasons.push(Reason::Expiring { at: leaf.not_after, days: wanted.renew_before_days });
    }
    if now < leaf.not_before {
        reasons.push(Reason::NotYetValid { from: leaf.not_before, now });
    }
    if let Some(name) = wanted.common_name.as_ref().filter(|name| **name != leaf.common_name) {
        reasons.push(Reason::CommonName { has: leaf.common_name.clone(), wanted: name.clone() });
    }
    if let Some(names) = &wanted.names {
        let missing = BTreeSet::from_iter(names.difference(&leaf.names).cloned());
        let extra = BTreeSet::from_iter(leaf.names.difference(names).cloned());
        let counts = |name: &Name| !wanted.keeps_addresses || !matches!(name, Name::Ip(_));
        if !missing.is_empty() || extra.iter().any(counts) {
            reasons.push(Reason::Names { missing, extra });
        }
    }
    let mut missing = leaf.missing_usages.clone();
    if wanted.usage == CertificateUsage::Client {
        reasons.extend((!missing.contains(&Purpose::ServerAuth)).then_some(Reason::ValidForServers));
        missing.retain(|usage| *usage != Purpose::ServerAuth);
    }
    if !missing.is_empty() {
        reasons.push(Reason::Usages(missing));
    }
    reasons.extend(leaf.weakness.clone().map(Reason::Weak));
    reasons
}

/// Whether the certificate expires with its CA, so that a renewal would not extend its validity.
pub(crate) fn expires_with_ca(wanted: &DesiredCertificate, leaf: &Certificate) -> bool {
    let first = wanted.authorities.as_deref().and_then(<[_]>::first);
    first.is_some_and(|authority| leaf.not_after >= authority.not_after)
}

/// Handles a certificate that is not from the issuing CA. Other members reject certificates of a new CA until they have
/// restarted with it, so a valid certificate is not replaced before that, unless requested.
fn issuer_reasons(
    wanted: &DesiredCertificate,
    observed: &Observed,
    chain: &[Certificate],
    leaf: &Certificate,
    decision: &mut Decision,
) {
    let works = leaf.is_valid_at(observed.now) && observed.public.present() == Some(&leaf.public);
    let keep = works && !wanted.replace_foreign;
    if keep && wanted.trust_beside && wanted.authorities.is_none() {
        decision.reasons.clear();
        decision.postponed = true;
        return;
    }
    let authorities = wanted.authorities.as_deref().unwrap_or_default();
    let Some(issuer) = anchor(chain, authorities) else {
        if keep {
            decision.refusal = Some(leaf.issuer.clone());
        }
        decision.reasons.push(Reason::Foreign { issuer: leaf.issuer.clone() });
        return;
    };
    // One of the listed CAs issued it. If that is not the first one, the CA is being rotated.
    let first = authorities.first().map(std::slice::from_ref).unwrap_or_default();
    if anchor(chain, first).is_some() {
        return;
    }
    let trusted = observed.trusted.present().map(Vec::as_slice).unwrap_or_default();
    if works && !first.iter().all(|authority| trusted.contains(authority)) {
        // This also postpones other reasons: a new certificate would be from a CA that this host, and others, do not trust yet.
        decision.reasons.clear();
        decision.postponed = true;
    } else {
        decision.reasons.push(Reason::Superseded { issuer: issuer.describe() });
    }
}

#[cfg(test)]
#[path = "decide_tests.rs"]
mod tests;
