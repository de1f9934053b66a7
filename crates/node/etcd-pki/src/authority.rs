//! The CA directory on the controller: `ca.key` and `ca.crt`.

use crate::certificate::Certificate;
use crate::key::Key;
use crate::params::PkiRequest;
use crate::report::{AuthorityReport, PkiReport};
use crate::{chain, git, issue, pem, renewal};
use etcd_errors::{Failure, Fault, Force, Playbook, refused};
use etcd_facts::{Context, Diff, Outcome};
use etcd_os::files;
use jiff::Timestamp;
use std::collections::{BTreeMap, BTreeSet};
use std::fs::{DirBuilder, File};
use std::io;
use std::os::unix::fs::{DirBuilderExt, MetadataExt};
use std::path::{Path, PathBuf};

pub(crate) const KEY: &str = "ca.key";
pub(crate) const CERTIFICATE: &str = "ca.crt";
/// The subdirectory with the new and the old CA of a rotation.
pub(crate) const ROTATION: &str = "rotation";
/// The directory in which a new CA is written. Its files are linked into place once both are complete, so an
/// interrupted run can be finished.
const STAGING: &str = ".ca.quorum-new";
/// Warn about a CA that expires in fewer days than this, and renew it on request.
pub(crate) const ENDS_SOON_DAYS: i64 = etcd_facts::Trust::SOON_DAYS;

/// A CA.
#[derive(Debug)]
pub(crate) struct Authority {
    /// Its private key; none if `ca.key` is encrypted with ansible-vault and the option `ca_key` is not set.
    pub(crate) key: Option<Key>,
    /// Its certificate.
    pub(crate) certificate: Certificate,
    /// All certificates of `ca.crt`: its own first, then others to trust.
    pub(crate) all: Vec<Certificate>,
    /// All certificates in PEM format.
    pub(crate) pem: String,
}

/// Creates the missing CAs, and returns all of them.
pub(crate) fn ensure(params: &PkiRequest, now: Timestamp, context: &Context) -> Result<Outcome<PkiReport>, Failure> {
    // Checks all directories before it creates anything.
    let mut problems = Vec::new();
    for dir in params.ca_dirs() {
        let found = open(dir, None, now);
        let current = |found: Authority| refuse_expired(dir, &found.certificate, now);
        problems.extend(found.and_then(|found| found.filter(|_| !params.renew_ca).map_or(Ok(()), current)).err());
    }
    if !problems.is_empty() {
        return Err(Failure::joined(problems, |_| true));
    }
    let mut outcome = Outcome::default();
    let mut authorities = BTreeMap::new();
    for dir in params.ca_dirs() {
        let renewed = if params.renew_ca { renew(dir, params, now, context)? } else { None };
        let (mut authority, made) = ensure_one(dir, params, now, context)?;
        if context.check_mode && renewed.is_some() {
            authority = None;
        }
        outcome.changed |= made || renewed.is_some();
        outcome.diff.extend(renewed);
        if made {
            let after = authority.as_ref().map_or_else(|| predicted(params), |made| summary(&made.certificate));
            outcome.diff.push(Diff::of(dir.join(CERTIFICATE).display().to_string(), "", after));
            outcome.warn(creation_warning(dir, context));
        }
        outcome.warnings.extend(authority.iter().flat_map(|authority| warnings(dir, authority, now)));
        let report = AuthorityReport {
            not_after: authority.as_ref().map(|found| found.certificate.not_after.to_string()),
            fingerprint_sha256: authority.as_ref().map(|found| found.certificate.fingerprint()),
            certificate: authority.map(|found| found.pem),
            made,
        };
        authorities.insert(dir.display().to_string(), report);
    }
    for claim in params.claims.iter().filter(|_| !context.check_mode) {
        claim.note().map_err(|error| files::unwritten(&claim.path(), error))?;
    }
    Ok(outcome.map(|()| PkiReport::Authorities { authorities }))
}

