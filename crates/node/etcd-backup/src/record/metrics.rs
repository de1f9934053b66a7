//! The status of the recorder, in the format of node_exporter's textfile collector.

use crate::status::{flag, seconds};
use etcd_facts::recorder::RecorderStatus;
use etcd_os::exposition::{exposition, family};

pub(super) fn metrics(status: &RecorderStatus) -> String {
    let labels = [("cluster", status.cluster.as_str()), ("member", &status.member)];
    let oldest = status.oldest.as_deref().map_or(0, seconds);
    let values = [
        ("recording", "Whether it watches its member, and has a base.", flag(status.is_recording)),
        ("updated_timestamp_seconds", "When it wrote these metrics.", seconds(&status.updated_at).to_string()),
        ("revision", "The last revision on this host.", status.revision.to_string()),
        ("lag_seconds", "How far that is behind the cluster.", status.lag_seconds.to_string()),
        ("oldest_timestamp_seconds", "The earliest time that this host can restore.", oldest.to_string()),
        ("size_bytes", "The size of the recording on this host.", status.size.to_string()),
        ("gaps", "Its gaps, which other members may cover.", status.gaps.len().to_string()),
        ("shortened", "Whether it was shortened for lack of room within a day.", flag(status.is_shortened)),
    ];
    let info = [("error", status.error.as_deref().unwrap_or_default())];
    let copies = status.destinations.iter().map(|copy| (("destination", copy.destination.as_str()), copy));
    let lags = copies.clone().map(|(label, copy)| (label, copy.lag_seconds.to_string()));
    let results = copies.map(|(label, copy)| (label, flag(copy.error.is_none())));
    [
        exposition("etcd_recorder", &labels, &values, ("Its present error.", &info)),
        family("etcd_recorder_copy_lag_seconds", "How far the destination is behind this host.", &labels, lags),
        family("etcd_recorder_copy_success", "Whether the last attempt there succeeded.", &labels, results),
    ]
    .concat()
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_facts::Job;
    use etcd_facts::recorder::Shipped;

    #[test]
    fn the_file_has_each_destination_and_is_recognized_as_ours() {
        let failed = Shipped {
            destination: "/mnt".into(),
            revision: 1,
            lag_seconds: 9,
            error: Some("full".into()),
            ..Shipped::default()
        };
        let (cluster, member) = ("a".into(), "b".into());
        let text =
            metrics(&RecorderStatus { cluster, member, destinations: vec![failed], ..RecorderStatus::default() });
        assert!(text.contains(r#"etcd_recorder_copy_lag_seconds{cluster="a",member="b",destination="/mnt"} 9"#));
        assert!(text.contains(r#"etcd_recorder_copy_success{cluster="a",member="b",destination="/mnt"} 0"#));
        let directory = tempfile::tempdir().unwrap();
        let file = directory.path().join(Job::Recorder.spec().metrics);
        std::fs::write(&file, text).unwrap();
        assert!(etcd_host::mark::is_ours(&file));
    }
}
