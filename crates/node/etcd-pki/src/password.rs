//! Keeps a cluster's generated root password beside the CA.
//!
//! Inventories in one directory share that place, and their clusters may have the same name. So a hidden file beside each password lists the
//! hosts of its cluster.

use crate::claim::share_a_host;
use crate::git;
use etcd_errors::Failure;
use etcd_facts::{Context, Outcome};
use etcd_os::files;
use secrecy::{ExposeSecret, SecretString};
use serde::Deserialize;
use std::io;
use std::path::{Path, PathBuf};

/// The parameters.
#[derive(Debug, Deserialize)]
pub struct PasswordRequest {
    path: PathBuf,
    password: SecretString,
    hosts: Vec<String>,
}

/// Writes the file or, in check mode, predicts that.
///
/// # Errors
///
/// Fails if the file cannot be written, unless the project is read-only and has none: runs then ask the members each time.
pub fn run(params: PasswordRequest, context: &Context) -> Result<Outcome, Failure> {
    let PasswordRequest { path, password, hosts } = params;
    let content = format!("{}\n", password.expose_secret());
    let mut outcome = Outcome::new(!std::fs::read_to_string(&path).is_ok_and(|found| found == content));
    if outcome.changed {
        git::refuse_tracked(&path)?;
    }
    if !outcome.changed || context.check_mode {
        return Ok(outcome);
    }
    match write(&path, &content, &hosts) {
        Ok(()) => {}
        Err(error) if is_read_only(&error) && !path.exists() => {
            outcome.changed = false;
            outcome.warn(format!("only the members have root's password: {}", files::unwritten(&path, error)));
        }
        Err(error) => return Err(files::unwritten(&path, error)),
    }
    Ok(outcome)
}

/// The file in this directory for the cluster with these hosts: `CLUSTER`, or `CLUSTER+2` and so on if those belong to other clusters.
#[must_use]
pub fn file_of(dir: &Path, cluster: &str, hosts: &[String]) -> PathBuf {
    let numbered = (2..).map(|number| dir.join(format!("{cluster}+{number}")));
    let mut candidates = std::iter::once(dir.join(cluster)).chain(numbered);
    let is_theirs = |path: &PathBuf| noted_hosts(path).is_none_or(|noted| share_a_host(&noted, hosts));
    candidates.find(is_theirs).unwrap_or_default()
}

/// Notes whose password the file has. Writes nothing if that is known.
///
/// # Errors
///
/// Fails if the list cannot be written.
pub fn note_hosts(path: &Path, hosts: &[String]) -> io::Result<()> {
    if hosts.is_empty() || noted_hosts(path).is_some_and(|noted| noted == hosts) {
        return Ok(());
    }
    files::write_atomic(&list_of(path), format!("{}\n", hosts.join("\n")).as_bytes(), None, 0o600)
}

fn noted_hosts(path: &Path) -> Option<Vec<String>> {
    Some(std::fs::read_to_string(list_of(path)).ok()?.lines().map(str::to_owned).collect())
}

fn list_of(path: &Path) -> PathBuf {
    path.with_file_name(format!(".{}.hosts", path.file_name().unwrap_or_default().to_string_lossy()))
}

fn write(path: &Path, content: &str, hosts: &[String]) -> io::Result<()> {
    let dir = files::parent(path);
    files::create_directories(dir, 0o700)?;
    git::ignore_directory(dir)?;
    note_hosts(path, hosts)?;
    files::write_atomic(path, content.as_bytes(), None, 0o600)?;
    // The file that this one replaces may have been encrypted, and so an exception.
    git::ignore_directory(dir)
}

fn is_read_only(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::PermissionDenied | io::ErrorKind::ReadOnlyFilesystem)
}