fn creation_warning(dir: &Path, context: &Context) -> String {
    let dir = dir.display();
    if context.check_mode {
        return format!("a run without check mode creates a new CA in {dir}");
    }
    format!(
        "new CA in {dir}: protect and back up its {KEY} and {CERTIFICATE}; without them, no member can be added and no certificate renewed"
    )
}

/// Returns the CA, unless check mode only predicts it, and whether it is new.
fn ensure_one(
    dir: &Path,
    params: &PkiRequest,
    now: Timestamp,
    context: &Context,
) -> Result<(Option<Authority>, bool), Failure> {
    if context.check_mode {
        let found = open(dir, None, now)?;
        let made = found.is_none();
        return Ok((found, made));
    }
    files::create_directories(dir, 0o700).map_err(|error| unwritable(dir, &error))?;
    let _lock = lock(dir)?;
    let incomplete = is_incomplete(dir);
    finish_interrupted(dir)?;
    if let Some(found) = load(dir, None, now)? {
        return Ok((Some(found), incomplete));
    }
    git::ignore_directory(dir).map_err(|error| unwritable(dir, &error))?;
    make(dir, params, now)?;
    Ok((load(dir, None, now)?, true))
}

/// Replaces the first certificate of `ca.crt` if it expires soon.
fn renew(dir: &Path, params: &PkiRequest, now: Timestamp, context: &Context) -> Result<Option<Diff>, Failure> {
    let _lock = lock(dir)?;
    let due = |found: &Authority| found.certificate.remaining_days(now) < ENDS_SOON_DAYS;
    let Some(old) = load(dir, params.ca_key.as_deref(), now)?.filter(due) else { return Ok(None) };
    let path = dir.join(CERTIFICATE);
    let failed = |problem: String| refused!(CaUnsuitable as Conflict; "cannot renew {}: {problem}", path.display());
    let key =
        old.key.as_ref().ok_or_else(|| failed(format!("{KEY} is encrypted with ansible-vault; pass it as ca_key")))?;
    let new = renewal::renew(&old.certificate, key, now, params.ca_validity_days).map_err(failed)?;
    if !context.check_mode {
        let all = std::iter::once(&new).chain(old.all.iter().skip(1));
        let text: String = all.map(|one| pem::encode(&one.der)).collect();
        files::write_atomic(&path, text.as_bytes(), None, 0o644).map_err(|error| unwritable(dir, &error))?;
    }
    Ok(Some(Diff::of(path.display().to_string(), summary(&old.certificate), summary(&new))))
}

/// Refuses a CA that has expired, with the way to renew it.
pub(crate) fn refuse_expired(dir: &Path, certificate: &Certificate, now: Timestamp) -> Result<(), Failure> {
    if now <= certificate.not_after {
        return Ok(());
    }
    let next = if certificate.is_signed_by(certificate) {
        "renew it and all certificates, which restarts all members together:".to_owned()
    } else {
        format!("have \"{}\" issue it again for the same key, put that there, and run", certificate.issuer)
    };
    let (dir, end) = (dir.display(), certificate.not_after);
    Err(refused!(CaExpired as Conflict, apply = Playbook::Etcd.run().force(Force::RenewCa).force(Force::Restart);
        "cannot use the CA in {dir}: {CERTIFICATE} expired at {end}, so members accept no new connections; {next} \
         {apply}"))
}

/// Loads the CA, even if it has expired. The key is read from the directory, unless it is passed.
pub(crate) fn open(dir: &Path, key: Option<&str>, now: Timestamp) -> Result<Option<Authority>, Failure> {
    let _lock = lock(dir)?;
    load(dir, key, now)
}

/// Allows one run at a time in a directory. On file systems without locks, hard links still never replace an existing
/// file.
pub(crate) fn lock(dir: &Path) -> Result<Option<File>, Failure> {
    let unopened = |error| Failure::io(format!("open the CA directory {}", dir.display()), error);
    Ok(files::existing(File::open(dir)).map_err(unopened)?.inspect(|file| drop(file.lock())))
}

