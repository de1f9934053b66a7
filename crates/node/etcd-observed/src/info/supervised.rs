//! Observes a member that another tool configures: what its supervisor reports, why it is down, and which certificates have expired.

use etcd_config::flags::SECTIONS;
use etcd_facts::{ExpiredCertificate, Object, Supervised, clock};
use etcd_host::supervisor::Supervisor;
use etcd_pki::ca;
use itertools::Itertools;
use std::path::Path;

/// `None` for any other member.
pub(super) fn observe(supervisor: &dyn Supervisor) -> Option<Supervised> {
    let mut member = supervisor.supervised()?;
    if !member.runs {
        member.failure = supervisor.failure();
    }
    if let Some(unit) = &mut member.unit {
        let config = supervisor.settings(&member.settings.data_dir).ok().flatten().unwrap_or_default();
        let urls = [&member.settings.listen_client_urls, &member.settings.listen_peer_urls];
        // Without TLS, etcd ignores the files.
        let used = SECTIONS.iter().zip(urls).filter(|(_, urls)| urls.iter().any(|url| url.starts_with("https://")));
        unit.expired = used.flat_map(|(section, _)| expired(&config, section)).sorted().dedup().collect();
    }
    Some(member)
}

/// The certificate of a section, and its CA, as far as they have expired.
fn expired(config: &Object, section: &str) -> Vec<ExpiredCertificate> {
    let file = |key: &str| config.get(section)?[key].as_str().map(Path::new);
    let Some(certificate) = file("cert-file") else { return Vec::new() };
    let trusted = file("trusted-ca-file").unwrap_or(certificate);
    let Some(expiry) = ca::expiry(certificate, trusted) else { return Vec::new() };

    let now = clock::now().as_second();
    let own = (expiry.certificate < now).then(|| describe(certificate, false));
    let of_ca = expiry.authority.filter(|end| *end < now).map(|_| describe(trusted, true));
    own.into_iter().chain(of_ca).flatten().collect()
}

fn describe(path: &Path, is_ca: bool) -> Option<ExpiredCertificate> {
    let found = ca::installed(path, path)?.known()?.certificate.clone();
    let (subject, names, issuer) = (found.subject, found.subject_alt_names, found.issuer);
    Some(ExpiredCertificate { path: path.to_owned(), is_ca, subject, names, issuer })
}
