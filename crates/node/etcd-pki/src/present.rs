//! The state `present`: installs key, certificate and CA file together.

use crate::certificate::Certificate;
use crate::decide::{DesiredCertificate, Observed, OnDisk, decide};
use crate::disk::{self, Files};
use crate::failure::{certify, tls_failure};
use crate::key::Key;
use crate::params::PkiRequest;
use crate::pem;
use crate::report::PkiReport;
use crate::requested::{refuse_foreign, remove_pending_key};
use etcd_errors::{Failure, refused};
use etcd_facts::{Context, Diff, Outcome};
use etcd_os::files;
use itertools::Itertools;
use jiff::Timestamp;
use std::path::{Path, PathBuf};

/// A file to write, with its diff.
pub(crate) struct Write {
    path: PathBuf,
    content: String,
    mode: u32,
    diff: Diff,
}

impl Write {
    pub(crate) fn new(path: &Path, content: String, mode: u32, before: &str, after: &str) -> Self {
        Self { path: path.to_owned(), content, mode, diff: Diff::of(path.display().to_string(), before, after) }
    }

    /// The certificate file with this text, which contains this chain.
    pub(crate) fn certificate(text: &str, chain: &[Certificate], host: &Files, observed: &Observed) -> Self {
        let after = chain.first().map(Certificate::summary).unwrap_or_default();
        Self::new(&host.certificate, pem::certificates_only(text), host.mode, &leaf_summary(observed), &after)
    }
}

/// Verifies all files, then writes those that differ. Without a certificate in the options, keeps the one on the host.
pub(crate) fn run(
    params: &PkiRequest,
    host: &Files,
    now: Timestamp,
    context: &Context,
) -> Result<Outcome<PkiReport>, Failure> {
    // `requested` has already decided whether to renew.
    let wanted = &DesiredCertificate { renew_before_days: 0, ..params.wanted()? };
    let authorities = params.ca_certificate.as_deref();
    let observed = host.observe(now);
    let decision = decide(wanted, &observed);
    refuse_foreign(&decision, wanted, &observed, host)?;
    let ca_changed = decision.authority;
    // Only check mode may lack the certificates of the CAs.
    let mut writes = Vec::from_iter(ca_changed.then(|| authority_write(authorities, wanted, host, &observed)));
    let mut prediction = None;
    // Check mode has no certificate of a CA that it would renew, so nothing can be verified against that.
    let leaf = match params.certificate.as_deref().filter(|_| authorities.is_some()) {
        Some(text) => {
            let chain = Certificate::all_from_pem(text)
                .map_err(|problem| tls_failure(format!("cannot use the new certificate: {problem}")))?;
            verify(&chain, wanted, host, now)?;
            writes.extend(key_write(&chain, host, context)?);
            let is_new = observed.chain.present() != Some(&chain);
            writes.extend(is_new.then(|| Write::certificate(text, &chain, host, &observed)));
            chain.into_iter().next()
        }
        None if decision.reasons.is_empty() => observed.leaf().cloned(),
        // In check mode, the certificate was not issued.
        None if context.check_mode => {
            prediction = Some(predicted(wanted, host, &observed));
            None
        }
        None => return Err(nothing_given(&decision.reasons, host)),
    };
    let moves_key = writes.iter().any(|write| write.path == host.key);
    let mut diff = replace(writes, host, context)?;
    diff.extend(prediction);
    if leaf.is_some() {
        // A key that has moved into place has its diff already.
        diff.extend(remove_pending_key(host, context)?.filter(|_| !moves_key));
    }
    diff.extend(host.repair(context.check_mode)?);
    let report = PkiReport::Present { ca_changed, certificate: leaf.map(|leaf| leaf.facts(now)) };
    Ok(Outcome { changed: !diff.is_empty(), values: report, diff, warnings: Vec::new() })
}

/// Verifies that clients and members that trust the CA file will accept this certificate now.
fn verify(chain: &[Certificate], wanted: &DesiredCertificate, host: &Files, now: Timestamp) -> Result<(), Failure> {
    let Some(leaf) = chain.first() else { return Ok(()) };
    let observed = Observed {
        now,
        chain: OnDisk::Present(chain.to_vec()),
        public: OnDisk::Present(leaf.public.clone()),
        trusted: OnDisk::Absent,
    };
    let strict = DesiredCertificate { new_key: false, replace_foreign: true, ..wanted.clone() };
    let problems = decide(&strict, &observed).reasons.iter().join("; ");
    if problems.is_empty() {
        return Ok(());
    }
    let path = host.certificate.display();
    let advice = format!("check this host's clock and the CA directory, then run {} again", certify());
    Err(tls_failure(format!("cannot install the certificate in {path}: {problems}; {advice}")))
}

