//! Runs scripts on other hosts, through non-interactive ssh.

use ansible_protocol::{ErrorKind, Failure};
use std::process::{Command, Stdio};
use std::time::Instant;

/// Runs a script in the host's shell, and returns its output.
///
/// # Errors
///
/// Kind `io`, with what ssh or the script has said.
pub fn call(until: Instant, host: &str, script: &str, input: Stdio) -> Result<String, Failure> {
    call_into(until, host, script, input, Stdio::piped())
}

/// The same, with the output going elsewhere.
pub(crate) fn call_into(
    until: Instant,
    host: &str,
    script: &str,
    input: Stdio,
    output: Stdio,
) -> Result<String, Failure> {
    let left = until.saturating_duration_since(Instant::now()).as_secs().max(1);
    let seconds = left.to_string();
    let mut command = Command::new("timeout");
    command.args([&seconds, "ssh", "-o", "BatchMode=yes", "-o", "ConnectTimeout=10", "-o", "ServerAliveInterval=15"]);
    let output = command.args(["--", host, script]).stdin(input).stdout(output).output();
    let output = output.map_err(|error| Failure::io("run ssh", error))?;
    if output.status.success() {
        return Ok(String::from_utf8_lossy(&output.stdout).into_owned());
    }
    let said = String::from_utf8_lossy(&output.stderr);
    let said = match (said.trim(), output.status.code()) {
        (_, Some(124)) => {
            format!("not finished within the remaining {seconds} s; increase etcd_backup_timeout")
        }
        ("", _) => output.status.to_string(),
        (said, _) => said.replace('\n', "; "),
    };
    Err(Failure::new(ErrorKind::Io, said))
}
