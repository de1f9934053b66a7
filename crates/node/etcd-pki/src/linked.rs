//! Links from a member's certificate and key to the user's files on the same host. etcd reads both at each handshake, so a member
//! follows a program that renews them in place, such as Vault agent or certmonger.

use crate::certificate::Certificate;
use crate::disk::{self, Files};
use crate::params::PkiRequest;
use etcd_errors::Failure;
use etcd_facts::Diff;
use etcd_host::access::SystemUser;
use etcd_host::{release, unit_file};
use std::path::{Path, PathBuf};

/// A certificate that is valid for less than these days is probably renewed by a program.
const SHORT_LIFE: i64 = 3 * 365;
/// The member's unit, and the one that it runs with.
const UNITS: [&str; 2] = [unit_file::PATH, "/run/etcd/etcd.service"];
/// The directives of its sandbox that hide directories. The unit leaves them out only for links that exist when it is written.
const HIDING: [(&str, &[&str]); 2] =
    [("ProtectHome=yes", &["/home", "/root", "/run/user"]), ("PrivateTmp=yes", &["/tmp", "/var/tmp"])];

/// The user's files.
#[derive(Clone, Debug)]
pub(crate) struct Originals {
    pub(crate) certificate: PathBuf,
    pub(crate) key: PathBuf,
}

impl Originals {
    /// The files to link to, if the options ask for links.
    pub(crate) fn of(params: &PkiRequest) -> Option<Self> {
        let (certificate, key) = params.certificate_src.clone().zip(params.key_src.clone())?;
        (params.link && certificate.is_absolute() && key.is_absolute()).then_some(Self { certificate, key })
    }

    /// Each of the member's files with its original, unless both are the same.
    pub(crate) fn pairs<'a>(&'a self, host: &'a Files) -> impl Iterator<Item = (&'a Path, &'a Path)> {
        let pairs = [(host.key.as_path(), self.key.as_path()), (&host.certificate, &self.certificate)];
        pairs.into_iter().filter(|(own, original)| !is_itself(own, original))
    }

    /// Why the member could not read them.
    pub(crate) fn obstacle(&self, host: &Files) -> Option<String> {
        let units = UNITS.map(|unit| std::fs::read_to_string(unit).unwrap_or_default());
        self.pairs(host).find_map(|(_, original)| {
            if !host.reader().is_some_and(|reader| disk::can_read(reader, original)) {
                Some(format!("the member's user cannot read {}", original.display()))
            } else if units.iter().any(|unit| hides(unit, original)) {
                Some(format!("the member's sandbox hides {}", original.display()))
            } else {
                None
            }
        })
    }

    /// Creates the links that are missing, and returns their diffs. In check mode, only returns them.
    pub(crate) fn link(&self, host: &Files, check_mode: bool) -> Result<Vec<Diff>, Failure> {
        let mut diffs = Vec::new();
        for (own, original) in self.pairs(host).filter(|(own, original)| !links_to(own, original)) {
            if !check_mode {
                host.check_directories()?;
                release::link(original, own).map_err(|error| Failure::io(format!("write {}", own.display()), error))?;
            }
            let before = if own.exists() { "another file\n" } else { "" };
            diffs.push(Diff::of(own.display().to_string(), before, format!("a link to {}\n", original.display())));
        }
        Ok(diffs)
    }
}

pub(crate) fn links_to(own: &Path, original: &Path) -> bool {
    std::fs::read_link(own).is_ok_and(|target| target == original)
}

/// Whether the original is the member's own file, or leads to it.
fn is_itself(own: &Path, original: &Path) -> bool {
    own == original
        || !links_to(own, original) && own.canonicalize().is_ok_and(|own| original.canonicalize().ok() == Some(own))
}

/// Whether a unit of the collection keeps its member from a file.
fn hides(unit: &str, path: &Path) -> bool {
    let resolved = path.canonicalize().unwrap_or_default();
    let mut hidden = HIDING.iter().filter(|(directive, _)| unit.contains(directive)).flat_map(|(_, hidden)| *hidden);
    unit.starts_with(unit_file::HEADER) && hidden.any(|hidden| path.starts_with(hidden) || resolved.starts_with(hidden))
}

pub(crate) fn is_short_lived(certificate: &Certificate) -> bool {
    certificate.remaining_days(certificate.not_before) < SHORT_LIFE
}

/// Whether a member that runs as the user etcd would miss the renewals of a short-lived certificate, because it needs copies.
#[must_use]
pub fn misses_renewals(certificate: &Path, key: &Path) -> bool {
    let chain = disk::certificates(certificate);
    let user = SystemUser::etcd();
    // The member's own files get the right owner.
    let own = ["server.crt", "server.key", "peer.crt", "peer.key"].map(|name| Path::new("/etc/etcd").join(name));
    let is_read = |path: &Path| own.iter().any(|own| own == path) || user.can_read(path) == Some(true);
    chain.is_some_and(|chain| chain.first().is_some_and(is_short_lived)) && !(is_read(certificate) && is_read(key))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_link_leads_out_of_an_existing_sandbox() {
        let unit = format!("{}\nProtectHome=yes\n", unit_file::HEADER);
        assert!(hides(&unit, Path::new("/home/vault/etcd.key")));
        assert!(!hides(&unit, Path::new("/tmp/etcd.key")));
        // A takeover writes the unit after the links.
        assert!(!hides("[Service]\nProtectHome=yes\n", Path::new("/home/vault/etcd.key")));
    }
}
