//! The state `present`: installs key, certificate and CA file together.

use crate::certificate::Certificate;
use crate::decide::{Found, Observed, Wanted, decide};
use crate::disk::{self, Files};
use crate::pem;
use crate::requested::{refuse_foreign, remove_pending_key};
use ansible_protocol::{Context, Diff, Failure, Fault, Outcome};
use etcd_advice::{Playbook, refused};
use etcd_host::files;
use itertools::Itertools;
use jiff::Timestamp;
use std::path::PathBuf;

/// What the controller passes to the host.
#[derive(Debug)]
pub(crate) struct Given<'a> {
    /// The certificate; none to keep the one on the host.
    pub(crate) certificate: Option<&'a str>,
    /// The CA certificates.
    pub(crate) authorities: Option<&'a str>,
}

/// A file to write, with its diff.
pub(crate) struct Write {
    pub(crate) path: PathBuf,
    pub(crate) content: String,
    pub(crate) mode: u32,
    pub(crate) diff: Diff,
}

/// Verifies all files, then writes those that differ.
pub(crate) fn run(
    given: &Given<'_>,
    wanted: &Wanted,
    host: &Files,
    now: Timestamp,
    context: &Context,
) -> Result<Outcome, Failure> {
    let observed = host.observe(now);
    let decision = decide(wanted, &observed);
    refuse_foreign(&decision, wanted, &observed, host)?;
    let mut outcome = Outcome::default();
    let mut writes = Vec::new();
    let ca_changed = decision.authority;
    if ca_changed {
        let write = authority_write(given, wanted, host, &observed);
        outcome.diff.push(write.diff.clone());
        writes.extend(given.authorities.map(|_| write));
    }
    // Check mode has no certificate of a CA that it would renew, so nothing can be verified against that.
    let leaf = match given.certificate.filter(|_| given.authorities.is_some()) {
        Some(text) => {
            let chain = given_chain(text)?;
            verify(&chain, wanted, host, now)?;
            let key = key_write(&chain, host, context)?;
            outcome.diff.extend(key.iter().map(|write| write.diff.clone()));
            writes.extend(key);
            let certificate = certificate_write(text, &chain, host, &observed);
            outcome.diff.extend(certificate.iter().map(|write| write.diff.clone()));
            writes.extend(certificate);
            chain.into_iter().next()
        }
        None if decision.reasons.is_empty() => observed.chain.present().and_then(|chain| chain.first().cloned()),
        // In check mode, the certificate was not issued.
        None if context.check_mode => {
            outcome.diff.push(predicted(wanted, host, &observed));
            None
        }
        None => return Err(nothing_given(&decision.reasons, host)),
    };
    let moves_key = writes.iter().any(|write| write.path == host.key);
    if !context.check_mode {
        replace(&writes, host)?;
        if moves_key {
            let pending = host.pending_key();
            files::remove(&pending).map_err(|error| Failure::io(format!("remove {}", pending.display()), error))?;
        }
    }
    if leaf.is_some() && !moves_key {
        outcome.diff.extend(remove_pending_key(host, context)?);
    }
    outcome.diff.extend(host.repair(context.check_mode)?);
    outcome.changed = !outcome.diff.is_empty();
    Ok(outcome.with("ca_changed", ca_changed).with("certificate", leaf.map(|leaf| leaf.facts(now))))
}

fn given_chain(text: &str) -> Result<Vec<Certificate>, Failure> {
    Certificate::all_from_pem(text)
        .map_err(|problem| Failure::new(Fault::Tls, format!("cannot use the new certificate: {problem}")))
}

/// Verifies that clients and members that trust the CA file will accept this certificate now.
fn verify(chain: &[Certificate], wanted: &Wanted, host: &Files, now: Timestamp) -> Result<(), Failure> {
    let Some(leaf) = chain.first() else { return Ok(()) };
    let observed = Observed {
        now,
        chain: Found::Present(chain.to_vec()),
        public: Found::Present(leaf.public.clone()),
        trusted: Found::Absent,
    };
    let strict = Wanted { renew_before_days: 0, new_key: false, replace_foreign: true, ..wanted.clone() };
    let problems: Vec<String> = decide(&strict, &observed).reasons.iter().map(ToString::to_string).collect();
    if problems.is_empty() {
        return Ok(());
    }
    let path = host.certificate.display();
    let advice = format!(
        "check this host's clock and the CA directory, then run {} again",
        Playbook::Etcd.run().tag("etcd_cert")
    );
    Err(Failure::new(
        Fault::Tls,
        format!("cannot install the certificate in {path}: {}; {advice}", problems.join("; ")),
    ))
}