/// Whether an interrupted run has left an incomplete CA. Files are complete once they have their final names.
fn is_incomplete(dir: &Path) -> bool {
    dir.join(STAGING).exists() && !(dir.join(KEY).exists() && dir.join(CERTIFICATE).exists())
}

/// Completes or deletes the CA that an interrupted run has left.
fn finish_interrupted(dir: &Path) -> Result<(), Failure> {
    let staging = dir.join(STAGING);
    if !staging.exists() {
        return Ok(());
    }
    // Files are linked only once both are complete, so an incomplete pair was never in use.
    if load_pair(&staging, None).is_ok_and(|pair| pair.is_some()) && (is_ours(dir, KEY) || is_ours(dir, CERTIFICATE)) {
        publish(dir)?;
    }
    std::fs::remove_dir_all(&staging).map_err(|error| unwritable(dir, &error))
}

/// Whether the file in the CA directory is the staged one.
fn is_ours(dir: &Path, name: &str) -> bool {
    let read = |path: PathBuf| std::fs::read(path).ok();
    read(dir.join(name)).is_some_and(|content| read(dir.join(STAGING).join(name)) == Some(content))
}

fn make(dir: &Path, params: &PkiRequest, now: Timestamp) -> Result<(), Failure> {
    let internal =
        |problem: String| Failure::new(Fault::Io, format!("cannot create a CA in {}: {problem}", dir.display()));
    let key = Key::generate().map_err(internal)?;
    let certificate = issue::authority(&key, &params.ca_common_name, now, params.ca_validity_days).map_err(internal)?;
    let certificate = with_trusted(certificate, params.trusted(dir)).map_err(internal)?;
    let staging = dir.join(STAGING);
    stage(&staging, &key, &certificate).and_then(|()| files::sync_dir(dir)).map_err(|error| unwritable(dir, &error))?;
    publish(dir)?;
    std::fs::remove_dir_all(&staging).map_err(|error| unwritable(dir, &error))
}

/// Writes a new CA into a new directory.
pub(crate) fn stage(staging: &Path, key: &Key, certificate: &str) -> io::Result<()> {
    DirBuilder::new().mode(0o700).create(staging)?;
    files::write_atomic(&staging.join(KEY), key.to_pem().as_bytes(), None, 0o600)?;
    files::write_atomic(&staging.join(CERTIFICATE), certificate.as_bytes(), None, 0o644)
}

/// The certificate, followed by the additional ones to trust, without duplicates.
fn with_trusted<'a>(certificate: String, trusted: impl Iterator<Item = &'a str>) -> Result<String, String> {
    let mut blocks = BTreeSet::new();
    for text in trusted {
        blocks.extend(pem::blocks(text, |label| label == "CERTIFICATE")?.into_iter().map(|block| block.contents));
    }
    Ok(blocks.iter().fold(certificate, |all, block| all + &pem::encode(block)))
}

/// Links the staged files to their final names. Existing files are never replaced.
fn publish(dir: &Path) -> Result<(), Failure> {
    for name in [KEY, CERTIFICATE] {
        match std::fs::hard_link(dir.join(STAGING).join(name), dir.join(name)) {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
            linked => linked.map_err(|error| unwritable(dir, &error))?,
        }
    }
    files::sync_dir(dir).map_err(|error| unwritable(dir, &error))
}

fn unwritable(dir: &Path, error: &io::Error) -> Failure {
    Failure::io(format!("write the CA directory {}", dir.display()), error)
}

/// Loads the CA in the directory; none if neither file exists.
fn load(dir: &Path, key: Option<&str>, now: Timestamp) -> Result<Option<Authority>, Failure> {
    if is_incomplete(dir) {
        return Ok(None);
    }
    let refuse = |problem| {
        refused!(CaUnsuitable as Conflict;
            "cannot use the CA in {}: {problem}; an existing CA is never replaced automatically: put a usable {KEY} \
             and {CERTIFICATE} there", dir.display())
    };
    let Some(authority) = load_pair(dir, key).map_err(refuse)? else { return Ok(None) };
    let certificate = &authority.certificate;
    if now < certificate.not_before {
        let from = certificate.not_before;
        return Err(refuse(format!("{CERTIFICATE} is not valid before {from}, and this machine's clock says {now}")));
    }
    let problems = chain::problems(&authority.all);
    if !problems.is_empty() {
        return Err(refuse(problems.join("; ")));
    }
    Ok(Some(authority))
}

