//! The time and the memory that a command takes, for benchmarks.

use crate::executable::path;
use anyhow::{Context, Result, ensure};
use serde_json::Value;
use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

/// Seconds, and the maximum memory in kilobytes.
#[derive(Clone, Copy, Debug)]
pub struct Cost {
    seconds: f64,
    kilobytes: u64,
}

/// A call of the module with its arguments in a file, as Ansible does it.
pub fn ours_of(dir: &Path, module: &str, arguments: &Value) -> Result<Cost> {
    measure(&call(dir, module, arguments)?)
}

/// The same with the memory of the module's own process. `time` would report that of a server which it starts.
pub fn ours_alone(dir: &Path, module: &str, arguments: &Value) -> Result<Cost> {
    let (mut command, begin, mut kilobytes) = (call(dir, module, arguments)?, Instant::now(), 0);
    let mut child = command.stdin(Stdio::null()).stdout(Stdio::null()).spawn()?;
    let status = loop {
        let facts = fs::read_to_string(format!("/proc/{}/status", child.id())).unwrap_or_default();
        let peak = facts.lines().find_map(|line| line.strip_prefix("VmHWM:")?.split_whitespace().next()?.parse().ok());
        kilobytes = peak.unwrap_or(kilobytes);
        match child.try_wait()? {
            Some(status) => break status,
            None => std::thread::sleep(Duration::from_millis(5)),
        }
    };
    ensure!(status.success(), "{command:?} failed");
    Ok(Cost { seconds: begin.elapsed().as_secs_f64(), kilobytes })
}

fn call(dir: &Path, module: &str, arguments: &Value) -> Result<Command> {
    let (file, mut command) = (dir.join("arguments.json"), Command::new(path()?));
    fs::write(&file, arguments.to_string())?;
    command.arg(module).arg(file);
    Ok(command)
}

/// The cost of a command, measured by `time`; it must succeed.
pub fn measure(command: &Command) -> Result<Cost> {
    let mut timed = Command::new("/usr/bin/time");
    // The command may leave its last line open.
    timed.args(["-q", "-f", "\n%M"]).arg(command.get_program()).args(command.get_args());
    let begin = Instant::now();
    let output = timed.stdin(Stdio::null()).output().context("run /usr/bin/time")?;
    let seconds = begin.elapsed().as_secs_f64();
    let (said, time) = (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    ensure!(output.status.success(), "{command:?} failed: {said}{time}");
    let kilobytes = time.lines().next_back().and_then(|line| line.trim().parse().ok());
    Ok(Cost { seconds, kilobytes: kilobytes.with_context(|| format!("no number of kilobytes: {time}"))? })
}

/// The time of several steps, without their memory.
pub fn timed<T>(steps: impl FnOnce() -> Result<T>) -> Result<Cost> {
    let begin = Instant::now();
    steps().map(|_| Cost { seconds: begin.elapsed().as_secs_f64(), kilobytes: 0 })
}

/// The median of the seconds.
#[must_use]
pub fn median(costs: &[Cost]) -> f64 {
    let mut seconds: Vec<f64> = costs.iter().map(|cost| cost.seconds).collect();
    seconds.sort_by(f64::total_cmp);
    seconds.get(seconds.len() / 2).copied().unwrap_or(f64::NAN)
}

/// The most memory of any.
#[must_use]
pub fn megabytes(costs: &[Cost]) -> f64 {
    costs.iter().map(|cost| cost.kilobytes).max().unwrap_or_default() as f64 / 1024.0
}
