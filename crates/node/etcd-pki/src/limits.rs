//! What a CA's certificate allows it to issue: basic constraints, usages and name constraints.
//!
//! The rules are those of Go's `crypto/x509`, with which etcd verifies its peers and clients.

use crate::names::{self, Name};
use crate::purposes::{Purpose, missing_extended_usages};
use itertools::Itertools;
use std::net::IpAddr;
use x509_parser::certificate::X509Certificate;
use x509_parser::extensions::{GeneralName, GeneralSubtree, NameConstraints};
use x509_parser::oid_registry::Oid;

/// Extensions below 2.5.29 that Go supports. It rejects certificates with other critical ones.
const HANDLED: &[u64] = &[14, 15, 17, 19, 30, 31, 32, 33, 35, 36, 37, 54];

/// The limits in one CA certificate.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Limits {
    /// Why it cannot issue any certificates.
    pub(crate) forbids: Option<&'static str>,
    /// The maximum number of CAs between it and a member's certificate.
    path_len: Option<u32>,
    /// Usages that members need and its extendedKeyUsage lacks.
    lacking: Vec<Purpose>,
    permitted: Vec<Subtree>,
    excluded: Vec<Subtree>,
    /// Critical extensions that etcd does not support.
    unhandled: Vec<String>,
}

/// A name constraint.
#[derive(Clone, Debug, PartialEq, Eq, derive_more::Display)]
enum Subtree {
    #[display("DNS:{_0}")]
    Dns(String),
    /// Address and mask, of the same length.
    #[display("IP:{}", network(_0, _1))]
    Ip(Vec<u8>, Vec<u8>),
    Other(String),
}

/// A network in CIDR notation.
fn network(base: &[u8], mask: &[u8]) -> String {
    let ones: u32 = mask.iter().map(|byte| byte.leading_ones()).sum();
    format!("{}/{ones}", names::from_x509(&GeneralName::IPAddress(base)))
}

impl Subtree {
    fn of(subtree: &GeneralSubtree<'_>) -> Self {
        match &subtree.base {
            GeneralName::DNSName(domain) => Self::Dns(domain.to_ascii_lowercase()),
            GeneralName::IPAddress(bytes) if bytes.len() == 8 || bytes.len() == 32 => {
                let (base, mask) = bytes.split_at(bytes.len() / 2);
                Self::Ip(base.to_vec(), mask.to_vec())
            }
            other => Self::Other(other.to_string()),
        }
    }

    /// Whether it applies to names of this type.
    fn concerns(&self, name: &Name) -> bool {
        matches!((self, name), (Self::Dns(_), Name::Dns(_)) | (Self::Ip(..), Name::Ip(_)))
    }

    fn covers(&self, name: &Name) -> bool {
        match (self, name) {
            (Self::Dns(domain), Name::Dns(host)) => match domain.strip_prefix('.') {
                Some(parent) => host.strip_suffix(parent).is_some_and(|rest| rest.len() > 1 && rest.ends_with('.')),
                None => {
                    domain.is_empty()
                        || host.strip_suffix(domain.as_str()).is_some_and(|rest| rest.is_empty() || rest.ends_with('.'))
                }
            },
            (Self::Ip(base, mask), Name::Ip(address)) => {
                let bytes = match address {
                    IpAddr::V4(v4) => v4.octets().to_vec(),
                    IpAddr::V6(v6) => v6.octets().to_vec(),
                };
                bytes.len() == base.len()
                    && bytes.iter().zip(base).zip(mask).all(|((byte, base), mask)| byte & mask == base & mask)
            }
            _ => false,
        }
    }
}

impl Limits {
    /// Reads the limits from a certificate.
    pub(crate) fn of(parsed: &X509Certificate<'_>) -> Self {
        let basic = parsed.basic_constraints().ok().flatten().map(|found| found.value.clone());
        let usage = parsed.key_usage().ok().flatten().map(|found| *found.value);
        // Version 1 certificates have no extensions, and Go does not accept them as CAs.
        let forbids = match &basic {
            None => Some("it has no basicConstraints with CA:TRUE"),
            Some(basic) if !basic.ca => Some("its basicConstraints say CA:FALSE"),
            Some(_) if usage.is_some_and(|usage| !usage.key_cert_sign()) => Some("its keyUsage lacks keyCertSign"),
            Some(_) => None,
        };
        let constraints = parsed.name_constraints();
        let (permitted, excluded) =
            constraints.as_ref().ok().and_then(Option::as_ref).map(|found| subtrees(found.value)).unwrap_or_default();
        let critical = || parsed.extensions().iter().filter(|one| one.critical).map(|one| &one.oid);
        let unknown = critical().filter(|oid| !is_handled(oid));
        let mut unhandled: Vec<String> = unknown.map(|oid| format!("the critical extension {oid}")).collect();
        if critical().any(|oid| arc(oid) == Some(30)) {
            let others = permitted.iter().chain(&excluded).filter(|one| matches!(one, Subtree::Other(_)));
            unhandled.extend(others.map(|one| format!("the critical name constraint {one}")));
            if constraints.is_err() {
                unhandled.push("critical nameConstraints that cannot be read".into());
            }
        }
        let path_len = basic.and_then(|basic| basic.path_len_constraint);
        Self { forbids, path_len, lacking: missing_extended_usages(parsed), permitted, excluded, unhandled }
    }

