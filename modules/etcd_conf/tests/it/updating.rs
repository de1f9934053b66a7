//! Files and directories that belong to other runs, and are only kept up to date.

use super::{me, run, run_thrice};
use serde_json::{Value, json};
use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

fn updating(path: &Path) -> Value {
    let (owner, group) = me();
    let update = json!({ "endpoints": ["https://10.0.0.1:2479"], "etcd": "/opt/etcd" });
    json!({ "files": [{ "path": path, "update": update, "create": false, "owner": owner, "group": group }] })
}

#[test]
fn only_keys_that_the_file_has_are_set() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("defrag.json");
    fs::write(&path, r#"{"endpoints": ["https://10.0.0.1:2379"], "timeout": 3600}"#).unwrap();
    assert!(run_thrice(&updating(&path)).changed);
    let written: Value = serde_json::from_slice(&fs::read(&path).unwrap()).unwrap();
    assert_eq!(written, json!({ "endpoints": ["https://10.0.0.1:2479"], "timeout": 3600 }));
}

#[test]
fn a_missing_file_is_skipped_and_a_damaged_one_is_kept_with_a_warning() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("backup.json");
    assert!(!run_thrice(&updating(&path)).changed && !path.exists());
    fs::write(&path, "{").unwrap();
    let warnings = run(updating(&path)).unwrap().warnings;
    assert!(warnings.len() == 1 && warnings[0].contains("is no JSON object"), "{warnings:?}");
    assert_eq!(fs::read_to_string(&path).unwrap(), "{");
}

#[test]
fn a_preserved_directory_is_created_but_not_changed() {
    let directory = tempfile::tempdir().unwrap();
    let ((owner, group), path) = (me(), directory.path().join("targets"));
    let options = json!({ "directories": [{ "path": path, "preserve": true, "owner": owner, "group": group }] });
    let mode = || path.metadata().unwrap().permissions().mode() & 0o777;
    assert!(run_thrice(&options).changed && mode() == 0o755);
    fs::set_permissions(&path, Permissions::from_mode(0o750)).unwrap();
    assert!(!run_thrice(&options).changed && mode() == 0o750);
}