fn load_pair(dir: &Path, given: Option<&str>) -> Result<Option<Authority>, String> {
    let (key, certificate) = match (read(&dir.join(KEY))?, read(&dir.join(CERTIFICATE))?) {
        (Some(key), Some(certificate)) => (key, certificate),
        (None, None) => return Ok(None),
        (None, Some(_)) => return Err(format!("there is a {CERTIFICATE} but no {KEY}")),
        (Some(_), None) => return Err(format!("there is a {KEY} but no {CERTIFICATE}")),
    };
    if pem::is_vaulted(&certificate) {
        return Err(format!(
            "{CERTIFICATE} is encrypted with ansible-vault, but it is not secret: decrypt it with ansible-vault decrypt"
        ));
    }
    let all = Certificate::all_from_pem(&certificate).map_err(|problem| format!("{CERTIFICATE}: {problem}"))?;
    // An interrupted rotation may not have replaced the key yet.
    let rotated = read(&rotated_key(dir))?.and_then(|key| Key::from_pem(&key).ok());
    let rotated = rotated.filter(|key| all.first().is_some_and(|first| first.public == key.public()));
    let key = match given {
        _ if rotated.is_some() => rotated,
        None if pem::is_vaulted(&key) => None,
        given => Some(Key::from_pem(given.unwrap_or(&key)).map_err(|problem| format!("{KEY}: {problem}"))?),
    };
    let Some(first) = all.first().cloned() else { return Ok(None) };
    if let Some(public) = key.as_ref().map(Key::public).filter(|public| *public != first.public) {
        let place =
            if all.iter().any(|other| other.public == public) { "; put the key's own certificate first" } else { "" };
        return Err(format!("{KEY} does not belong to {CERTIFICATE}, {}{place}", first.describe()));
    }
    if let Some(why) = first.limits.forbids {
        return Err(format!("{CERTIFICATE}, {}, is not the certificate of a CA: {why}", first.describe()));
    }
    let pem = pem::certificates_only(&certificate);
    Ok(Some(Authority { key, certificate: first, all, pem }))
}

/// The key of the new CA of a rotation. It signs from the moment when its certificate is the first in `ca.crt`.
pub(crate) fn rotated_key(dir: &Path) -> PathBuf {
    dir.join(ROTATION).join(KEY)
}

fn read(path: &Path) -> Result<Option<String>, String> {
    let text = files::existing(std::fs::read(path).map(|bytes| pem::text(&bytes)));
    text.map_err(|error| format!("cannot read {}: {error}", path.display()))
}

fn warnings(dir: &Path, authority: &Authority, now: Timestamp) -> Vec<String> {
    let mut warnings = Vec::new();
    let key = dir.join(KEY);
    if let Ok(mode) = std::fs::metadata(&key).map(|metadata| metadata.mode() & 0o777)
        && mode & 0o077 != 0
    {
        let path = key.display();
        warnings.push(format!("other users can access {path} (mode {mode:04o}); run chmod 0600 {path}"));
    }
    let certificate = &authority.certificate;
    if certificate.remaining_days(now) < ENDS_SOON_DAYS {
        let (path, end) = (dir.join(CERTIFICATE), certificate.not_after);
        warnings.push(format!(
            "the CA {} and its certificates expire at {end}; renew it with {renew}, or plan its rotation",
            path.display(),
            renew = Playbook::Etcd.run().force(Force::RenewCa)
        ));
    }
    warnings
}

fn summary(certificate: &Certificate) -> String {
    format!("subject: {}\nnot_after: {}\n", certificate.subject, certificate.not_after)
}

fn predicted(params: &PkiRequest) -> String {
    format!("subject: CN={}\nvalid for: {} days\n", params.ca_common_name, params.ca_validity_days)
}