    /// Why members would reject every certificate that is issued through it, with this number of CAs below it.
    pub(crate) fn problems(&self, below: usize) -> Vec<String> {
        let mut problems = Vec::from_iter(self.forbids.map(str::to_owned));
        if !self.lacking.is_empty() {
            problems.push(format!("its extendedKeyUsage lacks {}", self.lacking.iter().join(" and ")));
        }
        if let Some(most) = self.path_len.filter(|most| usize::try_from(*most).is_ok_and(|most| most < below)) {
            problems.push(format!(
                "its basicConstraints have pathlen:{most}, but {below} of the CAs in the file are below it"
            ));
        }
        problems.extend(self.unhandled.iter().map(|part| format!("it has {part}, which etcd does not support")));
        problems
    }

    /// The domains that it is limited to.
    pub(crate) fn domains(&self) -> impl Iterator<Item = &str> {
        self.permitted
            .iter()
            .filter_map(|one| if let Subtree::Dns(domain) = one { Some(domain.as_str()) } else { None })
    }

    /// The constraint that does not allow this name.
    pub(crate) fn refuses(&self, name: &Name) -> Option<String> {
        if let Some(found) = self.excluded.iter().find(|one| one.covers(name)) {
            return Some(format!("excluded {found}"));
        }
        let permitted: Vec<&Subtree> = self.permitted.iter().filter(|one| one.concerns(name)).collect();
        if permitted.is_empty() || permitted.iter().any(|one| one.covers(name)) {
            return None;
        }
        Some(format!("permitted {}", permitted.iter().join(", ")))
    }
}

/// The subtrees that are permitted, and those that are excluded.
fn subtrees(constraints: &NameConstraints<'_>) -> (Vec<Subtree>, Vec<Subtree>) {
    // Members have no names of these types.
    let counts = |one: &&GeneralSubtree<'_>| !matches!(one.base, GeneralName::RFC822Name(_) | GeneralName::URI(_));
    let list = |subtrees: &Option<Vec<GeneralSubtree<'_>>>| {
        subtrees.iter().flatten().filter(counts).map(Subtree::of).collect()
    };
    (list(&constraints.permitted_subtrees), list(&constraints.excluded_subtrees))
}

/// The number of an extension below 2.5.29.
fn arc(oid: &Oid<'_>) -> Option<u64> {
    let (2, 5, 29, arc) = oid.iter()?.collect_tuple()? else { return None };
    Some(arc)
}

fn is_handled(oid: &Oid<'_>) -> bool {
    // 1.3.6.1.5.5.7.1.1 is authorityInfoAccess.
    arc(oid).is_some_and(|arc| HANDLED.contains(&arc)) || oid.to_id_string() == "1.3.6.1.5.5.7.1.1"
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn dns(domain: &str) -> Subtree {
        Subtree::Dns(domain.into())
    }

    fn name(text: &str) -> Name {
        crate::names::parse(&[text.to_owned()]).unwrap().pop_first().unwrap()
    }

    #[test]
    fn domains_match_like_in_go() {
        for (domain, host, covers) in [
            ("corp.example", "corp.example", true),
            ("corp.example", "etcd-1.corp.example", true),
            ("corp.example", "evilcorp.example", false),
            (".corp.example", "corp.example", false),
            (".corp.example", "a.b.corp.example", true),
            ("", "anything", true),
            ("corp.example", "localhost", false),
        ] {
            assert_eq!(dns(domain).covers(&name(host)), covers, "{domain} {host}");
        }
    }

    #[test]
    fn a_constraint_applies_only_to_its_own_type() {
        let limits = Limits { permitted: vec![dns("corp.example")], ..Limits::default() };
        assert_eq!(limits.refuses(&name("10.0.0.1")), None);
        assert_eq!(limits.refuses(&name("localhost")).unwrap(), "permitted DNS:corp.example");
        let ten = Subtree::Ip(vec![10, 0, 0, 0], vec![255, 0, 0, 0]);
        let limits = Limits { excluded: vec![ten.clone()], ..Limits::default() };
        assert_eq!(limits.refuses(&name("10.1.2.3")).unwrap(), "excluded IP:10.0.0.0/8");
        assert_eq!(limits.refuses(&name("127.0.0.1")), None);
        let limits = Limits { permitted: vec![ten], ..Limits::default() };
        assert_eq!(limits.refuses(&name("::1")).unwrap(), "permitted IP:10.0.0.0/8");
    }

    proptest! {
        #[test]
        fn a_network_contains_exactly_its_own_addresses(base: [u8; 4], bits in 0u32..=32, address: [u8; 4]) {
            let mask = u32::MAX.checked_shl(32 - bits).unwrap_or(0);
            let subtree = Subtree::Ip(base.to_vec(), mask.to_be_bytes().to_vec());
            let inside = (u32::from_be_bytes(base) ^ u32::from_be_bytes(address)) & mask == 0;
            prop_assert_eq!(subtree.covers(&Name::Ip(IpAddr::from(address))), inside);
        }
    }
}
