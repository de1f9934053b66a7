//! The logs of a static pod, which the kubelet keeps in a file for each run of a container.

use super::Component;
use etcd_os::files::{entries, modified};
use itertools::Itertools;
use serde_json::Value;
use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom};
use std::path::PathBuf;

const DIRECTORY: &str = "/var/log/pods";

/// A line that a container has printed.
#[derive(Debug, PartialEq, Eq)]
pub struct ContainerLogLine {
    /// When, in RFC 3339.
    pub time: String,
    /// The line, without its end.
    pub text: String,
}

/// The log of one run of a container.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ContainerLog(pub PathBuf);

/// The logs of a pod, the newest first.
#[must_use]
pub fn of(component: Component) -> Vec<ContainerLog> {
    let start = format!("kube-system_{component}-");
    let pods = entries(DIRECTORY).filter(|pod| pod.file_name().to_string_lossy().starts_with(&start));
    let files = pods.flat_map(|pod| entries(pod.path().join(component.to_string()))).map(|entry| entry.path());
    let current = files.filter(|path| path.extension().is_some_and(|end| end == "log"));
    current.sorted_by_cached_key(|path| modified(path)).rev().map(ContainerLog).collect()
}

impl ContainerLog {
    /// The lines in so many bytes at its end. None if the kubelet has deleted it meanwhile.
    #[must_use]
    pub fn lines(&self, limit: u64) -> Vec<ContainerLogLine> {
        self.read(limit).unwrap_or_default()
    }

    /// The texts of its last lines.
    #[must_use]
    pub fn end(&self) -> Vec<String> {
        self.lines(256 << 10).into_iter().map(|line| line.text).collect()
    }

    fn read(&self, limit: u64) -> io::Result<Vec<ContainerLogLine>> {
        let (mut file, mut bytes) = (File::open(&self.0)?, Vec::new());
        let skipped = file.seek(SeekFrom::Start(file.metadata()?.len().saturating_sub(limit)))?;
        file.read_to_end(&mut bytes)?;
        Ok(parse(&String::from_utf8_lossy(&bytes)).into_iter().skip(usize::from(skipped > 0)).collect())
    }
}

/// Joins the parts into which the runtime splits long lines.
fn parse(log: &str) -> Vec<ContainerLogLine> {
    let (mut lines, mut text) = (Vec::new(), String::new());
    for (part, is_last) in log.lines().filter_map(part) {
        text.push_str(&part.text);
        if is_last {
            lines.push(ContainerLogLine { time: part.time, text: std::mem::take(&mut text) });
        }
    }
    lines
}

/// An entry in the format of the CRI or of Docker, and whether it ends its line.
fn part(entry: &str) -> Option<(ContainerLogLine, bool)> {
    if let Ok(entry) = serde_json::from_str::<Value>(entry) {
        let (time, text) = (entry["time"].as_str()?, entry["log"].as_str()?);
        return Some((
            ContainerLogLine { time: time.into(), text: text.trim_end_matches('\n').into() },
            text.ends_with('\n'),
        ));
    }
    let (time, _stream, tag, text) = entry.splitn(4, ' ').collect_tuple()?;
    Some((ContainerLogLine { time: time.into(), text: text.into() }, tag != "P"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("T1 stderr P a b\nT2 stderr F  c\nT3 stderr P unfinished\n"; "the CRI")]
    #[test_case("{\"log\":\"a b\",\"time\":\"T1\"}\n{\"log\":\" c\\n\",\"time\":\"T2\"}\n"; "Docker")]
    fn split_lines_are_joined(log: &str) {
        assert_eq!(parse(log), [ContainerLogLine { time: "T2".into(), text: "a b c".into() }]);
    }
}
