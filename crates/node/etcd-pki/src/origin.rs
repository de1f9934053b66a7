//! Whether a host's key was generated there by this collection. No other key gets a certificate, because whoever supplied it may have
//! given it to other members and to applications too, and they could then use the new certificate.
//!
//! No release has marked its keys. But all wrote them in one form, and their certificates show who requested them.

use crate::certificate::Certificate;
use crate::disk::{self, Files};
use crate::issue::Subject;
use crate::key::Key;
use crate::names::Name;
use crate::peer;
use sha2::{Digest, Sha256};
use std::path::Path;

/// The key in use, if it was generated here for the certificate in use.
pub(crate) fn own_key(host: &Files, certificate: &Certificate, subject: &Subject) -> Option<Key> {
    if host.key.is_symlink() {
        return None;
    }
    let key = Key::from_generated(&disk::text(&host.key)?).filter(|key| key.public() == certificate.public)?;
    let is_requested = is_signed_here(certificate) || is_signed_by_command(certificate, subject);
    (is_requested && is_for_this_host(certificate, subject)).then_some(key)
}

/// Whether this collection has written a client's key and certificate, as far as they exist. `common_name` is the one that it requests.
#[must_use]
pub fn are_own_client_files(certificate: &Path, key: &Path, common_name: &str) -> bool {
    let leaf = disk::certificates(certificate).and_then(|chain| chain.into_iter().next());
    let generated = disk::text(key).and_then(|text| Key::from_generated(&text));
    match (leaf, generated) {
        _ if certificate.is_symlink() || key.is_symlink() => false,
        (Some(leaf), _) if is_signed_here(&leaf) => true,
        // A command signs in its own way.
        (Some(leaf), Some(key)) => leaf.public == key.public() && leaf.common_name == common_name,
        (None, Some(_)) => !certificate.exists(),
        (_, None) => false,
    }
}

/// Whether the module `issue` has made it: by its serial number, and by an identifier of its key that other programs derive differently.
pub(crate) fn is_signed_here(certificate: &Certificate) -> bool {
    let digest = Sha256::digest(&certificate.public);
    let has_identifier = certificate.key_identifier.as_deref() == digest.get(..20);
    has_identifier && certificate.serial.len() == 32 && certificate.serial.starts_with(['4', '5', '6', '7'])
}

/// A command signs in its own way, but keeps the subject and the peer name of the request.
fn is_signed_by_command(certificate: &Certificate, subject: &Subject) -> bool {
    let has_peer_name = certificate.names.iter().any(|name| matches!(name, Name::Dns(name) if peer::is_reserved(name)));
    has_peer_name && certificate.subject == format!("CN={}", subject.common_name)
}

/// The files of a cloned host have neither the name nor an address of this one.
fn is_for_this_host(certificate: &Certificate, subject: &Subject) -> bool {
    let mut shared = certificate.names.intersection(&subject.names);
    certificate.common_name == subject.common_name
        || shared.any(|name| matches!(name, Name::Ip(address) if !address.is_loopback()))
}
