//! Says what fills a database, and whether defragmentation, compaction or only deleting makes room.

use super::names::{bytes, label};
use crate::health::{Check, DEFRAG_MIN_UNUSED_PERCENT, Finding, QUOTA_WARNING_PERCENT};
use etcd_errors::{Force, Invocation, Playbook};
use etcd_facts::Urgency;
use etcd_facts::usage::Breakdown;
use itertools::Itertools;

/// What makes room. Each one includes those before it.
#[derive(Clone, Copy, Debug)]
enum Relief {
    Defragment,
    Compact,
    Delete,
}

impl Relief {
    /// The mildest one that takes the database to this size, unless a compaction releases much more.
    fn reaching(database: &Breakdown, goal: i64) -> Self {
        let in_use = database.size - database.free;
        if database.compacted_size >= goal {
            Self::Delete
        } else if in_use >= goal || in_use - database.compacted_size > database.free {
            Self::Compact
        } else {
            Self::Defragment
        }
    }
}

pub(super) fn finding(cluster: Option<&str>, database: &Breakdown) -> Finding {
    let limit = database.quota.filter(|quota| *quota > 0).map_or(i64::MAX, |quota| quota / 100 * QUOTA_WARNING_PERCENT);
    let (urgency, state) = match (database.nospace, database.size >= limit) {
        (true, _) => (Urgency::Critical, "the database has the alarm NOSPACE; "),
        (false, true) => (Urgency::Warning, "the database is nearly full; "),
        (false, false) => (Urgency::Note, ""),
    };
    let relief = Relief::reaching(database, limit.min(database.size / 100 * (100 - DEFRAG_MIN_UNUSED_PERCENT)));
    let mut message = format!("{state}{}{}", largest(database).unwrap_or_default(), effect(relief, database));
    // A snapshot does not tell what the cluster needs now.
    if urgency != Urgency::Note && database.quota.is_some() {
        let next =
            cluster.map_or_else(|| by_hand(relief, database), |cluster| next_step(relief, cluster, database, limit));
        message = format!("{message}: {next}");
    }
    Finding::new(Check::Usage, urgency, message)
}

fn largest(database: &Breakdown) -> Option<String> {
    let groups = database.resources.largest.first().into_iter().chain(database.prefixes.largest.first());
    let group = groups.max_by_key(|group| group.size())?;
    let (name, live, history) = (label(&group.name), bytes(group.live), bytes(group.history));
    Some(format!("the largest part is {name}, with {live} live and {history} of history; "))
}

fn effect(relief: Relief, database: &Breakdown) -> String {
    let [size, in_use, compacted] = [database.size, database.size - database.free, database.compacted_size].map(bytes);
    match relief {
        Relief::Defragment => format!("defragmentation helps, and leaves about {in_use} of {size}"),
        Relief::Compact => format!("compaction helps, and with a defragmentation leaves about {compacted} of {size}"),
        Relief::Delete => {
            format!(
                "only deleting keys helps, because compaction and defragmentation leave about {compacted} of {size}"
            )
        }
    }
}

fn by_hand(relief: Relief, database: &Breakdown) -> String {
    let compact = format!("compact {} --physical", database.revision);
    let steps = [
        (!matches!(relief, Relief::Defragment)).then_some(compact.as_str()),
        Some("defrag"),
        database.nospace.then_some("alarm disarm"),
    ];
    let steps = steps.into_iter().flatten().map(|words| Invocation::current().etcdctl(words)).join(" && ");

    let first = match relief {
        _ if database.quota.is_some_and(|quota| database.size < quota / 100 * QUOTA_WARNING_PERCENT) => {
            let disarm = Invocation::current().etcdctl("alarm disarm");
            return format!("the quota has room again, so end the alarm with {disarm}");
        }
        Relief::Defragment => "",
        Relief::Compact => "put back first what you need of the history, which a compaction deletes; then, ",
        Relief::Delete => {
            return "raise etcd's --quota-backend-bytes, or delete what is not needed; then run this command again"
                .into();
        }
    };
    format!("{first}with all members among the endpoints, run {steps}")
}

fn next_step(relief: Relief, cluster: &str, database: &Breakdown, limit: i64) -> String {
    let maintain = Playbook::Maintain.run().limit(cluster);
    let command = match relief {
        _ if database.nospace => Playbook::Recover.run().limit(cluster),
        Relief::Defragment => maintain,
        _ if database.resources.largest.is_empty() => maintain.tag("etcd_compact").tag("etcd_defrag"),
        _ => maintain.tag("etcd_compact").tag("etcd_defrag").force(Force::Compact),
    };
    let quota = database.quota.unwrap_or_default();
    match relief {
        _ if database.size < limit => format!("the quota has room again, so end the alarm with {command}"),
        // Under the alarm, clients such as Kubernetes cannot delete.
        Relief::Delete if database.nospace && database.compacted_size < quota => {
            format!(
                "that is below the quota of {}, so end the alarm with {command}, and then delete what is not needed or raise the quota",
                bytes(quota)
            )
        }
        Relief::Delete => {
            format!("raise the quota of {}, or delete what is not needed and run {command}", bytes(quota))
        }
        Relief::Defragment | Relief::Compact => format!("run {command}"),
    }
}
