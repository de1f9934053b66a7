//! Each alert has a case for promtool, and a link to the manual.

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

#[test]
fn alerts_link_to_the_site_that_galaxy_yml_names() {
    let galaxy = etcd_config::file::parse(&read_to_string(format!("{ROOT}/galaxy.yml")).unwrap()).unwrap();
    let site = galaxy["documentation"].as_str().unwrap().trim_end_matches('/');
    assert_eq!(
        etcd_variables::default_of("etcd_monitor_runbook_url"),
        format!("{site}/collections/quorum/etcd/docsite/alerts.html")
    );
}
