//! Tests of the patterns with lines for what `tests/live` cannot provoke.

use crate::diagnose::patterns::{PATTERNS, count};
use test_case::test_case;

#[test_case(
    "slow_disk",
    r#"{"level":"warn","caller":"wal/wal.go:805","msg":"slow fdatasync","took":"1.2s","expected-duration":"1s"}"#
)]
#[test_case("slow_disk", "wal: sync duration of 1.36s, expected less than 1s"; "slow disk in 3.4")]
#[test_case(
    "slow_request",
    "etcdserver: read-only range request \"key:\\\"a\\\" \" with result \"range_response_count:1\" took too long (142.1ms) to execute"
)]
#[test_case("heartbeat", r#"{"level":"warn","msg":"leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk"}"#)]
#[test_case("clock", r#"{"level":"warn","msg":"prober found high clock drift","clock-drift":"2s"}"#)]
#[test_case("clock", "rafthttp: the clock difference against peer 8985c5debfc1e55c is too high [1m47s > 1s]"; "clock in 3.4")]
#[test_case("expired", r#"{"level":"warn","msg":"rejected connection on peer endpoint","error":"tls: failed to verify certificate: x509: certificate has expired or is not yet valid"}"#)]
#[test_case("cluster_id", r#"{"level":"warn","msg":"request cluster ID mismatch","local-member-cluster-id":"1"}"#)]
#[test_case(
    "removed",
    r#"{"level":"warn","msg":"server error","error":"the member has been permanently removed from the cluster"}"#
)]
#[test_case("snapshot", r#"{"level":"info","msg":"sending database snapshot","snapshot-index":9}"#)]
#[test_case("damaged", r#"{"level":"panic","msg":"failed to open database","error":"invalid database"}"#)]
#[test_case("crash", r#"{"level":"fatal","msg":"discovery failed"}"#)]
#[test_case("exit", "systemd[1]: etcd.service: Main process exited, code=exited, status=1/FAILURE")]
fn other_lines_are_known(name: &str, line: &str) {
    let found = count([line, "info: ready to serve"].into_iter());
    assert_eq!((found.len(), found[0].pattern.as_str(), found[0].count), (1, name, 1));
}

#[test]
fn names_are_unique() {
    let mut names: Vec<&str> = PATTERNS.iter().map(|pattern| pattern.name).collect();
    names.sort_unstable();
    names.dedup();
    assert_eq!(names.len(), PATTERNS.len());
}