/// The key file to write, if the certificate belongs to the new key.
fn key_write(chain: &[Certificate], host: &Files, context: &Context) -> Result<Option<Write>, Failure> {
    let belongs = |public: &[u8]| chain.first().is_some_and(|leaf| leaf.public == public);
    if host.read_key().present().is_some_and(|key| belongs(&key.public())) {
        return Ok(None);
    }
    let pending = disk::read(&host.pending_key());
    if host.read_pending_key().present().is_some_and(|key| belongs(&key.public()))
        && let Found::Present(content) = pending
    {
        let before = if host.key.exists() { "a private key\n" } else { "" };
        let diff = Diff::of(host.key.display().to_string(), before, "a new private key\n");
        return Ok(Some(Write { path: host.key.clone(), content, mode: host.key_mode, diff }));
    }
    let check = if context.check_mode { " (check mode creates none)" } else { "" };
    let (key, pending) = (host.key.display(), host.pending_key());
    Err(refused!(CertificateFailed, renew = Playbook::Etcd.run().tag("etcd_cert");
        "cannot install the certificate: neither {key} nor {} contains its private key{check}; run {renew} again",
        pending.display()))
}

fn certificate_write(text: &str, chain: &[Certificate], host: &Files, observed: &Observed) -> Option<Write> {
    if observed.chain.present().map(Vec::as_slice) == Some(chain) {
        return None;
    }
    let after = chain.first().map(Certificate::summary).unwrap_or_default();
    let diff = Diff::of(host.certificate.display().to_string(), leaf_summary(observed), after);
    Some(Write { path: host.certificate.clone(), content: pem::certificates_only(text), mode: host.mode, diff })
}

pub(crate) fn leaf_summary(observed: &Observed) -> String {
    match &observed.chain {
        Found::Present(chain) => chain.first().map(Certificate::summary).unwrap_or_default(),
        Found::Absent => String::new(),
        Found::Unreadable(why) => format!("unreadable: {why}\n"),
    }
}

fn authority_write(given: &Given<'_>, wanted: &Wanted, host: &Files, observed: &Observed) -> Write {
    let list = |all: &[Certificate]| all.iter().map(|one| format!("{}\n", one.describe())).collect::<String>();
    let before = match &observed.trusted {
        Found::Present(trusted) => list(trusted),
        Found::Absent => String::new(),
        Found::Unreadable(why) => format!("unreadable: {why}\n"),
    };
    let after = wanted.authorities.as_deref().map_or_else(|| "a new CA\n".to_owned(), list);
    let diff = Diff::of(host.authority.display().to_string(), before, after);
    let content = given.authorities.map(pem::certificates_only).unwrap_or_default();
    Write { path: host.authority.clone(), content, mode: host.mode, diff }
}

fn predicted(wanted: &Wanted, host: &Files, observed: &Observed) -> Diff {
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
    let reasons = reasons.iter().join("; ");
    Failure::new(
        Fault::Tls,
        format!(
            "cannot install only the CA file, because {} must be replaced too: {reasons}; run {renew} to issue a certificate",
            host.certificate.display(),
            renew = Playbook::Etcd.run().tag("etcd_cert")
        ),
    )
}

/// Writes and syncs all files under temporary names before it renames the first one. etcd reads key and certificate at
/// each handshake, and finds them mismatched for microseconds only. The key is renamed first: if the run is interrupted
/// then, the next one issues a certificate for it, because it is still the pending key too.
pub(crate) fn replace(writes: &[Write], host: &Files) -> Result<(), Failure> {
    if writes.is_empty() {
        return Ok(());
    }
    host.check_directories()?;
    let failed = |path: &PathBuf, error| Failure::io(format!("write {}", path.display()), error);
    let mut staged = Vec::new();
    for write in writes {
        let file = files::stage(&write.path, write.content.as_bytes(), host.owner, write.mode);
        staged.push((&write.path, file.map_err(|error| failed(&write.path, error))?));
    }
    for (path, file) in staged {
        file.replace().map_err(|error| failed(path, error))?;
    }
    for write in writes {
        files::sync_dir(files::parent(&write.path)).map_err(|error| failed(&write.path, error))?;
    }
    Ok(())
}
