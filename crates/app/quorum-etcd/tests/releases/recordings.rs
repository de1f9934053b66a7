//! The recordings of earlier releases. Each has a timeline before a restore, and one after it with the changes of `testbed/releases/record`.

use super::call;
use serde_json::{Value, json};
use std::fs;
use std::path::Path;
use test_case::test_case;

/// Calls `etcd_storage` for a part of a timeline in this directory of a release.
fn read(directory: &Path, timeline: &Value, extent: &Value, mut options: Value) -> Value {
    let identity = directory.ancestors().map(|parent| parent.join("controller/identity")).find(|file| file.exists());
    options["identity"] = fs::read_to_string(identity.unwrap()).unwrap().into();
    options["selection"] = json!({
        "place": timeline["place"], "timeline": timeline["timeline"], "encrypted": timeline["encrypted"], "extent": extent,
    });
    call("etcd_storage", &options)
}

#[test_case("var/backups/etcd/recording"; "on a member")]
#[test_case("srv/copies/recording"; "in a destination")]
fn each_timeline_is_rebuilt_and_has_its_changes(path: &str) {
    for directory in etcd_releases::written(path).unwrap() {
        let listed = call("etcd_storage", &json!({ "state": "listed", "dirs": [directory.parent()] }));
        let timelines = listed["etcd"]["timelines"].as_array().unwrap();
        assert_eq!(timelines.len(), 2, "{listed}");

        let mut changes = Vec::new();
        for timeline in timelines {
            assert_eq!(timeline["missing"], json!([]), "{timeline}");
            let (first, last) = (&timeline["spans"][0][0]["revision"], &timeline["end"]["revision"]);
            let scratch = tempfile::tempdir().unwrap();

            let options = json!({ "state": "rebuilt", "dest": scratch.path().join("rebuilt.db") });
            let rebuilt = read(&directory, timeline, &json!({ "revision": last }), options);
            assert!(rebuilt.to_string().contains(&format!("etcd's hash of revision {last} matches")), "{rebuilt}");

            let query = json!({ "prefix": "/app/", "limit": 50, "show_values": true });
            let options = json!({ "state": "scanned", "query": query, "dest": scratch.path() });
            let scanned = read(&directory, timeline, &json!({ "changes": { "after": first, "last": last } }), options);
            let events = scanned["changes"]["events"].as_array().unwrap_or_else(|| panic!("{scanned}"));
            changes.extend(events.iter().map(|event| json!([event["key"], event["value"]])));
        }

        let expected = json!([
            ["/app/kept", "first"],
            ["/app/deleted", "second"],
            ["/app/leased", "third"],
            ["/app/deleted", null],
            ["/app/kept", "last"],
        ]);
        assert_eq!(json!(changes), expected, "{}", directory.display());
    }
}
