//! Checks that all hosts are ready before the first member stops: whether their predictions succeeded, and whether they
//! have the snapshot.

use super::plan::Plan;
use super::tasks::{Progress, RestorePlan};
use crate::common::cluster::non_empty;
use etcd_errors::{Findings, Refusal, refusal};
use etcd_facts::{Context, Restored};
use itertools::Itertools;
use serde::Deserialize;
use std::collections::BTreeMap;

/// The parameters of `state=restore_ready`.
#[derive(Debug, Deserialize)]
pub struct ReadinessRequest {
    restore: Plan,
    /// The results of `etcd_snapshot` in check mode.
    predicted: Replies,
    /// The results of `etcd_data` in check mode, if previous data is put back.
    returned: Replies,
    /// The results of `etcd_send`.
    sent: Replies,
}

/// The results of a task on each host that is still in the run.
type Replies = BTreeMap<String, Reply>;

/// The result of a task on a host.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Reply {
    failed: bool,
    unreachable: bool,
    msg: String,
    /// The result of `etcd_snapshot` in check mode.
    restored: Option<Restored>,
}

/// Plans `state=restore_ready`: whether all hosts can take the snapshot, and the steps that follow.
pub fn check_hosts(request: ReadinessRequest, context: &Context, findings: &mut Findings) -> RestorePlan {
    let ReadinessRequest { restore: mut plan, predicted, returned, sent } = request;
    let mut refusal = None;
    if plan.moves {
        refusal = plan.check_replies(&predicted, [&returned, &sent]).err();
        plan.sends = refusal.is_none() && !plan.rollback;
        plan.refused = refusal.as_ref().map(Refusal::to_string).unwrap_or_default();
    }

    // The announcement comes once all hosts are ready, and have the snapshot.
    if plan.moves && refusal.is_none() && (plan.rollback || !sent.is_empty()) {
        findings.warnings.push(plan.prompt.clone() + &plan.kubernetes.outage());
    }

    let progress = if sent.is_empty() { Progress::Predicted } else { Progress::Sent };
    let mut plan = plan.for_role(progress, context);
    plan.refusals = Some(Vec::from_iter(refusal));
    plan
}

impl Plan {
    /// Fails if a host is not ready by its prediction or by its `later` results, or if the members would not form one cluster.
    fn check_replies(&mut self, predicted: &Replies, later: [&Replies; 2]) -> Result<(), Refusal> {
        let trouble = |host: &String| {
            let Some(reply) = predicted.get(host).filter(|reply| !reply.unreachable) else {
                return Some(format!("{host}: it can no longer be reached"));
            };
            let later = later.iter().filter_map(|replies| replies.get(host));
            let failed = std::iter::once(reply).chain(later).find(|reply| reply.failed)?;
            Some(format!("{host}: {}", failed.msg.trim_end_matches('.')))
        };
        if let Some(troubles) = non_empty(self.hosts.iter().filter_map(trouble)) {
            return Err(refusal!(RestoreHostNotReady, "";
                "{}. Not all of its hosts are ready: {}. Correct that, then run the same command again",
                self.otherwise, troubles.join("; ")));
        }
        if self.rollback { Ok(()) } else { self.add_predictions(predicted) }
    }

    /// Adds the predicted values to the plan. Fails if the members would start with different revisions, because they
    /// would serve different data at the same revision.
    fn add_predictions(&mut self, predicted: &Replies) -> Result<(), Refusal> {
        let of = |host: &String| predicted.get(host).and_then(|reply| reply.restored.as_ref());
        let each = self.notes.keys().map(|host| describe(host, of(host))).join(", ");
        let Ok(Some(revision)) = self.notes.keys().map(|host| of(host)?.revision).all_equal_value() else {
            return Err(refusal!(RevisionsDiffer, "";
                "{}: the members would start with different revisions, and so serve different data ({each}): install the \
                 same etcdutl on all hosts",
                self.otherwise));
        };

        let saved = self.snapshot.as_ref().map_or(revision, |snapshot| snapshot.revision);
        let bump = u64::try_from(revision.saturating_sub(saved)).unwrap_or_default();
        (self.revision, self.bump) = (Some(revision), bump);
        for (host, note) in &mut self.notes {
            (note.revision, note.bump) = (Some(revision), bump);
            for path in of(host).into_iter().flat_map(|restored| [&restored.aside, &restored.wal_aside]).flatten() {
                if !note.asides.contains(path) {
                    note.asides.push(path.clone());
                    self.asides.push(format!("{host}:{path}"));
                }
            }
        }
        Ok(())
    }
}

/// The revision that a host starts with, and the tool that sets it.
fn describe(host: &str, predicted: Option<&Restored>) -> String {
    let Some(Restored { revision: Some(revision), tool, tool_version, .. }) = predicted else {
        return format!("{host}: unknown");
    };
    match (tool, tool_version) {
        (Some(tool), Some(version)) => format!("{host}: {revision} by {tool} {version}"),
        (Some(tool), None) => format!("{host}: {revision} by {tool}"),
        (None, _) => format!("{host}: {revision}, restored already"),
    }
}
