//! The log of the unit from the journal, or that of a static pod.

use etcd_host::kubernetes::Component;
use etcd_host::kubernetes::logs::{self, Log};
use etcd_host::programs;
use etcd_host::systemd::Unit;
use std::io::Read;
use std::process::Stdio;

/// The file with the log since the last start.
pub(crate) const SINCE: &str = "log.txt";
/// The file with the lines before that, which tell why the member was started.
pub(crate) const BEFORE: &str = "log-before.txt";

/// How much of the log is kept, in bytes.
const LIMIT: u64 = 20 << 20;

/// The end of the log before the last start, and the log since then.
pub(crate) fn read(unit: &Unit) -> [String; 2] {
    let start = unit.started_at / 1_000_000;
    if start == 0 {
        return [String::new(), journal(&unit.name, &[])];
    }
    let before = journal(&unit.name, &[&format!("--until=@{start}"), "--lines=500"]);
    [before, journal(&unit.name, &[&format!("--since=@{start}")])]
}

/// The same for the last two containers of a static pod.
pub(crate) fn of_pod() -> [String; 2] {
    let logs = logs::of(Component::Etcd);
    [(1, LIMIT / 80), (0, LIMIT)]
        .map(|(age, limit)| logs.get(age).map(|log| as_journal(log, limit)).unwrap_or_default())
}

/// The filters read the format of the journal.
fn as_journal(log: &Log, limit: u64) -> String {
    log.lines(limit).iter().flat_map(|line| [&line.time, " pod etcd: ", &line.text, "\n"]).collect()
}

/// The newest lines of the log, the oldest of them first.
fn journal(unit: &str, selection: &[&str]) -> String {
    // The time limit applies if the journal's disk hangs.
    let child = programs::command("timeout")
        .args([
            "60",
            "journalctl",
            "--unit",
            unit,
            "--reverse",
            "--output=short-iso",
            "--utc",
            "--all",
            "--no-pager",
            "--quiet",
        ])
        .args(selection)
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn();
    let mut child = match child {
        Ok(child) => child,
        Err(error) => return format!("cannot run journalctl: {error}\n"),
    };
    let mut bytes = Vec::new();
    // What was read before an error is still useful. Then the pipe is closed, which ends journalctl.
    let _ = child.stdout.take().map(|output| output.take(LIMIT).read_to_end(&mut bytes));
    let _ = child.wait();
    let text = String::from_utf8_lossy(&bytes);
    let mut lines: Vec<&str> = text.lines().rev().collect();
    lines.push("");
    lines.join("\n")
}
