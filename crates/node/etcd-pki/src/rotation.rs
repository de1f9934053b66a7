//! The state `rotated`: takes the rotation of a CA one step further.
//!
//! The subdirectory `rotation` has the new and the old CA. Each step is one write of `ca.crt`, whose content therefore says how far the
//! rotation has come, wherever a run was interrupted.

use crate::authority::{self, CERTIFICATE, KEY, ROTATION};
use crate::certificate::Certificate;
use crate::key::Key;
use crate::params::PkiRequest;
use crate::report::PkiReport;
use crate::{disk, git, issue, pem};
use etcd_errors::{Failure, refused};
use etcd_facts::{Context, Outcome, Rotation, clock};
use etcd_os::files;
use jiff::Timestamp;
use std::io;
use std::path::Path;

const STAGING: &str = ".rotation.quorum-new";
const OLD_CERTIFICATE: &str = "old.crt";

/// The new and the old CA, if a rotation has begun.
fn pair(dir: &Path) -> Option<(Certificate, Certificate)> {
    let read = |name: &str| disk::certificates(&dir.join(ROTATION).join(name))?.into_iter().next();
    read(CERTIFICATE).zip(read(OLD_CERTIFICATE))
}

/// How far the rotation has come in a directory whose `ca.crt` has these certificates.
pub(crate) fn progress(dir: &Path, all: &[Certificate]) -> Option<Rotation> {
    let (new, old) = pair(dir)?;
    Some(match all.iter().position(|one| *one == new) {
        None => Rotation::Created,
        Some(0) if all.contains(&old) => Rotation::Signing,
        Some(0) => Rotation::Replaced,
        Some(_) => Rotation::Trusted,
    })
}

/// Takes the next step in each directory. The caller has made sure that all hosts and applications have the previous one.
pub(crate) fn advance(params: &PkiRequest, now: Timestamp, context: &Context) -> Result<Outcome<PkiReport>, Failure> {
    let mut outcome = Outcome::of(true, PkiReport::Rotated {});
    let mut due = Vec::new();
    for dir in params.ca_dirs() {
        let found = authority::open(dir, None, now)?;
        let found = found.ok_or_else(|| refused!(CaMissing; "there is no CA in {} to rotate", dir.display()))?;
        if !found.certificate.is_signed_by(&found.certificate) {
            return Err(refused!(RotationUnsafe;
                "the CA in {} was issued by \"{}\", and a new one would not be: have a new one issued, and change \
                 over by hand", dir.display(), found.certificate.issuer));
        }
        git::refuse_tracked(&dir.join(KEY))?;
        due.push((progress(dir, &found.all), dir, found));
    }
    // After an interruption, directories that are behind catch up, so that all end together.
    let least = due.iter().map(|(progress, ..)| progress.map_or(0, |step| step as u8 + 1)).min();
    due.retain(|(progress, ..)| Some(progress.map_or(0, |step| step as u8 + 1)) == least && !context.check_mode);
    for (progress, dir, found) in due {
        let _lock = authority::lock(dir)?;
        let failed = |error: io::Error| Failure::io(format!("rotate the CA in {}", dir.display()), error);
        if progress.is_none() {
            create(dir, params, now).map_err(failed)?;
            if found.key.is_none() {
                let dir = dir.display();
                outcome.warn(format!("unlike the old key, the new one in {dir} is not encrypted with ansible-vault"));
            }
        } else if progress == Some(Rotation::Replaced) {
            outcome.warn(format!("{} has a new CA: back up {KEY} and {CERTIFICATE}", dir.display()));
        }
        step(dir, found.all, progress.unwrap_or(Rotation::Created), now).map_err(failed)?;
    }
    Ok(outcome)
}

fn create(dir: &Path, params: &PkiRequest, now: Timestamp) -> io::Result<()> {
    let key = Key::generate().map_err(io::Error::other)?;
    // Some clients choose among the CAs that they trust by the name alone.
    let name = format!("{} {}", params.ca_common_name, clock::compact(now));
    let certificate = issue::authority(&key, &name, now, params.ca_validity_days).map_err(io::Error::other)?;
    let staging = dir.join(STAGING);
    files::existing(std::fs::remove_dir_all(&staging))?;
    authority::stage(&staging, &key, &certificate)?;
    files::write_atomic(&staging.join("old.key"), &std::fs::read(dir.join(KEY))?, None, 0o600)?;
    files::write_atomic(&staging.join(OLD_CERTIFICATE), &std::fs::read(dir.join(CERTIFICATE))?, None, 0o644)?;
    std::fs::rename(staging, dir.join(ROTATION))?;
    files::sync_dir(dir)
}

fn step(dir: &Path, mut all: Vec<Certificate>, progress: Rotation, now: Timestamp) -> io::Result<()> {
    let (new, old) = pair(dir).ok_or_else(|| io::Error::other(format!("its subdirectory {ROTATION} is damaged")))?;
    all.retain(|one| *one != new && (*one != old || progress != Rotation::Signing));
    all.insert(if progress == Rotation::Created { all.len() } else { 0 }, new);
    let text: String = all.iter().map(|one| pem::encode(&one.der)).collect();
    files::write_atomic(&dir.join(CERTIFICATE), text.as_bytes(), None, 0o644)?;
    if progress != Rotation::Created {
        files::write_atomic(&dir.join(KEY), &std::fs::read(authority::rotated_key(dir))?, None, 0o600)?;
        // The old key may have been encrypted, and so an exception.
        git::ignore_directory(dir)?;
    }
    if progress == Rotation::Replaced {
        let retired = dir.join(format!("retired-{}", clock::compact(now)));
        std::fs::rename(dir.join(ROTATION), &retired)?;
        files::sync_dir(dir)?;
        [KEY, CERTIFICATE].iter().try_for_each(|name| files::remove(&retired.join(name)))?;
    }
    Ok(())
}
