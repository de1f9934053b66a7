//! `state=perf`: how fast clusters are, and what is slow.

use crate::run;
use etcd_facts::perf::{Latency, Load, Operation, Perf, Timing};
use serde_json::{Value, json};
use test_case::test_case;

const HOSTS: [&str; 2] = ["10.0.0.1", "10.0.0.2"];

fn latency(p99: u64) -> Latency {
    Latency { count: 1000, p50: p99 / 2, p99 }
}

/// A fast member, except for this operation: how long it takes, and took before.
fn member(id: &str, operation: Operation, now: u64, before: u64) -> Value {
    let all = [Operation::Fsync, Operation::Commit, Operation::Apply, Operation::RoundTrip];
    let timing = |timed: &Operation| {
        let (now, before) = if *timed == operation { (now, before) } else { (1000, 1000) };
        let peer = if *timed == Operation::RoundTrip { "b" } else { "" };
        let (recent, before) = (Some(latency(now)), Some(latency(before)));
        Timing { operation: *timed, peer: peer.into(), total: latency(1000), recent, before }
    };
    let timings = all.iter().map(timing).collect();
    json!({ "perf": { "known": Perf { member: id.into(), heartbeat: 100_000, seconds: Some(7200), timings } }, "load": null })
}

fn fast(id: &str) -> Value {
    member(id, Operation::Fsync, 1000, 1000)
}

/// The plan for these results on both hosts.
fn plan(measured: [Value; 2], written: [Value; 2]) -> Value {
    let by_host = |results: [Value; 2]| Value::Object(HOSTS.map(str::to_owned).into_iter().zip(results).collect());
    let hosts = json!({ HOSTS[0]: { "etcd_seq": 1 }, HOSTS[1]: { "etcd_seq": 2 } });
    let inventory = run(json!({ "groups": { "etcd": HOSTS }, "play_hosts": HOSTS, "hosts": hosts })).unwrap();
    let clusters = &inventory.values["clusters"];
    let asked =
        json!({ "state": "perf", "clusters": clusters, "measured": by_host(measured), "written": by_host(written) });
    run(asked).unwrap().values.into()
}

fn skipped() -> [Value; 2] {
    [json!({ "skipped": true }), json!({ "skipped": true })]
}

#[test_case(Operation::Fsync, 1000, 1000, None; "fast")]
#[test_case(Operation::Fsync, 1990, 500, None; "differences within a bucket")]
#[test_case(Operation::Fsync, 11_000, 11_000, Some(("NOTE: etcd-1 on 10.0.0.1 takes 11 ms to sync its log, more than 10 ms", "the disk of /data/etcd")); "a slow log")]
#[test_case(Operation::Fsync, 110_000, 11_000, Some(("WARNING: etcd-1 on 10.0.0.1 takes 110 ms to sync its log, and 11 ms before, more than 10 ms", "/data/etcd")); "a log that became very slow")]
#[test_case(Operation::Commit, 8000, 4000, Some(("NOTE: etcd-1 on 10.0.0.1 takes 8.0 ms to commit to its database, and 4.0 ms before (measured since 2 h ago): ", "iotop")); "twice as long, but still fast")]
#[test_case(Operation::RoundTrip, 61_000, 61_000, Some(("WARNING: etcd-1 on 10.0.0.1 takes 61 ms to exchange a message with etcd-2", "etcd_heartbeat_interval to 130 and etcd_election_timeout to 1300")); "a distant peer")]
fn what_is_slow_is_explained(operation: Operation, now: u64, before: u64, wanted: Option<(&str, &str)>) {
    let plan = plan([member("a", operation, now, before), fast("b")], skipped());
    let findings = plan["perf"]["etcd"]["findings"].as_array().unwrap();
    assert_eq!(findings.len(), usize::from(wanted.is_some()), "{findings:#?}");
    if let Some((start, part)) = wanted {
        let finding = &format!(
            "{}: {}",
            findings[0]["urgency"].as_str().unwrap().to_uppercase(),
            findings[0]["message"].as_str().unwrap()
        );
        assert!(finding.starts_with(start) && finding.contains(part), "{finding}");
    }
}

#[test_case(json!({ "unreachable": true, "msg": "timed out" }), "its host cannot be reached over SSH"; "a host")]
#[test_case(json!({ "perf": { "unknown": "connection refused" } }), "connection refused"; "a member")]
fn what_is_down_is_named(result: Value, reason: &str) {
    let plan = plan([fast("a"), result], skipped());
    let report = plan["report"].as_array().unwrap();
    assert!(
        report
            .iter()
            .any(|line| line.as_str().unwrap().contains(&format!("etcd-2 on 10.0.0.2 was not measured ({reason})"))),
        "{report:#?}"
    );
    assert_eq!(plan["stopped"], json!([]));
}

#[test]
fn a_load_is_reported_or_why_there_is_none() {
    let load = Load { writes: 1500, per_second: 150, p50: 900, p99: 4000, longest: 12_000, stopped: None };
    let write = |load: Value| plan([fast("a"), fast("b")], [json!({ "load": null }), json!({ "load": load })]);
    let told = |plan: &Value, part: &str| {
        plan["report"].as_array().unwrap().iter().any(|line| line.as_str().unwrap().contains(part))
    };
    let written = write(json!(load));
    assert!(told(&written, "150 writes per second: p50 0.9 ms, p99 4.0 ms, longest 12 ms"));
    assert_eq!(written["stopped"], json!([]));
    let early = write(json!(Load { stopped: Some("the leader has changed".into()), ..load }));
    assert_eq!(
        early["stopped"],
        json!(["the load on cluster etcd was stopped after 1500 writes: the leader has changed"])
    );
    let refused = write(json!(Load { stopped: Some("it has an alarm".into()), ..Load::default() }));
    assert_eq!(refused["stopped"], json!(["nothing was written to cluster etcd: it has an alarm"]));
    assert!(write(Value::Null)["stopped"][0].as_str().unwrap().contains("the host of its leader"));
    let failed = plan([fast("a"), fast("b")], [json!({ "failed": true, "msg": "killed" }), json!({ "load": null })]);
    assert_eq!(failed["stopped"], json!(["the load on cluster etcd has no result: killed"]));
}
