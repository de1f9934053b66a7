//! Starts and stops etcd-writer, and checks its writes.
//!
//! A writer may outlast several cases, so all that is known of it is in the files `writer-HOST.*` of the bed. Its standard output is a
//! locked file, whose lock ends with the process.

use crate::bed::{Bed, read};
use anyhow::{Context, Result, bail, ensure};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde::Deserialize;
use serde_json::Value;
use std::fs::{self, File};
use std::path::PathBuf;
use std::time::{Duration, Instant};

const TIMEOUT: Duration = Duration::from_secs(60);
/// Fewer writes would prove nothing.
const LEAST_WRITES: u64 = 20;

/// A client that writes with the certificates of one host.
pub(crate) struct Writer<'a> {
    pub(crate) bed: &'a Bed,
    pub(crate) host: &'a str,
}

#[derive(Deserialize)]
struct Report {
    acknowledged: u64,
    failed: u64,
    lost: Vec<Value>,
}

impl Writer<'_> {
    /// Returns after its first write. `options` are words for the shell, which replace the host's certificates.
    pub(crate) fn start(&self, options: &str) -> Result<()> {
        let report = File::create(self.file("json"))?;
        report.try_lock().context("it runs already")?;
        File::create(self.file("log"))?;

        let commands = format!("options=({options}); write_keys {} \"${{options[@]}}\"", self.host);
        let process = self.bed.bash(&commands).stdout(report).stderr(File::create(self.file("err"))?).spawn()?;
        fs::write(self.file("pid"), process.id().to_string())?;

        self.wait("written", || {
            self.require_running()?;
            Ok(read(&self.file("log"))?.contains("acknowledged"))
        })
    }

    /// Returns its report. How long writes had to wait is only reported: molecule/shared/restarts checks the order of restarts.
    pub(crate) fn stop(&self) -> Result<String> {
        self.require_running()?;
        kill(Pid::from_raw(read(&self.file("pid"))?.parse()?), Signal::SIGTERM)?;
        self.wait("read its keys back", || self.has_ended())?;
        fs::remove_file(self.file("pid"))?;

        let (text, errors) = (read(&self.file("json"))?, read(&self.file("err"))?);
        let report: Report = serde_json::from_str(&text).with_context(|| format!("the writer has failed: {errors}"))?;
        let summary = format!("results of the writes: {}", text.trim());
        ensure!(report.acknowledged >= LEAST_WRITES && report.failed == 0 && report.lost.is_empty(), summary);
        Ok(summary)
    }

    fn file(&self, extension: &str) -> PathBuf {
        self.bed.directory.join(format!("writer-{}.{extension}", self.host))
    }

    fn has_ended(&self) -> Result<bool> {
        Ok(File::open(self.file("json"))?.try_lock().is_ok())
    }

    fn require_running(&self) -> Result<()> {
        ensure!(!self.has_ended()?, "the writer has ended by itself: {}", read(&self.file("err"))?);
        Ok(())
    }

    fn wait(&self, deed: &str, is_done: impl Fn() -> Result<bool>) -> Result<()> {
        let start = Instant::now();
        while !is_done()? {
            if start.elapsed() > TIMEOUT {
                bail!("the writer has not {deed} within {TIMEOUT:?}: {}", read(&self.file("err"))?);
            }
            std::thread::sleep(Duration::from_millis(50));
        }
        Ok(())
    }
}

/// Whether this case or the scenario has started a writer.
pub(crate) fn any_runs(bed: &Bed) -> Result<bool> {
    let mut names = fs::read_dir(&bed.directory)?.flatten().filter_map(|entry| entry.file_name().into_string().ok());
    Ok(names.any(|name| name.starts_with("writer-") && name.ends_with(".pid")))
}
