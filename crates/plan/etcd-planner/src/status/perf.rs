//! How fast clusters are: a table of their members, and what is slow or has become slow, with the cause and the next step.

use crate::health::{Check, Finding};
use etcd_errors::Playbook;
use etcd_facts::perf::{Load, Operation, Perf, Timing};
use etcd_facts::text::{duration, milliseconds, with_heading};
use etcd_facts::{Cluster, Context, Member, Object, Urgency};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;

/// How often an operation must have been measured. With fewer values, the 99th percentile means nothing.
const MIN_SAMPLES: u64 = 100;

/// The request, with the results of `etcd_perf`.
#[derive(Debug, Deserialize)]
pub struct SpeedRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// What it has measured on each host.
    measured: BTreeMap<String, Value>,
    /// What it returned where it wrote to the clusters, before that.
    written: BTreeMap<String, Value>,
}

/// The result for all clusters.
#[derive(Debug, Default, Serialize)]
pub struct Speeds {
    /// Each one's members as they were measured, its load and the findings.
    #[serde(rename = "perf")]
    clusters: BTreeMap<String, ClusterSpeed>,
    pub(crate) report: Vec<String>,
    /// Why clusters were not written to, or not to the end.
    pub(crate) stopped: Vec<String>,
}

/// The measurements of one cluster.
#[derive(Debug, Serialize)]
struct ClusterSpeed {
    members: Object,
    load: Option<Value>,
    findings: Vec<Finding>,
}

/// A duration that is too long.
struct Limit {
    /// From here on, it is worth a note, and a warning.
    microseconds: [u64; 2],
    /// What the member does.
    what: String,
    /// The cause, and the next step.
    next: String,
}

/// A cluster with the results of its hosts.
pub(crate) struct Measurements<'a> {
    /// How fast each member is, or why that is not known.
    pub(crate) perfs: Vec<(&'a Member, Result<Perf, String>)>,
    /// Whether timings are compared with earlier ones.
    pub(crate) compares: bool,
}

/// Compares all clusters.
#[must_use]
pub fn of_clusters(asked: &SpeedRequest, context: &Context) -> Speeds {
    let mut speeds = Speeds::default();
    for (name, cluster) in &asked.clusters {
        speeds.add(name, cluster, asked, context);
    }
    speeds
}

impl Speeds {
    /// Adds the measurements of a cluster, and its lines of the report.
    fn add(&mut self, name: &str, cluster: &Cluster, asked: &SpeedRequest, context: &Context) {
        let written = || cluster.hosts.iter().filter_map(|host| asked.written.get(host));
        let perfs = cluster.members.iter().map(|member| (member, perf(asked.measured.get(&member.host))));
        let writes = written().any(|result| result["skipped"] != true);
        // A load of our own explains why a member is slower.
        let check = Measurements { perfs: perfs.collect(), compares: !writes };
        let load = written().map(|result| &result["load"]).find(|load| !load.is_null());
        let typed = load.and_then(|load| serde_json::from_value::<Load>(load.clone()).ok());

        self.report.push(format!("cluster {name}, p99 of its members"));
        self.report.extend(check.table());
        let stopped = match typed {
            Some(Load { writes: 0, stopped: Some(reason), .. }) => {
                Some(format!("nothing was written to cluster {name}: {reason}"))
            }
            Some(load) => {
                let [p50, p99, longest] = [load.p50, load.p99, load.longest].map(milliseconds);
                let rate = load.per_second;
                self.report.push(format!("{rate} writes per second: p50 {p50}, p99 {p99}, longest {longest}"));
                let early =
                    |reason| format!("the load on cluster {name} was stopped after {} writes: {reason}", load.writes);
                load.stopped.as_ref().map(early)
            }
            None if writes && !context.check_mode => {
                let absent = format!("the host of its leader is not in this run, which {} names", Playbook::Status);
                let cause = written().find_map(|result| result["msg"].as_str()).map_or(absent.as_str(), str::trim);
                Some(format!("the load on cluster {name} has no result: {cause}"))
            }
            None => None,
        };

        let findings = check.findings();
        self.report.extend(findings.iter().map(ToString::to_string));
        self.report.extend(stopped.iter().map(|reason| format!("WARNING: {reason}")));
        self.stopped.extend(stopped);

        let members = cluster.members.iter().map(|member| {
            let result = asked.measured.get(&member.host).map(|result| result["perf"].clone());
            (member.name.clone(), result.unwrap_or_default())
        });
        self.clusters
            .insert(name.to_owned(), ClusterSpeed { members: members.collect(), load: load.cloned(), findings });
    }
}

/// How fast a member is by the result of its host, or why that is not known.
fn perf(result: Option<&Value>) -> Result<Perf, String> {
    let Some(result) = result else { return Err("its host is not in this run".to_owned()) };
    if let Some(perf) = result["perf"].get("known") {
        return serde_json::from_value(perf.clone()).map_err(|error| error.to_string());
    }
    let reason = result["perf"]["unknown"].as_str().or_else(|| result["msg"].as_str());
    let reason = reason.filter(|_| result["unreachable"] != true);
    Err(reason.unwrap_or("its host cannot be reached over SSH").trim().to_owned())
}

