//! The two jobs of earlier releases whose work the autopilot does: the export of metrics, and the scheduled defragmentation.
//!
//! Their settings count as those of the autopilot until it has its own, and then their files go.

use etcd_facts::{File, Object};
use etcd_files::FilesRequest;
use etcd_host::mark;
use std::path::{Path, PathBuf};

const NAMES: [&str; 2] = ["defrag", "metrics"];
const UNITS: &str = "etc/systemd/system";
const RECORD: &str = "/var/lib/etcd-status/metrics.json";
/// The keys that the autopilot has too.
const KEPT_KEYS: [&str; 4] = ["hash_interval", "metrics_dir", "unused_above", "unused_bytes"];

/// Their settings below this root, as those of the autopilot. `None` if the host has neither job.
pub(crate) fn settings(root: &Path) -> Option<Object> {
    let mut merged = None::<Object>;
    for name in installed(root) {
        let read = |path: PathBuf| std::fs::read_to_string(path).unwrap_or_default();
        let own: Object = serde_json::from_str(&read(settings_file(root, name))).unwrap_or_default();
        let merged = merged.get_or_insert_default();
        merged.extend(own.into_iter().filter(|(key, value)| KEPT_KEYS.contains(&key.as_str()) && value != ""));

        if name == "metrics" {
            merged.insert("exports".into(), true.into());
        } else if let Some(schedule) =
            read(unit_file(root, name, "timer")).lines().find_map(|line| line.strip_prefix("OnCalendar="))
        {
            merged.insert("defrag_schedule".into(), schedule.into());
        }
    }
    merged
}

/// Adds their removal. Each service goes last, because its mark shows that the other files are ours.
pub(crate) fn remove(set: &mut FilesRequest) {
    let root = Path::new("/");
    for name in installed(root) {
        let timer = unit_file(root, name, "timer");
        // A mask stays.
        if !timer.is_symlink() {
            set.units.push(format!("etcd-{name}.timer"));
            set.files.push(File::absent(timer));
        }
        set.files.extend((name == "metrics").then(|| File::absent(RECORD)));
        set.files.extend([settings_file(root, name), unit_file(root, name, "service")].map(File::absent));
    }
}

fn installed(root: &Path) -> impl Iterator<Item = &'static str> {
    NAMES.into_iter().filter(|name| mark::is_ours(&unit_file(root, name, "service")))
}

fn settings_file(root: &Path, name: &str) -> PathBuf {
    root.join(format!("etc/etcd/{name}.json"))
}

fn unit_file(root: &Path, name: &str, kind: &str) -> PathBuf {
    root.join(UNITS).join(format!("etcd-{name}.{kind}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use std::fs::{copy, create_dir_all, write};

    #[test]
    fn the_settings_of_all_releases_become_those_of_the_autopilot() {
        let files = etcd_releases::written("etc/etcd/defrag.json").unwrap();
        assert!(files.len() >= 4);
        for file in files {
            let root = tempfile::tempdir().unwrap();
            ["etc/etcd", UNITS].into_iter().for_each(|directory| create_dir_all(root.path().join(directory)).unwrap());
            assert_eq!(settings(root.path()), None);

            let mut expected = json!({
                "metrics_dir": "/var/lib/metrics", "unused_above": 50, "unused_bytes": 100_000_000, "defrag_schedule": "Sun 03:00",
            });
            for name in NAMES.into_iter().filter(|name| file.with_file_name(format!("{name}.json")).exists()) {
                copy(file.with_file_name(format!("{name}.json")), settings_file(root.path(), name)).unwrap();
                for kind in ["service", "timer"] {
                    write(unit_file(root.path(), name, kind), "# Managed by quorum.etcd\nOnCalendar=Sun 03:00\n")
                        .unwrap();
                }
                if name == "metrics" {
                    (expected["exports"], expected["hash_interval"]) = (true.into(), 3600.into());
                }
            }
            assert_eq!(json!(settings(root.path())), expected, "{}", file.display());
        }
    }
}
