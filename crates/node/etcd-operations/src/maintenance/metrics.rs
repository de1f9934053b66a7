//! The result of the last run as metrics, so that scheduled runs that fail cause an alert.

use super::apply::DatabaseSizes;
use etcd_errors::Failure;
use etcd_facts::autopilot::DEFRAG_METRICS;
use etcd_facts::clock;
use etcd_os::exposition::exposition;
use etcd_os::files::write_public;
use serde::Deserialize;
use std::path::PathBuf;

/// Where to write the metrics, and their labels.
#[derive(Debug, Deserialize)]
pub(crate) struct Metrics {
    pub(super) metrics_dir: Option<PathBuf>,
    pub(super) cluster: String,
    pub(crate) member: String,
}

impl Metrics {
    /// Writes the metrics of a run with this result, if there is a directory for them.
    ///
    /// # Errors
    ///
    /// Kind `io`, with the file.
    pub(crate) fn write(&self, result: Result<&[DatabaseSizes], &Failure>) -> Result<(), Failure> {
        let Some(dir) = self.metrics_dir.as_ref().filter(|dir| !dir.as_os_str().is_empty()) else { return Ok(()) };
        write_public(&dir.join(DEFRAG_METRICS), self.text(result, clock::now().as_second()))
    }

    fn text(&self, result: Result<&[DatabaseSizes], &Failure>, now: i64) -> String {
        let released = result.unwrap_or_default().iter().map(|sizes| sizes.before - sizes.after.unwrap_or(0));
        let values = [
            ("last_attempt_timestamp_seconds", "When this member last ran.", now.to_string()),
            ("last_run_success", "Whether the last run succeeded.", u8::from(result.is_ok()).to_string()),
            ("released_bytes", "How much space the last run released.", released.sum::<i64>().to_string()),
        ];
        let error = result.err().map_or("", |failure| &failure.msg);
        let labels = [("cluster", self.cluster.as_str()), ("member", self.member.as_str())];
        exposition("etcd_defrag", &labels, &values, ("The last error.", &[("error", error)]))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_errors::Fault;

    fn lines(result: Result<&[DatabaseSizes], &Failure>) -> Vec<String> {
        let metrics = Metrics { metrics_dir: None, cluster: "main".into(), member: "etcd-1".into() };
        let text = metrics.text(result, 7);
        text.lines().filter(|line| !line.starts_with('#')).map(ToOwned::to_owned).collect()
    }

    #[test]
    fn a_run_tells_what_it_released_or_why_it_failed() {
        let sizes =
            |before, after| DatabaseSizes { id: String::new(), name: String::new(), before, after: Some(after) };
        let done = lines(Ok(&[sizes(900, 100), sizes(500, 400)]));
        assert_eq!(
            done[1..3],
            [
                r#"etcd_defrag_last_run_success{cluster="main",member="etcd-1"} 1"#,
                r#"etcd_defrag_released_bytes{cluster="main",member="etcd-1"} 900"#
            ]
        );
        let failed = lines(Err(&Failure::new(Fault::NoLeader, "no leader")));
        assert_eq!(
            failed,
            [
                r#"etcd_defrag_last_attempt_timestamp_seconds{cluster="main",member="etcd-1"} 7"#,
                r#"etcd_defrag_last_run_success{cluster="main",member="etcd-1"} 0"#,
                r#"etcd_defrag_released_bytes{cluster="main",member="etcd-1"} 0"#,
                r#"etcd_defrag_info{cluster="main",member="etcd-1",error="no leader"} 1"#
            ]
        );
    }
}
