//! Facts about CAs and certificates, for other modules. Creates and signs nothing.

use crate::authority::{self, ENDS_SOON_DAYS};
use crate::certificate::Certificate;
use crate::chain::{self, anchor};
use crate::decide::OnDisk;
use crate::{disk, names, peer, pem, provided, rotation};
use etcd_facts::{Fact, Installed, Issuer, Rotation, clock};
use std::path::Path;

/// A CA that can sign, or could after a renewal, with the other certificates to trust.
#[derive(Clone, Debug)]
pub struct Authority {
    /// The certificates of `ca.crt` in PEM format, the CA's own first.
    pub pem: String,
    /// Whether `ca.key` is encrypted with ansible-vault.
    pub vaulted: bool,
    /// Whole days until it expires; negative if it has expired.
    pub remaining_days: i64,
    /// Whether it is self-signed, and expires soon or has expired.
    pub renewable: bool,
    /// The message about it if it has expired.
    pub expired: Option<String>,
    /// How far its rotation has come, if one has begun.
    pub rotation: Option<Rotation>,
    all: Vec<Certificate>,
}

impl Authority {
    /// Subject and SHA-256 fingerprint of the CA's own certificate, for messages.
    #[must_use]
    pub fn describe(&self) -> String {
        self.all.first().map(Certificate::describe).unwrap_or_default()
    }

    /// Whether another program has created it, such as the installer of an adopted cluster.
    #[must_use]
    pub fn is_imported(&self) -> bool {
        !self.all.first().is_some_and(crate::origin::is_signed_here)
    }

    /// The fingerprints of all trusted certificates, the CA's own first.
    #[must_use]
    pub fn fingerprints(&self) -> Vec<String> {
        self.all.iter().map(Certificate::fingerprint).collect()
    }

    /// The peer name of a cluster, in a domain that the CA can certify; none if there is no such domain.
    #[must_use]
    pub fn peer_name(&self, cluster: &str) -> Option<String> {
        let domains = self.all.iter().flat_map(|one| one.limits.domains()).map(Some);
        let mut names = std::iter::once(None).chain(domains).map(|domain| peer::name(cluster, domain));
        names.find(|name| is_name(name) && self.excludes(name).is_none())
    }

    /// Why TLS peers would reject a certificate of this CA with this name; none if they would accept it.
    #[must_use]
    pub fn excludes(&self, name: &str) -> Option<String> {
        let name = names::parse(&[name.to_owned()]).ok()?.pop_first()?;
        chain::excludes(&self.all, &name)
    }
}

/// Reads a CA directory. Without key and certificate, the CA is absent and can be created there. The message about one that
/// is unusable names the directory and the cause.
#[must_use]
pub fn inspect(directory: &Path) -> OnDisk<Authority> {
    let now = clock::now();
    let found = match authority::open(directory, None, now) {
        Ok(Some(found)) => found,
        Ok(None) => return OnDisk::Absent,
        Err(failure) => return OnDisk::Unreadable(failure.msg),
    };
    let own = &found.certificate;
    OnDisk::Present(Authority {
        remaining_days: own.remaining_days(now),
        renewable: own.remaining_days(now) < ENDS_SOON_DAYS && own.is_signed_by(own),
        expired: authority::refuse_expired(directory, own, now).err().map(|failure| failure.msg),
        rotation: rotation::progress(directory, &found.all),
        pem: found.pem,
        vaulted: found.key.is_none(),
        all: found.all,
    })
}

/// Reads the certificates of a CA whose key is elsewhere.
#[must_use]
pub fn inspect_certificates(file: &Path) -> OnDisk<Authority> {
    let now = clock::now();
    let read = provided::read(file).and_then(|text| {
        let unusable = |problem: String| format!("cannot use the CA in {}: {problem}", file.display());
        let all = Certificate::all_from_pem(&text).map_err(unusable)?;
        let own = all.first().ok_or("it has no certificate")?;
        let dates =
            (!own.is_valid_at(now)).then(|| format!("it is valid only from {} to {}", own.not_before, own.not_after));
        let forbids = own.limits.forbids.map(str::to_owned);
        let problems: Vec<String> = forbids.into_iter().chain(dates).chain(chain::problems(&all)).collect();
        if !problems.is_empty() {
            return Err(unusable(problems.join("; ")));
        }
        let (pem, remaining_days) = (pem::certificates_only(&text), own.remaining_days(now));
        Ok(Authority { pem, vaulted: false, remaining_days, renewable: false, expired: None, rotation: None, all })
    });
    read.map_or_else(OnDisk::Unreadable, OnDisk::Present)
}

/// Whether the string is a valid host name or address for a certificate.
#[must_use]
pub fn is_name(text: &str) -> bool {
    names::parse(&[text.to_owned()]).is_ok()
}

/// The certificate on a host: null if there is none, `error` if it cannot be read, otherwise its facts and
///
/// * `valid`: whether it is valid now;
/// * `issued_by`: `description` and `fingerprint` of the CA that issued it; null if the host does not trust that CA.
#[must_use]
pub fn installed(certificate: &Path, trusted: &Path) -> Option<Fact<Installed>> {
    let chain = match disk::read(certificate, Certificate::all_from_pem) {
        OnDisk::Absent => return None,
        OnDisk::Unreadable(why) => return Some(Fact::Unknown(why)),
        OnDisk::Present(chain) => chain,
    };
    let (leaf, now) = (chain.first()?, clock::now());
    let trusted = disk::certificates(trusted).unwrap_or_default();
    let issuer = anchor(&chain, &trusted);
    let issued_by = issuer.map(|ca| Issuer { description: ca.describe(), fingerprint: ca.fingerprint() });
    Some(Fact::Known(Installed { certificate: leaf.facts(now), valid: leaf.is_valid_at(now), issued_by }))
}

/// When a certificate and its chain expire, in seconds since 1970.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ChainExpiry {
    /// The certificate itself.
    pub certificate: i64,
    /// The first of the CAs above it. `None` if the files have none.
    pub authority: Option<i64>,
}

/// The expiry of the certificate on a host, if it can be read. Trusted CAs that have not issued it do not count.
#[must_use]
pub fn expiry(certificate: &Path, trusted: &Path) -> Option<ChainExpiry> {
    let all = [disk::certificates(certificate)?, disk::certificates(trusted).unwrap_or_default()].concat();
    let mut ends = crate::chain::path(&all).into_iter().map(|one| one.not_after.as_second());
    Some(ChainExpiry { certificate: ends.next()?, authority: ends.min() })
}
