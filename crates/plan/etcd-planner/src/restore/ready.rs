//! Checks that all hosts are ready before the first member stops: whether their predictions succeeded, and whether they
//! have the snapshot.

use super::plan::Plan;
use etcd_errors::{Refusal, refusal};
use etcd_facts::Restored;
use itertools::Itertools;
use serde::Deserialize;
use std::collections::BTreeMap;

/// The results of a task on each host that is still in the run.
pub(crate) type Replies = BTreeMap<String, Reply>;

/// The result of a task on a host.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct Reply {
    failed: bool,
    unreachable: bool,
    msg: String,
    /// The result of `etcd_snapshot` in check mode.
    restored: Option<Restored>,
}

/// Adds the results of the hosts to the plan: those `predicted` by `etcd_snapshot`, those of `etcd_data` for previous
/// data that is `returned`, and those of sending the snapshot (`sent`). The restore is refused if a host is not ready,
/// or if the members would not form one cluster.
pub(crate) fn ready(plan: Plan, predicted: &Replies, returned: &Replies, sent: &Replies) -> (Plan, Option<Refusal>) {
    if !plan.moves {
        return (plan, None);
    }
    let trouble = |host: &String| {
        let Some(reply) = predicted.get(host).filter(|reply| !reply.unreachable) else {
            return Some(format!("{host}: it can no longer be reached"));
        };
        let replies = [Some(reply), returned.get(host), sent.get(host)];
        let failed = replies.into_iter().flatten().find(|reply| reply.failed)?;
        Some(format!("{host}: {}", failed.msg.trim_end_matches('.')))
    };
    let troubles: Vec<String> = plan.hosts.iter().filter_map(trouble).collect();
    let refusal = if !troubles.is_empty() {
        refusal!(RestoreHostNotReady, "";
            "{}. Not all of its hosts are ready: {}. Correct that, then run the same command again",
            plan.otherwise, troubles.join("; "))
    } else if plan.rollback {
        return (Plan { sends: false, refused: String::new(), ..plan }, None);
    } else {
        match plan.agreed(predicted) {
            Ok(agreed) => return (Plan { sends: true, refused: String::new(), ..agreed }, None),
            Err(refusal) => refusal,
        }
    };
    (Plan { sends: false, refused: refusal.to_string(), ..plan }, Some(refusal))
}

impl Plan {
    /// The announcement, once all hosts are ready and the snapshot was `sent`.
    pub(crate) fn announcement(&self, sent: bool) -> Option<String> {
        (self.moves && self.refused.is_empty() && (self.rollback || sent))
            .then(|| self.prompt.clone() + &self.kubernetes.outage())
    }

    /// Adds the predicted values to the plan. Fails if the members would start with different revisions, because they
    /// would serve different data at the same revision.
    fn agreed(&self, predicted: &Replies) -> Result<Self, Refusal> {
        let of = |host: &String| predicted.get(host).and_then(|reply| reply.restored.as_ref());
        let each = self.notes.keys().map(|host| describe(host, of(host))).join(", ");
        let Ok(Some(revision)) = self.notes.keys().map(|host| of(host)?.revision).all_equal_value() else {
            return Err(refusal!(RevisionsDiffer, "";
                "{}: the members would start with different revisions, and so serve different data ({each}): install the \
                 same etcdutl on all hosts",
                self.otherwise));
        };
        let mut plan = self.clone();
        let saved = plan.snapshot.as_ref().map_or(revision, |snapshot| snapshot.revision);
        let bump = u64::try_from(revision.saturating_sub(saved)).unwrap_or_default();
        (plan.revision, plan.bump) = (Some(revision), bump);
        for (host, note) in &mut plan.notes {
            (note.revision, note.bump) = (Some(revision), bump);
            for path in of(host).into_iter().flat_map(|restored| [&restored.aside, &restored.wal_aside]).flatten() {
                if !note.asides.contains(path) {
                    note.asides.push(path.clone());
                    plan.asides.push(format!("{host}:{path}"));
                }
            }
        }
        Ok(plan)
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
