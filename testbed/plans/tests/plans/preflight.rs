//! Whether hosts are ready for etcd.

use crate::run;
use etcd_errors::{Code, Failure};
use etcd_facts::clock;
use proptest::prelude::*;
use serde_json::{Map, Value, json};
use test_case::test_case;

/// A cluster of three hosts that are ready, except for what a test changes.
struct Scene {
    hosts: Map<String, Value>,
    reaction: &'static str,
}

fn name(seq: usize) -> String {
    format!("10.0.0.{seq}")
}

impl Scene {
    fn ready() -> Self {
        let peers = |seq| (1..=3).filter(move |other| *other != seq);
        let connection = |port: u16| {
            move |other| {
                let url = format!("https://{}:{port}", name(other));
                json!({ "url": url, "round_trip": 400, "ahead": 3, "blocked": null })
            }
        };
        let measured = |seq: usize| {
            let connections: Vec<Value> =
                peers(seq).map(connection(2379)).chain(peers(seq).map(connection(2380))).collect();
            let disk =
                json!({ "path": "/data/etcd", "kind": "ext4", "free": 100_000_000_000_u64, "p50": 900, "p99": 3000 });
            json!({
                "disks": [{ "known": disk }], "memory": { "known": 32_000_000_000_u64 }, "swap": { "known": 0 },
                "open_files": { "known": 65536 }, "mtu": { "known": 1500 }, "clock": clock::now().as_second(),
                "connections": connections,
            })
        };
        Self { hosts: (1..=3).map(|seq| (name(seq), measured(seq))).collect(), reaction: "skip" }
    }

    /// Changes a measurement of the first host.
    fn with(mut self, path: &str, value: Value) -> Self {
        *self.hosts[&name(1)].pointer_mut(path).unwrap() = value;
        self
    }

    fn plan(&self) -> Result<Value, Failure> {
        let hosts: Vec<String> = (1..=3).map(name).collect();
        let variables: Map<String, Value> = (1..=3).map(|seq| (name(seq), json!({ "etcd_seq": seq }))).collect();
        let inventory = run(json!({ "groups": { "etcd": hosts }, "hosts": variables, "play_hosts": hosts }))?;
        let asked = json!({ "state": "preflight", "clusters": inventory.values["clusters"], "observed": self.hosts,
                            "preflight": self.reaction });
        run(asked).map(|outcome| ansible_protocol::success_result(outcome, false).into())
    }
}

fn list<'a>(plan: &'a Value, name: &str) -> Vec<&'a str> {
    plan[name].as_array().unwrap().iter().map(|line| line.as_str().unwrap()).collect()
}

/// The connection to the peer port of the second host.
const PEER: &str = "/connections/2";

fn to_peer(round_trip: Value, ahead: i64, blocked: Value) -> Value {
    json!({ "url": "https://10.0.0.2:2380", "round_trip": round_trip, "ahead": ahead, "blocked": blocked })
}

#[test]
fn ready_hosts_have_no_findings() {
    let plan = Scene::ready().plan().unwrap();
    assert_eq!((list(&plan, "problems"), list(&plan, "advice")), (vec![], vec![]));
    let report = list(&plan, "report");
    assert!(report[0].starts_with("HOST") && report[1..].iter().all(|line| line.ends_with("ok")), "{report:#?}");
}

