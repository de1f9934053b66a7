//! What fills a database: the member that is read, the advice, the growth and the page.

use crate::run::{Run, call, merged};
use crate::verdict::{Verdict, says};
use crate::{FIRST, HOSTS};
use etcd_facts::usage::Breakdown;
use etcd_modules::EtcdPlan;
use serde_json::{Value, json};
use test_case::test_case;

const MB: i64 = 1_000_000;

/// A database with these megabytes in `/app/`, and a quota of 100.
fn database([live, history, free]: [i64; 3]) -> Value {
    let sizes = json!({
        "quota": 100 * MB, "size": (live + history + free) * MB, "live": live * MB, "history": history * MB,
        "free": free * MB, "compacted_size": live * MB, "nospace": live + history + free >= 100,
    });
    merged(with_prefixes(&[("/app/", live * MB)], 0), &sizes)
}

fn with_prefixes(prefixes: &[(&str, i64)], unlisted: i64) -> Value {
    let largest =
        prefixes.iter().map(|(name, live)| json!({ "name": name, "total_keys": 1, "live": live, "history": 0 }));
    merged(
        json!(Breakdown::default()),
        &json!({ "prefixes": { "largest": Vec::from_iter(largest), "unlisted": unlisted } }),
    )
}

fn report(options: &Value) -> Value {
    let clusters = Run::on("healthy").inventory().accepted()["clusters"].take();
    call::<EtcdPlan>(merged(json!({ "state": "usage", "clusters": clusters }), options)).accepted()
}

#[test_case([20, 5, 65], &["WARNING", "defragmentation helps", "25 MB of 90 MB", "etcd-maintain.yml"])]
#[test_case([20, 65, 5], &["WARNING", "compaction helps", "20 MB of 90 MB", "etcd_compact,etcd_defrag"])]
#[test_case([85, 5, 5], &["WARNING", "/app/, with 85 MB", "only deleting keys helps", "raise the quota"])]
#[test_case([20, 80, 0], &["CRITICAL", "NOSPACE", "compaction helps", "etcd-recover.yml"])]
#[test_case([85, 15, 0], &["below the quota of 100 MB, so end the alarm", "and then delete"])]
#[test_case([100, 5, 0], &["raise the quota of 100 MB"])]
#[test_case([10, 0, 0], &["NOTE", "only deleting"])]
fn the_finding_says_what_helps(sizes: [i64; 3], words: &[&str]) {
    let result = report(&json!({ "measured": { FIRST: { "etcd": database(sizes) } } }));
    says(&result["report"], words);
}

#[test_case(10, "defragmentation leaves 10 % of the quota")]
#[test_case(85, "defragmentation is not enough")]
fn the_status_of_a_full_database_names_the_command(in_use: i64, words: &str) {
    let run = Run::on("healthy").set(json!({ "etcd_quota_backend_bytes": 100 * MB })).edit(|_, facts| {
        for member in facts.pointer_mut("/cluster/members").and_then(Value::as_array_mut).into_iter().flatten() {
            member["status"]["db_size"] = json!(90 * MB);
            member["status"]["db_size_in_use"] = json!(in_use * MB);
        }
    });
    says(&run.status().accepted()["report"], &[words, "-t etcd_usage"]);
}

#[test]
fn a_follower_that_serves_is_read() {
    let run = Run::on("member_down");
    let members = run.status().accepted()["status"]["etcd"]["members"].take();
    let [follower, leader] = ["follower", "leader"]
        .map(|role| members.as_array().unwrap().iter().find(|row| row["role"] == role).unwrap()["host"].clone());
    assert_eq!(run.usage_readers(), json!([follower]));
    assert_eq!(run.without_ssh(follower.as_str().unwrap()).usage_readers(), json!([leader]));
    assert_eq!(HOSTS.iter().fold(run, |run, host| run.without_ssh(host)).usage_readers(), json!([]));
    says(&report(&json!({}))["unread"], &["none of its hosts", "etcd_snapshot=FILE"]);
}

#[test]
fn growth_says_how_exact_it_is() {
    let earlier = with_prefixes(&[("/same/", 900), ("/gone/", 500), ("/a/", 200), ("/a/b/", 100)], 10);
    let later = with_prefixes(&[("/a/", 1000), ("/same/", 900), ("/a/b/", 900), ("/new/", 50), ("/small/", 9)], 0);
    let result = report(&json!({ "databases": { "file": later, "earlier_file": earlier } }));
    let changes = result["usage"]["etcd"]["growth"]["prefixes"].as_array().unwrap();
    let changes = Value::from_iter(changes.iter().map(|one| json!([one["name"], one["live"], one["uncertainty"]])));
    assert_eq!(changes, json!([["/a/b/", 800, 0], ["/gone/", -500, 0], ["/new/", 50, 10]]));
}

#[test]
fn the_page_has_the_status_and_escaped_keys() {
    let status = Run::on("healthy").status().accepted()["status"].take();
    let file = with_prefixes(&[("/<script>/", 700)], 0);
    let page = report(&json!({ "databases": { "file": file }, "status": status, "page": true }))["page"].take();
    says(&page, &["cluster etcd serves", "/&lt;script&gt;/", "flex: 700"]);
    assert!(!page.as_str().unwrap().contains("<script>"));
}
