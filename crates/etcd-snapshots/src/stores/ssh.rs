//! Runs scripts on other hosts, through non-interactive ssh.

use ansible_protocol::{Failure, Fault};
use itertools::Itertools;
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
///
/// # Errors
///
/// Like [`call`].
pub fn call_into(until: Instant, host: &str, script: &str, input: Stdio, output: Stdio) -> Result<String, Failure> {
    let left = until.saturating_duration_since(Instant::now()).as_secs().max(1);
    let seconds = left.to_string();
    let mut command = Command::new("timeout");
    command.args([&seconds, "ssh", "-o", "BatchMode=yes", "-o", "ConnectTimeout=10", "-o", "ServerAliveInterval=15"]);
    if nix::unistd::geteuid().is_root() {
        // Firewalls block a host that logs in every few seconds. The master is this process's own, because it ends with its unit.
        let path = format!("ControlPath=/run/quorum-etcd-ssh-{}-%C", std::process::id());
        command.args(["-o", "ControlMaster=auto", "-o", "ControlPersist=20", "-o", &path]);
    }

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
        (said, code) => said.lines().join("; ") + &next_step(host, said, code).unwrap_or_default(),
    };
    Err(Failure::new(Fault::Io, said))
}

/// A script that saves its input as `part` in the working directory, compares its SHA-256, and renames it. Neither name needs quotes.
#[must_use]
pub fn receiving(part: &str, name: &str, sha256: &str) -> String {
    format!(
        "p={part}; cat >\"$p\"; sum=$(sha256sum <\"$p\"); if [ \"${{sum%% *}}\" != {sha256} ]; then rm -f \"$p\"; \
         echo the copy differs, its SHA-256 is \"$sum\" >&2; exit 1; fi; sync \"$p\" 2>/dev/null || sync; \
         mv -f \"$p\" {name}; sync . 2>/dev/null || sync"
    )
}

/// What to do about a failure of ssh itself. It follows the message of ssh.
fn next_step(host: &str, said: &str, code: Option<i32>) -> Option<String> {
    let step = match code? {
        255 if said.contains("IDENTIFICATION HAS CHANGED") => format!(
            "if that host has a new key, remove the old one from root's known_hosts on each member, and run ssh {host} true there"
        ),
        255 if said.contains("Host key verification failed") => format!(
            "root's known_hosts lacks the key of that host: on each member, run ssh {host} true as root, and compare the fingerprint"
        ),
        255 if said.contains("Permission denied (") => {
            format!("root on each member needs a key without a passphrase in the authorized_keys of {host}")
        }
        127 if said.starts_with("timeout:") => "install the OpenSSH client on each member".to_owned(),
        _ => return None,
    };
    Some(format!(" ({step})"))
}

#[cfg(test)]
mod tests {
    use test_case::test_case;

    #[test_case("Host key verification failed.", 255, Some("run ssh b@nas true as root"); "an unknown host")]
    #[test_case("WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED!\nHost key verification failed.", 255, Some("remove the old"); "another key")]
    #[test_case("b@nas: Permission denied (publickey).", 255, Some("authorized_keys"); "no login")]
    #[test_case("timeout: failed to run command 'ssh': No such file or directory", 127, Some("install"); "no ssh")]
    #[test_case("mkdir: /srv: Permission denied", 1, None; "a failure of the script")]
    fn failures_of_ssh_have_a_next_step(said: &str, code: i32, step: Option<&str>) {
        let found = super::next_step("b@nas", said, Some(code));
        assert_eq!(
            found.as_ref().map(|found| step.is_some_and(|step| found.contains(step))),
            step.map(|_| true),
            "{found:?}"
        );
    }
}
