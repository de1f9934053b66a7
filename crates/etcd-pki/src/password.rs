//! Keeps a cluster's generated root password beside the CA.

use ansible_protocol::{Context, Failure, Outcome};
use etcd_host::{files, git};
use secrecy::{ExposeSecret, SecretString};
use serde::Deserialize;
use std::io;
use std::path::{Path, PathBuf};

/// The parameters.
#[derive(Debug, Deserialize)]
pub struct Params {
    path: PathBuf,
    password: SecretString,
}

/// Writes the file or, in check mode, predicts that.
///
/// # Errors
///
/// Fails if the file cannot be written, unless the project is read-only and has none: runs then ask the members each time.
pub fn run(params: Params, context: &Context) -> Result<Outcome, Failure> {
    let Params { path, password } = params;
    let content = format!("{}\n", password.expose_secret());
    let mut outcome = Outcome::new(!std::fs::read_to_string(&path).is_ok_and(|found| found == content));
    if !outcome.changed || context.check_mode {
        return Ok(outcome);
    }
    match write(&path, &content) {
        Ok(()) => {}
        Err(error) if is_read_only(&error) && !path.exists() => {
            outcome.changed = false;
            outcome.warn(format!("only the members have root's password: {}", files::unwritten(&path, error)));
        }
        Err(error) => return Err(files::unwritten(&path, error)),
    }
    Ok(outcome)
}

fn write(path: &Path, content: &str) -> io::Result<()> {
    let dir = files::parent(path);
    files::create_directories(dir, 0o700)?;
    git::ignore_directory(dir)?;
    files::write_atomic(path, content.as_bytes(), None, 0o600)?;
    // The file that this one replaces may have been encrypted, and so an exception.
    git::ignore_directory(dir)
}

fn is_read_only(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::PermissionDenied | io::ErrorKind::ReadOnlyFilesystem)
}
