//! What the scripts print.

use super::*;
use crate::scripts::plan::plan;
use crate::scripts::{inventory, request};
use serde_json::json;
use test_case::test_case;

/// The plan of a command line, with a cluster of five: among them a learner, one that keeps its data, and one with a safeguard.
fn planned(name: &str, words: &str) -> Plan {
    let listed = json!({
        "_meta": { "hostvars": {
            "10.0.0.1": { "etcd_seq": 1 },
            "10.0.0.2": { "etcd_seq": 2, "etcd_rm_data": "no", "etcd_rm_pkg": true, "etcd_data": "/srv/etcd" },
            "10.0.0.3": { "etcd_seq": 3, "etcd_safeguard": true, "etcd_port": 3379 },
            "10.0.0.4": { "etcd_seq": 4, "etcd_learner": true },
            "ten": { "etcd_seq": 10, "ansible_host": "fd00::a" },
        }},
        "etcd": { "hosts": ["ten", "10.0.0.4", "10.0.0.3", "10.0.0.2", "10.0.0.1"] },
    });
    let request = request::parse(name, words.split_whitespace().map(Into::into)).unwrap();
    plan(&request, &inventory::read(&listed)).unwrap()
}

#[test_case("10.0.0.1", "etcd-1 (10.0.0.1): etcd is stopped, its data (/data/etcd) and its configuration are deleted\n" ; "data")]
#[test_case("10.0.0.2", "etcd is stopped, its configuration is deleted, its data is kept in /srv/etcd, and etcd's packages are removed" ; "packages")]
#[test_case("10.0.0.3", "Note: etcd_safeguard is true for 10.0.0.3" ; "safeguard")]
#[test_case("10.0.0.3", "stay in the cluster: etcd-1 (10.0.0.1), etcd-2 (10.0.0.2), etcd-4 (10.0.0.4), etcd-10 (fd00::a, host ten)\n" ; "the others by number")]
#[test_case("10.0.0.4", "Then cluster etcd has 4 members: the quorum is 3, and 1 may fail.\nWarning: with 4 voters" ; "even")]
#[test_case("10.0.0.1", "Then cluster etcd has 4 members, 1 of them without a vote: the quorum is 2, and 1 may fail.\nCommand" ; "learner")]
#[test_case("10.0.0.1 10.0.0.2 ten", "Cluster etcd: 3 of 5 members are removed." ; "several")]
#[test_case("10.0.0.1 10.0.0.2 10.0.0.3 ten", "1 member, 1 of them without a vote: a cluster without a voter does not work." ; "no voter")]
#[test_case("10.0.0.9", "removed from the member list, and their hosts are not changed: 10.0.0.9\n" ; "not in the inventory")]
#[test_case("", "The WHOLE cluster etcd is removed, all 5 members" ; "whole")]
fn before_removing(words: &str, part: &str) {
    let text = before(&planned("etcd-rm", words), &["a command".into()]);
    assert!(text.contains(part), "{part:?} is missing in: {text}");
    assert_eq!(text.contains("Note:"), words.is_empty() || words.contains("10.0.0.3"), "{text}");
    assert_eq!(text.contains("WHOLE"), words.is_empty(), "{text}");
    assert!(text.ends_with("\nCommand:\n  a command"), "{text}");
}

#[test]
fn before_adding() {
    let text = before(&planned("etcd-add", "10.0.0.4 ten"), &["one".into(), "two".into()]);
    let wanted = "Cluster etcd: 2 of 5 hosts to add.
  etcd-4 (10.0.0.4): joins as a learner, and remains one, unless it is a member already
  etcd-10 (fd00::a, host ten): joins, unless it is a member already
  current members: etcd-1 (10.0.0.1), etcd-2 (10.0.0.2), etcd-3 (10.0.0.3)
Then cluster etcd has 5 members, 1 of them without a vote: the quorum is 3, and 1 may fail.
Warning: with 4 voters cluster etcd tolerates no more failures than with 3: use an odd number.
Commands, each only after the previous one has succeeded:
  one
  two";
    assert_eq!(text, wanted);
}

#[test_case(
    "etcd-add",
    "ten",
    "https://10.0.0.1:2379,https://10.0.0.2:2379,https://10.0.0.3:3379,https://10.0.0.4:2379,https://[fd00::a]:2379"
)]
#[test_case("etcd-rm", "ten 10.0.0.1", "https://10.0.0.2:2379,https://10.0.0.3:3379,https://10.0.0.4:2379")]
#[test_case(
    "etcd-rm",
    "10.0.0.9",
    "https://10.0.0.1:2379,https://10.0.0.2:2379,https://10.0.0.3:3379,https://10.0.0.4:2379,https://[fd00::a]:2379"
)]
#[test_case(
    "etcd-rm",
    "10.0.0.9 ten",
    "https://10.0.0.1:2379,https://10.0.0.2:2379,https://10.0.0.3:3379,https://10.0.0.4:2379"
)]
fn afterwards_all_endpoints_are_listed(name: &str, words: &str, endpoints: &str) {
    let text = after(&planned(name, words), &|words| format!("update {}", words.join(" ")));
    assert!(text.ends_with(&format!("for those in etcd_consumers: {endpoints}")), "{text}");
    assert_eq!(text.contains("- remove "), words.contains("ten") && name == "etcd-rm", "{text}");
    assert!(text.contains("update -t etcd_conf"), "{text}");
}

#[test]
fn after_a_whole_cluster_there_are_no_endpoints() {
    let text = after(&planned("etcd-rm", ""), &|_| panic!("there is nothing to configure"));
    assert!(text.contains("- remove 10.0.0.1, 10.0.0.2, 10.0.0.3, 10.0.0.4, ten from the inventory"), "{text}");
    assert!(text.contains("need another one") && !text.contains("https://"), "{text}");
}

#[test]
fn problems_come_in_one_message() {
    assert_eq!(refusal(Action::Add, &["a is b".into()]), "etcd-add: a is b. Nothing was run.");
    let several = refusal(Action::Remove, &["a".into(), "b".into()]);
    assert_eq!(several, "etcd-rm: nothing was run, because of 2 problems:\n  - a\n  - b");
}