impl Measurements<'_> {
    /// The slowest timing of an operation, which for round trips is that with the slowest peer.
    fn slowest(perf: &Perf, operation: Operation) -> Option<&Timing> {
        let timings = perf.timings.iter().filter(|timing| timing.operation == operation);
        timings.max_by_key(|timing| timing.current().p99)
    }

    fn table(&self) -> Vec<String> {
        let heading = ["MEMBER", "SINCE", "FSYNC", "BEFORE", "COMMIT", "BEFORE", "ROUND TRIP", "BEFORE"];
        let rows = self.perfs.iter().map(|(member, perf)| {
            let perf = perf.as_ref().ok();
            let mut row = vec![member.name.clone(), perf.map_or_else(dash, since)];
            for operation in [Operation::Fsync, Operation::Commit, Operation::RoundTrip] {
                let timing = perf.and_then(|perf| Self::slowest(perf, operation));
                row.push(timing.map_or_else(dash, |timing| milliseconds(timing.current().p99)));
                let before = timing.and_then(|timing| timing.before.as_ref());
                row.push(before.map_or_else(dash, |before| milliseconds(before.p99)));
            }
            row
        });
        with_heading(&heading, rows)
    }

    /// What is too slow, and with `compares` also what has become slow.
    pub(crate) fn findings(&self) -> Vec<Finding> {
        let mut findings = Vec::new();
        for (member, perf) in &self.perfs {
            let label = format!("{} on {}", member.name, member.host);
            match perf {
                Err(reason) => {
                    let message =
                        format!("{label} was not measured ({reason}): {} says what it needs", Playbook::Status);
                    findings.push(Finding::new(Check::Speed, Urgency::Warning, message));
                }
                Ok(perf) => {
                    let slow = |operation| self.finding(&label, member, perf, Self::slowest(perf, operation)?);
                    let disk: Vec<Finding> =
                        [Operation::Fsync, Operation::Commit].into_iter().filter_map(slow).collect();
                    // Requests wait for the disk too.
                    let apply = slow(Operation::Apply).filter(|_| disk.is_empty());
                    findings.extend(disk.into_iter().chain(apply).chain(slow(Operation::RoundTrip)));
                }
            }
        }
        findings
    }

    /// What is wrong with a timing that is above its limit, or at least twice as long as before.
    fn finding(&self, label: &str, member: &Member, perf: &Perf, timing: &Timing) -> Option<Finding> {
        let Limit { microseconds: [note, warning], what, next } = self.limit(member, perf, timing);
        let now = timing.current().p99;
        if timing.current().count < MIN_SAMPLES {
            return None;
        }
        // Far below the limit, the buckets of the histogram are too wide for a comparison.
        let before = timing.before.as_ref().filter(|before| now >= before.p99 * 2 && now >= note / 5 && self.compares);
        if now <= note && before.is_none() {
            return None;
        }
        let urgency = if now > warning { Urgency::Warning } else { Urgency::Note };
        let than = before.map(|before| format!(", and {} before", milliseconds(before.p99))).unwrap_or_default();
        let is_above = now > note && milliseconds(now) != milliseconds(note);
        let limit = if is_above { format!(", more than {}", milliseconds(note)) } else { String::new() };
        let (now, since) = (milliseconds(now), since(perf));
        let message = format!("{label} takes {now} to {what}{than}{limit} (measured since {since}): {next}");
        Some(Finding::new(Check::Speed, urgency, message))
    }

    fn limit(&self, member: &Member, perf: &Perf, timing: &Timing) -> Limit {
        let disk = |dir: &str| {
            format!(
                "the disk of {dir} is slow, or other programs use it too (iotop -o names them): give etcd an SSD of its own"
            )
        };
        let (microseconds, what, next) = match timing.operation {
            Operation::Fsync => {
                let dir = member.wal_dir.as_ref().unwrap_or(&member.data_dir);
                ([10_000, 100_000], "sync its log".to_owned(), disk(dir))
            }
            Operation::Commit => ([25_000, 250_000], "commit to its database".to_owned(), disk(&member.data_dir)),
            Operation::Apply => (
                [100_000, 1_000_000],
                "apply a request".to_owned(),
                "requests are large, or the processor is busy: journalctl -u etcd -g 'took too long' names them"
                    .to_owned(),
            ),
            Operation::RoundTrip => {
                let needed = (timing.current().p99 * 2).div_ceil(10_000) * 10;
                let peer = self.named(&timing.peer);
                let mut next = format!(
                    "with a heartbeat every {}, elections become likely: check the network between them",
                    milliseconds(perf.heartbeat)
                );
                // No two places are further apart than that.
                if needed <= 1000 {
                    next.push_str(&format!(
                        "; if it is just far, set etcd_heartbeat_interval to {needed} and etcd_election_timeout to {needed}0, then run {converge}",
                        converge = Playbook::Etcd
                    ));
                }
                // Half of the heartbeat, and a little more: a bucket of the histogram ends at 51.2 ms.
                ([perf.heartbeat * 52 / 100; 2], format!("exchange a message with {peer}"), next)
            }
        };
        Limit { microseconds, what, next }
    }

    /// The name of the member with this ID, or the ID of one that was not measured.
    fn named<'a>(&'a self, id: &'a str) -> &'a str {
        let is_it = |(_, perf): &&(&Member, Result<Perf, String>)| perf.as_ref().is_ok_and(|perf| perf.member == id);
        self.perfs.iter().find(is_it).map_or(id, |(member, _)| member.name.as_str())
    }
}

/// When the measurement began.
fn since(perf: &Perf) -> String {
    perf.seconds.map_or_else(|| "its start".to_owned(), |seconds| format!("{} ago", duration(seconds)))
}

fn dash() -> String {
    "-".to_owned()
}