#[test_case("/disks/0/known/p99", json!(20_000), "advice", "20 ms"; "a slow disk")]
#[test_case("/disks/0/known/p99", json!(80_000), "problems", "local SSD"; "a very slow disk")]
#[test_case("/disks/0/known/kind", json!("tmpfs"), "problems", "set etcd_data"; "a file system of memory")]
#[test_case("/disks/0/known/free", json!(10_000_000_000_u64), "advice", "lower etcd_quota_backend_bytes"; "space for the database alone")]
#[test_case("/disks/0/known/free", json!(8_000_000_000_u64), "problems", "enlarge the file system"; "less space than the quota")]
#[test_case("/disks/0", json!({ "unknown": "/data/etcd: Read-only file system" }), "problems", "Read-only"; "a disk that cannot be written to")]
#[test_case("/memory/known", json!(8_000_000_000_u64), "advice", "add memory"; "less memory than the quota")]
#[test_case("/swap/known", json!(1_000_000), "advice", "MemorySwapMax=0"; "swap")]
#[test_case("/open_files/known", json!(512), "problems", "LimitNOFILE"; "few open files")]
#[test_case("/mtu/known", json!(9000), "advice", "the same MTU"; "different packets")]
#[test_case("/clock", json!(0), "problems", "behind that of the controller"; "a clock that was never set")]
#[test_case(PEER, to_peer(json!(null), 0, json!("timed out")), "problems", "cannot connect to https://10.0.0.2:2380 (timed out)"; "a firewall")]
#[test_case(PEER, to_peer(json!(234_000), 0, json!(null)), "advice", "etcd_heartbeat_interval to 240 and etcd_election_timeout to 2400"; "a long way")]
fn each_finding_has_the_next_step(path: &str, value: Value, kind: &str, part: &str) {
    let plan = Scene::ready().with(path, value).plan().unwrap();
    let (found, report) = (list(&plan, kind), list(&plan, "report"));
    assert_eq!(list(&plan, "problems").len() + list(&plan, "advice").len(), 1, "{report:#?}");
    assert!(found[0].contains(part) && found[0].contains("10.0.0.1") && found[0].contains(": "), "{found:#?}");
    assert!(report.last().unwrap().ends_with(found[0]));
}

#[test]
fn a_port_without_a_listener_is_no_problem() {
    let plan = Scene::ready().with(PEER, to_peer(json!(null), 0, json!(null))).plan().unwrap();
    assert_eq!((list(&plan, "problems"), list(&plan, "advice")), (vec![], vec![]));
}

#[test]
fn the_clock_that_differs_from_most_is_wrong() {
    let mut scene = Scene::ready();
    for (host, measured) in &mut scene.hosts {
        for connection in measured["connections"].as_array_mut().unwrap() {
            let of_third = connection["url"].as_str().unwrap().contains("10.0.0.3");
            connection["ahead"] = json!((i64::from(of_third) - i64::from(host == "10.0.0.3")) * 5000);
        }
    }
    let plan = scene.plan().unwrap();
    let advice = list(&plan, "advice");
    assert!(
        advice.len() == 1 && advice[0].contains("the clock of 10.0.0.3 is 5 s ahead of that of other members"),
        "{advice:#?}"
    );
}

#[test]
fn a_host_that_is_down_is_named_once() {
    let mut scene = Scene::ready().with(PEER, to_peer(json!(null), 0, json!("host unreachable")));
    scene.hosts.insert(name(2), json!({ "failed": true, "unreachable": true, "msg": "timed out" }));
    let plan = scene.plan().unwrap();
    let problems = list(&plan, "problems");
    assert!(
        problems.len() == 1 && problems[0].starts_with("10.0.0.2 cannot be reached over SSH (timed out)"),
        "{problems:#?}"
    );
}

#[test]
fn a_run_warns_or_refuses() {
    let scene = |reaction| Scene { reaction, ..Scene::ready().with("/open_files/known", json!(512)) };
    assert_eq!(scene("skip").plan().unwrap().get("warnings"), None);
    assert!(list(&scene("warn").plan().unwrap(), "warnings")[0].contains("LimitNOFILE"));
    crate::refused(scene("refuse").plan(), &[Code::PreflightFailed], &["LimitNOFILE"]);
    assert!(Scene { reaction: "refuse", ..Scene::ready() }.plan().is_ok());
}

proptest! {
    /// Whatever the hosts measure, each row that is not ok has its sentence.
    #[test]
    fn each_verdict_is_explained(values in proptest::collection::vec(any::<u32>(), 5), clock in any::<i64>(), ahead in any::<i64>()) {
        let scene = Scene::ready()
            .with("/disks/0/known/p99", json!(values[0]))
            .with("/disks/0/known/free", json!(values[1]))
            .with("/memory/known", json!(values[2]))
            .with("/open_files/known", json!(values[3]))
            .with("/clock", json!(clock))
            .with(PEER, to_peer(json!(values[4]), ahead, json!(null)));
        let plan = scene.plan().unwrap();
        let report = list(&plan, "report");
        let rows = |verdict: &str| report.iter().filter(|line| line.starts_with("10.") && line.ends_with(verdict)).count();
        prop_assert_eq!(rows(" problem"), list(&plan, "problems").len());
        prop_assert_eq!(rows(" warning"), list(&plan, "advice").len());
    }
}
