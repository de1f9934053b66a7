//! Copies to another host, through non-interactive ssh.

use crate::config::Config;
use crate::taken::Taken;
use ansible_protocol::Failure;
use etcd_host::programs::quoted;
use etcd_snapshots::stores::ssh::{call, receiving};
use std::fs::File;
use std::path::Path;
use std::process::Stdio;
use std::time::Instant;

/// The suffix of an incomplete copy.
const PART: &str = ".quorum.part";

/// Copies the snapshot under a temporary name, lets the host compare its SHA-256, then renames it. Old copies are deleted like old
/// snapshots. Returns the copy's place.
///
/// # Errors
///
/// Kind `io`, with the host and its message.
pub(crate) fn copy(
    config: &Config,
    taken: &Taken<'_>,
    host: &str,
    dir: &Path,
    warnings: &mut Vec<String>,
) -> Result<String, Failure> {
    let (name, sha256) = (taken.name, taken.sha256);
    let place = quoted(&dir.to_string_lossy());
    // This member's temporary files there belong to killed runs.
    let part = format!(".{}{PART}", config.member);
    let old = stem(name).map_or_else(String::new, |stem| format!("rm -f .{stem}-????????T??????Z-*.db*{part};"));
    let receive = receiving(&format!(".{name}{part}"), name, sha256);
    let receive = format!("set -e; umask 077; mkdir -p {place}; cd {place}; {old} {receive}; ls -1");
    let failed = |error: &dyn std::fmt::Display| Failure::io(format_args!("copy to {host}:{}", dir.display()), error);
    let file = File::open(taken.path).map_err(|error| failed(&error))?;
    let listing = call(taken.until, host, &receive, file.into()).map_err(|error| failed(&error))?;
    let expired = taken.expired(listing.lines(), warnings);
    if !expired.is_empty() {
        // Names of a series need no quotes in a shell.
        let remove = format!("cd {place} && rm -f {}", expired.join(" "));
        if let Err(error) = call(taken.until, host, &remove, Stdio::null()) {
            warnings.push(format!("cannot delete old copies on {host}: {error}"));
        }
    }
    Ok(format!("{host}:{}", dir.join(name).display()))
}

/// Fails unless ssh reaches the host, and may write to the directory or create it.
pub(crate) fn check(host: &str, dir: &Path, until: Instant) -> Result<(), Failure> {
    let script = format!(
        "d={}; until [ -e \"$d\" ]; do d=$(dirname \"$d\"); done; [ -w \"$d\" ] || {{ echo \"$d is not writable\" >&2; exit 1; }}",
        quoted(&dir.to_string_lossy())
    );
    let called = call(until, host, &script, Stdio::null());
    called.map(drop).map_err(|error| Failure::io(format_args!("copy to {host}:{}", dir.display()), error))
}

/// The names of the files in the directory.
pub(crate) fn names(host: &str, dir: &Path, until: Instant) -> Result<Vec<String>, Failure> {
    let script = format!("ls -1 {}", quoted(&format!("{}/", dir.display())));
    Ok(call(until, host, &script, Stdio::null())?.lines().map(str::to_owned).collect())
}

/// The part of a series' file names before time and revision.
fn stem(name: &str) -> Option<&str> {
    Some(name.rsplit_once('-')?.0.rsplit_once('-')?.0)
}
