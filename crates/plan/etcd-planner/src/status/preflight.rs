//! Plans `state=preflight`: whether hosts are ready for etcd.

/// What etcd needs of a host.
mod checks;

use crate::common::answers::HostResults;
use checks::{Comparison, Measured, Verdict};
use etcd_errors::{Code, Failure, Findings, Playbook, Refusal, refusal};
use etcd_facts::text::with_heading;
use etcd_facts::{Cluster, Preflight, clock};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The parameters.
#[derive(Debug, Deserialize)]
pub struct PreflightCheckRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// The results of `etcd_preflight`.
    pub(crate) observed: HostResults<Preflight>,
    preflight: Reaction,
}

/// What the run does about problems.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
enum Reaction {
    /// Only return them.
    Skip,
    Warn,
    Refuse,
}

/// The result of all checks.
#[derive(Debug, Default)]
struct Report {
    rows: Vec<Vec<String>>,
    problems: Vec<Refusal>,
    advice: Vec<String>,
}

/// The result of `state=preflight`.
#[derive(Debug, Serialize)]
pub struct PreflightReport {
    report: Vec<String>,
    problems: Vec<String>,
    advice: Vec<String>,
}

/// Checks the hosts, and warns or refuses as the request says.
pub fn check(request: &PreflightCheckRequest, findings: &mut Findings) -> Result<PreflightReport, Failure> {
    let Report { rows, problems, advice } = compare_hosts(request, clock::now().as_second());
    if request.preflight != Reaction::Skip {
        findings.warnings.extend_from_slice(&advice);
        findings.refuse_if(request.preflight == Reaction::Refuse, problems.clone());
        findings.report()?;
    }

    let mut report = with_heading(&["HOST", "CHECK", "VALUE", "LIMIT", "VERDICT"], rows.into_iter());
    report.extend(problems.iter().map(|message| format!("PROBLEM: {message}")));
    report.extend(advice.iter().map(|message| format!("WARNING: {message}")));
    Ok(PreflightReport { report, problems: Refusal::messages(&problems), advice })
}

/// Checks all hosts that were measured. `now` is the controller's time, in seconds since 1970.
fn compare_hosts(asked: &PreflightCheckRequest, now: i64) -> Report {
    let mut report = Report::default();
    let HostResults { found, unexpected, .. } = &asked.observed;
    for (host, error) in unexpected {
        report.problems.push(refusal!(UnexpectedFacts, host; "{host} returned unexpected measurements: {error}"));
    }
    for cluster in asked.clusters.values() {
        for member in &cluster.members {
            let host = member.host.as_str();
            if let Some(own) = found.get(host) {
                let check = Measured { member, cluster, own, observed: &asked.observed, now };
                check.checks().into_iter().for_each(|check| report.add(host, check));
            } else if asked.observed.asked(host) && !unexpected.contains_key(host) {
                report.add(host, missing(host, &asked.observed));
            }
        }
    }
    report
}

/// A host that was not measured.
fn missing(host: &str, observed: &HostResults<Preflight>) -> Comparison {
    let (why, status) = (observed.why_unknown(host), Playbook::Status.run().tag("etcd_preflight"));
    Comparison::unknown("all", Verdict::Problem, format!("{host} {why}: correct that, then check it again: {status}"))
}

impl Report {
    fn add(&mut self, host: &str, check: Comparison) {
        self.rows.push(vec![host.into(), check.name.into(), check.value, check.limit, check.verdict.to_string()]);
        match check.verdict {
            Verdict::Ok => {}
            Verdict::Warning => self.advice.push(check.message),
            Verdict::Problem => self.problems.push(Refusal::new(Code::PreflightFailed, host, check.message)),
        }
    }
}
