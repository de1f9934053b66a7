//! Each alert has a case for promtool.

use std::fs::read_to_string;

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../..");

#[test]
fn each_alert_has_a_case() {
    let cases = read_to_string(format!("{ROOT}/collection/tests/prometheus/etcd.yml")).unwrap();
    for alert in crate::alerts::alerts() {
        let name = &alert.name;
        assert!(cases.contains(&format!("alertname=\"{name}\"")), "{name}");
    }
}