/// The key file to write, if the certificate belongs to the new key.
fn key_write(chain: &[Certificate], host: &Files, context: &Context) -> Result<Option<Write>, Failure> {
    let belongs = |public: &[u8]| chain.first().is_some_and(|leaf| leaf.public == public);
    if disk::read(&host.key, Key::from_pem).present().is_some_and(|key| belongs(&key.public())) {
        return Ok(None);
    }
    if let Some(content) = disk::text(&host.pending_key())
        && Key::from_pem(&content).is_ok_and(|key| belongs(&key.public()))
    {
        let before = if host.key.exists() { "a private key\n" } else { "" };
        return Ok(Some(Write::new(&host.key, content, host.key_mode, before, "a new private key\n")));
    }
    let check = if context.check_mode { " (check mode creates none)" } else { "" };
    let (key, pending) = (host.key.display(), host.pending_key());
    Err(refused!(CertificateFailed, renew = certify();
        "cannot install the certificate: neither {key} nor {} contains its private key{check}; run {renew} again",
        pending.display()))
}

/// The content of a file with certificates, for diffs.
fn summary(found: &OnDisk<Vec<Certificate>>, show: impl Fn(&[Certificate]) -> String) -> String {
    match found {
        OnDisk::Present(all) => show(all),
        OnDisk::Absent => String::new(),
        OnDisk::Unreadable(why) => format!("unreadable: {why}\n"),
    }
}

fn leaf_summary(observed: &Observed) -> String {
    summary(&observed.chain, |chain| chain.first().map(Certificate::summary).unwrap_or_default())
}

/// A line for each CA.
pub(crate) fn list(all: &[Certificate]) -> String {
    all.iter().map(|one| one.describe() + "\n").collect()
}

fn authority_write(text: Option<&str>, wanted: &DesiredCertificate, host: &Files, observed: &Observed) -> Write {
    let after = wanted.authorities.as_deref().map_or_else(|| "a new CA\n".to_owned(), list);
    let content = text.map(pem::certificates_only).unwrap_or_default();
    Write::new(&host.authority, content, host.mode, &summary(&observed.trusted, list), &after)
}

fn predicted(wanted: &DesiredCertificate, host: &Files, observed: &Observed) -> Diff {
    let mut after = String::from("a new certificate\n");
    if let Some(name) = &wanted.common_name {
        after.push_str(&format!("subject: CN={name}\n"));
    }
    if let Some(names) = &wanted.names {
        after.push_str(&format!("subject_alt_names: {}\n", crate::names::strings(names).join(", ")));
    }
    Diff::of(host.certificate.display().to_string(), leaf_summary(observed), after)
}

fn nothing_given(reasons: &[crate::decide::Reason], host: &Files) -> Failure {
    let (path, reasons, renew) = (host.certificate.display(), reasons.iter().join("; "), certify());
    tls_failure(format!(
        "cannot install only the CA file, because {path} must be replaced too: {reasons}; run {renew} to issue a certificate"
    ))
}

/// Writes and syncs all files under temporary names before it renames the first one. etcd reads key and certificate at
/// each handshake, and finds them mismatched for microseconds only. The key is renamed first: if the run is interrupted
/// then, the next one issues a certificate for it, because it is still the pending key too.
///
/// Returns their diffs. In check mode, only returns them.
pub(crate) fn replace(writes: Vec<Write>, host: &Files, context: &Context) -> Result<Vec<Diff>, Failure> {
    let diffs = writes.iter().map(|write| write.diff.clone()).collect();
    if writes.is_empty() || context.check_mode {
        return Ok(diffs);
    }
    host.check_directories()?;
    let mut staged = Vec::new();
    for write in &writes {
        let file = files::stage(&write.path, write.content.as_bytes(), host.owner, write.mode);
        staged.push((&write.path, file.map_err(|error| files::unwritten(&write.path, error))?));
    }
    for (path, file) in staged {
        file.replace().map_err(|error| files::unwritten(path, error))?;
    }
    for write in &writes {
        files::sync_dir(files::parent(&write.path)).map_err(|error| files::unwritten(&write.path, error))?;
    }
    Ok(diffs)
}
