//! Reads large parts of the journal.

use etcd_os::log::Logged;
use etcd_os::programs;
use etcd_os::systemd::Unit;
use std::io::Read;
use std::process::Stdio;

/// The end of the log before the last start, and the log since then.
pub(super) fn read(unit: &Unit, limit: u64) -> [String; 2] {
    let start = unit.started_at / 1_000_000;
    if start == 0 {
        return [String::new(), journal(&unit.name, limit, &[])];
    }
    let before = journal(&unit.name, limit, &[&format!("--until=@{start}"), "--lines=500"]);
    [before, journal(&unit.name, limit, &[&format!("--since=@{start}")])]
}

/// The newest lines of the log, the oldest of them first.
fn journal(unit: &str, limit: u64, selection: &[&str]) -> String {
    // The time limit applies if the journal's disk hangs.
    let child = programs::command("timeout")
        .args(["60", "journalctl", "--unit", unit])
        .args(["--reverse", "--output=short-iso", "--utc", "--all", "--no-pager", "--quiet"])
        .args(selection)
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .logged()
        .spawn();
    let mut child = match child {
        Ok(child) => child,
        Err(error) => return format!("cannot run journalctl: {error}\n"),
    };
    let mut bytes = Vec::new();
    // What was read before an error is still useful. Then the pipe is closed, which ends journalctl.
    let _ = child.stdout.take().map(|output| output.take(limit).read_to_end(&mut bytes));
    let _ = child.wait();
    let text = String::from_utf8_lossy(&bytes);
    let mut lines: Vec<&str> = text.lines().rev().collect();
    lines.push("");
    lines.join("\n")
}
