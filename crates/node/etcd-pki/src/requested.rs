//! The state `requested`: what a host needs, and the signing request for it.

use crate::certificate::Certificate;
use crate::chain::anchor;
use crate::decide::{Decision, DesiredCertificate, Observed, OnDisk, Reason, decide, expires_with_ca};
use crate::disk::{self, Files};
use crate::issue::{self, Subject};
use crate::key::Key;
use crate::params::PkiRequest;
use crate::report::{MissingFile, PkiReport, TrustedCertificates};
use crate::{names, origin, pem};
use etcd_errors::{Failure, Fault, Force, Playbook, refused};
use etcd_facts::desired::CertificateUsage;
use etcd_facts::{Context, Diff, Outcome};
use etcd_os::files;
use jiff::Timestamp;

/// Decides what the host needs, creates a new key if necessary, and corrects owners and modes.
pub(crate) fn run(
    params: &PkiRequest,
    host: &Files,
    now: Timestamp,
    context: &Context,
) -> Result<Outcome<PkiReport>, Failure> {
    let (wanted, subject, unnamed) = &params.with_sources()?;
    let sources = names::strings(subject.names.difference(&params.subject()?.names));
    let observed = host.observe(now);
    let decision = decide(wanted, &observed);
    refuse_foreign(&decision, wanted, &observed, host)?;
    let mut outcome = Outcome::default();
    outcome.warnings.extend(host.exposure());
    if decision.postponed {
        outcome.warn(postponement(host));
    }
    let leaf = observed.leaf();
    let is_due = !decision.reasons.is_empty();
    // The key in use, if it was generated here and may be kept.
    let may_keep = is_due && !needs_new_key(wanted, &decision);
    let kept = leaf.filter(|_| may_keep).and_then(|leaf| origin::own_key(host, leaf, subject));
    let new_key = is_due && kept.is_none();
    let key = if new_key { pending_key(host, context, &mut outcome.diff)? } else { kept };
    let csr = key.map(|key| issue::request(&key, subject)).transpose();
    let csr = csr.map_err(|problem| Failure::new(Fault::Io, problem))?;
    if !is_due {
        outcome.diff.extend(remove_pending_key(host, context)?);
    }
    outcome.diff.extend(host.repair(context.check_mode)?);
    outcome.changed = !outcome.diff.is_empty();

    let mut needed = Vec::from_iter(is_due.then_some(MissingFile::Certificate));
    needed.extend(decision.authority.then_some(MissingFile::Authority));
    let beside = params.ca_dir.as_ref().filter(|_| decision.postponed && wanted.authorities.is_none());
    let trusted = beside.zip(disk::text(&host.authority)).map(|(ca_dir, text)| TrustedCertificates {
        ca_dir: ca_dir.clone(),
        certificates: pem::certificates_only(&text),
    });
    outcome.warnings.extend(leaf.filter(|_| is_due).and_then(|leaf| lost_names(leaf, subject, host)));
    if let Some(leaf) = leaf.filter(|leaf| !is_due && expires_with_ca(wanted, leaf))
        && leaf.remaining_days(now) < wanted.renew_before_days
    {
        outcome.warn(expiry_with_ca(leaf, host));
    }
    outcome.warnings.extend(unnamed.clone());
    Ok(outcome.map(|()| PkiReport::Requested {
        needed,
        reasons: decision.reasons.iter().map(ToString::to_string).collect(),
        subject_alt_names: names::strings(&subject.names),
        csr,
        new_key,
        certificate: leaf.map(|leaf| leaf.facts(now)),
        trusted: Vec::from_iter(trusted),
        source_addresses: sources,
    }))
}

/// A client's key is copied to other places. Whoever has such a copy must not be let in by the next CA too.
fn needs_new_key(wanted: &DesiredCertificate, decision: &Decision) -> bool {
    let changes_ca = |reason: &Reason| matches!(reason, Reason::Superseded { .. } | Reason::Foreign { .. });
    wanted.new_key || wanted.usage == CertificateUsage::Client && decision.reasons.iter().any(changes_ca)
}

/// The warning for a certificate that a renewal cannot extend, because its CA expires with it.
fn expiry_with_ca(leaf: &Certificate, host: &Files) -> String {
    let (path, end) = (host.certificate.display(), leaf.not_after);
    let renew = Playbook::Etcd.run().force(Force::RenewCa);
    format!("the certificate in {path} and its CA expire at {end}; rotate the CA before that, or renew it: {renew}")
}

/// Refuses to replace a valid certificate with one of another CA.
pub(crate) fn refuse_foreign(
    decision: &Decision,
    wanted: &DesiredCertificate,
    observed: &Observed,
    host: &Files,
) -> Result<(), Failure> {
    let Some(issuer) = &decision.refusal else { return Ok(()) };
    let files = observed.chain.present().zip(observed.trusted.present());
    let trusted = files.and_then(|(chain, trusted)| anchor(chain, trusted));
    let issuer = trusted.map_or_else(|| format!("\"{issuer}\""), Certificate::describe);
    let given = match wanted.authorities.as_deref().and_then(<[_]>::first) {
        Some(authority) => format!("the CA on the controller is {}", authority.describe()),
        None => "the controller has no CA, so a new one would be created".to_owned(),
    };
    let path = host.certificate.display();
    Err(refused!(ForeignCa, replace = Force::ForeignCa;
        "cannot replace the certificate in {path}: it is valid and was issued by {issuer}, but {given}; members that \
         trust different CAs reject each other: put the old ca.key and ca.crt into the CA directory, or rotate the \
         CA by listing both certificates in ca.crt, the signing one first; or, while all members are down, replace \
         all certificates with {replace}"))
}

/// Warns if the certificate of another issuer has names that its successor lacks. Clients may connect by them.
fn lost_names(leaf: &Certificate, subject: &Subject, host: &Files) -> Option<String> {
    let lost = names::strings(leaf.names.difference(&subject.names));
    (!lost.is_empty() && origin::own_key(host, leaf, subject).is_none()).then(|| {
        let owner = if subject.common_name.is_empty() { String::new() } else { format!(" of {}", subject.common_name) };
        format!(
            "the new certificate{owner} in {} lacks these names of the old one: {}; add those by which clients reach its host to etcd_cert_names",
            host.certificate.display(),
            lost.join(", ")
        )
    })
}

fn postponement(host: &Files) -> String {
    format!(
        "the certificate in {} was issued by the previous CA, and is kept until this host trusts the new one: \
         run this again once all members have restarted with the new CA file",
        host.certificate.display()
    )
}

/// The new key that has no certificate yet. Creates it if it is missing, except in check mode.
fn pending_key(host: &Files, context: &Context, diffs: &mut Vec<Diff>) -> Result<Option<Key>, Failure> {
    if let OnDisk::Present(key) = host.read_pending_key() {
        return Ok(Some(key));
    }
    let path = host.pending_key().display().to_string();
    diffs.push(Diff::of(path, "", "a new private key, without a certificate yet\n"));
    if context.check_mode { Ok(None) } else { create_pending_key(host).map(Some) }
}

/// Creates a key. If a concurrent run has just created one, uses that.
fn create_pending_key(host: &Files) -> Result<Key, Failure> {
    host.check_directories()?;
    let path = host.pending_key();
    let key = Key::generate().map_err(|problem| Failure::new(Fault::Io, problem))?;
    if let OnDisk::Unreadable(_) = host.read_pending_key() {
        std::fs::remove_file(&path).map_err(|error| files::unwritten(&path, error))?;
    }
    match files::create_atomic(&path, key.to_pem().as_bytes(), None, 0o600) {
        Ok(()) => Ok(key),
        Err(error) if error.kind() == std::io::ErrorKind::AlreadyExists => match host.read_pending_key() {
            OnDisk::Present(key) => Ok(key),
            _ => Err(files::unwritten(&path, "another run is creating it; run this again")),
        },
        Err(error) => Err(files::unwritten(&path, error)),
    }
}

/// Deletes a new key that is no longer needed.
pub(crate) fn remove_pending_key(host: &Files, context: &Context) -> Result<Option<Diff>, Failure> {
    let path = host.pending_key();
    if path.symlink_metadata().is_err() {
        return Ok(None);
    }
    if !context.check_mode {
        files::remove(&path).map_err(|error| Failure::io(format!("remove {}", path.display()), error))?;
    }
    Ok(Some(Diff::of(path.display().to_string(), "an unused private key\n", "")))
}
